package link

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// Regions that were never linked may have given one name to two people. Conversations follow the name, so replication
// would let one of them read the other's. Before a region first reads another, it therefore compares their people, and
// refuses while a built-in account collides with anyone else. It compares all regions that it hasn't read yet, because
// even an empty region would carry a collision between two others to both.
//
// Regions of which one has read the other skip this, even after the loss of a log.

const (
	// positionsTimeout bounds the question of whether this region has read another.
	positionsTimeout = 2 * time.Second
	// collisionMemory is how long a refusal stands before the regions are compared again.
	collisionMemory = 10 * time.Second
	// maxListedNames is how many colliding names an error lists.
	maxListedNames = 20
)

// firstLinks lets a node's readers share one comparison. Its zero value is ready to use.
type firstLinks struct {
	running singleflight.Group
	refusal atomic.Pointer[comparison] // the latest that has found a collision
}

// comparison is the result of comparing people.
type comparison struct {
	at       time.Time
	compared []string // the other regions that have answered
	names    []string // that collide
}

// checkFirstLink returns an error if this region has never read the other one, and must not start. silenceTimer runs
// only during the first request.
func (r *reader) checkFirstLink(ctx context.Context, silenceTimer *progress.Timer) error {
	if needed, err := needsComparison(ctx, r.region, r.peer.name); err != nil || !needed {
		return err
	}

	silenceTimer.Restart()
	first, err := r.peer.askForPeople(ctx, &linkpb.PeopleRequest{Region: r.region.Name()})
	silenceTimer.Pause()
	if err != nil || !first.GetIsFirstLink() {
		return err
	}

	c, err := r.peer.links.compareOnce(ctx, r.region)
	switch {
	case err != nil:
		return err
	case len(c.names) > 0:
		return status.Error(codes.FailedPrecondition, describeCollisions(c.names))
	case !slices.Contains(c.compared, r.peer.name):
		return fmt.Errorf("%w: region %s has not listed its people", shard.ErrUnavailable, r.peer.name)
	}
	return nil
}

// needsComparison reports whether no shard of r has read another region's log, and r can list its people.
func needsComparison(ctx context.Context, r *region.Region, other string) (bool, error) {
	hasRead := func(ctx context.Context, sh shard.Shard) (bool, error) {
		position, err := sh.LinkPosition(ctx, other)
		return position.GetOrigin() != "", err
	}
	answers, err := fanout.Partial(ctx, positionsTimeout, r.Shards(), hasRead)
	if slices.Contains(answers, true) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return r.Peers.Has(ctx, r.Shards()[0], feature.ProvenNames)
}

// describeCollisions tells an operator which names collide, and what to do.
func describeCollisions(names []string) string {
	list := strings.Join(names[:min(len(names), maxListedNames)], ", ")
	if len(names) > maxListedNames {
		list += fmt.Sprintf(" and %d more", len(names)-maxListedNames)
	}
	return "the first link is refused, because these usernames belong to different people in different regions: " +
		list + ". Run parley admin deactivate --user NAME in each region that has such a user, and give both people " +
		"new names, or start one of the regions again with no data"
}

// compareOnce is compare, unless a comparison is running or has just found a collision.
func (l *Links) compareOnce(ctx context.Context, r *region.Region) (*comparison, error) {
	if c := l.first.refusal.Load(); c != nil && time.Since(c.at) < collisionMemory {
		return c, nil
	}

	result, err, _ := l.first.running.Do("", func() (any, error) { return l.compare(ctx, r) })
	c, _ := result.(*comparison)
	if err == nil && len(c.names) > 0 {
		l.first.refusal.Store(c)
	}
	return c, err
}

