package shard

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Gathering sends the queries that several reads are about to make in one request to each shard's leader, where they
// share their lookups. The reads themselves don't change: with the context from Send, a method of Shard returns the
// gathered result instead of asking. A query that wasn't gathered, or that is repeated, goes to the leader as usual.
//
// One goroutine adds the queries, and then calls Send.
type Gathering struct {
	shards   Set
	requests []gatheredRequest // by shard
}

// gatheredRequest has the queries for one shard.
type gatheredRequest struct {
	parts []*gatheredPart
	done  chan struct{} // closed once err and the results of the parts are set
	err   error
}

// Gather returns an empty Gathering.
func (s Set) Gather() *Gathering {
	return &Gathering{shards: s, requests: make([]gatheredRequest, len(s))}
}

// Activity adds Shard.Activity for all shards.
func (g *Gathering) Activity(q *logpb.ActivityQuery) { activityQuery.addToAll(g, q) }

// BlocksBy adds Shard.BlocksBy for all shards.
func (g *Gathering) BlocksBy(user string) { blocksQuery.addToAll(g, &querypb.BlocksQuery{By: user}) }

// Contacts adds Shard.Contacts for all shards.
func (g *Gathering) Contacts(user string, others []string) {
	contactsQuery.addToAll(g, &querypb.ContactsQuery{User: user, Others: others})
}

// Threads adds Shard.Threads for all shards.
func (g *Gathering) Threads(q *logpb.ThreadsQuery) { threadsQuery.addToAll(g, q) }

// Notifications adds Shard.Notifications for the shard of a user.
func (g *Gathering) Notifications(user string) {
	notificationsQuery.add(g, event.UserShard(user, len(g.shards)), &querypb.NotificationsQuery{Users: []string{user}})
}

// Pins adds Shard.Pins for the shard of a conversation.
func (g *Gathering) Pins(conv event.Conv, user string) {
	pinsQuery.add(g, conv.Shard(len(g.shards)), convAndUser{conv, user})
}

// Profiles adds Shard.Profiles for the shards of users, each with its own users.
func (g *Gathering) Profiles(users []string) {
	for number, own := range g.shards.SplitUsers(users) {
		profilesQuery.add(g, number, &querypb.ProfilesQuery{Users: own})
	}
}

func (q *query[A, R]) add(g *Gathering, shard int, args A) {
	r := &g.requests[shard]
	r.parts = append(r.parts, &gatheredPart{call: &call[A, R]{query: q, args: args}})
}

func (q *query[A, R]) addToAll(g *Gathering, args A) {
	for shard := range g.shards {
		q.add(g, shard, args)
	}
}

type gatheringKey struct{}

// Send starts the requests. It returns the context for the reads, and a function to call after them, which ends the
// requests that they haven't waited for.
func (g *Gathering) Send(ctx context.Context) (_ context.Context, end func()) {
	asking, cancel := progress.WithTimeout(ctx, Timeout)
	var requests sync.WaitGroup
	for i := range g.requests {
		r := &g.requests[i]
		if len(r.parts) == 0 {
			continue
		}

		r.done = make(chan struct{})
		requests.Go(func() {
			defer close(r.done)
			r.err = g.shards[i].Query(asking, &gatheredQuery{r.parts, ReaderOf(ctx)})
		})
	}

	return context.WithValue(ctx, gatheringKey{}, g), func() {
		cancel()
		requests.Wait()
	}
}

// takeGathered waits for the call's result if the Gathering in ctx has the same query. It reports whether the call has
// its result or its error. Otherwise the caller must ask the leader.
func (c *call[A, R]) takeGathered(ctx context.Context, s Shard) (isAnswered bool, _ error) {
	g, _ := ctx.Value(gatheringKey{}).(*Gathering)
	if g == nil {
		return false, nil
	}
	number := slices.Index(g.shards, s)
	if number < 0 {
		return false, nil
	}

	r := &g.requests[number]
	for _, part := range r.parts {
		gathered, _ := part.call.(*call[A, R])
		if gathered == nil || !c.asksSameAs(gathered) || part.isTaken.Swap(true) {
			continue
		}

		select {
		case <-r.done:
		case <-ctx.Done():
			return true, fmt.Errorf("%w: %w", ErrUnavailable, context.Cause(ctx))
		}

		switch {
		case errors.Is(r.err, ErrUnavailable): // asking again would only wait again
			return true, r.err
		case r.err != nil, !part.hasResult: // the leader runs an earlier version, for example
			return false, nil
		}
		c.result = gathered.result
		return true, nil
	}
	return false, nil
}

// asksSameAs reports whether two calls have the same query and arguments.
func (c *call[A, R]) asksSameAs(other *call[A, R]) bool {
	if c.query != other.query {
		return false
	}

	a, errA := c.query.encodeRequest(c.args).MarshalVT()
	b, errB := c.query.encodeRequest(other.args).MarshalVT()
	return errA == nil && errB == nil && bytes.Equal(a, b)
}
