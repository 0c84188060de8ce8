package scenarios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// waitUntilFound waits until a user finds exactly some messages, page by page and in any order.
func (w *world) waitUntilFound(u *worldtest.User, first wire.Search, want ...string) {
	w.t.Helper()
	w.WaitUntil(fmt.Sprintf("%s finds %q", u.Name, want), func(ctx context.Context) error {
		var texts []string
		for q, more := first, true; more; {
			found, err := u.Search(ctx, q)
			if err != nil || found.Incomplete {
				return cmp.Or(err, errors.New("the results are incomplete"))
			}
			texts, more, q.After = append(texts, textsOf(found)...), found.More, found.After
		}
		if slices.Sort(texts); !slices.Equal(texts, want) {
			return fmt.Errorf("found %q", texts)
		}
		return nil
	})
}

func textsOf(found *wire.Found) (texts []string) {
	for _, m := range found.Results {
		texts = append(texts, m.Event.Text)
	}
	return texts
}

// A search also finds the messages from before the region's replica, in the region that has them. While that is down,
// the result is incomplete.
func TestSearchFindsMessagesFromBeforeTheReplica(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		tea := w.open("ann")
		first := aa.say(tea, "ann", "first tea")
		aa.say(tea, "ann", "second tea")
		gone := aa.say(tea, "ann", "third tea")
		w.add(tea, "ann", "ben")
		aa.send(tea, "ann", wire.Send{Kind: event.KindEdit, Text: "green tea", Ref: first})
		aa.send(tea, "ann", wire.Send{Kind: event.KindDelete, Ref: gone})
		bb.say(tea, "ben", "late tea")
		aa.waitFor(tea)

		all := []string{"green tea", "late tea", "second tea"}
		for _, limit := range []int{1, 2, 3, 50} {
			w.waitUntilFound(w.bb.user("ben"), wire.Search{Query: "tea", Limit: limit}, all...)
			w.waitUntilFound(w.aa.user("ann"), wire.Search{Query: "tea", Limit: limit}, all...)
		}
		w.waitUntilFound(w.bb.user("ben"), wire.Search{Query: "tea", Order: wire.OrderBest, Limit: 2}, all...)
		w.waitUntilFound(w.bb.user("ben"), wire.Search{Query: "green", Limit: 2}, "green tea")
		w.waitUntilFound(w.bb.user("bea"), wire.Search{Query: "tea", Limit: 2})

		aa.stop()
		found, err := bb.user("ben").Search(w.ctx, wire.Search{Query: "tea", Limit: 50})
		require.NoError(t, err)
		require.True(t, found.Incomplete)
		require.Equal(t, []string{"late tea"}, textsOf(found))
	})
}

// Users of an isolated region search and reply in threads. When the cut heals, all regions find and show the same.
func TestUsersSearchAndReplyDuringACut(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea := w.open("ann", "ben", "cid")
		root := w.aa.say(tea, "ann", "tea?")
		w.waitForMessages(tea)
		sees := func(user string, want ...string) {
			t.Helper()
			thread := history.Query{Forward: true, Thread: root, Limit: 10}
			require.ElementsMatch(t, want, w.homeOf(user).messages(tea, thread), user)
			w.waitUntilFound(w.homeOf(user).user(user), wire.Search{Query: "tea", Limit: 10}, want...)
		}

		w.Isolate("cc")
		w.aa.send(tea, "ann", wire.Send{Text: "green tea", Ref: root})
		w.bb.waitFor(tea)
		w.cc.send(tea, "cid", wire.Send{Text: "black tea", Ref: root})
		sees("cid", "black tea", "tea?")
		sees("ben", "green tea", "tea?")

		w.Heal()
		w.waitForMessages(tea)
		for _, user := range tea.members {
			sees(user, "black tea", "green tea", "tea?")
		}
	})
}
