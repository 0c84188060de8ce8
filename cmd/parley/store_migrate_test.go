package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStoreMigrateNeedsNoPasswordInItsArguments(t *testing.T) {
	const withPassword = "mysql://parley:hunter2@db/one" // refused before any connection
	t.Setenv("PARLEY_STORE_URL", withPassword)
	got := parley(t, "store", "migrate")
	require.Contains(t, got.Errors, "store: want a URL such as")
	require.NotContains(t, got.Errors, "warning")
	got = parley(t, "store", "migrate", "--store", withPassword)
	require.Contains(t, got.Errors, "warning: --store exposes the password")
	require.NotContains(t, got.Errors, "hunter2")
}

func TestStoreMigrateRejectsInvalidFlags(t *testing.T) {
	for args, want := range map[string]string{
		"":                       `required flag(s) "store" not set`,
		"--store x --region A":   `--region: invalid region "A"`,
		"--store mysql://db/one": "store: want a URL such as postgres://parley@db.example.net/parley",
	} {
		got := parley(t, append([]string{"store", "migrate"}, strings.Fields(args)...)...)
		require.NotZero(t, got.Code)
		require.Contains(t, got.Errors, want)
	}
}
