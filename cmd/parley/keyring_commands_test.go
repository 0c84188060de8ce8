package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeyringCommandsNeverLoseAKey(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	succeed := func(command string, args ...string) []string {
		t.Helper()
		r := parley(t, append([]string{"keyring", command, file}, args...)...)
		require.Zero(t, r.Code, r.Errors)
		return strings.Fields(parley(t, "keyring", "list", file).Out)
	}
	first := succeed("create")[0]
	second := succeed("add")[1]
	require.Equal(t, []string{second, first}, succeed("promote", second))
	for want, args := range map[string][]string{
		"file exists":               {"create", file},
		"promote another key first": {"retire", file, second},
		"0000002a is not in":        {"promote", file, "0000002a"},
		"want a key ID":             {"retire", file, "old"},
		"no such file":              {"add", file + "-typo"},
	} {
		require.Contains(t, parley(t, append([]string{"keyring"}, args...)...).Errors, want)
	}
	require.Equal(t, []string{second}, succeed("retire", first))
	require.Contains(t, parley(t, "keyring", "list", file+".before-"+first).Out, first)
	require.Equal(t, []string{"plaintext", second}, succeed("promote", "plaintext"))
}
