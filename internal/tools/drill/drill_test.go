package drill

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// A drill finds nothing in a service that keeps its promises, and names the messages that a region has lost with its log.
func TestDrillFindsWhatARegionHasLost(t *testing.T) {
	t.Parallel()
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	w, err := newWorld(ctx, Config{Program: program, Regions: 2, Nodes: 1, Faults: []string{"kill"}}, t.TempDir())
	require.NoError(t, err)
	defer func() { require.NoError(t, w.close()) }()
	require.NoError(t, w.start(ctx))
	c, err := newConversation(ctx, w)
	defer c.close()
	require.NoError(t, err)

	talk := func(until func()) {
		sendCtx, stop := context.WithCancel(ctx)
		var writing sync.WaitGroup
		writing.Go(func() {
			c.sendMessages(sendCtx, 50, rand.New(rand.NewPCG(1, 1)))
		})
		until()
		stop()
		writing.Wait()
	}
	acknowledged := func(r *region, since time.Duration) int {
		c.mu.Lock()
		defer c.mu.Unlock()
		n := 0
		for _, m := range c.messages {
			if m.from.region == r.name && m.sentAt > since && m.isAcknowledged() {
				n++
			}
		}
		return n
	}
	lost := w.regions[0]
	w.outage = time.Second
	talk(func() {
		_, err := c.causeFault(ctx, w, faults[0], rand.New(rand.NewPCG(1, 2)))
		require.NoError(t, err)
	})
	c.checkPromises(ctx, w)
	require.Empty(t, c.listViolations())

	owned, err := w.newBelongings(ctx, "unlucky", lost)
	require.NoError(t, err)
	c.belongings = []*belongings{owned}
	require.NoError(t, w.asUser(ctx, readerOf(owned.away), owned.away, owned.away, func(app *client.Client) error {
		return persist(ctx, func() error { _, err := app.Info(ctx, owned.direct); return err })
	}))
	talk(func() {
		require.NoError(t, w.wan.Cut(lost.name, w.regions[1].name))
		require.NoError(t, w.asUser(ctx, owned.owner, lost, lost, func(app *client.Client) error {
			return errors.Join(owned.sendFile(0)(ctx, app), owned.block(ctx, app), owned.addInvitation(ctx, app))
		}))
		since := time.Since(c.began)
		require.Eventually(t, func() bool { return acknowledged(lost, since) > 10 }, time.Minute, 10*time.Millisecond)
		require.Eventually(t, func() bool { return w.regions[1].check(ctx) != nil }, time.Minute, 100*time.Millisecond) // what is in flight does not arrive any more
	})
	lost.nodes[0].kill()
	require.NoError(t, os.RemoveAll(lost.nodes[0].dataDir))
	require.NoError(t, os.RemoveAll(lost.fileStorage()))
	require.NoError(t, os.Mkdir(lost.fileStorage(), 0o700))
	require.NoError(t, lost.nodes[0].start())
	require.NoError(t, w.wan.Reset(lost.name, w.regions[1].name))
	require.NoError(t, w.settle(ctx))
	w.patience = time.Second // what is missing does not arrive any more
	c.checkPromises(ctx, w)
	found := strings.Join(c.listViolations(), "\n")
	for _, want := range []string{"did not receive message", "a file uploaded by unlucky", "the block set by unlucky", "an invitation from unlucky"} {
		require.Contains(t, found, want)
	}
}

func TestDrillRefusesWhatItCannotDo(t *testing.T) {
	t.Parallel()
	good := Config{Regions: 3, Nodes: 3, Rate: 1}
	require.NoError(t, good.Check())
	for want, change := range map[string]func(*Config){
		"regions: 33: want 1 to 32":                              func(c *Config) { c.Regions = 33 },
		"nodes: 2: want 1, 3 or 5":                               func(c *Config) { c.Nodes = 2 },
		"rate: 0: want more than 0":                              func(c *Config) { c.Rate = 0 },
		`faults: "fire": want one or more of kill, leader`:       func(c *Config) { c.Faults = []string{"kill", "fire"} },
		"faults: cut: requires at least 2 regions":               func(c *Config) { c.Regions, c.Faults = 1, []string{"cut"} },
		"faults: majority: requires at least 3 nodes per region": func(c *Config) { c.Nodes, c.Faults = 1, []string{"majority"} },
	} {
		bad := good
		change(&bad)
		require.ErrorContains(t, bad.Check(), want)
	}
}

// Voters join and leave, also with crashes in the middle of moves, and the faults after that find a working region.
func TestPlacementKeepsThePromisesWhileVotersChange(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	r, err := Run(t.Context(), Config{
		Program:  program,
		Regions:  2,
		Nodes:    3,
		Seed:     1,
		Faults:   []string{"voters", "move", "wipe"},
		Rate:     20,
		Outage:   3 * time.Second,
		Progress: t.Output(),
	})
	require.NoError(t, err)
	require.Empty(t, r.Violations, "the nodes' logs are in %s", r.Logs)
	require.Len(t, r.Faults, 3)
}
