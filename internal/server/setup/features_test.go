package setup

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/node"
)

func TestTeamNeedsToBringNothing(t *testing.T) {
	const line = "us-east=chat.example.net --url=https://chat.example.net --acme --relay=203.0.113.7"
	dir := t.TempDir()
	first := run(t, dir, line).Nodes[0]
	require.NoError(t, node.CheckFiles(first.Config), "no file is missing")
	require.True(t, first.Edge.TLS.ACME.Enabled)
	require.Equal(t, []string{":443", ":3478", "203.0.113.7", "https://chat.example.net"},
		[]string{first.Edge.Listen, first.TURN.Listen, first.TURN.Address, first.Notifications.Contact})
	require.False(t, run(t, dir, line).Nodes[0].IsNew)

	second := run(t, dir, "us-east=10.1.0.2 --relay=203.0.113.8").Nodes[0]
	require.Equal(t, "203.0.113.8", second.TURN.Address)
	require.False(t, second.Edge.TLS.ACME.Enabled, "it shares the name")
	require.NotEmpty(t, second.Edge.TLS.CertFile)
	require.Empty(t, second.NotCopied)
	require.Empty(t, run(t, dir, "us-east=10.1.0.3").Nodes[0].TURN.Address, "it has another address")

	other := run(t, dir, "eu-west=eu.example.net --url=https://eu.example.net --acme --contact=ops@example.net").Nodes[0]
	require.Equal(t, "ops@example.net", other.Edge.TLS.ACME.Email)
	require.Equal(t, read(t, first.Dir, pushKeyFile), read(t, other.Dir, pushKeyFile))
	require.Empty(t, other.NotCopied)
}

func TestFeatureThatCannotWorkIsRefused(t *testing.T) {
	for line, want := range map[string]string{
		"--acme": "want a public DNS name",
		"--acme a=10.1.0.1 --url=https://10.1.0.1":                  "want a public DNS name",
		"--acme a=10.1.0.1 --url=https://chat.example.net:8443":     "without a port",
		"--acme a=10.1.0.1,10.1.0.2 --url=https://chat.example.net": "want a region of one node",
		"--relay=chat.example.net":                                  "want the IP address",
		"--relay=203.0.113.7,203.0.113.8":                           "2 addresses for 1 nodes",
		"--contact=ops":                                             "want an email address",
	} {
		fail(t, t.TempDir(), line, want)
	}
	dir := t.TempDir()
	run(t, dir, "a=10.1.0.1 --url=https://chat.example.net")
	fail(t, dir, "--acme", "a-1 was created without it")
	fail(t, dir, "--relay=203.0.113.7", "a-1 was created without it")
}
