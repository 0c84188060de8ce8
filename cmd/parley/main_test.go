package main

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/test/parleytest"
)

// parley runs the program within this process.
func parley(t *testing.T, args ...string) parleytest.Result {
	t.Helper()
	var out, errs bytes.Buffer
	root := newRoot()
	root.SetArgs(args)
	root.SetOut(&out)
	root.SetErr(&errs)
	late := fmt.Errorf("parley %q has not ended within %v", args, parleytest.Patience)
	ctx, cancel := context.WithTimeoutCause(t.Context(), parleytest.Patience, late)
	defer cancel()
	code := execute(ctx, root)
	return parleytest.Result{Code: code, Out: out.String(), Errors: errs.String()}
}

func TestExitCodes(t *testing.T) {
	token := "token --secret-file " + parleytest.SecretFile(t) + " --user alice "
	certs := "certs --out " + t.TempDir() + " --node us-east-1 "
	for _, c := range []struct {
		args string
		code int
		text string // in the output or the error
	}{
		{"", exitDone, "parley token"},
		{"--help", exitDone, "parley token"},
		{"--version", exitDone, "parley version "},
		{"help token", exitDone, "--secret-file"},
		{"token --help", exitDone, "--secret-file"},
		{"version", exitDone, "parley "},
		{"version now", exitUsage, `unknown command "now" for "parley version"`},
		{"tokn", exitUsage, `unknown command "tokn" for "parley"`},
		{"--verbose", exitUsage, "unknown flag: --verbose"},
		{"token", exitUsage, `required flag(s) "secret-file", "user" not set`},
		{"token --user", exitUsage, "flag needs an argument: --user"},
		{token + "--user al/ice", exitUsage, `--user: invalid user "al/ice"`},
		{token + "--home Europe", exitUsage, `--home: invalid region "Europe"`},
		{token + "--ttl day", exitUsage, "want something like 24h"},
		{token + "--ttl 0s", exitUsage, "--ttl 0s: want more than 0, such as 24h"},
		{token + "--secret-file /no/such", exitFailed, "--secret-file: read secret: open /no/such"},
		{token, exitDone, "ey"},
		{certs + "--role edge", exitUsage, "--role: want --region with it"},
		{certs + "--region us-east --role boss", exitUsage, `--role: "boss": want the role voter or edge`},
		{certs + "--region us-east --role edge", exitDone, "us-east-1.pem"},
	} {
		t.Run(c.args, func(t *testing.T) {
			got := parley(t, strings.Fields(c.args)...)
			require.Equal(t, c.code, got.Code, got.Errors)
			if c.code == exitDone {
				require.Contains(t, got.Out, c.text)
				require.Empty(t, got.Errors)
				return
			}
			require.Empty(t, got.Out)
			require.True(t, strings.HasPrefix(got.Errors, "parley: "), got.Errors)
			require.Contains(t, got.Errors, c.text)
			require.Equal(t, c.code == exitUsage, strings.Contains(got.Errors, "--help' for usage."))
		})
	}
}

// A command with subcommands refuses an unknown one.
func TestUnknownSubcommandIsRefused(t *testing.T) {
	for args, want := range map[string]int{"group": exitDone, "group there": exitDone, "group nowhere": exitUsage} {
		group := &cobra.Command{Use: "group"}
		group.AddCommand(&cobra.Command{Use: "there", RunE: func(*cobra.Command, []string) error { return nil }})
		root := newRoot()
		root.AddCommand(group)
		root.SetArgs(strings.Fields(args))
		var out bytes.Buffer
		root.SetOut(&out)
		root.SetErr(&out)
		require.Equal(t, want, execute(t.Context(), root), "%s: %s", args, &out)
	}
}

// Every command has an example.
func TestEveryCommandHasAnExample(t *testing.T) {
	var look func(*cobra.Command)
	look = func(c *cobra.Command) {
		require.Contains(t, c.Example, "  parley ", "parley help: %s", c.CommandPath())
		for _, sub := range c.Commands() {
			look(sub)
		}
	}
	look(newRoot())
}

func TestPrintedTokenIsAccepted(t *testing.T) {
	file := parleytest.SecretFile(t)
	got := parley(t, "token", "--secret-file", file, "--user", "alice", "--home", "eu-west", "--ttl", "1h")
	require.Zero(t, got.Code, got.Errors)
	token, ended := strings.CutSuffix(got.Out, "\n")
	require.True(t, ended)
	secret, err := auth.ReadSecret(file)
	require.NoError(t, err)
	verifier, err := auth.New(auth.Config{Keys: []auth.Key{{Secret: secret}}})
	require.NoError(t, err)
	identity, err := verifier.Verify(token)
	require.NoError(t, err)
	require.Equal(t, "alice", identity.User)
	require.Equal(t, "eu-west", identity.Home)
}
