package chate2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

const (
	// maxDelay is by how much a message's signed time may differ from the server's without a remark.
	maxDelay = 10 * time.Minute
	// retryDelay is the least pause before a request that has failed is repeated.
	retryDelay = 250 * time.Millisecond
)

// Opened is an event of an encrypted conversation, ready to be shown.
type Opened struct {
	// Event has the content that its sender has signed, or none if Err is set.
	Event *event.Event
	// Files are Event's attachments, with their keys.
	Files []e2e.File
	// Remark has sentences that qualify a readable message, or is "".
	Remark string
	// Warning is that of [e2e.Message], if it is about the sender. Remark includes it.
	Warning string
	// IsRepeated marks a second copy, which is to be shown only in place of the first. Remark says so.
	IsRepeated bool
	// Err says why the event can't be read, and what to do.
	Err error
}

// Unreadable returns an event without its content, and with a reason.
func Unreadable(e *event.Event, reason error) Opened {
	return Opened{Event: e.WithoutContent(), Err: reason}
}

// IsOutdated reports whether the event is an edit that a later one has replaced, and must be hidden.
func (o Opened) IsOutdated() bool { return errors.Is(o.Err, &e2e.Error{Code: e2e.CodeReplay}) }

// IsDoubtful reports whether a readable event may not be from its sender at all.
func (o Opened) IsDoubtful() bool { return o.Warning != "" && o.Warning != e2e.WarningFormerKey }

// Quote describes a readable event in a remark, for when it mustn't pass for its sender's.
func (o Opened) Quote() string {
	return fmt.Sprintf("The %s from %s says %q. %s", o.Event.Kind, o.Event.From, o.Event.Text, o.Remark)
}

// MayChange reports whether an unreadable event may become readable, or a readable one may lose its warning.
func (o Opened) MayChange() bool {
	failure, ok := errors.AsType[*e2e.Error](o.Err)
	return o.IsDoubtful() || (o.Err != nil && (!ok || failure.Retryable()))
}

// NeedsSealing reports whether an event of a kind must be encrypted in a conversation.
func NeedsSealing(conv event.Conv, kind string) bool {
	return conv.IsEncrypted() && (kind == event.KindMessage || kind == event.KindEdit || kind == event.KindReaction)
}

// NeedsOpening reports whether an event must pass through Open before it is shown.
func NeedsOpening(e *event.Event) bool { return NeedsSealing(e.Conv, e.Kind) && e.HasContent() }

// Open decrypts an event. isSummary is for pins, which have the content of their latest edit. It outlasts lost
// connections.
func (s *Session) Open(ctx context.Context, e *event.Event, isSummary bool) Opened {
	if !NeedsOpening(e) {
		return Opened{Event: e}
	}

	var m *e2e.Message
	err := s.persist(ctx, func(d *e2e.Device) (err error) {
		if isSummary {
			m, err = d.OpenSummary(ctx, e)
		} else {
			m, err = d.Open(ctx, e)
		}
		return err
	})

	if failure, ok := errors.AsType[*e2e.Error](err); ok && failure.Message != nil {
		return openedDespite(failure)
	} else if err != nil {
		return Unreadable(e, err)
	}
	return opened(m)
}

// Receive waits for the next event in an inbox, and opens it. It skips copies of what this session has opened. A
// result without an Event means that some were lost.
func (s *Session) Receive(ctx context.Context, in *e2e.Inbox) (Opened, error) {
	d, err := s.device(ctx)
	if err != nil {
		return Opened{}, err
	}

	m, err := d.Receive(ctx, in)
	failure, ok := errors.AsType[*e2e.Error](err)
	switch {
	case ok && !NeedsOpening(failure.Event): // the server's own events may have data
		return Opened{Event: failure.Event}, nil
	case ok && failure.Message != nil:
		return openedDespite(failure), nil
	case ok:
		return Unreadable(failure.Event, s.explain(err)), nil
	case err != nil:
		return Opened{Err: err}, cmp.Or(ctx.Err(), s.client.Err())
	}
	return opened(m), nil
}

func opened(m *e2e.Message) Opened {
	var remarks []string
	if m.IsEncrypted && !m.IsEdited && time.UnixMilli(m.Event.Stamp.TS).Sub(m.SignedAt).Abs() > maxDelay {
		remarks = append(remarks, "Written on "+m.SignedAt.Format("January 2, 2006 at 15:04 MST")+".")
	}
	if m.Warning != "" {
		remarks = append(remarks, e2e.WarningText(m.Warning))
	}
	return Opened{Event: m.Event, Files: m.Files, Remark: strings.Join(remarks, " "), Warning: m.Warning}
}

// openedDespite returns the content of a failure that still lets a person read it.
func openedDespite(failure *e2e.Error) Opened {
	o := opened(failure.Message)
	o.IsRepeated = failure.Code == e2e.CodeReplay

	if o.Warning == e2e.WarningRepeated {
		o.Warning = ""
	} else if o.IsRepeated {
		o.Remark += " " + e2e.WarningText(e2e.WarningRepeated)
	}
	return o
}

// Seal encrypts a draft for the client's Post. It outlasts lost connections. A draft with the same key gets the same
// ciphertext again. skipped are the members who can't read it.
func (s *Session) Seal(ctx context.Context, draft e2e.Draft) (f wire.Send, skipped []string, err error) {
	err = s.persist(ctx, func(d *e2e.Device) (err error) {
		f, skipped, err = d.Seal(ctx, draft)
		return err
	})
	return f, skipped, err
}

// persist calls f until it succeeds, fails for good, or ctx ends.
func (s *Session) persist(ctx context.Context, f func(*e2e.Device) error) error {
	d, err := s.device(ctx)
	if err != nil {
		return err
	}

	for delay := retryDelay; ; delay = min(2*delay, 16*retryDelay) {
		err := f(d)
		refusal, isRefusal := errors.AsType[*wire.Error](err)
		isTemporary := (isRefusal && refusal.Retryable()) ||
			errors.Is(err, client.ErrUnanswered) || errors.Is(err, client.ErrBusy)
		if !isTemporary {
			return s.explain(err)
		}

		select {
		case <-time.After(delay):
		case <-s.client.Done():
			return err
		case <-ctx.Done():
			return err
		}
	}
}

// Upload encrypts and uploads a file. The result belongs in a draft.
func (s *Session) Upload(
	ctx context.Context, conv event.Conv, file event.File, content io.Reader, progress func(sent int64),
) (e2e.File, error) {
	d, err := s.device(ctx)
	if err != nil {
		return e2e.File{}, err
	}
	return d.UploadWithProgress(ctx, conv, e2e.File{Name: file.Name, Type: file.Type}, content, progress)
}

// Download returns the decrypted content of a file. The caller closes it.
func (s *Session) Download(ctx context.Context, conv event.Conv, file e2e.File) (io.ReadCloser, error) {
	d, err := s.device(ctx)
	if err != nil {
		return nil, err
	}
	return d.Download(ctx, conv, file)
}
