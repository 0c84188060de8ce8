package login

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/notify"
)

const (
	// maxOutbox bounds the e-mails that wait. Beyond it, a request for a reset is refused and a notice is dropped.
	maxOutbox = 256
	// mailTimeout bounds one attempt.
	mailTimeout = time.Minute
	// The delay between attempts doubles from firstMailDelay to maxMailDelay. maxMailAttempts take about half an hour,
	// which outlasts greylisting.
	firstMailDelay  = time.Second
	maxMailDelay    = 5 * time.Minute
	maxMailAttempts = 15
)

// outbox sends e-mails in the background, one at a time. It is in memory, so a restart loses the queued e-mails.
type outbox struct {
	log     *slog.Logger
	waiting atomic.Int32   // in due, being sent, or between attempts
	due     chan *envelope // has room for all waiting e-mails
	// latest has the last pending letter on each topic. Its link has replaced the earlier links. Run owns it.
	latest map[string]*notify.Letter
}

// envelope is an e-mail in the outbox.
type envelope struct {
	write    func(context.Context) (*notify.Letter, error)
	letter   *notify.Letter // nil until write has succeeded
	attempts int
	delays   *retry.Delays
}

func newOutbox(log *slog.Logger) *outbox {
	return &outbox{log: log, due: make(chan *envelope, maxOutbox), latest: make(map[string]*notify.Letter)}
}

// add queues an e-mail, unless the outbox is full. write may return nil for none.
func (o *outbox) add(write func(context.Context) (*notify.Letter, error)) bool {
	if o.waiting.Add(1) > maxOutbox {
		o.waiting.Add(-1)
		o.log.Warn("dropped an account email: the queue is full")
		return false
	}
	o.due <- &envelope{write: write, delays: retry.New(firstMailDelay, maxMailDelay)}
	return true
}

// plan queues a function that finds the recipients and adds their e-mails, unless the outbox is full.
func (o *outbox) plan(addAll func(context.Context) error) bool {
	return o.add(func(ctx context.Context) (*notify.Letter, error) { return nil, addAll(ctx) })
}

// Run sends the queued e-mails until ctx ends.
func (h *Handler) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-h.outbox.due:
			h.outbox.attempt(ctx, e)
		}
	}
}

func (o *outbox) attempt(ctx context.Context, e *envelope) {
	ctx, cancel := context.WithTimeout(ctx, mailTimeout)
	defer cancel()
	err := o.send(ctx, e)
	e.attempts++

	switch refused := (*coded.Error)(nil); {
	case err == nil:
	case errors.As(err, &refused), errors.Is(err, accounts.ErrNoAccount), errors.Is(err, accounts.ErrNotFound):
		o.log.Info("account email not sent", "err", err)
	case e.attempts == maxMailAttempts:
		o.log.Warn("dropped an account email: all attempts failed", "err", err)
	default:
		time.AfterFunc(e.delays.NextBackOff(), func() { o.due <- e })
		return
	}

	o.waiting.Add(-1)
	if e.letter == nil {
		return
	}
	e.letter.Close(ctx)
	if o.latest[e.letter.Topic()] == e.letter {
		delete(o.latest, e.letter.Topic())
	}
}

func (o *outbox) send(ctx context.Context, e *envelope) (err error) {
	if e.letter == nil {
		e.letter, err = e.write(ctx)
		if e.letter == nil {
			return err
		}
		o.latest[e.letter.Topic()] = e.letter
	}

	if o.latest[e.letter.Topic()] != e.letter {
		return nil
	}
	return e.letter.Send(ctx)
}
