package homes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
)

// homeTimeout is how long a region may take to look up or assign a home.
const homeTimeout = 10 * time.Second

var homeCall = regioncall.Declare("/parley.link.v1.Region/Home", (*Homes).serveHome,
	regioncall.Policy{Timeout: homeTimeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.LeftOut})

// serveHome returns the home of a user, or assigns one.
func (h *Homes) serveHome(ctx context.Context, q *querypb.HomeRequest) (*querypb.HomeReply, error) {
	if q.GetAssign() != "" {
		home, err := h.AssignHome(ctx, q.GetUser(), q.GetAssign())
		return &querypb.HomeReply{Home: home}, err
	}

	home, err := h.shards.OfUser(q.GetUser()).Home(ctx, q.GetUser())
	return &querypb.HomeReply{Home: home}, err
}

// linkedExcept returns the linked regions that aren't in a result of Failovers.Lost, sorted.
func (h *Homes) linkedExcept(lost map[string]string) []string {
	return slices.DeleteFunc(slices.Clone(h.peers.Names()), func(name string) bool { return lost[name] != "" })
}

// askAllForHome asks all regions except the lost ones for a user's home. It returns "" if all have responded and none
// knows the user. If some did not respond, the error is ErrAway when each of these has long been unreachable, and
// otherwise shard.ErrUnavailable.
func (h *Homes) askAllForHome(ctx context.Context, user string, lost map[string]string) (string, error) {
	ask := func(ctx context.Context, region string) (*querypb.HomeReply, error) {
		return homeCall.Ask(ctx, h, region, &querypb.HomeRequest{User: user})
	}

	var errs []error
	areAway := true
	for _, a := range fanout.Stream(ctx, homeTimeout, h.linkedExcept(lost), ask) {
		if a.Value.GetHome() != "" {
			return a.Value.GetHome(), nil
		}
		if a.Err != nil {
			errs = append(errs, a.Err)
			areAway = areAway && h.peers.IsAway(a.From)
		}
	}

	if len(errs) > 0 && areAway {
		return "", fmt.Errorf("%w: %w", ErrAway, errors.Join(errs...))
	}
	return "", errors.Join(errs...)
}

// askToAssign asks the region that assigns homes to register a user, and returns the user's home. It returns "" if this
// region assigns homes itself.
//
// The first region by name that isn't lost assigns homes. The caller has called askAllForHome, which needs all regions,
// so relying on that one region adds no new dependency.
func (h *Homes) askToAssign(ctx context.Context, user, home string, lost map[string]string) (string, error) {
	others := h.linkedExcept(lost)
	if len(others) == 0 || others[0] > h.name {
		return "", nil
	}

	reply, err := homeCall.Ask(ctx, h, others[0], &querypb.HomeRequest{User: user, Assign: home})
	return reply.GetHome(), err
}
