package notify

import (
	"context"
	"errors"
	"maps"
	"strconv"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The webhook is told when a user is signed out everywhere, so that it stops pushing to their phones. The region that
// signs the user out tells it, whichever region notifies them, so a partition doesn't delay that. The position stays
// before the row until the webhook has answered. Requests go out one at a time, apart from notifications, so that the
// deactivation of a whole department holds up nobody's messages.

// signOut is a user's latest sign-out that the webhook hasn't accepted yet.
type signOut struct {
	stamp     int64
	row       uint64 // the position stays before it
	notBefore time.Time
	giveUpAt  time.Time
}

// onSignOutLocked notes a row's sign-out, which may be nil. It replaces an earlier one of the same user.
func (w *worker) onSignOutLocked(x *logpb.SignOut, row uint64) {
	if x != nil && w.cfg.Webhook != nil {
		w.signOuts[x.GetUser()] = &signOut{stamp: x.GetStamp(), row: row, giveUpAt: w.cfg.Now().Add(maxAge)}
	}
}

// repeatSignOuts sends the sign-outs that are due, until ctx ends.
func (w *worker) repeatSignOuts(ctx context.Context) {
	for retry.Sleep(ctx, clock.UntilTick(min(stepInterval, w.cfg.Delay))) {
		w.mu.Lock()
		waiting := maps.Clone(w.signOuts)
		w.mu.Unlock()

		for user, x := range waiting {
			if ctx.Err() == nil && !w.cfg.Now().Before(x.notBefore) {
				w.sendSignOut(ctx, user, x)
			}
		}
	}
}

// sendSignOut makes one attempt. A receiver that doesn't know sign-outs takes the request for the withdrawal of a
// notification that doesn't exist.
func (w *worker) sendSignOut(ctx context.Context, user string, x *signOut) {
	c := content{Conv: event.Conv{}.String(), Read: true, SignedOut: true, subject: strconv.FormatInt(x.stamp, 10)}
	err := w.cfg.Webhook.send(ctx, user, c)
	if ctx.Err() != nil {
		return // the next leader sends it
	}
	w.observe(byWebhook, err)

	if again := (*retryError)(nil); errors.As(err, &again) && w.cfg.Now().Before(x.giveUpAt) {
		x.notBefore = w.cfg.Now().Add(max(minRetry, again.wait))
		return
	}
	if err != nil {
		w.log.Warn("cannot tell the webhook that a user was signed out: remove their devices there",
			"user", user, "err", err)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.signOuts[user] == x {
		delete(w.signOuts, user)
	}
}
