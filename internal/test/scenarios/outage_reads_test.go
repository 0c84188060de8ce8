package scenarios

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// agedRoom is a room that ann has created in aa, and that ben reads in bb. An outage puts its old messages out of reach.
type agedRoom struct {
	*worldtest.World

	t          *testing.T
	ann, ben   *worldtest.User
	id         event.Conv
	old, fresh event.ID // the messages "tea old" and "tea new"
}

var (
	oldTexts   = []string{"tea old", "old too"}
	freshTexts = []string{"tea new", "reply", "latest"}
)

func newAgedRoom(t *testing.T, w *worldtest.World, others ...*worldtest.User) *agedRoom {
	r := &agedRoom{World: w, t: t, ann: w.Region("aa").SignIn("ann"), ben: w.Region("bb").SignIn("ben")}
	r.id = r.ann.CreateRoom("tea", others...)
	r.old = r.ann.Say(r.id, oldTexts[0])
	r.ann.Say(r.id, oldTexts[1])
	w.WaitLinked()
	require.NoError(t, r.ann.Add(t.Context(), r.id, "ben"))
	r.ann.Say(r.id, "welcome")
	r.ben.WaitFor(r.id, "welcome")
	w.WaitLinked()
	return r
}

// writeFresh adds the new messages, one of them in the old message's thread, and pins a new and an old message.
func (r *agedRoom) writeFresh() {
	r.fresh = r.ben.Say(r.id, freshTexts[0])
	_, err := r.ben.Send(r.t.Context(), wire.Send{Conv: r.id, Text: freshTexts[1], Ref: r.old})
	require.NoError(r.t, err)
	latest := r.ben.Say(r.id, freshTexts[2])
	for _, id := range []event.ID{r.fresh, r.old, latest} {
		require.NoError(r.t, r.ben.Pin(r.t.Context(), r.id, id))
	}
}

func (r *agedRoom) waitUntilTrimmed() {
	r.Eventually("bb has trimmed the old messages", func() bool {
		last := event.ID{Origin: r.old.Origin, Seq: r.old.Seq + 1}
		e, err := r.Region("bb").Node().Region().ShardOf(r.id).Event(r.t.Context(), r.id, last)
		return err == nil && e != nil && e.Stored
	})
	r.waitForMatches(false, oldTexts[0])
}

func (r *agedRoom) waitForMatches(isIncomplete bool, want ...string) {
	r.t.Helper()
	r.Eventually("a search finds the messages", func() bool {
		found, err := r.ben.Search(r.t.Context(), wire.Search{Query: "tea", Limit: 10})
		require.NoError(r.t, err)
		hasText := func(m wire.FoundMessage, text string) bool { return m.Event.Text == text }
		return found.Incomplete == isIncomplete && slices.EqualFunc(found.Results, want, hasText)
	})
}

func (r *agedRoom) read(f wire.History) *wire.Page {
	r.t.Helper()
	f.Conv = r.id
	page, err := r.ben.History(r.t.Context(), f)
	require.NoError(r.t, err)
	return page
}

// shownTexts leaves out "welcome", which may be either old or new.
func shownTexts(page *wire.Page) (texts []string) {
	for _, e := range page.Events {
		if e.Kind == event.KindMessage && e.Text != "welcome" && e.Text != "" {
			texts = append(texts, e.Text)
		}
	}
	return texts
}

func requireOutOfReach(t *testing.T, err error) {
	t.Helper()
	var refusal *wire.Error
	require.ErrorAs(t, err, &refusal)
	require.Equal(t, wire.CodeUnavailable, refusal.Code)
	require.Equal(t, wire.ReasonHistory, refusal.Reason)
}

