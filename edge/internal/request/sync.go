package request

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"slices"
	"strconv"
	"sync"

	"github.com/parley-chat/parley/edge/internal/hub"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// A sync has the requests that a client makes after a reconnect. Each part is admitted, handled and answered as if it
// had come alone, so a slow or refused part delays no other. The parts share a place in the node's queue of reads, and
// one request to each shard's leader. Nothing is kept between connections.

var syncFrames = []declaration{
	declare[*wire.Sync](nil, inParts, heartbeatPolicy.WithParticipants()), // the parts have their own policies
}

const (
	// digestBytes is how much of a hash identifies a response.
	digestBytes = 12
	// minDigestedBytes is the size below which sending a response again costs less than its digest.
	minDigestedBytes = 256
)

// syncRequest is a sync in progress.
type syncRequest struct {
	*Session

	frame *wire.Sync
	watch *syncPart // nil unless it was admitted
	reads []syncPart
}

// syncPart is a request in a sync.
type syncPart struct {
	frameType *frameType
	frame     wire.ClientFrame
	request   request
}

// startSync admits the parts of a sync, and handles them on another goroutine. It returns an error if the session must
// end.
func (d *Dispatcher) startSync(f *wire.Sync) error {
	s := d.session
	x := &syncRequest{Session: s, frame: f}
	for _, frame := range f.Parts() {
		r := frameTypes[frame.Type()]
		part := syncPart{frameType: r, frame: frame, request: r.request(s, frame)}
		isAdmitted, err := d.admit(frame.RequestID(), part.request, r.onLimited)
		switch {
		case err != nil:
			return err
		case isAdmitted && frame.Type() == wire.TypeWatch:
			x.watch = &part
		case isAdmitted:
			x.reads = append(x.reads, part)
		}
	}

	if !s.order.parallel.take(s.Context) {
		return nil
	}
	t, ok := s.order.begin(s.Context, afterChanges)
	if !ok {
		return nil // the session has ended
	}

	go func() {
		defer s.order.parallel.release()
		endTurn := sync.OnceFunc(func() { s.order.end(t) })
		defer endTurn()

		if t.wait(s.Context) == nil && s.order.running.take(s.Context) {
			defer s.order.running.release()
			x.run(endTurn)
		}
	}()
	return nil
}

// run handles the parts, and responds. It calls endTurn if later watches needn't wait for the rest.
func (x *syncRequest) run(endTurn func()) {
	x.Queue.WaitForSpace()
	ctx, ticket := x.enterReadQueue()
	defer ticket.Leave()
	if x.Context.Err() != nil || x.Token.Err() != nil {
		return
	}

	watch := x.beginWatch() // before its query
	if ticket != nil {
		var end func()
		ctx, end = x.gather(watch).Send(ctx)
		defer end()
	}

	var reads sync.WaitGroup
	digests := make([]wire.PartDigest, len(x.reads))
	for i, part := range x.reads {
		reads.Go(func() { digests[i] = wire.PartDigest{Re: part.frame.RequestID(), Digest: x.read(ctx, part)} })
	}

	response := &wire.Synced{Re: x.frame.ID, Skipped: x.finishWatch(ctx, watch)}
	if len(x.reads) > 0 {
		endTurn()
	}

	reads.Wait()
	response.Digests = slices.DeleteFunc(digests, func(d wire.PartDigest) bool { return d.Digest == "" })
	x.Queue.Send(response)
}

// enterReadQueue waits for a slot if a part needs one, and returns the context for the parts. If the node has no time
// for those parts, it refuses them, and the others continue without a ticket.
func (x *syncRequest) enterReadQueue() (context.Context, *admission.Ticket) {
	needsSlot := func(p syncPart) bool { return p.request.Priority == policy.Reads }
	if !slices.ContainsFunc(x.reads, needsSlot) {
		return x.Context, nil
	}

	ctx, ticket, err := x.awaitReadSlot()
	if err == nil {
		return ctx, ticket
	}

	if busy, ok := errors.AsType[*admission.BusyError](err); ok {
		for _, part := range x.reads {
			if needsSlot(part) {
				x.Queue.Send(x.failure(part.frame.RequestID(), part.request, busy))
			}
		}
	}
	x.reads = slices.DeleteFunc(x.reads, needsSlot)
	return x.Context, nil
}

// gathering collects the first queries that the parts of a sync will make.
type gathering struct {
	*shard.Gathering

	session *Session
	sync    *wire.Sync
}

// gather returns the queries that the parts declare.
func (x *syncRequest) gather(watch *hub.PendingWatch) *shard.Gathering {
	g := gathering{Gathering: shard.Set(x.Region.Shards()).Gather(), session: x.Session, sync: x.frame}
	if watch != nil {
		x.watch.frameType.reads(g, x.watch.frame)
	}
	for _, part := range x.reads {
		part.frameType.reads(g, part.frame)
	}
	return g.Gathering
}

// read responds to a part other than the watch. It returns the digest of the response, or "" if that isn't worth
// keeping.
func (x *syncRequest) read(ctx context.Context, part syncPart) string {
	response := x.answer(ctx, part.frameType, part.frame, part.request, turn{})
	m := sendqueue.NewResponse(response)

	var digest string
	if response.Type() != wire.TypeError && len(m.Text()) >= minDigestedBytes {
		digest = digestOf(m.Text(), response.Answers())
	}

	if digest != "" && slices.Contains(x.frame.Known, digest) {
		x.Queue.Send(&wire.Unchanged{Re: response.Answers(), Digest: digest})
	} else {
		x.Queue.Push(m)
	}
	return digest
}

// digestOf returns the digest of a response to the request id, without that ID.
func digestOf(response []byte, id uint64) string {
	before, after, _ := bytes.Cut(response, strconv.AppendUint([]byte(`"re":`), id, 10))
	hash := sha256.New()
	hash.Write(before)
	hash.Write(after)
	return base64.RawURLEncoding.EncodeToString(hash.Sum(nil)[:digestBytes])
}

// beginWatch returns nil if there is no watch, or if it is refused.
func (x *syncRequest) beginWatch() *hub.PendingWatch {
	if x.watch == nil {
		return nil
	}

	watch, err := x.Watches.Begin(x.frame.Watch.Users)
	if err != nil {
		x.Queue.Send(x.failure(x.frame.Watch.ID, x.watch.request, err))
	}
	return watch
}

// finishWatch responds to the watch, and returns its users who aren't contacts. The client has watched them before,
// so they are no reason to refuse the others.
func (x *syncRequest) finishWatch(ctx context.Context, watch *hub.PendingWatch) (skipped []string) {
	if watch == nil {
		return nil
	}

	f := x.frame.Watch
	err := watch.Finish(ctx, func(contacts map[string]state.Contact) error {
		for _, user := range f.Users {
			if _, isContact := contacts[user]; !isContact {
				skipped = append(skipped, user)
			}
		}

		x.Queue.Send(&wire.OK{Re: f.ID}) // precedes the status of the users
		return nil
	})
	if err != nil {
		x.Queue.Send(x.failure(f.ID, x.watch.request, err))
	}
	return skipped
}
