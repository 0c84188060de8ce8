package scenarios

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

// sixRegions are enough for idle links to become quiet.
var sixRegions = []string{"aa", "bb", "cc", "dd", "ee", "ff"}

func TestChatAmongOthersCostsARegionNoWritesAndNoLag(t *testing.T) {
	run(t, worldtest.Config{Shards: 1}, func(t *testing.T, w *world) {
		r := w.createRoom("ann", "ben")
		w.aa.say(r, "ann", "hello")
		time.Sleep(3 * time.Second) // virtual time
		position := func() uint64 {
			at, err := w.cc.Shards()[0].LinkPosition(w.ctx, "aa")
			require.NoError(t, err)
			return at.GetRow()
		}
		before := position()
		for i := range 20 {
			w.aa.say(r, "ann", fmt.Sprint(i))
			time.Sleep(time.Second) // virtual time
		}
		w.bb.waitFor(r)
		require.Equal(t, before, position(), "each new position is a write")
		for _, link := range w.cc.nodes.Node().Links().Statuses(w.ctx) {
			require.NoError(t, link.Err)
			require.Zero(t, link.Lag, link.Region)
		}

		readsAll := func() bool {
			last, err := w.aa.Shards()[0].LastRow(w.ctx)
			require.NoError(t, err)
			return position() == last
		}
		require.False(t, readsAll())
		w.aa.remove(r, "ann", "ben")
		time.Sleep(2 * time.Second) // virtual time
		require.True(t, readsAll(), "a decision concerns all regions")

		w.aa.say(r, "ann", "alone")
		time.Sleep(time.Minute + 2*time.Second) // virtual time
		require.True(t, readsAll(), "so that the rows can be compacted")
	})
}

func TestAStandbyTriesAllDetoursAlthoughTheirLinksWereQuiet(t *testing.T) {
	cfg := worldtest.Config{Regions: sixRegions, Shards: 1, Standbys: withStandby.Standbys}
	cfg.Configure = func(c *config.Config) { c.Detours.Enabled, c.StandbyAfter = true, config.Defaults().StandbyAfter }
	run(t, cfg, func(t *testing.T, w *world) {
		require.NoError(t, w.WAN.SetDelay("ff", "aa", 50*time.Millisecond))
		time.Sleep(2 * time.Minute) // virtual time
		for _, name := range sixRegions[1:5] {
			require.NoError(t, w.WAN.Cut("aa", name))
		}
		for range 300 {
			require.Empty(t, w.bb.Failovers.Lost())
			time.Sleep(100 * time.Millisecond) // virtual time
		}
		require.Equal(t, "ff", w.bb.nodes.Node().Links().Via("aa"))
	})
}

func TestQuietLinksDeliverAtOnceAndNoticeAFailover(t *testing.T) {
	cfg := worldtest.Config{Regions: sixRegions, Shards: 1, Standbys: withStandby.Standbys}
	run(t, cfg, func(t *testing.T, w *world) {
		r := w.createRoom("ann", "dan")
		w.waitForStandbyOf("ann")
		dd := w.site("dd")
		dd.waitFor(r)
		time.Sleep(30 * time.Second) // virtual time
		start := time.Now()
		w.aa.say(r, "ann", "hello")
		dd.waitFor(r)
		require.Less(t, time.Since(start), 100*time.Millisecond)

		time.Sleep(30 * time.Second) // virtual time
		require.NoError(t, w.WAN.Isolate("aa"))
		start = time.Now()
		w.Eventually("dd knows of the failover", func() bool { return dd.Failovers.Lost()["aa"] == "bb" })
		require.Less(t, time.Since(start), 7*time.Second)
	})
}
