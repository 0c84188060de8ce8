package request

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

var threadFrames = []declaration{
	declare(updateThread, parallel, readPolicy.WithParticipants()).
		changesIf(marksThread).
		fixedRoute("GET /v1/conversations/{conv}/threads/{origin}/{seq}", `{"follow":null,"upto":null}`).
		route("PUT /v1/conversations/{conv}/threads/{origin}/{seq}"),
	declare(listThreads, parallel, readPolicy.Costing(ListCost).WithParticipants()).
		reads(func(g gathering, f *wire.ListThreads) { g.Threads(g.session.threadsQuery(f)) }).
		route("GET /v1/threads"),
}

const (
	// olderThreadTimeout is how long a response waits for the regions that have the beginnings of threads.
	olderThreadTimeout = time.Second
	// maxOlderThreadReads is how many of those threads a request reads at the same time.
	maxOlderThreadReads = 8
)

// marksThread reports whether a frame changes the user's mark.
func marksThread(f *wire.UpdateThread) bool { return f.Follow != nil || len(f.Upto) > 0 }

// updateThread changes the user's mark in a thread, and describes the thread.
func updateThread(ctx context.Context, s *Session, f *wire.UpdateThread) (wire.ServerFrame, error) {
	if err := s.checkKnownMember(f.Conv); err != nil {
		return nil, err
	}

	sh := s.Region.ShardOf(f.Conv)
	id := logpb.FromID(f.Root)
	if marksThread(f) {
		x := &logpb.MarkThread{Conv: f.Conv[:], User: s.User, Event: id, Follow: f.Follow}
		x.Upto = logpb.FromCursor(f.Upto)
		admission.Leave(ctx)
		if _, err := sh.Execute(ctx, &logpb.Command{MarkThread: x}); err != nil {
			return nil, err
		}
	}

	views, err := sh.Threads(ctx, &logpb.ThreadsQuery{Conv: f.Conv[:], User: s.User, Events: []*logpb.Pos{id}})
	if err != nil {
		return nil, err
	}
	if len(views) == 0 {
		return nil, coded.New(coded.NotFound, sentence.MessageNotFound(f.Root))
	}

	isPartial := s.addOlderReplies(ctx, views)
	response := describeThread(views[0])
	response.Re = f.ID
	response.Incomplete = isPartial[0]
	return response, nil
}

// addOlderReplies completes the threads that are older than this region's replica, by asking their history regions. If
// a region doesn't respond in time, its threads keep only the replies that this region has. The result says, by
// index, which threads those are.
func (s *Session) addOlderReplies(ctx context.Context, views []*logpb.ThreadView) (isPartial []bool) {
	ctx, cancel := progress.WithTimeout(ctx, olderThreadTimeout)
	defer cancel()

	var reads errgroup.Group
	reads.SetLimit(maxOlderThreadReads)
	isPartial = make([]bool, len(views))
	for i, v := range views {
		isPartial[i] = v.GetFirst() == nil
		if !isPartial[i] || ctx.Err() != nil {
			continue
		}

		reads.Go(func() error {
			root := logpb.ToID(v.GetRoot())
			q := history.Query{Thread: root, Limit: 1, Member: s.User, CountReplies: true, Forward: true}
			page, err := s.Region.History.Read(ctx, event.Conv(v.GetConv()), q)
			var refused *coded.Error // the thread is gone, for example
			isPartial[i] = err != nil && !errors.As(err, &refused)
			if err == nil && len(page.Threads) > 0 {
				views[i] = page.Threads[0]
				views[i].SortKey = v.GetSortKey()
			}
			return err
		})
	}

	if err := reads.Wait(); err != nil {
		s.Log.Info("cannot read older replies from another region: threads may be incomplete", "err", err)
	}
	return isPartial
}

// threadSortKey matches a logpb.ThreadView.SortKey, or nothing.
var threadSortKey = regexp.MustCompile(`^(\d{16}_.+_\d{16})?$`)

// listThreads returns a page of the threads that the user follows.
func listThreads(ctx context.Context, s *Session, f *wire.ListThreads) (wire.ServerFrame, error) {
	if !threadSortKey.MatchString(f.After) {
		return nil, coded.Errorf(coded.BadRequest, "after: want the value of next from the previous page")
	}

	q := s.threadsQuery(f)
	r := &listReader{Session: s, isPartial: true}
	views, err := readShards(ctx, r, func(ctx context.Context, sh shard.Shard) ([]*logpb.ThreadView, error) {
		return sh.Threads(ctx, q)
	})
	if err != nil {
		return nil, err
	}

	slices.SortFunc(views, func(a, b *logpb.ThreadView) int { return cmp.Compare(b.GetSortKey(), a.GetSortKey()) })
	isPartial := s.addOlderReplies(ctx, views[:min(len(views), f.Limit)])

	response := &wire.Threads{Re: f.ID, Incomplete: r.isIncomplete.Load()}
	size := 0
	for i, v := range views {
		thread := describeThread(v)
		size += len(wire.AppendServer(nil, thread))
		if i == f.Limit || (i > 0 && size > wire.PageBytes/2) {
			response.Next = views[i-1].GetSortKey()
			break
		}

		thread.Incomplete = isPartial[i]
		if v.GetLastReply() != nil { // an older thread may turn out to have no replies
			response.Threads = append(response.Threads, thread)
		} else if isPartial[i] {
			response.Incomplete = true
		}
	}
	return response, nil
}

// threadsQuery returns the query for a page of threads, with one more, which shows whether the list goes on.
func (s *Session) threadsQuery(f *wire.ListThreads) *logpb.ThreadsQuery {
	return &logpb.ThreadsQuery{
		User:         s.User,
		OnlyUnread:   f.Unread,
		After:        f.After,
		IncludeOlder: true,
		Limit:        uint32(f.Limit + 1),
		OnlyConvs:    s.permittedConvs(),
	}
}

func describeThread(v *logpb.ThreadView) *wire.Thread {
	return &wire.Thread{
		Conv:             event.Conv(v.GetConv()),
		Root:             logpb.ToID(v.GetRoot()),
		Replies:          int(v.GetReplies()),
		Participants:     v.GetParticipants(),
		First:            describePreview(v.GetFirst()),
		LastReply:        describePreview(v.GetLastReply()),
		Following:        v.GetFollowing(),
		Read:             logpb.ToCursor(v.GetRead()),
		Unread:           int(v.GetUnread()),
		Mentions:         int(v.GetMentions()),
		UnreadInThread:   int(v.GetUnreadInThread()),
		UnreadInRoom:     int(v.GetUnreadInRoom()),
		MentionsInThread: int(v.GetMentionsInThread()),
		More:             v.GetMore(),
	}
}

func describePreview(p *logpb.Preview) *wire.Preview {
	if p == nil {
		return nil
	}
	return &wire.Preview{ID: logpb.ToID(p.GetId()), From: p.GetFrom(), TS: p.GetTs(), Text: p.GetText()}
}
