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
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// Remote sends requests about users' homes to other regions. The parameter lost is a result of Failovers.Lost.
type Remote interface {
	// Home asks all regions except the lost ones for a user's home. It returns "" if all have responded and none knows
	// the user. If some did not respond, the error is ErrAway when each of these has long been unreachable, and
	// otherwise shard.ErrUnavailable.
	Home(ctx context.Context, user string, lost map[string]string) (string, error)
	// AssignHome asks the region that assigns homes to register a user, and returns the user's home. It returns "" if
	// ownRegion, the region of the caller, assigns homes itself. A lost region does not assign homes.
	AssignHome(ctx context.Context, ownRegion, user, home string, lost map[string]string) (string, error)
	// MoveProgress asks a region to run Moves.Progress.
	MoveProgress(ctx context.Context, region string, u *logpb.UserHome, convs []event.Conv) (MoveProgress, error)
}

// Invitations has the invitations that move with their creators.
type Invitations interface {
	// MoveAllOf moves the invitations that a user has created in this region to the user's new home.
	MoveAllOf(ctx context.Context, user string) error
}

// New returns the parts of this package for the named region.
func New(
	name string, shards shard.Set, p *peers.Peers, z *zones.Zones, h *history.History, invitations Invitations,
	s *signup.Agreement, remote Remote,
) (*Homes, *Moves, *Standby, *Failovers) {
	l := &local{name: name, shards: shards, peers: p, remote: remote}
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
	name   string
	shards shard.Set
	peers  *peers.Peers
	remote Remote // nil if the region never has links
}

// usersPerPage is how many users one query returns.
const usersPerPage = 1000

// eachUserOf calls visit for each user of a shard whose home region is home, sorted by name.
func (l *local) eachUserOf(ctx context.Context, home string, number int, visit func(*logpb.UserHome)) error {
	for after, more := "", true; more; {
		page, err := l.shards[number].UserHomes(ctx, after, knob.UserHomesAtOnce.Or(usersPerPage))
		if err != nil {
			return err
		}

		for _, u := range page {
			after = u.GetUser()
			if u.GetHome() == home && event.UserShard(after, len(l.shards)) == number {
				visit(u)
			}
		}
		more = len(page) == knob.UserHomesAtOnce.Or(usersPerPage)
	}
	return nil
}
