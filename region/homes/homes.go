package homes

import (
	"context"
	"sync/atomic"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// Invitations has the invitations that move with their creators.
type Invitations interface {
	// MoveAllOf moves the invitations that a user has created in this region to the user's new home.
	MoveAllOf(ctx context.Context, user string) error
}

// New returns the parts of this package for the named region.
func New(
	name string, shards shard.Set, p *peers.Peers, z *zones.Zones, h *history.History, invitations Invitations,
	s *signup.Agreement,
) (*Homes, *Moves, *Standby, *Failovers) {
	l := &local{Caller: p.Caller(), name: name, shards: shards, peers: p}
	moves := &Moves{local: l, zones: z, invitations: invitations, history: h}
	standby := &Standby{local: l, moves: moves}
	failovers := &Failovers{local: l, standby: standby}
	homes := &Homes{
		local:        l,
		moves:        moves,
		standby:      standby,
		failovers:    failovers,
		signUp:       s,
		mayLackHomes: make([]atomic.Bool, len(shards)),
	}
	return homes, moves, standby, failovers
}

// local is the region in which the parts of this package run.
type local struct {
	regioncall.Caller

	name   string
	shards shard.Set
	peers  *peers.Peers
}

// usersPerPage is how many users one query returns.
const usersPerPage = 1000

// eachUserIn calls visit for each user whose home a shard decides, sorted by name.
func (l *local) eachUserIn(ctx context.Context, number int, visit func(*logpb.UserHome)) error {
	for after, more := "", true; more; {
		page, err := l.shards[number].UserHomes(ctx, after, knob.UserHomesAtOnce.Or(usersPerPage))
		if err != nil {
			return err
		}

		for _, u := range page {
			after = u.GetUser()
			if event.UserShard(after, len(l.shards)) == number {
				visit(u)
			}
		}
		more = len(page) == knob.UserHomesAtOnce.Or(usersPerPage)
	}
	return nil
}

// eachUserOf calls visit for each of those users whose home region is home.
func (l *local) eachUserOf(ctx context.Context, home string, number int, visit func(*logpb.UserHome)) error {
	return l.eachUserIn(ctx, number, func(u *logpb.UserHome) {
		if u.GetHome() == home {
			visit(u)
		}
	})
}
