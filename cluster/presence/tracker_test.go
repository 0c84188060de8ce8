package presence

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/presence/presencepb"
)

func ignore(*Update) {}

func now() int64 { return time.Now().UnixMilli() }

var three = []string{"us-east-1", "us-east-2", "us-east-3"}

// Watchers see changes for the better at once, changes for the worse after some seconds, and nothing of a reconnect.
func TestWatchersSeeStatusWithoutReconnects(t *testing.T) {
	runRegions(t, three, func(t *testing.T, w *testRegions) {
		ann := w.nodes[0].watcher("ann")
		ann.Watch("us-east", "ben")
		require.Equal(t, []Status{{"ben", Offline, 0}}, ann.news())

		came := now()
		ben := w.nodes[1].AddSession("ben", ignore)
		require.Equal(t, []Status{{"ben", Online, came}}, ann.news())
		ann.Watch("us-east", "ben")
		require.Equal(t, []Status{{"ben", Online, came}}, ann.news(), "asked again, it is told again")

		pass(time.Minute)
		ben.Close()
		pass(downgradeDelay / 2)
		ben = w.nodes[2].AddSession("ben", ignore)
		pass(time.Minute)
		require.Empty(t, ann.news(), "he was back in time")

		away := now()
		ben.SetAway(true)
		pass(downgradeDelay + time.Second)
		require.Equal(t, []Status{{"ben", Away, away}}, ann.news())
		ben.Close()
		ben = w.nodes[0].AddSession("ben", ignore)
		ben.SetAway(true)
		pass(time.Minute)
		require.Empty(t, ann.news(), "he is as he was")
		back := now()
		ben.SetAway(false)
		require.Equal(t, []Status{{"ben", Online, back}}, ann.news())

		phone := w.nodes[1].AddSession("ben", ignore)
		ben.Close()
		pass(time.Minute)
		require.Empty(t, ann.news(), "one of his devices is there")
		left := now()
		phone.Close()
		pass(downgradeDelay + time.Second)
		require.Equal(t, []Status{{"ben", Offline, left}}, ann.news())

		ann.Unwatch("ben")
		w.nodes[1].AddSession("ben", ignore)
		pass(time.Second)
		require.Empty(t, ann.news())
	})
}

// When a node crashes, watchers soon see its users as offline, unless they reconnect elsewhere. A new owner of a user
// is not visible.
func TestUsersOfACrashedNodeGoOffline(t *testing.T) {
	runRegions(t, three, func(t *testing.T, w *testRegions) {
		a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
		ann := a.watcher("ann")
		owned := map[string]int{}
		stays, moves, goes := []*Session{}, []string{}, []string{}
		for i := range 30 {
			user := fmt.Sprint("user-", i)
			owned[a.ring.Owner(user)]++
			ann.Watch("us-east", user)
			switch i % 3 {
			case 0:
				stays = append(stays, b.AddSession(user, ignore))
			case 1:
				moves = append(moves, user)
				c.AddSession(user, ignore)
			case 2:
				goes = append(goes, user)
				c.AddSession(user, ignore)
			}
		}
		require.Len(t, owned, 3, "each node owns some")
		pass(time.Minute)
		ann.news()

		died := now()
		c.die()
		for _, user := range moves {
			b.AddSession(user, ignore)
		}
		pass(2 * downgradeDelay)
		var gone []string
		for _, p := range ann.news() {
			require.Equal(t, Offline, p.State)
			require.InDelta(t, died, p.Since, 4000)
			gone = append(gone, p.User)
		}
		require.ElementsMatch(t, goes, gone)

		for i := range 4 { // new owners each time
			w.start(fmt.Sprint("us-east-", 4+i))
			pass(time.Second)
		}
		pass(time.Minute)
		require.Empty(t, ann.news())
		for _, s := range stays {
			is, nodes, err := a.Locate(t.Context(), "us-east", s.user)
			require.NoError(t, err)
			require.Equal(t, Online, is.State)
			require.Equal(t, []string{"us-east-2"}, nodes)
		}
		pass(2 * maxStreamAge)
		require.Empty(t, ann.news(), "streams are renewed without anybody noticing")
	})
}

