package presence

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
)

// guest is a session that comes and goes in TestWatchersHearHowEverybodyIs, with the users whom it watches.
type guest struct {
	*watcher
	user string
	at   *node
	last map[string]string // the last status received, by user
}

// Nodes and sessions come and go, and nodes temporarily have different lists of members. Soon afterwards each session
// has the right status of all users whom it watches.
func TestWatchersHearHowEverybodyIs(t *testing.T) {
	for seed := range uint64(8) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			runRegions(t, three, func(t *testing.T, w *testRegions) { comeAndGo(t, w, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

func comeAndGo(t *testing.T, w *testRegions, r *rand.Rand) {
	t.Helper()
	var guests []*guest
	started := len(three)
	name := func() string { return fmt.Sprint("user-", r.IntN(6)) }
	for range 150 {
		at := w.nodes[r.IntN(len(w.nodes))]
		switch what := r.IntN(20); {
		case what == 0 && len(w.nodes) < 5:
			started++
			w.start(fmt.Sprint("us-east-", started))
		case what == 1 && len(w.nodes) > 2:
			guests = slices.DeleteFunc(guests, func(g *guest) bool { return g.at == at })
			at.die()
		case what < 4: // a node that sees only some of the others
			var sees []gossip.Node
			for _, other := range w.nodes {
				if other == at || r.IntN(2) == 0 {
					sees = append(sees, gossip.Node{Name: other.cfg.Node})
				}
			}
			at.see(sees)
		case what < 5:
			w.gossip()
		case what < 10 || len(guests) == 0:
			user := name()
			guests = append(guests, &guest{watcher: at.watcher(user), user: user, at: at, last: make(map[string]string)})
		case what < 13:
			i := r.IntN(len(guests))
			guests[i].Close()
			guests = slices.Delete(guests, i, i+1)
		case what < 18:
			guests[r.IntN(len(guests))].Watch("us-east", name())
		default:
			g, user := guests[r.IntN(len(guests))], name()
			g.recordStatuses()
			g.Unwatch(user)
			delete(g.last, user)
		}
		pass(time.Duration(r.IntN(800)) * time.Millisecond)
	}
	w.gossip()
	pass(4 * downgradeDelay) // shorter than maxStreamAge, which would correct any error
	for _, g := range guests {
		g.recordStatuses()
		for user := range g.watching {
			want := Offline
			if slices.ContainsFunc(guests, func(g *guest) bool { return g.user == user }) {
				want = Online
			}
			require.Equal(t, want, g.last[user], "%s at %s watches %s", g.user, g.at.cfg.Node, user)
		}
	}
}

// recordStatuses records the statuses that the session has received.
func (g *guest) recordStatuses() {
	for _, is := range g.news() {
		g.last[is.User] = is.State
	}
}