// testOutage checks all kinds of reads during an outage, and after end has ended it.
func (r *agedRoom) testOutage(end func()) {
	r.requireShortPages()
	r.requireOtherPins()
	r.waitForMatches(true, freshTexts[0])
	_, err := r.Region("bb").Node().Region().History.Page(r.t.Context(), r.id, history.Query{Limit: 100})
	require.ErrorIs(r.t, err, shard.ErrUnavailable, "a copy is complete, or fails")

	cursor := event.Cursor{{Origin: r.old.Origin, Seq: r.old.Seq - 1}}
	r.requireStreamKeepsItsCursor(cursor)
	resumed := r.requireLiveAfterResume(cursor)

	end()
	resumed.WaitFor(r.id, "live")
	all := slices.Concat(oldTexts, freshTexts, []string{"live"})
	require.Equal(r.t, all, shownTexts(&wire.Page{Events: resumed.Received()}))
	require.Equal(r.t, all, shownTexts(r.read(wire.History{Current: true})))
	r.waitForMatches(false, freshTexts[0], oldTexts[0])
}

func (r *agedRoom) requireShortPages() {
	t := r.t
	for _, f := range []wire.History{{}, {Current: true}, {Current: true, Around: r.fresh}, {Thread: r.old}} {
		want := freshTexts
		if !f.Thread.IsZero() {
			want = []string{"reply"}
		}
		page := r.read(f)
		require.Equal(t, want, shownTexts(page), "%+v", f)
		require.True(t, page.More && page.OlderUnavailable && !page.NewerUnavailable, "%+v", f)
	}

	first := r.read(wire.History{}).Events[0].ID()
	page := r.read(wire.History{Current: true, Around: first})
	require.True(t, page.More && page.OlderUnavailable, "nothing before it is within reach")

	for _, f := range []wire.History{{Before: first}, {Message: r.old}, {Current: true, Around: r.old}} {
		f.Conv = r.id
		_, err := r.ben.History(t.Context(), f)
		requireOutOfReach(t, err)
	}
}

func (r *agedRoom) requireOtherPins() {
	t := r.t
	page, err := r.ben.Pins(t.Context(), wire.ListPins{Conv: r.id, SkipUnavailable: true})
	require.NoError(t, err)
	require.Equal(t, []string{"latest", "tea new"}, shownTexts(page))
	require.Equal(t, []event.ID{r.old}, page.Skipped)
	require.False(t, page.More)

	page, err = r.ben.Pins(t.Context(), wire.ListPins{Conv: r.id})
	require.NoError(t, err)
	require.Equal(t, []string{"latest"}, shownTexts(page), "without the opt-in, a page has no holes")
	require.True(t, page.More)
	_, err = r.ben.Pins(t.Context(), wire.ListPins{Conv: r.id, After: page.Events[0].ID()})
	requireOutOfReach(t, err)
}

func (r *agedRoom) requireStreamKeepsItsCursor(cursor event.Cursor) {
	query := url.Values{"after": {cursor.String()}, "access_token": {r.Token("ben", "bb")}}
	address := r.Region("bb").URL() + "/v1/conversations/" + r.id.String() + "/stream?" + query.Encode()
	ctx, cancel := context.WithTimeout(r.t.Context(), worldtest.Patience)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	require.NoError(r.t, err)
	response, err := r.HTTP.Do(request)
	require.NoError(r.t, err)
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	require.NoError(r.t, err)
	require.Contains(r.t, string(body), "id: "+cursor.String()+"\n\nevent: close\ndata: {\"code\":1013,")
}

// requireLiveAfterResume returns a client of ben's that has received a gap, and then the frame of the message "live".
func (r *agedRoom) requireLiveAfterResume(cursor event.Cursor) *worldtest.User {
	frames := make(chan wire.ServerFrame, 100)
	resumed := r.Connect("ben", client.Config{
		URLs:    r.Region("bb").URLs(),
		Token:   client.StaticToken(r.Token("ben", "bb")),
		Cursors: map[event.Conv]event.Cursor{r.id: cursor},
		Handlers: client.Handlers{Frame: func(msg []byte) {
			switch f, _ := wire.DecodeServer(msg); f.(type) {
			case *wire.Gap, *wire.Event:
				frames <- f
			}
		}},
	})
	next := func() wire.ServerFrame {
		r.Eventually("a frame arrives", func() bool { return len(frames) > 0 })
		return <-frames
	}

	require.True(r.t, next().(*wire.Gap).Unavailable)
	r.ben.Say(r.id, "live")
	require.Equal(r.t, "live", next().(*wire.Event).Event.Text)
	require.Equal(r.t, cursor, resumed.Cursors()[r.id])
	return resumed
}