// Users of another region are watched through any node there. While that region cannot be reached, they are shown as
// unreachable.
func TestUsersOfAnUnreachableRegionAreShownOffline(t *testing.T) {
	runRegions(t, []string{"us-east-1", "us-east-2", "eu-west-1", "eu-west-2"}, func(t *testing.T, w *testRegions) {
		came := now()
		ben := w.find("eu-west-2").AddSession("ben", ignore)
		pass(time.Second)
		ann := w.find("us-east-2").watcher("ann")
		ann.Watch("eu-west", "ben")
		ann.Watch("eu-west", "eve")
		require.ElementsMatch(t, []Status{{"ben", Online, came}, {"eve", Offline, 0}}, ann.news())
		is, nodes, err := w.find("us-east-1").Locate(t.Context(), "eu-west", "ben")
		require.NoError(t, err)
		require.Equal(t, Status{"ben", Online, came}, is)
		require.Equal(t, []string{"eu-west-2"}, nodes)

		w.separate(true)
		pass(time.Second)
		w.separate(false)
		pass(time.Minute)
		require.Empty(t, ann.news(), "that was short")

		w.separate(true)
		pass(downgradeDelay + time.Second)
		require.ElementsMatch(t, []Status{{"ben", Unreachable, came}, {"eve", Unreachable, 0}}, ann.news())
		ann.Watch("eu-west", "fay")
		require.Equal(t, []Status{{"fay", Unreachable, 0}}, ann.news())
		left := now()
		ben.Close()
		came = now()
		w.find("eu-west-1").AddSession("fay", ignore)
		pass(time.Minute)
		require.Empty(t, ann.news())

		w.separate(false)
		pass(10 * time.Second)
		told := make(map[string]Status) // the last status of each user
		for _, is := range ann.news() {
			told[is.User] = is
		}
		require.Equal(t, map[string]Status{"ben": {"ben", Offline, left}, "eve": {"eve", Offline, 0}, "fay": {"fay", Online, came}}, told)
	})
}

// A signal reaches each node with sessions of its users once, in every region.
func TestSignalReachesEachNodeOnce(t *testing.T) {
	runRegions(t, []string{"us-east-1", "us-east-2", "us-east-3", "eu-west-1", "eu-west-2"}, func(t *testing.T, w *testRegions) {
		for user, nodes := range map[string][]string{"ann": {"us-east-1"}, "ben": {"us-east-1", "us-east-2"}, "cem": {"eu-west-2"}, "dee": {"eu-west-2"}} {
			for _, node := range nodes {
				w.find(node).AddSession(user, ignore)
			}
		}
		pass(time.Second)
		for range 2 {
			w.find("us-east-3").Tracker.Signal(map[string][]string{"us-east": {"ann", "ben", "off"}, "eu-west": {"cem", "dee"}}, &presencepb.Signal{Kind: "typing", From: "eve", Payload: "through the owners"})
			pass(time.Second)
			var told []string
			for _, s := range w.find("us-east-1").heard() {
				told = append(told, s[len("typing eve > "):])
			}
			require.Contains(t, [][]string{{"ann ben"}, {"ann", "ben"}, {"ben", "ann"}}, told, "one from each owner")
			require.Equal(t, []string{"typing eve > ben"}, w.find("us-east-2").heard())
			require.Empty(t, w.find("us-east-3").heard())
			require.Empty(t, w.find("eu-west-1").heard())
			require.NotEmpty(t, w.find("eu-west-2").heard())
		}
		n, err := w.find("us-east-1").Tracker.Disconnect(t.Context(), "eu-west", "cem")
		require.NoError(t, err)
		require.Equal(t, 2, n, "both nodes there were asked")
	})
}
