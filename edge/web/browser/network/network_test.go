// Package network tests the web client on distant, silent and intercepted networks.
package network

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transport/certs"
)

const configuration = `
region: us
node: one
data_dir: data
edge:
  listen: %[1]s
  advertise: https://%[1]s
  compression: true
  tls: { cert_file: one.pem, key_file: one.key }
admin: { listen: "%[2]s" }
peer: { listen: "%[3]s" }
probes: { every: 0s }
log: { shards: 1 } # so that all rooms share the limit on counting unread messages
files: { to: files }
auth: { keys: [{ secret_file: "%[4]s" }] }
limits: { send_burst: 10000, change_burst: 100000 }
`

// startNode starts a node with TLS, and returns the variables that node.mjs reads.
func startNode(t *testing.T) []string {
	t.Helper()
	dir, secret, addrs := t.TempDir(), parleytest.SecretFile(t), parleytest.FreeAddresses(t, 3)
	program, err := parleytest.Build(dir)
	require.NoError(t, err)
	require.NoError(t, certs.Make(dir, "one"))
	require.NoError(t, os.Mkdir(filepath.Join(dir, "files"), 0o700))
	file := filepath.Join(dir, "parley.yaml")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, configuration, addrs[0], addrs[1], addrs[2], secret), 0o600))
	parleytest.Start(t, "", program, "serve", "--config", file)
	return []string{
		"PARLEY_NODE=https://" + addrs[0],
		"PARLEY_SECRET=" + secret,
		"PARLEY_CERTIFICATE=" + filepath.Join(dir, "one.pem"),
	}
}

// TestStart prints the table in docs/reference/measurements.md.
func TestStart(t *testing.T) {
	slowtest.Mark(t, "check-web")
	t.Logf("%s", browser.Run(t, "start.test.mjs", startNode(t)...))
}

func TestPageOfANodeWithTLS(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.Run(t, "node.test.mjs", startNode(t)...)
}

func TestWhatIsTypedIsSent(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.Run(t, "outbox.test.mjs", startNode(t)...)
}

func TestFirstVisitDuringAnUpgrade(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "balancer.test.mjs")
}

func TestPageBehindAGateway(t *testing.T) {
	slowtest.Mark(t, "check-web")
	t.Logf("%s", browser.RunWithPage(t, "gateway.test.mjs"))
}