func TestPeopleReadWhatTheirRegionHasInAPartition(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		r := newAgedRoom(t, w.World)
		r.writeFresh()
		w.Cut("aa", "bb")

		start := time.Now()
		r.read(wire.History{})
		require.Less(t, time.Since(start), 2100*time.Millisecond, "in virtual time, before the cut is noticed")
		r.testOutage(w.Heal)
	})
}

func TestPeopleReadWhatTheirRegionHasWhileAnotherIsStopped(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		r := newAgedRoom(t, w.World)
		w.Region("aa").Stop()
		r.writeFresh()
		r.testOutage(w.Region("aa").Start)
	})
}

func withShortKeep(database string) worldtest.Config {
	return worldtest.Config{
		Regions:   []string{"aa", "bb"},
		Database:  database,
		Configure: func(c *config.Config) { c.Log.Keep = time.Second },
	}
}

func TestPeopleReadRecentMessagesWhileTheDatabaseIsDown(t *testing.T) {
	server := storetest.ForVirtualTime(t)
	database := server.Database(t)
	run(t, withShortKeep(database), func(t *testing.T, w *world) {
		r := newAgedRoom(t, w.World)
		r.waitUntilTrimmed()
		server.Refuse(t, database)
		r.writeFresh()
		r.testOutage(func() { server.Accept(t, database) })
	})
}

func TestPeopleReadRecentMessagesWhileTheDatabaseIsSilent(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	url, link := linkToDatabase(t, storetest.ForVirtualTime(t).Database(t))
	r := newAgedRoom(t, worldtest.New(t, withShortKeep(url)))
	r.waitUntilTrimmed()

	require.NoError(t, link.Cut("nodes", "database"))
	defer link.ResetAll()
	r.writeFresh()

	start := time.Now()
	r.read(wire.History{})
	require.Less(t, time.Since(start), 3*time.Second, "a read of the database times out only after 5 s")
	r.testOutage(link.ResetAll)
}

func TestSlowHistoryRegionOnlyShortensAPage(t *testing.T) {
	run(t, withPartialReplicas(worldtest.Config{Regions: []string{"aa", "bb"}, Delay: 1100 * time.Millisecond}), func(t *testing.T, w *world) {
		r := newAgedRoom(t, w.World)
		r.writeFresh()

		for _, thread := range []event.ID{{}, r.old} {
			page := r.read(wire.History{Thread: thread})
			require.True(t, page.OlderUnavailable)
			page = r.read(wire.History{Thread: thread, Before: page.Events[0].ID()})
			require.Contains(t, shownTexts(page), oldTexts[0])
			require.False(t, page.More)
		}
	})
}

// localTexts pages with local_only from where the newest page ends, one message at a time.
func (r *agedRoom) localTexts(isCurrent bool) (texts []string) {
	page := r.read(wire.History{Current: isCurrent})
	require.Equal(r.t, freshTexts, shownTexts(page))
	for page.More {
		page = r.read(wire.History{Current: isCurrent, LocalOnly: true, Before: page.Events[0].ID(), Limit: 1})
		texts = append(shownTexts(page), texts...)
	}
	return texts
}

