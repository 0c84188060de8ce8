package client

import (
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

const (
	// maxHeldEvents is how many live events of a conversation are held while earlier ones are fetched. Later ones are
	// fetched from history.
	maxHeldEvents = 1000
	// maxTaskRequests bounds the parallel requests for catching up. A server processes 8 requests of a session at a
	// time; the rest is left to the application.
	maxTaskRequests = 4
	// maxStalledRequests is how many of them may be for stalled conversations. Those can take seconds to fail.
	maxStalledRequests = 2
	// failureWait is the delay after the first failure of a task. It doubles up to maxFailureWait.
	failureWait, maxFailureWait = time.Second, 30 * time.Second
)

// catchUp is the state of fetching missed events of a conversation. It is reset for each connection.
type catchUp struct {
	isFilling     bool           // a task is fetching the events up to live
	requestedUpTo event.Cursor   // value of live when the latest page was requested
	heldEvents    []*event.Event // live events to deliver after the missing ones
	oldest        event.ID       // the oldest event seen in the search for the start of delivery

	isStallReported bool           // Handlers.Stalled knows of the events that were missed so far
	awaitingStall   []*event.Event // live events for Handlers.Early, up to maxHeldEvents
}

// hold keeps a live event until the events before it are delivered.
func (c *catchUp) hold(e *event.Event) {
	if len(c.heldEvents) < maxHeldEvents { // otherwise the next page has it
		c.heldEvents = append(c.heldEvents, e)
	}
}

// catchUpTask fetches the missed events of one conversation, or the list of all conversations. It sends one request
// at a time.
type catchUpTask struct {
	conv  *conversation // nil for the list
	last  event.Conv    // for the list: the last conversation received
	ready time.Time     // the next request is not sent earlier
	wait  time.Duration // the latest delay after a failure
}

// isStalled reports whether the task asks for events that were unavailable.
func (t *catchUpTask) isStalled() bool { return t.conv != nil && t.conv.isStalled }

// startCatchUp starts a task that fetches the missing events of s, up to its live stream.
func (c *Client) startCatchUp(s *conversation) { c.startCatchUpAt(s, len(c.tasks)) }

// startCatchUpFirst is startCatchUp with priority over all waiting tasks.
func (c *Client) startCatchUpFirst(s *conversation) { c.startCatchUpAt(s, 0) }

func (c *Client) startCatchUpAt(s *conversation, at int) {
	if s.isFilling || s.isComplete() {
		return
	}
	s.isFilling = true
	c.tasks = slices.Insert(c.tasks, at, &catchUpTask{conv: s})
	c.nextTasks()
}

// isComplete reports whether all events of s up to its live stream are delivered.
func (s *conversation) isComplete() bool { return s.hasPosition() && s.delivered.Covers(s.live) }

// nextTasks sends the next requests of waiting tasks, up to maxTaskRequests in parallel.
func (c *Client) nextTasks() {
	for c.taskRequests < maxTaskRequests && len(c.tasks) > 0 {
		now := time.Now()
		i := slices.IndexFunc(c.tasks, func(t *catchUpTask) bool {
			return !t.ready.After(now) && (!t.isStalled() || c.stalledRequests < maxStalledRequests)
		})
		if i < 0 {
			if c.taskRequests > 0 { // the answer to a pending request calls nextTasks again
				return
			}
			earliest := slices.MinFunc(c.tasks, func(a, b *catchUpTask) int { return a.ready.Compare(b.ready) })
			i = slices.Index(c.tasks, earliest)
		}

		t := c.tasks[i]
		c.tasks = slices.Delete(c.tasks, i, i+1)
		c.sendTaskRequest(t)
	}
}

// sendTaskRequest sends the next request of a task. If the answer does not complete the task, the task waits for its
// next turn.
func (c *Client) sendTaskRequest(t *catchUpTask) {
	f, take := c.nextTaskRequest(t)
	r := &request{id: f.RequestID(), msg: wire.AppendClient(nil, f), isThrottled: true, notBefore: t.ready}
	_, isPage := f.(*wire.History)
	wasStalled := t.isStalled()

	r.answer = func(f wire.ServerFrame, err error) {
		if errors.Is(err, errConnectionLost) || c.ctx.Err() != nil {
			return // the next connection starts new tasks
		}

		c.taskRequests--
		if wasStalled {
			c.stalledRequests--
		}

		done := false
		if err == nil {
			done, err = take(f)
		}
		if err != nil {
			done = c.handleTaskFailure(t, err)
		} else {
			t.wait = 0
		}

		if isPage && errors.Is(err, &wire.Error{Code: wire.CodeUnavailable}) {
			c.reportStall(t.conv)
		}
		if !done {
			c.tasks = append(c.tasks, t)
		}
		c.nextTasks()
	}

	c.taskRequests++
	if wasStalled {
		c.stalledRequests++
	}
	c.putUnbounded(r)
}

// nextTaskRequest returns the next request of a task, and the function that handles its answer and reports whether
// the task is complete.
func (c *Client) nextTaskRequest(t *catchUpTask) (wire.ClientFrame, func(wire.ServerFrame) (done bool, err error)) {
	s := t.conv
	id := c.newID()
	switch {
	case s == nil:
		// A session that began with all conversations does not reconnect after an outage, so it waits for a full list.
		f := &wire.List{ID: id, After: t.last, Limit: wire.MaxPage, Partial: c.isIncomplete}
		return f, func(f wire.ServerFrame) (bool, error) { return c.handleList(t, f) }
	case !s.isLiveKnown && !s.mayHaveGaps:
		return &wire.Info{ID: id, Conv: s.id}, func(f wire.ServerFrame) (bool, error) { return c.handleInfo(s, f) }
	case !s.isStartKnown:
		f := &wire.History{ID: id, Conv: s.id, Before: s.oldest, Limit: wire.MaxPage}
		return f, func(f wire.ServerFrame) (bool, error) { return c.handleEarlierPage(s, f) }
	}

	s.requestedUpTo = s.live
	s.heldEvents = nil
	f := &wire.History{ID: id, Conv: s.id, After: s.delivered, Onward: true, Limit: wire.MaxPage}
	return f, func(f wire.ServerFrame) (bool, error) { return c.handleMissedPage(s, f) }
}

// handleTaskFailure handles a failed request of a task, and reports whether the task ends.
func (c *Client) handleTaskFailure(t *catchUpTask, err error) bool {
	first := failureWait
	var refusal *wire.Error
	if errors.As(err, &refusal) {
		isGone := refusal.Code == wire.CodeNotFound || refusal.Code == wire.CodeForbidden
		switch {
		case refusal.Code == wire.CodeRateLimited: // the queue waits for as long as the server asked
			return false
		case isGone && t.conv != nil:
			c.recordLeave(t.conv, refusal)
			return true
		case isGone: // the user has left the conversation at which the list continues: start again
			t.last = event.Conv{}
		}
		if refusal.RetryMS > 0 {
			first = time.Duration(refusal.RetryMS) * time.Millisecond
		}
	}

	t.wait = min(max(2*t.wait, first), maxFailureWait)
	t.ready = time.Now().Add(t.wait)
	c.cfg.Logger.Info("failed to fetch missed events, will retry", "err", err, "retry", t.wait)
	return false
}

// recordLeave records that the user is no longer a member of s, and notifies the application with the same error that a
// server would send after a hello.
func (c *Client) recordLeave(s *conversation, refusal *wire.Error) {
	c.stopFilling(s)
	c.endStall(s)
	if !s.isStartKnown {
		c.mu.Lock()
		delete(c.convs, s.id)
		c.mu.Unlock()
		return
	}

	c.update(s, s.delivered, true)
	if h := c.cfg.Handlers.Notice; h != nil {
		h(&wire.Error{
			Conv:     s.id,
			Code:     refusal.Code,
			Message:  refusal.Message,
			TextID:   refusal.TextID,
			TextArgs: refusal.TextArgs,
		})
	}
}

// listRest lists the conversations that did not fit into the welcome.
func (c *Client) listRest(welcomed []*wire.Conversation) {
	t := &catchUpTask{}
	if n := len(welcomed); n > 0 {
		t.last = welcomed[n-1].ID
	}
	c.tasks = append(c.tasks, t)
	c.nextTasks()
}

// handleList handles a page of the list of conversations.
func (c *Client) handleList(t *catchUpTask, f wire.ServerFrame) (bool, error) {
	page, err := replyAs[*wire.Conversations](f, nil)
	if err != nil {
		return false, err
	}

	for _, info := range page.Conversations {
		c.handleConversation(info)
		t.last = info.ID
	}

	if page.More && len(page.Conversations) > 0 {
		return false, nil
	}
	c.finishList()
	return true, nil
}

// finishList records that all conversations are listed. If a known conversation was not in the list, it has become
// active meanwhile, or the user has left it. The client asks the server about it.
func (c *Client) finishList() {
	c.isListed = true
	c.completeStartPoint()
	for _, s := range c.latestFirst() {
		if !s.hasLeft && !s.isLiveKnown {
			c.startCatchUp(s)
		}
	}
}

// handleInfo handles the current head of a conversation.
func (c *Client) handleInfo(s *conversation, f wire.ServerFrame) (bool, error) {
	info, err := replyAs[*wire.Conversation](f, nil)
	if err != nil {
		return false, err
	}
	c.handleConversation(info)
	return c.finishCatchUp(s), nil
}

// finishCatchUp delivers the held events if no others are missing. It reports whether s is complete.
func (c *Client) finishCatchUp(s *conversation) bool {
	have := s.delivered
	for _, e := range s.heldEvents {
		if e.Seq == have.Get(e.Origin)+1 {
			have = have.With(e.Origin, e.Seq)
		}
	}
	if !s.hasPosition() || !have.Covers(s.live) {
		return false
	}

	c.deliverHeld(s)
	c.stopFilling(s)
	return true
}

// stopFilling records that the task of s has ended.
func (c *Client) stopFilling(s *conversation) {
	s.isFilling = false
	s.awaitingStall = nil
	c.endStallIfComplete(s)
}

func (c *Client) deliverHeld(s *conversation) {
	for _, e := range s.heldEvents {
		if e.Seq == s.delivered.Get(e.Origin)+1 {
			c.deliver(s, e)
		}
	}
	s.heldEvents = nil
}

// wasMissed reports whether the user joined a conversation, or it became active, while the client was disconnected.
func (c *Client) wasMissed(info *wire.Conversation) bool {
	return c.hasConnectedBefore && len(info.Head) > 0 && c.startPoint.precedes(info.Last)
}

// handleEarlierPage handles a page of a conversation from which nothing has been delivered. It searches backwards for
// the start of delivery: the join that names this user, or the start of this client.
func (c *Client) handleEarlierPage(s *conversation, f wire.ServerFrame) (bool, error) {
	page, err := replyAs[*wire.Page](f, nil)
	if err != nil {
		return false, err
	}
	if s.isStartKnown { // the server has announced the conversation meanwhile
		return c.finishCatchUp(s), nil
	}

	found := !page.More || len(page.Events) == 0
	start := s.delivered
	for _, e := range slices.Backward(page.Events) {
		if !c.startPoint.precedes(e) {
			found = true
			break
		}
		if e.Seq <= start.Get(e.Origin) {
			start = start.With(e.Origin, e.Seq-1)
		}
		if e.Kind == event.KindJoin && c.namesSelf(e) {
			found = true
			break
		}
	}

	if found {
		c.update(s, start, s.hasLeft)
		return c.finishCatchUp(s), nil
	}

	s.delivered = start
	s.oldest = page.Events[0].ID()
	if page.OlderUnavailable {
		c.reportStall(s)
	}
	return false, nil
}

// handleMissedPage handles a page of missed events.
func (c *Client) handleMissedPage(s *conversation, f wire.ServerFrame) (bool, error) {
	page, err := replyAs[*wire.Page](f, nil)
	if err != nil {
		return false, err
	}

	for _, e := range page.Events {
		next := s.delivered.Get(e.Origin) + 1
		if e.Seq != next {
			c.reportViolation(Violation{
				Kind:   holeOrRepeat(e.Seq, next),
				Conv:   s.id,
				Origin: e.Origin,
				Want:   next,
				Got:    e.Seq,
			})
		}
		if e.Seq >= next {
			c.deliver(s, e)
		}
	}
	c.deliverHeld(s)
	if page.NewerUnavailable {
		c.reportStall(s)
	}

	switch {
	case s.delivered.Covers(s.live):
		c.stopFilling(s)
		return true, nil
	case (page.More && len(page.Events) > 0) || s.delivered.Covers(s.requestedUpTo):
		return false, nil
	}

	err = errors.New("last page ends at " + s.delivered.String() + ", before " + s.requestedUpTo.String())
	c.reportViolation(Violation{Kind: Short, Conv: s.id, Err: err})
	return false, err
}
