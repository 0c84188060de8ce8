package request

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

var messageFrames = []declaration{
	declare(send, inline, sendPolicy.WithParticipants()).
		keyedRoute("POST /v1/conversations/{conv}/messages", `{"kind":"message"}`).
		keyedRoute("PATCH /v1/conversations/{conv}/messages/{origin}/{seq}", `{"kind":"edit"}`).
		keyedRoute("DELETE /v1/conversations/{conv}/messages/{origin}/{seq}", `{"kind":"delete"}`).
		keyedRoute("POST /v1/conversations/{conv}/messages/{origin}/{seq}/reactions", `{"kind":"reaction"}`),
}

// send passes a message to the commit log, which keeps a session's messages and their responses in order.
func send(ctx context.Context, s *Session, f *wire.Send) (wire.ServerFrame, error) {
	receivedAt := s.Latency.Now()
	start := time.Now()

	attached, forwarded, err := describeContent(s, f)
	if err == nil {
		err = addKeptFields(s, f)
	}
	if err != nil {
		return refuseMessage(s, f, receivedAt, err), nil
	}

	x := &logpb.Event{
		Conv:         f.Conv[:],
		From:         s.User,
		Key:          f.Key,
		Kind:         f.Kind,
		Text:         f.Text,
		Data:         f.Data,
		RefOrigin:    f.Ref.Origin,
		RefSeq:       f.Ref.Seq,
		Mentions:     f.Mentions,
		ThreadOrigin: f.Thread.Origin,
		ThreadSeq:    f.Thread.Seq,
		InThread:     f.InThread,
		Files:        attached,
		Forwarded:    forwarded,
		AsMember:     s.isParticipant(), // a participant may have become the room's owner
		ExactNames:   s.isService(),
	}

	if hook := s.SendHook(); (hook != nil && s.Role != auth.RoleService) || s.hooked.count.Load() > 0 {
		s.startHooked(hook, &hookedSend{frame: f, event: x, receivedAt: receivedAt})
	} else {
		commitMessage(ctx, s, f, x, receivedAt, start)
	}
	return nil, nil // the response follows
}

// commitMessage passes the event of a frame to the commit log, and responds once the log has accepted or refused it.
// The time since start counts toward the node's load.
func commitMessage(ctx context.Context, s *Session, f *wire.Send, x *logpb.Event, receivedAt, start time.Time) {
	if f.Kind == event.KindMessage {
		s.typingBatch.cancel(f.Conv, s.User)
	}

	pending := s.Overload.AddSend(f.Conv, len(f.Text)+len(f.Data))
	err := s.Region.ShardOf(f.Conv).Append(ctx, &logpb.Command{PostEvent: x}, func(r state.Result, err error) {
		pending.Done()
		s.Overload.AddResponseTime(time.Since(start))

		if err == nil && r.Refusal != nil {
			err = r.Refusal
		}
		if err != nil {
			s.Queue.Send(refuseMessage(s, f, receivedAt, err))
			return
		}

		s.Latency.AddSend(receivedAt, s.IsRoaming)
		s.acknowledge(&wire.Sent{Re: f.ID, Conv: f.Conv, ID: r.ID, Stamp: r.Stamp, Dup: r.Dup})
	})
	if err != nil {
		pending.Done()
		s.Queue.Send(refuseMessage(s, f, receivedAt, err))
	}
}

// acknowledge sends the response to an accepted message.
func (s *Session) acknowledge(f *wire.Sent) {
	if s.Subscriber == nil {
		s.Queue.Send(f)
		return
	}
	s.Subscriber.Acknowledge(f)
}

// refuseMessage returns the response to a message that was not accepted. If the server is the cause, the latency
// recorder counts a failure.
func refuseMessage(s *Session, f *wire.Send, receivedAt time.Time, err error) *wire.Error {
	e := s.errorFrame(f.ID, f.Conv, err)
	if e.Code == wire.CodeUnavailable || e.Code == wire.CodeInternal {
		s.Latency.Failed(slo.Send, receivedAt)
	}
	return e
}

// describeContent returns the descriptions of a message's files and, if it is forwarded, the author of the original.
// The description of a missing file has only the ID: the log then refuses the message, unless it has accepted the same
// message before.
func describeContent(s *Session, f *wire.Send) (described []*logpb.File, author string, err error) {
	if len(f.Files) > 0 && s.Files == nil {
		return nil, "", errNoFiles
	}

	switch {
	case !f.Forward.Ref.IsZero():
		return checkForwarded(s, f)
	case len(f.Files) > 0:
		described, err = uploadedFiles(s, f)
	}
	return described, "", err
}

// A forwarded message has the text and the files of another message, and names its author. The session compares them
// with the original, so that a message names an author only for what they have written. The files are shared, not
// copied: each conversation in which a message has a file gives its members access.

// forwardTimeout bounds how long the search for an original may delay a session's messages.
const forwardTimeout = 3 * time.Second

// checkForwarded returns the files of a forwarded message, and the author of the original. The author is
// state.UnknownAuthor unless the user can read the original, and it has the same text and files.
func checkForwarded(s *Session, f *wire.Send) ([]*logpb.File, string, error) {
	if f.Forward.Conv.IsEncrypted() {
		return nil, "", coded.New(coded.Forbidden, sentence.ForwardEncrypted)
	}

	ctx, cancel := progress.WithTimeout(s.Context, forwardTimeout)
	defer cancel()

	original, err := readable(ctx, s, f.Forward)
	if err == nil && original != nil && len(f.Files) > 0 { // a deletion must not remove the files before the commit
		if err = s.Files.BeginForward(ctx, original.Files); err == nil {
			original, err = readable(ctx, s, f.Forward)
		}
	}
	if err != nil {
		return nil, "", err
	}

	if original != nil {
		if err := checkForwardInZone(ctx, s, f.Forward.Conv, f.Conv); err != nil {
			return nil, "", err
		}
	}

	hasID := func(file event.File, id string) bool { return file.ID == id }
	if original != nil && original.Text == f.Text && slices.EqualFunc(original.Files, f.Files, hasID) {
		return logpb.FromFiles(original.Files), cmp.Or(original.Forwarded, original.From), nil
	}

	var unknown []event.File // the log needs the IDs to recognize a repeated message
	for _, id := range f.Files {
		unknown = append(unknown, event.File{ID: id})
	}
	return logpb.FromFiles(unknown), state.UnknownAuthor, nil
}

// readable returns a message with its latest text, or nil if the user cannot read it.
func readable(ctx context.Context, s *Session, m wire.Original) (*event.Event, error) {
	if !s.Scope.CanRead() || !s.Scope.HasConv(m.Conv) {
		return nil, nil
	}

	page, err := s.Region.History.Read(ctx, m.Conv, history.Query{Messages: []event.ID{m.Ref}, Member: s.User})
	if err == nil {
		err = s.confirmMember(ctx, m.Conv) // a send isn't a read, so frameType.respond doesn't check
	}
	if errors.As(err, new(*coded.Error)) {
		return nil, nil // there is no such conversation, or the user is not a member
	}
	if err != nil || len(page.Events) == 0 {
		return nil, err
	}
	return page.Events[0], nil
}