func TestLocalPagesReachLateMessagesBelowTheHistoryStart(t *testing.T) {
	run(t, withPartialReplicas(worldtest.Config{Configure: forbidDetours}), func(t *testing.T, w *world) {
		r := &agedRoom{World: w.World, t: t, ann: w.Region("aa").SignIn("ann"), ben: w.Region("bb").SignIn("ben")}
		cid := w.Region("cc").SignIn("cid")
		r.id = r.ann.CreateRoom("tea", cid)
		w.WaitLinked()

		w.Isolate("cc")
		cid.Say(r.id, "late")
		cid.Say(r.id, "late too")
		<-time.After(time.Second) // in virtual time, for later stamps
		r.old = r.ann.Say(r.id, oldTexts[0])
		require.NoError(t, r.ann.Add(t.Context(), r.id, "ben"))
		r.ann.Say(r.id, "welcome")
		r.ben.WaitFor(r.id, "welcome")
		w.Heal()
		r.ben.WaitFor(r.id, "late too")
		r.writeFresh()

		w.Isolate("bb")
		require.Equal(t, []string{"late", "late too"}, r.localTexts(false))
		require.Equal(t, []string{"late", "late too"}, r.localTexts(true))
	})
}

func TestLocalPagesReachLateMessagesBehindTrimmedOnes(t *testing.T) {
	server := storetest.ForVirtualTime(t)
	database := server.Database(t)
	run(t, withShortKeep(database), func(t *testing.T, w *world) {
		r := newAgedRoom(t, w.World)
		r.waitUntilTrimmed()

		w.Cut("aa", "bb")
		r.ann.Say(r.id, "late")
		deleted := r.ann.Say(r.id, "deleted")
		<-time.After(time.Second) // in virtual time, for later stamps
		r.old = r.ben.Say(r.id, "trimmed")
		r.ben.Say(r.id, "trimmed too")
		r.ben.Say(r.id, "welcome") // the last message is never trimmed
		r.waitUntilTrimmed()
		server.Refuse(t, database)
		defer server.Accept(t, database)

		w.Heal()
		r.ben.WaitFor(r.id, "deleted")
		_, err := r.ann.Send(t.Context(), wire.Send{Conv: r.id, Kind: event.KindDelete, Ref: deleted})
		require.NoError(t, err)
		w.WaitLinked()
		r.writeFresh()
		require.Equal(t, []string{"late"}, r.localTexts(false))
		require.Equal(t, []string{"late"}, r.localTexts(true))
	})
}

func TestThreadSaysWhenItsCountMayBeTooLow(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		r := newAgedRoom(t, w.World)
		r.writeFresh()
		requireIncomplete := func(want bool) {
			thread, err := r.ben.Thread(t.Context(), r.id, r.old)
			require.NoError(t, err)
			require.Equal(t, want, thread.Incomplete)
			require.Equal(t, want, r.read(wire.History{Thread: r.old}).Threads[0].Incomplete)
		}

		requireIncomplete(false)
		require.False(t, r.read(wire.History{Current: true}).Threads[0].Incomplete)
		w.Cut("aa", "bb")
		requireIncomplete(true)
	})
}

func TestMessagesAndChangesPassReadsThatWaitForASilentRegion(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		r := newAgedRoom(t, w.World)
		w.Cut("aa", "bb")

		results := make(chan error, 12)
		for range cap(results) {
			go func() {
				_, err := r.ben.History(t.Context(), wire.History{Conv: r.id, Message: r.old})
				results <- err
			}()
		}
		synctest.Wait()

		require.NoError(t, r.ben.Pin(t.Context(), r.id, r.ben.Say(r.id, "hello")))
		require.Empty(t, results)
		for range cap(results) {
			requireOutOfReach(t, <-results)
		}
	})
}

func forbidDetours(c *config.Config) { c.Detours.Enabled = false }

// withStandIn runs a test in which cid's region cc also has the whole room, but bb's history region is aa.
func withStandIn(t *testing.T, test func(*testing.T, *agedRoom)) {
	run(t, withPartialReplicas(worldtest.Config{Configure: forbidDetours}), func(t *testing.T, w *world) {
		require.NoError(t, w.WAN.SetDelay("aa", "bb", 200*time.Millisecond)) // the last snapshot decides
		r := newAgedRoom(t, w.World, w.Region("cc").SignIn("cid"))
		r.writeFresh()
		w.WaitLinked()

		view, err := w.Region("bb").Node().Region().ShardOf(r.id).Conversation(t.Context(), r.id)
		require.NoError(t, err)
		require.Equal(t, "aa", view.HistoryRegion)
		test(t, r)
	})
}

