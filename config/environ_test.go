package config

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVariablesThatNoShellHasReadAreRefused(t *testing.T) {
	const quoted, path = "the value is in quotes: want it without them", "want a path such as /var/lib/parley"
	for variable, want := range map[string]string{
		`PARLEY_DATA_DIR="/var/lib/parley"`:         "PARLEY_DATA_DIR: data_dir: " + quoted,
		"PARLEY_BACKUP_TO='/backups'\r":             "PARLEY_BACKUP_TO: backup.to: " + quoted,
		`PARLEY_FILES_TO="s3://files"`:              quoted,
		`PARLEY_GOSSIP_JOIN="a:1,b:1"`:              quoted,
		`PARLEY_STORE_URL="postgres://a:hunter2@b"`: quoted,
		`PARLEY_DATA_DIR=C:\parley"`:                path,
		"PARLEY_DATA_DIR=/var/lib/parley\r":         path,
		"PARLEY_DATA_DIR= /var/lib/parley":          path,
		"PARLEY_FILES_TO=~/files":                   `PARLEY_FILES_TO: files.to: "~/files": ` + path,
		"PARLEY_GOSSIP_KEY_FILE=$HOME/key":          path,
	} {
		_, _, err := load(t, minimal, variable)
		require.ErrorContains(t, err, want, variable)
		require.NotContains(t, err.Error(), "hunter2")
	}
	c, _, err := load(t, minimal, "PARLEY_DATA_DIR=/srv/dana's ~data")
	require.NoError(t, err)
	require.Contains(t, c.DataDir, "dana's ~data")
}

func TestVariablesThatNeedTheirQuotesAreAccepted(t *testing.T) {
	_, _, err := load(t, minimal, `PARLEY_LINKS="eu-west": "a:1"`)
	require.NotContains(t, fmt.Sprint(err), errQuoted.Error())

	dir := filepath.Join(t.TempDir(), `data'`)
	require.NoError(t, os.Mkdir(dir, 0o700))
	c, _, err := load(t, minimal, "PARLEY_DATA_DIR="+dir)
	require.NoError(t, err)
	require.Equal(t, dir, c.DataDir)
}

func TestVariableRefusesQuotes(t *testing.T) {
	t.Setenv("PARLEY_TOKEN", `"secret"`)
	_, err := Variable("PARLEY_TOKEN")
	require.EqualError(t, err, "PARLEY_TOKEN: the value is in quotes: want it without them")
	t.Setenv("PARLEY_TOKEN", "secret")
	token, err := Variable("PARLEY_TOKEN")
	require.NoError(t, err)
	require.Equal(t, "secret", token)
}
