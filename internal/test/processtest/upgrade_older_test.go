package processtest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// olderReleases returns the releases whose data today's binary converts, and beside which it refuses to run. They are
// sorted from oldest to newest.
func olderReleases(t *testing.T) []releasetest.Release {
	t.Helper()
	isRecent := func(r releasetest.Release) bool { return r.Entries >= state.MinVersion }
	return slices.DeleteFunc(releasetest.All(t), isRecent)
}

// newestOlderRelease returns the last of olderReleases.
func newestOlderRelease(t *testing.T) releasetest.Release {
	t.Helper()
	older := olderReleases(t)
	return older[len(older)-1]
}

// An operator tries to upgrade an older release node by node, and then region by region. Today's binary refuses both,
// and the release goes on with the same data. Once all nodes are down, the upgrade works. Users talk throughout, and no
// acknowledged message is lost, duplicated or out of order.
func TestOlderReleaseIsUpgradedOnlyAfterAllNodesStop(t *testing.T) {
	slowtest.Mark(t, "check-upgrade")
	runWith(t, testUpgradeAfterAllNodesStop, olderReleases(t)...)
}

func testUpgradeAfterAllNodesStop(t *testing.T, release releasetest.Release) {
	const withoutData = 6
	r := startRelease(t, release)
	r.crowd.talkDuring(func() { r.requireRefused(withoutData) })
	r.requireNoPartialUpgrade()

	r.crowd.talkDuring(func() {
		r.crowd.talk(r.crowd.times(3))
		r.kill(bothRegions...)
		r.startWith(build(t), bothRegions...)
	})
	for _, node := range []int{usEast[0], euWest[0]} {
		r.awaitVersion(node, state.MinVersion)
	}
	r.crowd.talk(r.crowd.times(3))
	r.crowd.agree(t)

	for _, node := range []int{usEast[0], euWest[0]} {
		r.finalize(node)
		r.awaitVersion(node, state.Version)
	}
	r.crowd.talk(r.crowd.times(3))
	r.crowd.agree(t)
}

// The last release is refused too while it still writes an older release's entries. Once that upgrade is finalized,
// the nodes can be upgraded one by one.
func TestUnfinalizedReleaseMustBeFinalizedBeforeARollingUpgrade(t *testing.T) {
	slowtest.Mark(t, "check-upgrade")
	runWith(t, testUnfinalizedRelease, newestOlderRelease(t))
}

func testUnfinalizedRelease(t *testing.T, older releasetest.Release) {
	r := startRelease(t, older)
	r.kill(bothRegions...)
	next := releasetest.All(t)[len(olderReleases(t))] // the release that writes state.MinVersion
	r.startWith(binaryOf(t, next), bothRegions...)
	r.requireNoPartialUpgrade()

	r.finalize(usEast[0])
	r.finalize(euWest[0])
	r.roll(build(t), usEast...)
	r.awaitVersion(usEast[0], state.MinVersion)
	r.crowd.agree(t)
}

// A region was down while the other was upgraded, and returns with an older release. The upgraded region says so, reads
// nothing from it, and can restart. Both regions catch up once the second one is upgraded too.
func TestUpgradedRegionWaitsForARegionThatIsTooOld(t *testing.T) {
	slowtest.Mark(t, "check-upgrade")
	runWith(t, testRegionThatIsTooOld, newestOlderRelease(t))
}

func testRegionThatIsTooOld(t *testing.T, release releasetest.Release) {
	r := startRelease(t, release)
	r.crowd.agree(t)
	room, local := r.crowd.rooms[0], r.crowd.in[0][0]
	before := maps.Clone(r.crowd.sent[room])

	r.kill(bothRegions...)
	r.startWith(build(t), usEast...)
	r.start(euWest...)
	r.awaitTooOld(true)
	r.crowd.talk(r.crowd.times(5))

	r.roll(build(t), usEast[0])
	r.kill(usEast...)
	r.start(usEast...)
	r.awaitTooOld(true)
	r.crowd.talk(r.crowd.times(5))
	for _, e := range local.waitFor(room, 0) {
		if _, isEarlier := before[e.ID()]; !isEarlier {
			require.Equal(t, "us-east", event.RegionOf(e.Origin), "%s has received %q", local.name, e.Text)
		}
	}

	r.crowd.talkDuring(func() {
		r.kill(euWest...)
		r.startWith(build(t), euWest...)
	})
	r.awaitTooOld(false)
	r.crowd.talk(r.crowd.times(3))
	r.crowd.agree(t)
}

// requireNoPartialUpgrade tries today's binary on one voter of us-east, and then on all of them, while eu-west keeps
// running. After each refusal, the previous binary must go on with the same data.
func (r *upgradedRegions) requireNoPartialUpgrade() {
	r.t.Helper()
	previous := r.program[0]
	for _, nodes := range [][]int{usEast[:1], usEast} {
		r.crowd.talkDuring(func() {
			r.stop(nodes...)
			r.requireRefused(nodes...)
			r.startWith(previous, nodes...)
		})
		r.crowd.talk(r.crowd.times(3))
		r.crowd.agree(r.t)
	}
}

// requireRefused starts nodes with today's binary, which must exit with the advice to stop all nodes, and convert
// nothing. A voter asks the other regions only when it is elected, so the last voter of a region may keep waiting.
func (r *upgradedRegions) requireRefused(nodes ...int) {
	t := r.t
	t.Helper()
	for _, i := range nodes {
		r.program[i] = build(t)
		r.launch(i)
	}

	var refused []int
	until(t, func() string {
		refused = slices.DeleteFunc(slices.Clone(nodes), func(i int) bool {
			return !strings.Contains(r.logs[i].String(), "stop all nodes of all regions first")
		})
		if len(refused) <= len(nodes)/2 {
			return fmt.Sprintf("of the nodes %v, only %v have refused to start", nodes, refused)
		}
		return ""
	})
	for _, i := range refused {
		p := r.nodes[i]
		stop := endAfter(p.Cmd)
		_ = p.Wait() // the exit code follows
		stop()
		require.Equal(t, exitFailed, p.ProcessState.ExitCode(), "node %d", i)
	}
	r.kill(nodes...)

	for _, i := range nodes {
		for _, cfg := range findStates(r.dataDirOf(i), "shard-*") {
			meta, err := engine.Verify(t.Context(), cfg)
			require.NoError(t, err)
			require.Less(t, meta.GetVersion(), uint32(state.MinVersion), cfg.Dir)
		}
	}
}

// awaitTooOld waits until the status of us-east calls eu-west too old, or no longer does.
func (r *upgradedRegions) awaitTooOld(isTooOld bool) {
	r.t.Helper()
	until(r.t, func() string {
		status := parley(r.t, "status", "--admin", r.admin(usEast[0]))
		text := strings.Join(strings.Fields(status.Out), " ")
		if !strings.Contains(text, "eu-west") || strings.Contains(text, "is too old") != isTooOld {
			return fmt.Sprintf("the status is\n%s%s", status.Out, status.Errors)
		}
		return ""
	})
}