func TestAnotherReplicaStandsInForASilentHistoryRegion(t *testing.T) {
	withStandIn(t, func(t *testing.T, r *agedRoom) {
		r.Isolate("aa")

		require.Equal(t, oldTexts[:1], shownTexts(r.read(wire.History{Message: r.old})))
		r.waitForMatches(true, freshTexts[0], oldTexts[0])
		for _, f := range []wire.History{{}, {Current: true}, {Onward: true}} {
			require.Equal(t, slices.Concat(oldTexts, freshTexts), shownTexts(r.read(f)), "%+v", f)
		}
	})
}

func TestStandInDoesNotBringBackADeletedMessage(t *testing.T) {
	withStandIn(t, func(t *testing.T, r *agedRoom) {
		r.Cut("aa", "cc")
		_, err := r.ann.Send(t.Context(), wire.Send{Conv: r.id, Kind: event.KindDelete, Ref: r.old})
		require.NoError(t, err)
		r.ann.Say(r.id, "deleted")
		r.ben.WaitFor(r.id, "deleted")
		r.Region("aa").Stop()

		for _, f := range []wire.History{{}, {Current: true}, {Thread: r.old}, {Message: r.old}} {
			page := r.read(f)
			require.False(t, page.More)
			require.NotContains(t, string(wire.AppendServer(nil, page)), oldTexts[0], "%+v", f)
		}
		r.waitForMatches(true, freshTexts[0])
	})
}

func TestFormerReplicaDoesNotStandIn(t *testing.T) {
	for unaware, aware := range map[string]string{"bb": "cc", "cc": "bb"} {
		t.Run("only "+aware+" knows", func(t *testing.T) {
			withStandIn(t, func(t *testing.T, r *agedRoom) {
				r.Cut("aa", unaware)
				require.NoError(t, r.ann.Remove(t.Context(), r.id, "cid"))
				r.Eventually("the removal arrives", func() bool {
					view, err := r.Region(aware).Node().Region().ShardOf(r.id).View(t.Context(), r.id, "cid")
					return err == nil && view == nil
				})
				r.Region("aa").Stop()

				_, err := r.ben.History(t.Context(), wire.History{Conv: r.id, Message: r.old})
				requireOutOfReach(t, err)
			})
		})
	}
}

func TestRoomsOpenWhileTheStandbyThatIntroducedThemIsStopped(t *testing.T) {
	cfg := worldtest.Config{Standbys: map[string]string{"aa": "cc"}, Configure: forbidDetours, HasTightDisks: true}
	run(t, cfg, func(t *testing.T, w *world) {
		require.NoError(t, w.WAN.SetDelay("cc", "bb", 200*time.Millisecond)) // the last snapshot decides
		r := newAgedRoom(t, w.World)
		view, err := w.Region("bb").Node().Region().ShardOf(r.id).Conversation(t.Context(), r.id)
		require.NoError(t, err)
		require.Equal(t, "cc", view.HistoryRegion)

		w.Region("cc").Stop()
		require.Equal(t, oldTexts, shownTexts(r.read(wire.History{Current: true})))
	})
}

func TestReadsThatWaitForASilentRegionHoldNoSlots(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		r := newAgedRoom(t, w.World)
		r.writeFresh()
		var devices []*worldtest.User
		for range 4 {
			devices = append(devices, w.Region("bb").SignIn("ben"))
		}

		w.Cut("aa", "bb")
		for _, device := range slices.Repeat(devices, 8) {
			go func() { _, _ = device.History(t.Context(), wire.History{Conv: r.id, Message: r.old}) }()
		}
		synctest.Wait()

		start := time.Now()
		r.read(wire.History{Message: r.fresh})
		require.Less(t, time.Since(start), 100*time.Millisecond, "in virtual time")
	})
}
