package request

import (
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/internal/hub"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// Welcome responds to the hello of a session with a Subscriber, and starts its events. It adds the latest of the user's
// conversations to frame. There may be thousands, so it sorts them before it calls the hub. onResumed is as in
// hub.Greeting. Welcome returns false if the session has ended.
func (s *Session) Welcome(
	frame *wire.Welcome, views []*state.View, hello *wire.Hello, onResumed func(clientWait time.Duration),
) bool {
	frame.Incomplete = s.Subscriber.IsIncomplete()
	if frame.Incomplete {
		frame.Now = time.Now().UnixMilli()
	}

	mayBlock := slices.ContainsFunc(views, func(v *state.View) bool { return !v.BlocksNobody })
	frame.NoBlocks = !mayBlock && !frame.Incomplete && s.Scope == nil

	views = slices.DeleteFunc(views, func(v *state.View) bool { return v.Hidden })
	latestFirst(views)
	listed := views[:min(len(views), commitlog.MaxCompleteViews)]
	frame.Conversations = s.Scope.Filter(hub.Describe(listed))
	frame.More = len(listed) < len(views)
	if frame.More {
		s.listing.setOrder(idsOf(views), frame.Incomplete)
	}

	rank := make(map[event.Conv]int, len(views))
	for i, v := range views {
		rank[v.ID] = i
	}

	leftAtHome := roomsLeftAtHome(s, hello.Cursors, rank)
	return s.Subscriber.Welcome(hub.Greeting{
		Welcome:     frame,
		Cursors:     hello.Cursors,
		IsPartial:   hello.Partial,
		ListeningMS: hello.ListeningMS,
		Rank:        rank,
		NotFound: func(conv event.Conv) *wire.Error {
			if leftAtHome[conv] {
				return unavailableIn(0, conv, sentence.ZoneHomeDown)
			}
			message := "cursors: conversation " + conv.String() + " doesn't exist, or you aren't a member of it"
			return &wire.Error{Conv: conv, Code: wire.CodeNotFound, Message: message}
		},
		OnResumed: onResumed,
	})
}
