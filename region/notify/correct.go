package notify

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// correctionDevice, among the devices of a notice, means that the webhook must be sent the correction or withdrawal
// again. That comes first when the notice is due.
const correctionDevice = "correction"

func isCorrecting(n *logpb.Notice) bool { return slices.Contains(n.GetDevices(), correctionDevice) }

// correct ends a review. It sends a correction or a withdrawal if the devices show something outdated, and updates or
// removes the notice.
func (w *worker) correct(ctx context.Context, r *review, o *outcome) {
	o.begin()
	if r.isEarly && !isCorrecting(r.notice) {
		w.end(o, nil, nil)
		return
	}

	wasNotified := len(r.notice.GetNotified()) > 0 && r.settings != nil
	mayReturn := r.isMuted && wasNotified
	isFinal := len(r.unread) == 0 && !r.isPlanned && !mayReturn
	next := w.nextNotice(r)
	finish := func() {
		switch {
		case isFinal && !isCorrecting(next):
			w.end(o, nil, r.notice)
		case proto.Equal(next, r.notice):
			w.end(o, nil, nil)
		default:
			next.Mailed = nil // the state keeps it, and a digest may have changed it meanwhile
			w.end(o, next, nil)
		}
	}

	shown, hasChanged := w.revise(r.notification)
	isOutdated := wasNotified && (hasChanged || isCorrecting(r.notice))
	if !isOutdated {
		finish()
		return
	}

	later := proto.CloneOf(next) // with the former Shown, so that browsers get their correction too
	planCorrection(later, r.notice.GetAttempts(), 0)
	next.Shown = shown
	w.startFor(ctx, o, later, func() { // ends with its requests, which have a timeout
		if w.sendCorrection(ctx, r, next) {
			finish()
		}
	})
}

// nextNotice returns the notice after a review. It is no longer due, unless something besides a correction remains.
func (w *worker) nextNotice(r *review) *logpb.Notice {
	next := proto.CloneOf(r.notice)
	next.Devices = slices.DeleteFunc(next.GetDevices(), func(device string) bool { return device == correctionDevice })

	mustRetry := len(next.GetDevices()) > 0 && len(r.unread) > 0 && !r.isSpent
	if mustRetry || (r.isPlanned && !isCorrecting(r.notice)) {
		return next
	}

	next.Devices = nil
	next.Attempts = 0
	next.Held = false
	next.Due = 0
	if r.isPlanned { // the correction has replaced the planned time, so decide again
		next.Due = w.cfg.Now().UnixMilli()
	}
	return next
}

// planCorrection makes a notice due for another attempt at its correction.
func planCorrection(n *logpb.Notice, attempts uint32, due int64) {
	n.Devices = append(n.GetDevices(), correctionDevice)
	n.Attempts = attempts
	n.Due = due
	n.Held = false
}

// sendCorrection tells the devices what next says that they show. If the webhook must be tried again, it plans that in
// next. It returns false if the next leader has to send the correction.
func (w *worker) sendCorrection(ctx context.Context, r *review, next *logpb.Notice) bool {
	c := content{Conv: keyOf(next).conv.String(), Read: true}
	if len(r.unread) > 0 {
		c = w.contentOf(r.notification, r.names)
		c.Silent = true
	}
	c.subject = revisionOf(next)

	attempt := &logpb.Notice{User: next.GetUser()}
	if isCorrecting(r.notice) {
		attempt.Attempts = r.notice.GetAttempts()
	}
	if !w.sendTo(ctx, r.settings, attempt, []string{webhookDevice}, c, false) {
		return false
	}
	if attempt.GetDue() > 0 {
		planCorrection(next, attempt.GetAttempts(), attempt.GetDue())
	}

	if r.isDeleted && !r.shownID().IsZero() {
		w.replaceInBrowsers(ctx, r, c)
	}
	return true
}

// replaceInBrowsers removes a deleted message from the user's browsers, in a single attempt. They get no other
// corrections, because every push must show a notification, even one that the user has dismissed.
func (w *worker) replaceInBrowsers(ctx context.Context, r *review, c content) {
	var browsers []string
	for _, s := range r.settings.GetSubscriptions() {
		browsers = append(browsers, deviceOf(s))
	}
	if len(browsers) == 0 || w.hidesContentOf(keyOf(r.notice).conv) {
		return
	}

	if c.Read {
		c = content{Conv: c.Conv, Event: r.shownID().String(), Silent: true}
		c.setSentence(sentence.PushMessageDeleted)
	}
	c.order = r.order
	w.eachDevice(ctx, r.settings, &logpb.Notice{}, browsers, c, false)
}

// revisionOf returns a text that differs for everything that is sent for a notice, and is the same in a retry. A count
// can return to an earlier value, so the content alone can't tell a correction from a retry.
func revisionOf(n *logpb.Notice) string {
	return fmt.Sprintf("%s %d", logpb.ToCursor(n.GetNotified()), n.GetShown().GetRevision())
}
