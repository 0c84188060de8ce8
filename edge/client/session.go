package client

import (
	"time"

	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// startSession starts a session: it calls the handlers first, and then wakes callers of Connected.
func (c *Client) startSession(url string, w *wire.Welcome) {
	c.user = w.User
	c.isIncomplete = w.Incomplete
	c.mu.Lock()
	if c.answeredAt.IsZero() {
		c.answeredAt = time.Now()
	}
	c.queue.outage.Incomplete = w.Incomplete
	c.waits.noteWelcome(w.Node, c.waits.firstAt.IsZero(), time.Now())
	c.mu.Unlock()

	c.setStartPoint(w)
	if h := c.cfg.Handlers.State; h != nil {
		h(State{URL: url, Welcome: w})
	}

	for _, info := range w.Conversations {
		c.handleConversation(info)
	}
	if w.More {
		c.listRest(w.Conversations)
	} else {
		c.finishList()
	}

	c.restoreSession()
	c.announceRecords(nil)

	c.mu.Lock()
	defer c.mu.Unlock()
	c.queue.pace = paceOf(w.Limits)
	c.welcome = w
	c.lastErr = nil
	c.requeueMarksLocked()
	close(c.online)
}

// handleConversation handles a conversation that the server describes, and passes it to the application.
func (c *Client) handleConversation(info *wire.Conversation) {
	c.confirmMark(info.ID, info.Read)
	c.handleHead(info)
	if h := c.cfg.Handlers.Conversation; h != nil {
		h(info)
	}
}

// paceOf returns a limiter for messages. It uses nine tenths of the server's burst, because messages that are sent
// evenly may arrive closer together.
func paceOf(limits wire.Limits) *rate.Limiter {
	if limits.SendsPerSecond <= 0 || limits.SendBurst <= 0 {
		return rate.NewLimiter(rate.Inf, 0)
	}
	return rate.NewLimiter(rate.Limit(limits.SendsPerSecond), max(limits.SendBurst*9/10, 1))
}

// endSession ends a session and fails its unanswered requests.
func (c *Client) endSession() {
	c.hasConnectedBefore = true
	c.mu.Lock()
	c.welcome = nil
	c.online = make(chan struct{})
	failed := c.queue.reset()
	c.mu.Unlock()

	for _, r := range failed {
		r.fail(errConnectionLost)
	}
}

// handle handles a frame of the session.
func (c *Client) handle(f wire.ServerFrame) {
	switch f := f.(type) {
	case *wire.Event:
		if f.Event.Kind == event.KindJoin || f.Event.Kind == event.KindLeave {
			c.announceMembers(f.Event.Conv)
		}
		if h := c.cfg.Handlers.Effect; h != nil && f.Effect != nil {
			h(f.Event, f.Effect)
		}
		c.handleEvent(f.Event)
		return
	case *wire.Gap:
		c.announceMembers(f.Conv)
		c.handleGap(f)
		return
	case *wire.Outage:
		c.handleOutage(f)
	case *wire.Synced:
		if f.Re >= FirstID {
			c.removeWatched(f.Skipped)
		}
	case *wire.RecordsChanged:
		c.announceRecords(f)
	case *wire.MarkNotice:
		for _, m := range f.Others {
			c.handle(&wire.MarkNotice{Conv: f.Conv, From: m.From, Upto: m.Upto})
		}
		f.Others = nil
		if f.From == c.user {
			c.confirmMark(f.Conv, f.Upto)
		}
	case *wire.Conversation:
		if f.Re == 0 {
			c.setLiveStart(f.ID, f.Head)
			if h := c.cfg.Handlers.Conversation; h != nil {
				h(f)
			}
			return
		}
		if c.convs[f.ID] == nil && (c.isListed || !c.hasConnectedBefore) {
			// Record the head, so that delivery continues after it if the connection is lost before the next event.
			s := c.conversation(f.ID)
			s.mayHaveGaps = true
			c.update(s, f.Head, false)
		}
	case *wire.Error:
		if s := c.convs[f.Conv]; f.Re == 0 && f.Code == wire.CodeNotFound && s != nil && s.isStartKnown {
			c.update(s, s.delivered, true) // the cursor in the hello is for a conversation the user has left
			c.endStall(s)
		}
	}

	if f.Answers() != 0 {
		c.handleAnswer(f)
	} else if h := c.cfg.Handlers.Notice; h != nil {
		h(f)
	}
}
