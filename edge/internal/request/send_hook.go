package request

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/sendhook"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// With a send hook, each message waits for its verdict on its own goroutine, so the session keeps reading frames. The
// hook is asked about several messages at once, but each conversation's messages go on to the commit log in order.

const (
	// maxHookedPerSession and maxHookedPerNode bound the messages that wait. Further messages are refused as overload.
	// They never count as a failure of the hook, which could let a flood bypass the check.
	maxHookedPerSession = 256
	maxHookedPerNode    = 8192
	// hookWarningInterval is the time between two warnings about a failing hook.
	hookWarningInterval = time.Minute
)

// errHookFailed makes the client send a message again.
var errHookFailed = errors.New("this message couldn't be checked")

// hookedSend is a message that waits for its verdict, or for earlier messages.
type hookedSend struct {
	frame      *wire.Send
	event      *logpb.Event
	receivedAt time.Time

	number   uint64        // counts the messages of its hookLine
	previous chan struct{} // the done of the message before it, or nil
	done     chan struct{} // closed once it has reached the commit log, or has its response
}

// hookLine orders the waiting messages of one session in one conversation.
type hookLine struct {
	last *hookedSend
	// repeatUpto is the number of the last message that was waiting when an earlier message failed temporarily. The
	// client will resend the failed message, and the messages up to this number must not overtake it.
	repeatUpto uint64
}

// hookedSends has the waiting messages of a session. The zero value is empty.
type hookedSends struct {
	count atomic.Int32

	mu    sync.Mutex
	lines map[event.Conv]*hookLine
}

// add puts a message at the end of its line.
func (h *hookedSends) add(m *hookedSend) {
	h.mu.Lock()
	defer h.mu.Unlock()

	if h.lines == nil {
		h.lines = make(map[event.Conv]*hookLine)
	}
	m.number = 1
	m.done = make(chan struct{})
	if line := h.lines[m.frame.Conv]; line != nil {
		m.number = line.last.number + 1
		m.previous = line.last.done
		line.last = m
	} else {
		h.lines[m.frame.Conv] = &hookLine{last: m}
	}
	h.count.Add(1)
}

// mustRepeat reports whether the first message of a line has to be sent again: because it has failed temporarily, or
// because an earlier message has.
func (h *hookedSends) mustRepeat(m *hookedSend, hasFailed bool) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	line := h.lines[m.frame.Conv]
	if hasFailed && m.number > line.repeatUpto {
		line.repeatUpto = line.last.number
	}
	return m.number <= line.repeatUpto
}

// remove lets the next message of the line go on.
func (h *hookedSends) remove(m *hookedSend) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.lines[m.frame.Conv].last == m {
		delete(h.lines, m.frame.Conv)
	}
	h.count.Add(-1)
	close(m.done)
}

// startHooked sends a message once the hook has accepted it. hook is nil if a reload has removed it while earlier
// messages still wait.
func (s *Session) startHooked(hook *sendhook.Hook, m *hookedSend) {
	if s.hooked.count.Load() >= maxHookedPerSession || s.hookedCount.Load() >= maxHookedPerNode {
		s.Latency.Failed(slo.Send, m.receivedAt)
		s.Queue.Send(s.reject(m.frame.ID, request{name: wire.TypeSend, conv: m.frame.Conv}, denial{
			reason:  RefusedForLoad,
			message: "too many messages are waiting to be checked: try again later",
			wait:    limits.OverloadRetry(),
		}))
		return
	}

	s.hooked.add(m)
	s.hookedCount.Add(1)
	go func() { // ends with the timeouts of this message and of those before it
		defer s.hookedCount.Add(-1)
		defer s.hooked.remove(m)

		err := s.screen(hook, m)
		if m.previous != nil {
			<-m.previous
		}

		isRefused := errors.As(err, new(*coded.Error))
		mustRepeat := s.hooked.mustRepeat(m, err != nil && !isRefused)
		switch {
		case s.Context.Err() != nil:
		case errors.Is(err, errHookFailed), err == nil && mustRepeat:
			s.Latency.Failed(slo.Send, m.receivedAt)
			s.Queue.Send(unavailableIn(m.frame.ID, m.frame.Conv, sentence.MessageNotChecked))
		case err != nil:
			s.Queue.Send(refuseMessage(s, m.frame, m.receivedAt, err))
		default:
			commitMessage(s.Context, s, m.frame, m.event, m.receivedAt, time.Now()) // hook time doesn't count as load
		}
	}()
}

