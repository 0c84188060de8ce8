package notify

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

// The start of a call rings a callee without an active client, in the next step. A late ring is useless, so it has no
// notice: it is neither retried nor kept for after quiet hours. A missed call notifies like a message, which replaces
// the ring. The webhook also learns when a call is answered, declined or ended.

// ringTime is how long a call rings. Push services discard a ring that they haven't delivered by then.
const ringTime = 45 * time.Second

// Values of content.Call.
const (
	callRinging = "ringing"
	callMissed  = "missed"
	callStopped = "stopped"
)

// ring is the latest call that a user has started in a conversation.
type ring struct {
	start   *event.Event // nil once it has rung or ended
	nextAt  time.Time    // the earliest next ring, so that a caller rings at most once per Delay
	expires time.Time
}

// sentRing is a ring that the webhook has, or is about to get.
type sentRing struct {
	start     *event.Event
	callee    *logpb.NotificationSettings // nil until it is sent
	expires   time.Time
	isStopped bool
}

// onCallLocked notes the start, the answer or the end of a call.
func (w *worker) onCallLocked(e *event.Event, now time.Time) {
	waiting := w.convs[e.Conv]
	if e.Kind != event.KindCallStarted {
		if waiting != nil {
			waiting.plan(now.Add(w.cfg.Delay))
		}
		for _, sent := range w.sentRings[e.Conv] {
			sent.isStopped = sent.isStopped || (e.Kind != event.KindCallMissed && e.StopsRinging(sent.start.CallID()))
		}
		return
	}

	left := ringTime - max(0, w.cfg.Now().Sub(time.UnixMilli(e.Stamp.TS)))
	if left <= 0 { // it was held up, for example by a cut link
		return
	}

	key := readKey{e.From, e.Conv}
	w.rings[key] = ring{start: e, nextAt: w.rings[key].nextAt, expires: now.Add(left)}
	if waiting != nil && !waiting.checkAt.IsZero() {
		waiting.checkAt = now.Add(left) // otherwise the previous missed call would replace the ring
	}
}

// checkRings rings the callees of new calls. After an error, the next step tries again.
func (w *worker) checkRings(ctx context.Context) error {
	now := time.Now()
	var starts []*event.Event
	w.mu.Lock()
	maps.DeleteFunc(w.rings, func(_ readKey, r ring) bool { return now.After(r.expires) })
	for _, r := range w.rings {
		if r.start != nil && !now.Before(r.nextAt) && len(starts) < maxStep {
			starts = append(starts, r.start)
		}
	}
	w.mu.Unlock()
	if len(starts) == 0 {
		return nil
	}

	sent := w.trackRings(starts, now) // before the log is read, so that no later answer is missed
	questions, err := w.findCallees(ctx, starts)
	if err != nil {
		return err
	}
	names, err := w.namesFor(ctx, questions)
	if err != nil {
		return err
	}

	w.mu.Lock()
	for _, e := range starts {
		key := readKey{e.From, e.Conv}
		r := w.rings[key]
		r.nextAt = now.Add(w.cfg.Delay)
		if r.start == e {
			r.start = nil
		}
		w.rings[key] = r
	}
	w.mu.Unlock()

	for i, q := range questions {
		for _, n := range q.found {
			w.sendRing(ctx, n, names, q.order, sent[i])
		}
	}
	return nil
}

// trackRings returns a sentRing for each start.
func (w *worker) trackRings(starts []*event.Event, now time.Time) (all []*sentRing) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, e := range starts {
		sent := &sentRing{start: e, expires: now.Add(ringTime)}
		all = append(all, sent)
		w.sentRings[e.Conv] = append(w.sentRings[e.Conv], sent)
	}
	return all
}

