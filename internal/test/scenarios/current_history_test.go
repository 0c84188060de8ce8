package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// postMany writes an event of ann's n times, past the rate limits, and returns the last ID.
func (s *site) postMany(room event.Conv, n int, e event.Event) (last event.ID) {
	for range n {
		e.Conv, e.From, e.Key = room, "ann", event.NewRoom().String()
		result, err := s.ShardOf(room).Execute(s.w.ctx, &logpb.Command{PostEvent: logpb.FromEvent(&e)})
		require.NoError(s.t, err)
		last = result.ID
	}
	return last
}

func currentPage(t *testing.T, u *worldtest.User, f wire.History) *wire.Page {
	t.Helper()
	f.Current = true
	page, err := u.History(t.Context(), f)
	require.NoError(t, err)
	require.LessOrEqual(t, len(wire.AppendServer(nil, page)), wire.PageBytes)
	return page
}

// runsOf returns the texts of a page, with each run of equal ones once.
func runsOf(page *wire.Page) (texts []string) {
	for _, e := range page.Events {
		texts = append(texts, e.Text)
	}
	return slices.Compact(texts)
}

// ben joins from bb in the middle, so the message's changes are on both sides of that region's history start.
func TestLinkedMessageComesInItsCurrentState(t *testing.T) {
	withDatabase := twoRegions
	withDatabase.Database = storetest.ForVirtualTime(t).Database(t)
	withDatabase.Configure = func(c *config.Config) { c.Log.Keep = time.Second }

	for name, cfg := range map[string]worldtest.Config{"in another region": twoRegions, "in the database": withDatabase} {
		t.Run(name, func(t *testing.T) {
			run(t, withPartialReplicas(cfg), func(t *testing.T, w *world) {
				ann, ben := w.Region("aa").SignIn("ann"), w.Region("bb").SignIn("ben")
				room := ann.CreateRoom("tea")
				ann.Say(room, "before")
				pay := ann.Say(room, "pay to 1111")
				oops := ann.Say(room, "oops")
				w.aa.postMany(room, 3, event.Event{Kind: event.KindMessage, Ref: pay, InThread: true, Text: "reply"})
				after := ann.Say(room, "after")
				w.aa.postMany(room, 1, event.Event{Kind: event.KindEdit, Ref: after, Text: "afterward"})
				w.aa.postMany(room, 3, event.Event{Kind: event.KindEdit, Ref: pay, Text: "draft"})
				removed := w.aa.postMany(room, state.MaxReactions+1, event.Event{Kind: event.KindReaction, Ref: pay, Text: "early"})

				require.NoError(t, ann.Add(t.Context(), room, "ben"))
				w.aa.postMany(room, 1, event.Event{Kind: event.KindEdit, Ref: pay, Text: "pay to 2222"})
				w.aa.postMany(room, 5, event.Event{Kind: event.KindReaction, Ref: pay, Text: "late"})
				w.aa.postMany(room, 1, event.Event{Kind: event.KindDelete, Ref: oops})
				w.aa.postMany(room, 1, event.Event{Kind: event.KindDelete, Ref: removed})
				ann.Say(room, "last")
				ben.WaitFor(room, "last")
				time.Sleep(5 * time.Second) // virtual time, in which the logs trim the texts

				for _, u := range []*worldtest.User{ann, ben} {
					page := currentPage(t, u, wire.History{Conv: room, Around: pay, RoomOnly: true, Limit: 3})
					require.Equal(t, []string{"before", "pay to 1111", "after", "afterward", "early", "pay to 2222", "late"}, runsOf(page))
					require.Len(t, page.Events, 5+state.MaxReactions)
					require.True(t, page.Current && page.More && page.Newer)
					require.Equal(t, 3, page.Threads[0].Replies)
					require.Equal(t, []event.ID{pay}, page.MoreReactions)
					counts := page.ReactionTotals[0].Counts
					require.Len(t, counts, 2)
					require.Equal(t, []any{"early", 1, u == ann}, []any{counts[0].Text, counts[0].Count, counts[0].Mine != nil})

					page = currentPage(t, u, wire.History{Conv: room, Reactions: pay, Before: page.Events[4].ID(), Limit: 50})
					require.Len(t, page.Events, 5)
					require.False(t, page.More)

					page = currentPage(t, u, wire.History{Conv: room, Since: after, Limit: 50})
					require.Equal(t, []string{"ben", "last"}, runsOf(page))

					page = currentPage(t, u, wire.History{Conv: room, Thread: pay, Limit: 4})
					require.Equal(t, []string{"pay to 1111", "reply", "early", "pay to 2222", "late"}, runsOf(page))
					require.False(t, page.More)
				}

				_, err := ben.History(t.Context(), wire.History{Conv: room, Current: true, Around: event.ID{Origin: pay.Origin, Seq: 999}})
				require.ErrorContains(t, err, "around: no event")
			})
		})
	}
}

func TestPagesByMessagesKeepTheirByteLimit(t *testing.T) {
	run(t, worldtest.Config{Regions: []string{"aa"}}, func(t *testing.T, w *world) {
		ann := w.Region("aa").SignIn("ann")
		room := ann.CreateRoom("tea")
		escaped := strings.Repeat("\x01", event.MaxText) // six times as long in JSON
		for i := range 5 {
			id := ann.Say(room, fmt.Sprint(i))
			w.aa.postMany(room, 1, event.Event{Kind: event.KindEdit, Ref: id, Text: escaped})
		}

		var texts []string
		for f, more := (wire.History{Conv: room, Limit: 50}), true; more; {
			page := currentPage(t, ann, f)
			texts = append(runsOf(page), texts...)
			f.Before, more = page.Events[0].ID(), page.More
		}
		require.Equal(t, "ann 0 + 1 + 2 + 3 + 4 +", strings.ReplaceAll(strings.Join(texts, " "), escaped, "+"))
	})
}
