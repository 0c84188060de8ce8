package processtest

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

// testStorm restarts node 0, to which all users are connected. meanwhile returns the CPU time of any process that
// it has killed.
func (r *crowdedRegion) testStorm(meanwhile func() (lost time.Duration)) {
	t := r.t
	before := r.cpuTime(r.all...)
	r.signInAll(1, 0)
	inTurn := r.cpuTime(r.all...) - before

	r.kill(0)
	r.awaitConnected(0, 0)
	r.start(0)
	start := time.Now()
	before = r.cpuTime(r.all...)

	r.awaitConnected(len(r.users)/4, len(r.users))
	before -= meanwhile()
	r.awaitConnected(len(r.users), len(r.users))
	atOnce := r.cpuTime(r.all...) - before

	t.Logf("%d users were back after %v, for %v of CPU time, against %v one after another",
		len(r.users), time.Since(start), atOnce, inTurn)
	require.LessOrEqual(t, atOnce, inTurn*3/2)
	r.requireAllWithinMemory()
}

func (r *crowdedRegion) requireAllWithinMemory() {
	for _, i := range r.all {
		requireWithinMemory(r.t, r.nodes[i])
	}
}

func TestCrowdReturnsAfterARestart(t *testing.T) {
	newCrowdedRegion(t, 1, 5000, 60).testStorm(func() time.Duration { return 0 })
}

func TestCrowdReturnsWhileALeaderChanges(t *testing.T) {
	r := newCrowdedRegion(t, 3, 3000, 60)
	r.testStorm(func() time.Duration {
		shards := r.voters(1, admin.VotersChange{})
		leader := 2
		for _, shard := range shards {
			if shard.Leader == placedName(1) {
				leader = 1
			}
		}

		used := r.cpuTime(leader)
		r.kill(leader)
		r.start(leader)
		return used
	})
}

// readPage reads a full page. The client repeats the request after rate_limited.
func readPage(ctx context.Context, c *client.Client, room event.Conv, limit int) error {
	page, err := c.History(ctx, wire.History{Conv: room, Limit: limit, Current: true, RoomOnly: true})
	if err == nil && len(page.Events) < limit {
		return fmt.Errorf("a page has %d events: want %d", len(page.Events), limit)
	}
	return err
}

func TestCrowdReadsAtOnce(t *testing.T) {
	r := newCrowdedRegion(t, 3, 3000, 1)
	clients := r.signInAll(16, r.all...)

	times := r.timeMessagesDuring(func() error {
		return allAtOnce(len(clients), func(i int) error {
			return readPage(t.Context(), clients[i], r.unread[i/teamSize], 60)
		})
	})
	require.Zero(t, r.disconnects.Load())
	require.Less(t, slices.Max(times), time.Second)
	r.requireAllWithinMemory()
}

func TestCrowdOfOneUsersReadsDelaysNoMessages(t *testing.T) {
	const connections, loopsEach, pages = 10, 8, 25
	r := newCrowdedRegion(t, 1, 1, 1)
	var clients []*client.Client
	for range connections {
		clients = append(clients, r.dial(r.users[0], 0, client.Handlers{}))
	}

	times := r.timeMessagesDuring(func() error {
		return allAtOnce(connections*loopsEach, func(i int) (err error) {
			for n := 0; n < pages && err == nil; n++ {
				err = readPage(t.Context(), clients[i%connections], r.unread[0], wire.MaxPage)
			}
			return err
		})
	})
	require.Less(t, times[len(times)*95/100], 50*time.Millisecond)
	r.requireAllWithinMemory()
}