// stopRings tells the webhook of the calls that no longer ring. Like a ring, that is not retried.
func (w *worker) stopRings(ctx context.Context) {
	var stopped []*sentRing
	w.mu.Lock()
	for conv, rings := range w.sentRings {
		w.sentRings[conv] = slices.DeleteFunc(rings, func(r *sentRing) bool {
			isDue := r.isStopped && r.callee != nil
			if isDue {
				stopped = append(stopped, r)
			}
			return isDue || time.Now().After(r.expires)
		})
	}
	maps.DeleteFunc(w.sentRings, func(_ event.Conv, rings []*sentRing) bool { return len(rings) == 0 })
	w.mu.Unlock()

	for _, r := range stopped {
		c := callContent(r.start, callStopped)
		c.Read = true
		w.tasks.start(func() { w.eachDevice(ctx, r.callee, &logpb.Notice{}, nil, c, true) }) // has a timeout
	}
}

// findCallees returns an answered question for each start of a call. It has a notification if the callee is to be rung.
func (w *worker) findCallees(ctx context.Context, starts []*event.Event) ([]*question, error) {
	questions := make([]*question, len(starts))
	chats := make([]*state.View, len(starts))
	err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
		for i, e := range starts {
			questions[i] = &question{conv: e.Conv}
			if chats[i], err = l.Conversation(e.Conv); err != nil {
				return err
			}
			if chats[i] == nil {
				continue
			}
			if questions[i].order, err = w.orderOf(l, e.Conv); err != nil {
				return err
			}
			if questions[i].members, err = w.calleesOf(l, e); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	settings, err := w.settingsOf(ctx, questions)
	if err != nil {
		return nil, err
	}

	for i, q := range questions {
		for _, user := range q.members {
			x := settings[user]
			isMuted := x == nil || state.NotificationLevel(x, q.conv, chats[i].Kind) == state.NotifyNone
			if !isMuted && quietUntil(x.GetQuiet(), w.cfg.Now()).IsZero() {
				q.found = append(q.found, &notification{settings: x, chat: chats[i], unread: []*event.Event{starts[i]}})
			}
		}
	}

	return questions, w.removeUnwanted(ctx, questions)
}

// calleesOf returns the callee of a call if this region notifies them, and the call still rings.
func (w *worker) calleesOf(l commitlog.LeaderView, start *event.Event) (callees []string, err error) {
	latest, _, err := l.Page(start.Conv, state.Query{Limit: MaxCount})
	isEnd := func(e *event.Event) bool { return e.StopsRinging(start.CallID()) }
	if err != nil || slices.ContainsFunc(latest, isEnd) {
		return nil, err
	}

	members, err := l.LocalMembers(start.Conv)
	for _, m := range members {
		duty := w.dutyFor(m)
		isHere := duty == homes.Responsible ||
			(duty == homes.MaybeResponsible && w.region.Failovers.IsOnlyHere(start, m.GetMember().GetHome()))
		if user := m.GetMember().GetUser(); isHere && user != start.From {
			callees = append(callees, user)
		}
	}
	return callees, err
}

// callContent returns the content that starts or stops a ring, without names and text.
func callContent(start *event.Event, call string) content {
	return content{Conv: start.Conv.String(), Event: start.ID().String(), MessageKey: messageKeyOf(start), Call: call}
}

// ringText returns the text of a call that rings.
func ringText(call event.Call) sentence.Text {
	if call.Video {
		return sentence.PushIncomingVideoCall
	}
	return sentence.PushIncomingVoiceCall
}

// sendRing rings the devices of a user, unless the user's share of the requests is taken.
func (w *worker) sendRing(ctx context.Context, n *notification, names map[string]string, order string, sent *sentRing) {
	start := n.latest()
	user := w.shard.LimitHolder(ctx, n.settings.GetUser())
	call, ok := start.Call()
	if !ok || w.userTasks.TryAcquire(user) != nil {
		return
	}

	c := callContent(start, callRinging)
	c.order = order
	if !w.hidesContentOf(n.chat.ID) {
		c.Sender = start.From
		c.From = cmp.Or(names[start.From], start.From)
		c.Title = c.From
		c.setSentence(ringText(call))
		c.Video = call.Video
	}

	w.tasks.start(func() { // ends with its requests, which have a timeout
		defer w.userTasks.Release(user)
		w.eachDevice(ctx, n.settings, &logpb.Notice{}, nil, c, true)

		w.mu.Lock()
		defer w.mu.Unlock()
		sent.callee = n.settings // only now, so that the stop cannot overtake the ring
	})
}
