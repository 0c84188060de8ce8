package processtest

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

var crowdScale = flag.Float64("crowd", 1, "multiply the users of check-crowds by this `factor`")

const (
	teamSize       = 500 // users who share their rooms
	unreadMessages = 200 // in every second room
	crowdPatience  = 5 * time.Minute
)

// crowdedRegion is a region of voters with 1 GiB each, and its many users.
type crowdedRegion struct {
	*serveProcesses

	all    []int // the nodes
	users  []string
	unread []event.Conv // by team, a room with unreadMessages

	welcomes, disconnects atomic.Int64 // of the clients from signInAll
}

func newCrowdedRegion(t *testing.T, voters, users, roomsPerUser int) *crowdedRegion {
	slowtest.Mark(t, "check-crowds")
	r := &crowdedRegion{serveProcesses: newPlacedRegion(t, 4).serveProcesses, all: votersOf[0][:voters]}
	for _, i := range r.all {
		gossip := ""
		if voters > 1 {
			gossip = fmt.Sprintf(`gossip: { listen: "127.0.0.1:%d", join: ["127.0.0.1:%d"] }`,
				r.port+3000+i, r.port+3000+(i+1)%voters)
		}
		r.configureNode(i, build(t), fmt.Sprintf(`
region: us-east
node: %s
data_dir: data-%d
%s
log: { voters: [%s], shards: 4 }
limits: { sends_per_second: 10000, send_burst: 10000, changes_per_second: 10000 }`,
			placedName(i), i, gossip, strings.Join(nodeNames(r.all), ", ")))
	}
	limitMemory(t)
	r.start(r.all...)

	for i := range max(int(float64(users)**crowdScale), 1) {
		r.users = append(r.users, fmt.Sprint("user", i))
	}
	for _, c := range r.signInAll(16, r.all...) {
		c.Close()
	}
	for team := range slices.Chunk(r.users, teamSize) {
		r.addRooms(team, roomsPerUser)
	}
	return r
}

// addRooms gives a team its rooms.
func (r *crowdedRegion) addRooms(team []string, count int) {
	t := r.t
	owner := r.dial("owner-of-"+team[0], 0, client.Handlers{})
	defer owner.Close()

	for i := range count {
		room, err := owner.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: fmt.Sprint("room ", i)})
		require.NoError(t, err)
		for members := range slices.Chunk(team, 100) {
			require.NoError(t, owner.Add(t.Context(), room.ID, members...))
		}
		if i == 0 {
			r.unread = append(r.unread, room.ID)
		}
		if i%2 == 1 {
			continue
		}

		message := wire.Send{Conv: room.ID, Text: strings.Repeat("some words ", 10)}
		for range unreadMessages - 1 {
			require.NoError(t, owner.Post(message, nil))
		}
		_, err = owner.Send(t.Context(), message)
		require.NoError(t, err)
	}
}

// dial returns a client of one node. It may not be connected yet.
func (r *crowdedRegion) dial(user string, node int, handlers client.Handlers) *client.Client {
	token, err := auth.Issue(auth.Key{Secret: r.secret}, user, "", time.Now().Add(time.Hour))
	require.NoError(r.t, err)
	c, err := client.New(client.Config{
		URLs:     []string{fmt.Sprint("http://127.0.0.1:", r.port+node)},
		Token:    client.StaticToken(token),
		Handlers: handlers,
	})
	require.NoError(r.t, err)
	r.t.Cleanup(c.Close)
	return c
}

// signInAll spreads the users over some nodes. At most atOnce sign in at the same time.
func (r *crowdedRegion) signInAll(atOnce int, nodes ...int) (clients []*client.Client) {
	r.welcomes.Store(0)
	r.disconnects.Store(0)

	for batch := range slices.Chunk(r.users, atOnce) {
		for _, user := range batch {
			clients = append(clients, r.dial(user, nodes[len(clients)%len(nodes)], client.Handlers{State: r.counter()}))
		}
		for _, c := range clients[len(clients)-len(batch):] {
			_, err := c.Connected(r.t.Context())
			require.NoError(r.t, err)
		}
	}
	return clients
}

// counter returns the function that counts one client's welcomes and disconnects.
func (r *crowdedRegion) counter() func(client.State) {
	wasConnected := false
	return func(s client.State) {
		isConnected := s.Welcome != nil
		if isConnected && !wasConnected {
			r.welcomes.Add(1)
		}
		if wasConnected && !isConnected {
			r.disconnects.Add(1)
		}
		wasConnected = isConnected
	}
}

// awaitConnected waits until the number of connected users is between least and most.
func (r *crowdedRegion) awaitConnected(least, most int) {
	require.EventuallyWithT(r.t, func(t *assert.CollectT) {
		connected := int(r.welcomes.Load() - r.disconnects.Load())
		require.True(t, least <= connected && connected <= most, "%d are connected", connected)
	}, crowdPatience, 20*time.Millisecond)
}

// cpuTime returns the CPU time that some running nodes have used.
func (r *crowdedRegion) cpuTime(nodes ...int) (sum time.Duration) {
	for _, i := range nodes {
		sum += processorTime(r.t, r.nodes[i].Process.Pid)
	}
	return sum
}

// timeMessagesDuring returns how long a bystander's messages take to be acknowledged during a load, the fastest first.
func (r *crowdedRegion) timeMessagesDuring(load func() error) (times []time.Duration) {
	t := r.t
	bystander := r.dial("bystander", 0, client.Handlers{})
	room, err := bystander.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "quiet"})
	require.NoError(t, err)

	ended := make(chan error, 1)
	go func() { ended <- load() }()
	for pace := time.Tick(50 * time.Millisecond); len(times) == 0 || len(ended) == 0; <-pace {
		start := time.Now()
		_, err := bystander.Send(t.Context(), wire.Send{Conv: room.ID, Text: "still there?"})
		require.NoError(t, err)
		times = append(times, time.Since(start))
	}
	require.NoError(t, <-ended)

	slices.Sort(times)
	t.Logf("%d messages: median %v, p95 %v, slowest %v",
		len(times), times[len(times)/2], times[len(times)*95/100], slices.Max(times))
	return times
}

// allAtOnce calls f with the numbers below n, each on its own goroutine.
func allAtOnce(n int, f func(i int) error) error {
	var all errgroup.Group
	for i := range n {
		all.Go(func() error { return f(i) })
	}
	return all.Wait()
}
