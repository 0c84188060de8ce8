package history_test

import (
	"context"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// shardWithLateSummaries calls beforeSummaries before it describes threads.
type shardWithLateSummaries struct {
	shard.Client
	beforeSummaries func()
}

func (s *shardWithLateSummaries) Query(ctx context.Context, q shard.Query) error {
	if q.Request().GetThreads() != nil {
		s.beforeSummaries()
	}
	return s.Client.Query(ctx, q)
}

// regionWithSummary answers every request with one message and the summary of its thread.
type regionWithSummary struct {
	regionsWithContent
	root    *event.Event
	summary *logpb.ThreadView
}

func (r *regionWithSummary) Conn(at string) (grpc.ClientConnInterface, error) {
	return servePages(at, r.Page)
}

func (r *regionWithSummary) Page(context.Context, string, event.Conv, history.Request) (history.Page, error) {
	return history.Page{
		Events:  []*event.Event{r.root},
		Replies: map[event.ID]int{r.root.ID(): int(r.summary.GetReplies())},
		Threads: []*logpb.ThreadView{r.summary},
	}, nil
}

// post sends an event as amy, and returns it.
func (r *lateRegion) post(conv event.Conv, kind string, ref event.ID) *event.Event {
	view, err := r.shard.Conversation(r.t.Context(), conv)
	require.NoError(r.t, err)
	e := &event.Event{Conv: conv, From: "amy", Kind: kind, Ref: ref}
	for _, head := range view.Head {
		e.Key += strconv.FormatUint(head.Seq, 10) + "-"
	}
	if kind == event.KindMessage {
		e.Text = "text"
	}

	id := regiontest.Execute(r.t, r.shard, &logpb.Command{PostEvent: logpb.FromEvent(e)})
	e, err = r.shard.Event(r.t.Context(), conv, id)
	require.NoError(r.t, err)
	return e
}

// requireSummary checks that a page has one thread, whose count and last reply go together.
func requireSummary(t *testing.T, page history.Page, replies int, last event.ID) {
	t.Helper()
	require.Len(t, page.Threads, 1)
	v := page.Threads[0]
	assert.Equal(t, last, logpb.ToID(v.GetLastReply().GetId()))
	assert.EqualValues(t, replies, v.GetReplies(), "in the summary")
	assert.Equal(t, replies, page.Replies[logpb.ToID(v.GetRoot())], "in the event")
}

func TestPageCountsAReplyThatArrivesWhileItIsRead(t *testing.T) {
	readers := map[string]func(*history.History, context.Context, event.Conv, history.Query) (history.Page, error){
		"Read":      (*history.History).Read,
		"ReadLocal": (*history.History).ReadLocal,
	}
	for name, read := range readers {
		t.Run(name, func(t *testing.T) {
			sh := &shardWithLateSummaries{Client: regiontest.Open(t, 1, nil)[0]}
			r := newLateRegion(t, shard.Shard{Client: sh})
			view, _ := r.join("ann", 1)
			root := r.post(view.ID, event.KindMessage, event.ID{}).ID()
			r.post(view.ID, event.KindMessage, root)

			var last event.ID
			sh.beforeSummaries = func() { last = r.post(view.ID, event.KindMessage, root).ID() }
			page, err := read(r.history, t.Context(), view.ID, history.Query{Limit: 50, CountReplies: true})
			require.NoError(t, err)
			requireSummary(t, page, 2, last)
		})
	}
}

// The thread begins below the history start, with 7 replies that only the history region has.
func TestSummaryOfTwoRegionsCountsUpToItsLastReply(t *testing.T) {
	previewOf := func(e *event.Event) *logpb.Preview {
		return &logpb.Preview{Id: logpb.FromID(e.ID()), From: e.From, Ts: e.Stamp.TS}
	}
	setUp := func(t *testing.T) (*lateRegion, *regionWithSummary, func() history.Page) {
		r := newLateRegion(t, regiontest.Open(t, 1, nil)[0])
		view, root := r.join("ann", 1)
		bb := &regionWithSummary{root: root, summary: &logpb.ThreadView{Root: logpb.FromID(root.ID())}}
		h := region.New("aa", shard.Set{r.shard}, bb).History
		return r, bb, func() history.Page {
			page, err := h.Read(t.Context(), view.ID, history.Query{Limit: 50, CountReplies: true})
			require.NoError(t, err)
			return page
		}
	}

	t.Run("the history region lacks the latest replies", func(t *testing.T) {
		r, bb, read := setUp(t)
		conv, root := bb.root.Conv, bb.root.ID()
		bb.summary.Replies = 8
		bb.summary.LastReply = previewOf(r.post(conv, event.KindMessage, root))

		r.post(conv, event.KindMessage, root)
		r.post(conv, event.KindDelete, r.post(conv, event.KindMessage, root).ID())
		last := r.post(conv, event.KindMessage, root)
		requireSummary(t, read(), 10, last.ID())
	})

	t.Run("this region lacks the latest reply", func(t *testing.T) {
		r, bb, read := setUp(t)
		own := r.post(bb.root.Conv, event.KindMessage, bb.root.ID())
		last := &event.Event{Origin: "bb.1", Seq: 2, From: "ben", Stamp: event.Stamp{TS: own.Stamp.TS + 1}}
		bb.summary.Replies = 9
		bb.summary.LastReply = previewOf(last)
		bb.summary.Participants = []string{"ben", "amy"}

		page := read()
		requireSummary(t, page, 9, last.ID())
		require.Equal(t, []string{"ben", "amy"}, page.Threads[0].GetParticipants())
	})

	t.Run("a deleted reply isn't the last one", func(t *testing.T) {
		r, bb, read := setUp(t)
		conv, root := bb.root.Conv, bb.root.ID()
		last := r.post(conv, event.KindMessage, root)
		deleted := r.post(conv, event.KindMessage, root)
		bb.summary.Replies = 9
		bb.summary.LastReply = previewOf(deleted)

		r.post(conv, event.KindDelete, deleted.ID())
		require.Equal(t, last.ID(), logpb.ToID(read().Threads[0].GetLastReply().GetId()))
	})
}
