package node

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/transport"
)

// testConfig returns the configuration of a single node on free ports.
func testConfig(t *testing.T) *config.Config {
	t.Helper()
	const anyPort = "127.0.0.1:0"
	c := config.Defaults()
	c.Region, c.Node, c.DataDir = "us-east", "one", t.TempDir()
	c.Edge.Listen, c.Admin.Listen, c.Peer.Listen, c.Metrics.Listen = anyPort, anyPort, anyPort, anyPort
	c.Log.Voters, c.Log.Shards = []string{c.Node}, 1
	c.Auth.Keys = []config.Key{{SecretFile: filepath.Join(t.TempDir(), "secret")}}
	require.NoError(t, os.WriteFile(c.Auth.Keys[0].SecretFile, bytes.Repeat([]byte("s"), 32), 0o600))
	return c
}

var quiet = Options{Logger: slog.New(slog.DiscardHandler)}

func TestNewNamesTheSettingOfAPortInUse(t *testing.T) {
	taken, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	for setting, field := range map[string]func(*config.Config) *string{
		"edge.listen":    func(c *config.Config) *string { return &c.Edge.Listen },
		"admin.listen":   func(c *config.Config) *string { return &c.Admin.Listen },
		"peer.listen":    func(c *config.Config) *string { return &c.Peer.Listen },
		"metrics.listen": func(c *config.Config) *string { return &c.Metrics.Listen },
		"gossip.listen":  func(c *config.Config) *string { return &c.Gossip.Listen },
	} {
		c := testConfig(t)
		*field(c) = taken.Addr().String()
		_, err := New(t.Context(), c, quiet)
		require.ErrorContains(t, err, setting+": ")
		require.ErrorContains(t, err, "address already in use")
	}
}

// Whichever part fails to open or start, the node closes without an error and releases its ports and its data.
func TestCloseWorksAfterAnyFailedStart(t *testing.T) {
	all, cfg, failure := parts, testConfig(t), errors.New("cannot start")
	defer func() { parts = all }()
	fail := func(context.Context) error { return failure }
	for i := range len(all) + 1 {
		for _, failing := range []part{{open: fail}, {start: fail}} {
			parts = slices.Insert(slices.Clone(all), i, func(*Node) part { return failing })
			n, err := New(t.Context(), cfg, quiet)
			require.NoError(t, err)
			listeners := n.listeners
			require.ErrorIs(t, n.Start(t.Context()), failure, "before part %d", i)
			require.NoError(t, n.Close(), "before part %d", i)
			require.ErrorIs(t, listeners.Edge.Close(), net.ErrClosed, "before part %d", i)
			require.ErrorIs(t, listeners.Peer.Close(), net.ErrClosed, "before part %d", i)
		}
	}
}

func TestPartsFollowTheirLifeCycle(t *testing.T) {
	all := parts
	defer func() { parts = all }()
	var calls []string
	recorded := func(name string) func(*Node) part {
		record := func(hook string) error {
			calls = append(calls, hook+" "+name)
			return nil
		}
		p := part{
			open:   func(context.Context) error { return record("open") },
			start:  func(context.Context) error { return record("start") },
			status: func(*report.Sources) { _ = record("status") },
			close:  func() error { return record("close") },
		}
		if name == "a" {
			p.run = func(ctx context.Context) {
				<-ctx.Done()
				_ = record("stop")
			}
		}
		return func(*Node) part { return p }
	}
	parts = append(slices.Clone(all), recorded("a"), recorded("b"))
	n, err := New(t.Context(), testConfig(t), quiet)
	require.NoError(t, err)
	require.NoError(t, n.Start(t.Context()))
	require.NoError(t, n.Close())
	require.Equal(t,
		[]string{"open a", "open b", "start a", "start b", "status a", "status b", "stop a", "close b", "close a"}, calls)
}
