package adminserver

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
)

func TestCommentedOutCredentialsGrantNothing(t *testing.T) {
	const s = "0123456789abcdef0123456789abcdef"
	file := filepath.Join(t.TempDir(), "operators")
	for text, want := range map[string][]string{
		"#sasha " + s:                           nil,
		"# sasha " + s:                          nil,
		"#" + s:                                 nil,
		"sasha # " + s:                          nil,
		s + "@example.com # " + s:               nil,
		"ann a" + s + "\n\ufeff #sasha " + s:    {"ann a" + s},
		"# operators\nann " + s + " # a laptop": {"ann " + s},
		s + " #ann":                             {"admin " + s},
		"ann #" + s + " #new":                   {"ann #" + s},
		"ann " + s + "#1":                       {"ann " + s + "#1"},
	} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		all, err := readCredentials(file, false)
		require.NoError(t, err, "a failed reload would keep the credential: %q", text)
		var got []string
		for _, c := range all {
			got = append(got, c.name+" "+string(c.secret))
		}
		require.Equal(t, want, got, text)
	}
}

func TestCredentialThatLooksCommentedOutCausesAWarning(t *testing.T) {
	const s = "0123456789abcdef0123456789abcdef"
	c := &config.Config{Admin: config.Admin{CredentialsFile: filepath.Join(t.TempDir(), "operators")}}
	require.NoError(t, os.WriteFile(c.Admin.CredentialsFile, []byte("bob "+s+" # a laptop\nann #"+s), 0o600))
	credentials, err := ReadCredentials(c.Admin)
	require.NoError(t, err)
	var log strings.Builder
	NewRules(c, credentials, slog.New(slog.NewTextHandler(&log, nil)))
	require.Equal(t, 1, strings.Count(log.String(), "level=WARN"))
	require.Contains(t, log.String(), "operators:2")
	require.NotContains(t, log.String(), s)
}

func TestCommandsSkipCommentsInTheirCredential(t *testing.T) {
	const s = "0123456789abcdef0123456789abcdef"
	for text, want := range map[string]string{
		"# production\n#ann old" + s + "\nann " + s + " # new": s,
		"#" + s:      "#" + s,
		"ann #" + s:  "#" + s,
		"# ann " + s: "",
		"ann # " + s: "",
	} {
		t.Setenv("PARLEY_CREDENTIAL", text)
		got, err := admin.CredentialFromEnvironment()
		require.NoError(t, err)
		require.Equal(t, want, got, text)
	}
}
