package shard

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// The messages in which queries travel between nodes.
type (
	request = querypb.AskRequest
	reply   = querypb.AskReply
)

// query defines a read of the leader's state, with arguments A and result R. If this node leads the shard, only read
// is called. Otherwise the five functions are called in the order in which they are listed.
//
// Nodes of the previous release are peers during an upgrade, so the encoding of a released query must not change.
type query[A, R any] struct {
	encodeRequest func(A) *request           // on the caller's node
	decodeRequest func(*request) (A, error)  // on the leader's node
	read          func(leader, A) (R, error) // on the leader's node
	encodeReply   func(R) *reply             // on the leader's node
	decodeReply   func(*reply) (R, error)    // on the caller's node

	// memberOf is set if read rejects users who are not members of a conversation. It returns that conversation.
	memberOf func(A) event.Conv
	// isBulk means that read may go through many keys for a client: see WithReader.
	isBulk bool
}

// leader is what a query reads, with the context of the caller.
type leader struct {
	commitlog.LeaderView

	ctx context.Context // lives for one read
}

// noArgs is the argument of a query that has none.
type noArgs struct{}

// answerer is the leader's half of a query.
type answerer interface {
	answer(context.Context, Shard, *request) (*reply, error)
	// decode returns the query in a request as a part of a gatheredQuery, or nil if the request is invalid.
	decode(*request) gatheredCall
}

// queryKey identifies a query by its field of AskRequest, and by its name if it is a NamedQuery.
type queryKey struct {
	field reflect.Type
	name  string
}

func keyOf(r *request) queryKey { return queryKey{reflect.TypeOf(r.GetOf()), r.GetNamed().GetName()} }

// answerers has the registered queries. It does not change after initialization.
var answerers = map[queryKey]answerer{{field: reflect.TypeFor[*querypb.AskRequest_Gathered]()}: gatheredAnswerer{}}

// register makes Answer serve a query, under the key of the request that it encodes. It panics if that key already has
// a query. New queries use declare.
func register[A, R any](q query[A, R]) *query[A, R] {
	var args A
	key := keyOf(q.encodeRequest(args))
	if answerers[key] != nil {
		panic(fmt.Sprintf("shard: two queries are registered for %v %s", key.field, key.name))
	}
	answerers[key] = &q
	return &q
}

// ask runs the query on the leader of a shard.
func (q *query[A, R]) ask(ctx context.Context, s Shard, args A) (result R, err error) {
	c := &call[A, R]{query: q, args: args}
	if q.isBulk {
		c.reader = ReaderOf(ctx)
	}

	isAnswered, err := c.takeGathered(ctx, s)
	if !isAnswered {
		err = s.Query(ctx, c)
	}
	if err != nil {
		return result, err
	}
	return c.result, nil
}

func (q *query[A, R]) answer(ctx context.Context, s Shard, r *request) (*reply, error) {
	args, err := q.decodeRequest(r)
	if err != nil {
		return nil, err
	}
	result, err := q.ask(ctx, s, args)
	if err != nil {
		return nil, err
	}
	return q.encodeReply(result), nil
}

// Answer serves a query from another node. A query that this version does not know fails with ErrUnsupported.
func (s Shard) Answer(ctx context.Context, r *querypb.AskRequest) (*querypb.AskReply, error) {
	q := answerers[keyOf(r)]
	if q == nil {
		return nil, ErrUnsupported
	}

	if r.GetReader() != "" {
		ctx = WithReader(ctx, r.GetReader())
	}

	a, err := q.answer(ctx, s, r)
	if coded.CodeOf(err) == coded.NotFound {
		return &reply{MembershipChecked: true, NotMember: true}, nil
	}
	if busy, ok := errors.AsType[*admission.BusyError](err); ok {
		return &reply{BusyRetryMs: busy.RetryAfter.Milliseconds()}, nil
	}
	if err != nil {
		return nil, err
	}

	a.MembershipChecked = r.GetMember() != ""
	return a, nil
}

// Query is a query with its arguments, as a Client sees it. The Client either calls Run, or sends the Request to
// another node and calls Receive. Both store the result for the caller.
type Query interface {
	// Run reads the result from the state of a shard that this node leads.
	Run(context.Context, commitlog.LeaderView) error
	// Request encodes the query. The Client adds the shard's number.
	Request() *querypb.AskRequest
	// Receive decodes the result from the leader's reply.
	Receive(*querypb.AskReply) error
	// Reader returns the user in whose turn the query runs, or "" if it runs at once.
	Reader() string
}

// call implements Query for one run of a query.
type call[A, R any] struct {
	query  *query[A, R]
	args   A
	reader string
	result R
}

func (c *call[A, R]) Run(ctx context.Context, view commitlog.LeaderView) error {
	if !c.query.isBulk { // only the disk can make it slow
		defer admission.LeaveIfSlow(ctx)()
	}

	return c.read(leader{view, ctx})
}

func (c *call[A, R]) Request() *request {
	r := c.query.encodeRequest(c.args)
	r.Reader = c.reader
	return r
}

func (c *call[A, R]) Reader() string { return c.reader }

func (c *call[A, R]) Receive(a *reply) (err error) {
	if err := busyError(a); err != nil {
		return err
	}
	if a.GetNotMember() && c.query.memberOf != nil {
		return state.NotMember(c.query.memberOf(c.args))
	}
	c.result, err = c.query.decodeReply(a)
	return err
}

// busyError returns the error for a reply from a leader that has no time for the query, or nil.
func busyError(a *reply) error {
	ms := a.GetBusyRetryMs()
	if ms <= 0 {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrUnavailable, &admission.BusyError{RetryAfter: time.Duration(ms) * time.Millisecond})
}

// ReadAsLeader calls read with a read-only view of the shard if this node leads it. Otherwise it fails with
// ErrUnavailable. It is for work that only one node of the region does, which therefore needs no query.
func (s Shard) ReadAsLeader(ctx context.Context, read func(commitlog.LeaderView) error) error {
	return s.Query(ctx, localRead(read))
}

// localRead is a Query that only the leader's node can run.
type localRead func(commitlog.LeaderView) error

func (read localRead) Run(_ context.Context, view commitlog.LeaderView) error { return read(view) }

// Request returns the cheapest query. It only confirms that the other node still leads the shard.
func (localRead) Request() *request { return lastRowQuery.encodeRequest(noArgs{}) }

func (localRead) Reader() string { return "" }

func (localRead) Receive(*reply) error {
	return fmt.Errorf("%w: another node leads the shard", ErrUnavailable)
}
