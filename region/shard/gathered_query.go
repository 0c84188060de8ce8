package shard

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/querypb"
)

// gatheredQuery is the Query that carries the queries of a Gathering to one shard. It takes one turn at the leader. A
// query that fails there has no result, and doesn't affect the others.
type gatheredQuery struct {
	parts  []*gatheredPart
	reader string
}

// gatheredPart is one of the queries in a gatheredQuery.
type gatheredPart struct {
	call      gatheredCall // nil if the leader can't decode the query
	hasResult bool
	isTaken   atomic.Bool // a read has claimed the result
}

// gatheredCall is a call of any query.
type gatheredCall interface {
	Query
	// read stores the result of the query.
	read(leader) error
	// reply encodes that result.
	reply() *reply
}

func (c *call[A, R]) read(l leader) (err error) {
	c.result, err = c.query.read(l, c.args)
	return err
}

func (c *call[A, R]) reply() *reply { return c.query.encodeReply(c.result) }

func (q *gatheredQuery) Run(ctx context.Context, view commitlog.LeaderView) error {
	return view.ReadTogether(func(r state.Reader) {
		view.Reader = r
		for _, part := range q.parts {
			part.hasResult = part.call != nil && part.call.read(leader{view, ctx}) == nil
		}
	})
}

func (q *gatheredQuery) Request() *request {
	x := &querypb.GatheredQuery{Queries: make([]*request, len(q.parts))}
	for i, part := range q.parts {
		x.Queries[i] = part.call.Request()
	}
	return &request{Of: &querypb.AskRequest_Gathered{Gathered: x}, Reader: q.reader}
}

func (q *gatheredQuery) Reader() string { return q.reader }

func (q *gatheredQuery) Receive(a *reply) error {
	if err := busyError(a); err != nil {
		return err
	}

	replies := a.GetGathered()
	if len(replies) != len(q.parts) {
		return fmt.Errorf("%d replies to %d gathered queries", len(replies), len(q.parts))
	}
	for i, part := range q.parts {
		part.hasResult = !replies[i].GetFailed() && part.call.Receive(replies[i]) == nil
	}
	return nil
}

// gatheredAnswerer is the leader's half of a gatheredQuery from another node.
type gatheredAnswerer struct{}

// decode refuses a gatheredQuery within another one.
func (gatheredAnswerer) decode(*request) gatheredCall { return nil }

func (gatheredAnswerer) answer(ctx context.Context, s Shard, r *request) (*reply, error) {
	q := &gatheredQuery{reader: r.GetReader()}
	for _, x := range r.GetGathered().GetQueries() {
		q.parts = append(q.parts, &gatheredPart{call: decodeCall(x)})
	}

	if err := s.Query(ctx, q); err != nil {
		return nil, err
	}

	a := &reply{Gathered: make([]*reply, len(q.parts))}
	for i, part := range q.parts {
		if part.hasResult {
			a.Gathered[i] = part.call.reply()
		} else {
			a.Gathered[i] = &reply{Failed: true}
		}
	}
	return a, nil
}

// decodeCall returns the query in a request, or nil if it is unknown or invalid.
func decodeCall(r *request) gatheredCall {
	if q := answerers[keyOf(r)]; q != nil {
		return q.decode(r)
	}
	return nil
}

func (q *query[A, R]) decode(r *request) gatheredCall {
	args, err := q.decodeRequest(r)
	if err != nil {
		return nil
	}
	return &call[A, R]{query: q, args: args}
}
