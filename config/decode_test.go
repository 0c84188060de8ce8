package config

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDurationsAndBooleansAreReadAsPeopleWriteThem(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]any{
		"30d": 30 * day, "2w": 14 * day, "1d12h": 36 * time.Hour, "0.5d": 12 * time.Hour, "90m": 90 * time.Minute,
		"FALSE": false, "True": true,
	} {
		v := reflect.New(reflect.TypeOf(want)).Elem()
		require.True(t, setText(v, text), text)
		require.Equal(t, want, v.Interface(), text)
	}
	for _, text := range []string{"d", "1dh", "1h1d", "1d2d", "99999d", "1d5"} {
		_, err := ParseDuration(text)
		require.Error(t, err, text)
	}
}

func TestEmptyInvitersAreRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "parley.yaml")
	require.NoError(t, os.WriteFile(path, []byte("auth:\n  accounts:\n    inviters:\n"), 0o600))
	_, err := Load(path, nil)
	require.ErrorContains(t, err, `auth.accounts.inviters: "": want`)
}
