package processtest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

// Three regions with three nodes each, and users on all of them.
func TestThreeRegionsTalk(t *testing.T) {
	d := startDev(t, "--wan", "5ms", "--shards", "2")
	t.Run("few", func(t *testing.T) { testMessagesBetweenRegions(t, d) })
	t.Run("everywhere", func(t *testing.T) { testConcurrentFirstSignIns(t, d) })
	t.Run("restless", func(t *testing.T) { testUserSwitchingNodes(t, d) })
	t.Run("roaming", func(t *testing.T) { testRoamingUserIsFoundFromAThirdRegion(t, d) })
	t.Run("deactivated", func(t *testing.T) { testDeactivatedUserIsRefusedInAllRegions(t, d) })
	t.Run("revoked", func(t *testing.T) { testRevokedTokenIsRefusedInAllRegions(t, d) })
	t.Run("administered", func(t *testing.T) { testAdministrationOfAllRegions(t, d) })
	t.Run("exported", func(t *testing.T) { testExports(t, d) })
	t.Run("moderated", func(t *testing.T) { testModerationOfAllRegions(t, d) })
	t.Run("crowd", func(t *testing.T) { testCrowdedRooms(t, d) })
	t.Run("retention", func(t *testing.T) { testRetentionPeriodsReachAllRegions(t, d) })
}

// A user who signs in for the first time in all regions at once gets one home, and receives all messages everywhere.
func testConcurrentFirstSignIns(t *testing.T, d *devProcess) {
	var zoe []*testUser
	for _, r := range d.Regions {
		zoe = append(zoe, begin(t, d.secret, "zoe", "", nil, r.Nodes[0].URL))
	}
	for _, device := range zoe {
		_, err := device.Connected(t.Context())
		require.NoError(t, err)
	}
	friend := d.connect(0, "yan")
	direct, err := friend.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"zoe"}})
	require.NoError(t, err)
	friend.say(direct.ID, "where are you?")
	for _, device := range zoe {
		device.waitFor(direct.ID, 2)
	}
}

// A user who constantly switches to other nodes and regions misses no message, and has a single session at the end.
func testUserSwitchingNodes(t *testing.T, d *devProcess) {
	ann, bob := d.connect(0, "ann"), d.connect(1, "bob")
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "stations", Members: []string{"bob"}})
	require.NoError(t, err)
	direct, err := bob.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"ann"}}) // so that she may see his status
	require.NoError(t, err)
	ann.waitFor(direct.ID, 1)
	var heard []*event.Event
	require.NoError(t, ann.Watch(t.Context(), "bob"))
	arrived := make(chan struct{})
	var talking sync.WaitGroup
	said := 0
	talking.Go(func() {
		for there := false; !there; said++ {
			ann.say(room.ID, fmt.Sprint("where are you? ", said))
			select {
			case <-arrived:
				there = true
			default:
			}
		}
	})
	for turn := range 9 {
		bob.waitFor(room.ID, 1)
		bob.Close()
		heard = append(heard, bob.waitFor(room.ID, 0)...)
		bob = resume(t, d.secret, "bob", "", bob.Cursors(), d.Regions[turn%3].Nodes[(turn+turn/3)%3].URL)
	}
	close(arrived)
	talking.Wait()
	heard = append(heard, bob.waitFor(room.ID, 1+said-len(heard))...)
	require.Len(t, heard, 1+said)
	for i, e := range heard {
		require.Equal(t, uint64(i)+1, e.Seq)
	}
	one := regexp.MustCompile(`, online since .*, with sessions on eu-west-\d\n$`) // at his home region, through any entry point
	until(t, func() string {
		found := parley(t, "admin", "locate", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "bob")
		if one.MatchString(found.Out) {
			return ""
		}
		return found.Out + found.Errors
	})
	ann.sees("bob", wire.Online)
}

// A message from each region reaches all others, once and in order, in direct conversations and in a room. Then all
// regions return the same history.
func testMessagesBetweenRegions(t *testing.T, d *devProcess) {
	people := []*testUser{d.connect(0, "ada"), d.connect(1, "ben"), d.connect(2, "cem")}
	room, err := people[0].Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "three", Members: []string{"ben", "cem"}})
	require.NoError(t, err)
	convs := []event.Conv{room.ID}
	for i, p := range people {
		p.waitFor(room.ID, 1)
		other := people[(i+1)%3]
		direct, err := p.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{other.name}})
		require.NoError(t, err)
		convs = append(convs, direct.ID)
		other.waitFor(direct.ID, 1)
	}
	for i, p := range people {
		p.say(room.ID, "to all")
		for _, other := range people {
			heard := other.waitFor(room.ID, i+2)
			require.Equal(t, p.name, heard[i+1].From)
			t.Logf("%s to %s: %v", p.name, other.name, other.delays[len(other.delays)-1].Round(time.Millisecond))
		}
		direct := event.Direct(p.name, people[(i+1)%3].name)
		p.say(direct, "to one")
		people[(i+1)%3].waitFor(direct, 2)
		people[(i+1)%3].say(direct, "and back")
		p.waitFor(direct, 3)
	}
	for _, conv := range convs {
		var told [][]byte
		for _, p := range people {
			if len(p.waitFor(conv, 0)) > 0 {
				told = append(told, p.pages(conv))
			}
		}
		require.GreaterOrEqual(t, len(told), 2)
		for _, pages := range told[1:] {
			require.Equal(t, string(told[0]), string(pages))
		}
	}
}

// crowd has users of all regions in rooms, who write as fast as their messages are acknowledged.
type crowd struct {
	people []*testUser
	rooms  []event.Conv
	in     [][]*testUser // by room
	mu     sync.Mutex
	sent   map[event.Conv]map[event.ID]string // acknowledged messages
	waited time.Duration                      // the longest wait for an acknowledgement since the last call of waits
}

