package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/acme/acmetest"
	"github.com/parley-chat/parley/internal/server/turn"
)

func TestRelaysRefuseADeactivatedUser(t *testing.T) {
	t.Parallel()
	c, secret := testConfig(t), strings.Repeat("1", 32)
	c.Edge.Listen = acmetest.FreeAddress(t).String()
	c.Edge.Advertise = "http://" + c.Edge.Listen
	c.TURN.Listen = acmetest.FreeAddress(t).String()
	c.TURN.SecretFile = filepath.Join(t.TempDir(), "turn.secret")
	require.NoError(t, os.WriteFile(c.TURN.SecretFile, []byte(secret), 0o600))
	n := startNode(t, c)

	lone := config.Defaults().TURN
	lone.Listen = acmetest.FreeAddress(t).String()
	relay, err := turn.Start(t.Context(), turn.Config{
		Settings: lone, Secret: secret, Metrics: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, relay.Close()) })

	credentialsOf := func(user string) wire.ICEServer {
		token, err := auth.Issue(n.loaded.keys[0], user, "", time.Now().Add(time.Hour))
		require.NoError(t, err)
		u, err := client.New(client.Config{URLs: []string{c.Edge.Advertise}, Token: client.StaticToken(token)})
		require.NoError(t, err)
		defer u.Close()
		ice, err := u.ICE(t.Context())
		require.NoError(t, err)
		return ice.Servers[0]
	}
	alice, bob := credentialsOf("alice"), credentialsOf("bob")
	require.NoError(t, n.region.Accounts.Deactivate(t.Context(), "bob", time.Now()))

	for _, address := range []string{c.TURN.Listen, lone.Listen} {
		require.NoError(t, allocateAs(t, address, alice.Username, alice.Credential))
		require.ErrorContains(t, allocateAs(t, address, bob.Username, bob.Credential), "401")
	}
}
