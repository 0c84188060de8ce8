package workload

import (
	"context"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/tools/bench"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/homes"
)

// maxSettleTime is how long after their start nodes take connections for diverted by an outage, with a margin.
const maxSettleTime = 2 * time.Minute

// homes starts all users with their home in the first region, and lets their homes follow them.
func (r *run) homes(ctx context.Context) (*bench.Result, error) {
	secret, err := auth.ReadSecret(r.SecretFile)
	if err != nil {
		return nil, err
	}
	r.service.Token = func(user string) (string, error) {
		return auth.Issue(auth.Key{Secret: secret}, user, r.regions[0], time.Now().Add(24*time.Hour))
	}
	if !retry.Sleep(ctx, min(maxSettleTime, 2*homes.Day(r.Period)+2*time.Second)) {
		return nil, ctx.Err()
	}
	load := &bench.Homes{Rooms: *r.measuredRooms(ctx)}
	return load.Run(ctx, r.service)
}