// waits returns the longest waits for an acknowledgement and for a connection since its last call.
func (c *crowd) waits() (answer, connection time.Duration) {
	c.mu.Lock()
	answer, c.waited = c.waited, 0
	c.mu.Unlock()
	for _, p := range c.people {
		p.mu.Lock()
		connection, p.away = max(connection, p.away), 0
		p.mu.Unlock()
	}
	return answer, connection
}

// gather connects users and distributes them over rooms, so that each room has users of each region or node.
func gather(t *testing.T, people, rooms int, connect func(i int, name string) *testUser) *crowd {
	t.Helper()
	c := &crowd{sent: make(map[event.Conv]map[event.ID]string)}
	for i := range people {
		c.people = append(c.people, connect(i%3, fmt.Sprint("person-", i)))
	}
	for r := range rooms {
		members := c.people[r*people/rooms : (r+1)*people/rooms]
		names := make([]string, len(members))
		for i, p := range members {
			names[i] = p.name
		}
		room, err := members[0].Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: fmt.Sprint("room ", r), Members: names})
		require.NoError(t, err)
		for _, p := range members {
			p.waitFor(room.ID, 1)
		}
		c.rooms, c.in = append(c.rooms, room.ID), append(c.in, members)
		c.sent[room.ID] = make(map[event.ID]string)
	}
	return c
}

// talk makes all users write in their rooms until enough returns true. It returns when all messages are acknowledged.
func (c *crowd) talk(enough func(room, person int) bool) {
	var talking sync.WaitGroup
	for r, members := range c.in {
		for i, p := range members {
			talking.Go(func() {
				for n := 0; !enough(r, i); n++ {
					text := fmt.Sprintf("%s says %d", p.name, n)
					start := time.Now()
					sent, err := p.Send(p.t.Context(), wire.Send{Conv: c.rooms[r], Kind: event.KindMessage, Text: text})
					if err != nil {
						p.t.Errorf("%s: %v", text, err)
						return
					}
					c.mu.Lock()
					c.sent[c.rooms[r]][sent.ID] = text
					c.waited = max(c.waited, time.Since(start))
					c.mu.Unlock()
				}
			})
		}
	}
	talking.Wait()
}

// agree checks that all users have received each acknowledged message once, and that all regions return the same
// events in the same order.
func (c *crowd) agree(t *testing.T) {
	t.Helper()
	for r, room := range c.rooms {
		want := c.sent[room]
		var first []byte
		for _, p := range c.in[r] {
			heard := p.waitFor(room, len(want)+1) // with the join
			said := make(map[event.ID]string, len(heard))
			last := event.Cursor{}
			for _, e := range heard {
				require.Equal(t, last.Get(e.Origin)+1, e.Seq, "%s: not dense", p.name)
				last = last.With(e.Origin, e.Seq)
				if e.Kind == event.KindMessage {
					said[e.ID()] = e.Text
				}
			}
			require.Equal(t, want, said, "%s has heard something else than was said", p.name)
		}
		for _, p := range c.in[r][:3] { // one of each region
			pages := p.pages(room)
			if first == nil {
				first = pages
			}
			require.Equal(t, string(first), string(pages), "%s is told another order", p.name)
		}
	}
}

// times returns an enough that lets each user write n messages.
func (c *crowd) times(n int) func(room, person int) bool {
	spoken := make([][]atomic.Int64, len(c.rooms))
	for r := range spoken {
		spoken[r] = make([]atomic.Int64, len(c.in[r]))
	}
	return func(room, person int) bool { return spoken[room][person].Add(1) > int64(n) }
}

// 24 users in 2 rooms write 480 messages, each as fast as they are acknowledged.
func testCrowdedRooms(t *testing.T, d *devProcess) {
	c := gather(t, 24, 2, d.connect)
	start := time.Now()
	c.talk(c.times(20))
	c.agree(t)
	var delays []time.Duration
	for _, p := range c.people {
		delays = append(delays, p.delays...)
	}
	slices.Sort(delays)
	t.Logf("480 messages in %v; heard after %v (median), %v (99 %%)", time.Since(start).Round(time.Millisecond), delays[len(delays)/2], delays[len(delays)*99/100])
}

// A region is cut off until both sides have accepted 300 more messages. Then all nodes are killed while users talk, and
// started again. No acknowledged message is lost or duplicated.
func TestNothingIsLostAfterCutAndKill(t *testing.T) {
	history := storetest.Database(t)
	args := []string{"--wan", "5ms", "--data", t.TempDir(), "--port", freePort(t)}
	args = append(args, "--store", history, "--keep", "1s") // so that older pages are read from there
	d := startDev(t, args...)
	c := gather(t, 12, 2, d.connect)
	c.talk(c.times(5))

	d.admin(admin.WANChange{Isolate: d.Regions[1].Name})
	var accepted [3]atomic.Int64 // by region
	c.talk(func(room, person int) bool {
		accepted[person%3].Add(1)
		return accepted[0].Load() > 300 && accepted[1].Load() > 300
	})
	d.admin(admin.WANChange{Reset: true})
	c.agree(t)

	var said atomic.Int64
	reached, all := make(chan struct{}), c.times(30)
	var talking sync.WaitGroup
	talking.Go(func() {
		c.talk(func(room, person int) bool {
			if said.Add(1) == 100 {
				close(reached)
			}
			return all(room, person)
		})
	})
	awaitClosed(t, reached, "people have said 100 things")
	d.end(os.Kill)
	d.start()
	talking.Wait()
	c.agree(t)
	c.written(t, history, d.Regions)
}
