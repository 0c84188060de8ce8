package node

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	pion "github.com/pion/turn/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/acme/acmetest"
	"github.com/parley-chat/parley/internal/transport"
)

// allocateWith asks a relay for an allocation, with credentials from a secret.
func allocateWith(t *testing.T, relay, secret string) error {
	t.Helper()
	username, password, err := pion.GenerateLongTermTURNRESTCredentials(secret, "alice", time.Hour)
	require.NoError(t, err)
	return allocateAs(t, relay, username, password)
}

// allocateAs asks a relay for an allocation.
func allocateAs(t *testing.T, relay, username, password string) error {
	t.Helper()
	conn, err := net.Dial("tcp", relay)
	require.NoError(t, err)
	defer conn.Close()
	client, err := pion.NewClient(&pion.ClientConfig{
		TURNServerAddr: relay, Conn: pion.NewSTUNConn(conn), Username: username, Password: password,
	})
	require.NoError(t, err)
	require.NoError(t, client.Listen())
	defer client.Close()
	allocation, err := client.Allocate()
	if err != nil {
		return err
	}
	return allocation.Close()
}

func TestALoneRelayNeedsOnlyItsSecret(t *testing.T) {
	dir, first, second := t.TempDir(), strings.Repeat("1", 32), strings.Repeat("2", 32)
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	relay, metrics := acmetest.FreeAddress(t).String(), acmetest.FreeAddress(t).String()
	write("turn.secret", first)
	write("parley.yaml", fmt.Sprintf(`{region: us-east, node: turn-1, metrics: {listen: %q},
  turn: {only: true, listen: %q, secret_file: turn.secret}}`, metrics, relay))
	load := func() (*config.Config, error) { return config.Load(filepath.Join(dir, "parley.yaml"), nil) }
	c, err := load()
	require.NoError(t, err)
	require.NoError(t, CheckFiles(c))

	logs, stderr := io.Pipe()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	go func() { _ = stderr.CloseWithError(Serve(ctx, c, ServeOptions{Stderr: stderr, Load: load})) }()
	lines := bufio.NewScanner(logs)
	requireLogged := func(text string) {
		t.Helper()
		require.True(t, lines.Scan(), lines.Err())
		require.Contains(t, lines.Text(), text)
	}
	requireLogged("relay started")
	require.NoError(t, allocateWith(t, relay, first))

	response, err := http.Get("http://" + metrics + "/metrics")
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Contains(t, string(text), "parley_turn_")
	require.NotContains(t, string(text), "parley_ready", "it would raise an alert")

	write("turn.secret", "short")
	require.NoError(t, syscall.Kill(os.Getpid(), syscall.SIGHUP))
	requireLogged("keeping the running one")
	require.NoError(t, allocateWith(t, relay, first))

	write("turn.secret", second)
	require.NoError(t, syscall.Kill(os.Getpid(), syscall.SIGHUP))
	requireLogged("configuration reloaded")
	require.NoError(t, allocateWith(t, relay, second))
	require.Error(t, allocateWith(t, relay, first))

	stop()
	requireLogged("relay stopping")
	require.False(t, lines.Scan())
	require.NoError(t, lines.Err())
}

// A lone relay's configuration is valid without token keys, which a reload would take from the node.
func TestANodeRejectsTheConfigurationOfALoneRelay(t *testing.T) {
	c := testConfig(t)
	c.TURN.Only = true
	_, err := readConfigFiles(c, transport.TCP(), quiet.Logger)
	require.ErrorIs(t, err, errRelayChange)
}