// compare compares the people of r and of the regions that it hasn't read. It leaves out a region that doesn't answer,
// whose own reader compares again.
func (l *Links) compare(ctx context.Context, r *region.Region) (*comparison, error) {
	people, c := make(census), &comparison{}
	for _, p := range l.sortedPeers() {
		needed, err := needsComparison(ctx, r, p.name)
		if err == nil && needed {
			err = people.addPages(r.Name(), func(q *linkpb.PeopleRequest) (*linkpb.PeopleReply, error) {
				return p.readPeople(ctx, q)
			})
		}
		if err == nil {
			c.compared = append(c.compared, p.name)
		}
	}

	if len(people) > 0 {
		err := people.addPages(r.Name(), func(q *linkpb.PeopleRequest) (*linkpb.PeopleReply, error) {
			return listPeople(ctx, r, q)
		})
		if err != nil {
			return nil, err
		}
	}

	c.at = time.Now()
	c.names = people.collisions()
	return c, ctx.Err()
}

// census has the holders of each name.
type census map[string]holders

// holders describes the people who have one name.
type holders struct {
	claim      string // of the first; "" without a built-in account
	areSeveral bool
	isActive   bool // any of them
}

// addPages adds the people of a region. asker is the name of this region.
func (c census) addPages(asker string, list func(*linkpb.PeopleRequest) (*linkpb.PeopleReply, error)) error {
	for q := (&linkpb.PeopleRequest{Region: asker}); ; {
		page, err := list(q)
		people := page.GetPeople()
		if err != nil || len(people) == 0 {
			return err
		}

		for _, person := range people {
			c.add(person)
		}
		q = &linkpb.PeopleRequest{Region: asker, Shard: page.GetShard(), After: people[len(people)-1].GetUser()}
	}
}

func (c census) add(person *logpb.Login) {
	h, isKnown := c[person.GetUser()]
	if !isKnown {
		h.claim = string(person.GetClaim())
	}
	h.areSeveral = h.areSeveral || h.claim != string(person.GetClaim())
	h.isActive = h.isActive || !person.GetDeactivated()
	c[person.GetUser()] = h
}

// collisions returns the names of several people, sorted. If all of them are deactivated, nobody gains access.
func (c census) collisions() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c)), func(name string) bool {
		return !c[name].areSeveral || !c[name].isActive
	})
}

// readPeople is askForPeople with a timeout. It fails at once if the region is down.
func (p *peer) readPeople(ctx context.Context, q *linkpb.PeopleRequest) (*linkpb.PeopleReply, error) {
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return nil, err
	}
	defer cancel()

	ctx, stop := progress.WithTimeout(ctx, maxSilence)
	defer stop()
	return p.askForPeople(ctx, q)
}

// askForPeople returns a page of the region's people.
func (p *peer) askForPeople(ctx context.Context, q *linkpb.PeopleRequest) (*linkpb.PeopleReply, error) {
	page, err := p.client.ListPeople(ctx, q)
	if status.Code(err) == codes.Unimplemented { // 1.3.0 needs it
		return nil, nil
	}
	return page, err
}

// ListPeople implements the gRPC service.
func (s *Service) ListPeople(ctx context.Context, q *linkpb.PeopleRequest) (*linkpb.PeopleReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	if needed, err := needsComparison(ctx, s.region, q.GetRegion()); err != nil || !needed {
		return &linkpb.PeopleReply{}, toStatus(err)
	}

	page, err := listPeople(ctx, s.region, q)
	if err != nil {
		return nil, toStatus(err)
	}
	page.IsFirstLink = true
	return page, nil
}

// listPeople returns the next page of the people that r knows. Every shard has each claim, but only the user's own
// shard counts, because the copies may lag.
func listPeople(ctx context.Context, r *region.Region, q *linkpb.PeopleRequest) (*linkpb.PeopleReply, error) {
	shards, after := r.Shards(), q.GetAfter()
	for number := int(q.GetShard()); number < len(shards); {
		found, err := shards[number].Logins(ctx, &logpb.LoginsQuery{PeopleAfter: new(after)})
		if err != nil {
			return nil, err
		}

		people := found.GetLogins()
		if len(people) == 0 {
			number++
			after = ""
			continue
		}

		after = people[len(people)-1].GetUser()
		people = slices.DeleteFunc(people, func(l *logpb.Login) bool {
			return event.UserShard(l.GetUser(), len(shards)) != number
		})
		if len(people) > 0 {
			return &linkpb.PeopleReply{Shard: uint32(number), People: people}, nil
		}
	}
	return &linkpb.PeopleReply{}, nil
}