// screen returns an error unless a message may go to the commit log.
//
// A message that was committed before may always go to the log, which returns the original result. It is then marked so
// that the log can't accept it as a new one.
func (s *Session) screen(hook *sendhook.Hook, m *hookedSend) error {
	if hook == nil || m.event.GetForwarded() == state.UnknownAuthor {
		return nil
	}

	objection := s.askHook(hook, m)
	if objection == nil {
		return nil
	}

	isUsed, err := s.isKeyUsed(m.frame)
	if err != nil {
		return err
	}
	if !isUsed {
		return objection
	}

	m.event.Forwarded = state.UnknownAuthor
	return nil
}

// askHook returns an error if the hook doesn't accept a message, or if its sender isn't a member.
func (s *Session) askHook(hook *sendhook.Hook, m *hookedSend) error {
	q, err := s.questionAbout(m)
	if err != nil {
		return err
	}

	start := time.Now()
	rejection, err := hook.Ask(s.Context, q)
	if s.Context.Err() != nil {
		return s.Context.Err()
	}

	s.HookMetrics.Add(rejection.Message, err, time.Since(start))
	if rejection.Message != "" {
		return coded.New(coded.Forbidden, rejection)
	}
	if err == nil {
		return nil
	}

	if last := s.hookWarnedAt.Load(); start.Unix()-last >= int64(hookWarningInterval.Seconds()) &&
		s.hookWarnedAt.CompareAndSwap(last, start.Unix()) {
		s.Logger.Warn("the send hook has failed", "accepted", hook.AcceptsOnFailure(), "err", err)
	}

	if hook.AcceptsOnFailure() {
		return nil
	}
	return errHookFailed
}

// questionAbout returns what the hook is asked about a member's message. It checks the member in the commit log,
// because the hub may lag.
func (s *Session) questionAbout(m *hookedSend) (q sendhook.Question, err error) {
	ctx, cancel := progress.WithTimeout(s.Context, policy.Timeout)
	defer cancel()
	f := m.frame
	if _, err := s.Region.ShardOf(f.Conv).Members(ctx, f.Conv, s.User, "", 1); err != nil {
		return q, err
	}

	q = sendhook.Question{Role: s.Role, Region: s.Region.Name(), Event: &event.Event{
		Conv:      f.Conv,
		From:      s.User,
		Key:       f.Key,
		Kind:      f.Kind,
		Text:      f.Text,
		Data:      f.Data,
		Ref:       f.Ref,
		Thread:    f.Thread,
		InThread:  f.InThread,
		Mentions:  f.Mentions,
		Files:     logpb.ToFiles(m.event.GetFiles()),
		Forwarded: m.event.GetForwarded(),
	}}
	q.Zone, err = s.Region.Zones.ZoneOf(ctx, f.Conv)
	return q, err
}

// isKeyUsed reports whether the commit log has an event with a frame's idempotency key. It posts an edit without a
// target under that key, which the log always refuses. So a rejected text never reaches a disk.
func (s *Session) isKeyUsed(f *wire.Send) (bool, error) {
	ctx, cancel := progress.WithTimeout(s.Context, policy.Timeout)
	defer cancel()

	probe := &logpb.Event{Conv: f.Conv[:], From: s.User, Key: f.Key, Kind: event.KindEdit}
	result, err := s.Region.ShardOf(f.Conv).AppendSync(ctx, &logpb.Command{PostEvent: probe})
	switch {
	case err != nil || result.Refusal == nil:
		return false, err
	case result.Refusal.Code == coded.BacklogFull, result.Refusal.Code == coded.Moved: // the client will try again
		return false, result.Refusal
	}
	return result.Refusal.Code == coded.Conflict, nil
}
