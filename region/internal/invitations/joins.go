package invitations

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Every member receives every join event. With an event for each user, filling a room would cost members × joins
// deliveries. So after a join, further ones by the same invitation wait for a moment, and share one event.
const (
	// joinPausePerMember is the length of that pause for each member of the room, up to maxJoinPause: 20 ms for 100
	// members.
	joinPausePerMember = 200 * time.Microsecond
	maxJoinPause       = 2 * time.Second
	// fullBatchPause replaces that pause if a whole batch waits. It spreads the work of welcoming thousands.
	fullBatchPause = 100 * time.Millisecond
	// joinTimeout bounds the commands for one batch.
	joinTimeout = 10 * time.Second
	// maxSingleJoins bounds the parallel commands for the joins of a batch that the log has refused.
	maxSingleJoins = 16
)

// joinBatches collects the joins by this region's invitations that reach this node. The zero value is ready.
type joinBatches struct {
	mu     sync.Mutex
	queues map[invitationID]*joinQueue // each has a goroutine
}

// invitationID identifies an invitation.
type invitationID struct {
	conv   event.Conv
	secret string
}

// joinQueue has the users who wait to join by one invitation.
type joinQueue struct {
	waiting []*pendingJoin // guarded by joinBatches.mu
	isFull  chan struct{}  // ends the pause: a whole batch waits
}

// pendingJoin is a request to join.
type pendingJoin struct {
	member *logpb.Member
	done   <-chan struct{} // closed when the request was given up
	result chan error
}

// join adds a user to a room by an invitation, and waits for the result.
func (b *joinBatches) join(ctx context.Context, sh shard.Shard, id invitationID, member *logpb.Member) error {
	j := &pendingJoin{member: member, done: ctx.Done(), result: make(chan error, 1)}

	b.mu.Lock()
	q := b.queues[id]
	if q == nil {
		if b.queues == nil {
			b.queues = make(map[invitationID]*joinQueue)
		}
		q = &joinQueue{isFull: make(chan struct{}, 1)}
		b.queues[id] = q
		go b.run(context.WithoutCancel(ctx), sh, id, q) // ends when nobody waits after a pause
	}
	q.waiting = append(q.waiting, j)
	q.signalIfFullLocked()
	b.mu.Unlock()

	select {
	case err := <-j.result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (q *joinQueue) signalIfFullLocked() {
	if len(q.waiting) >= state.MaxJoins {
		select {
		case q.isFull <- struct{}{}:
		default:
		}
	}
}

func (b *joinBatches) run(ctx context.Context, sh shard.Shard, id invitationID, q *joinQueue) {
	for batch := b.take(id, q); batch != nil; batch = b.take(id, q) {
		members := writeJoins(ctx, sh, id, slices.DeleteFunc(batch, (*pendingJoin).isGivenUp))

		pause := min(time.Duration(members)*joinPausePerMember, maxJoinPause)
		pauseEnds := time.After(pause)
		<-time.After(min(pause, fullBatchPause))
		select {
		case <-pauseEnds:
		case <-q.isFull:
		}
	}
}

// take returns the next batch. If nobody waits, it removes the queue and returns nil.
func (b *joinBatches) take(id invitationID, q *joinQueue) []*pendingJoin {
	b.mu.Lock()
	defer b.mu.Unlock()

	n := min(len(q.waiting), state.MaxJoins)
	if n == 0 {
		delete(b.queues, id)
		return nil
	}

	batch := slices.Clone(q.waiting[:n])
	q.waiting = slices.Delete(q.waiting, 0, n)

	select {
	case <-q.isFull:
	default:
	}
	q.signalIfFullLocked()
	return batch
}

func (j *pendingJoin) isGivenUp() bool {
	select {
	case <-j.done:
		return true
	default:
		return false
	}
}

// writeJoins writes a batch and answers its requests. It returns the number of members of the room, or 0 if that is
// unknown.
func writeJoins(ctx context.Context, sh shard.Shard, id invitationID, batch []*pendingJoin) (members int) {
	if len(batch) == 0 {
		return 0
	}

	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()

	joins := &logpb.Joins{Conv: id.conv[:], Secret: id.secret}
	for _, j := range batch {
		joins.Members = append(joins.Members, j.member)
	}

	result, err := sh.Execute(ctx, &logpb.Command{Joins: joins})
	var refusal *coded.Error
	if !errors.As(err, &refusal) || len(batch) == 1 {
		for _, j := range batch {
			j.result <- err
		}
		return int(result.Progress)
	}

	// The invitation was used up within the batch, or one user may not join. A separate command for each user returns
	// that user's own result, and changes nothing for those who have joined.
	var singly errgroup.Group
	singly.SetLimit(maxSingleJoins)
	for _, j := range batch {
		singly.Go(func() error {
			invitation := &logpb.Invitation{Conv: id.conv[:], Secret: id.secret}
			x := &logpb.InvitationChange{Invitation: invitation, Joins: j.member}
			_, err := sh.Execute(ctx, &logpb.Command{Invitation: x})
			j.result <- err
			return nil
		})
	}
	_ = singly.Wait() // no function fails
	return 0
}
