package link

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// A reader presents its position each time it connects. A log whose history doesn't include that position was rolled
// back, and from then on refuses all readers with codes.DataLoss: see state/replica_rollback.go. Its region then
// answers greetings with that code too, and the other regions treat it as down until a greeting succeeds.

// positionChecks returns how far a region has read another region's current and previous logs, even if it has to
// reconcile before it continues reading.
func positionChecks(p *logpb.LinkPosition) []*logpb.PositionCheck {
	p = cmp.Or(p.GetSuspended(), p)
	read := state.FurthestRead(p)
	all := []*logpb.PositionCheck{{Origin: read.GetOrigin(), Row: read.GetRow(), Tenure: read.GetTenure()}}
	if p.GetFormer() != nil {
		all = append(all, p.GetFormer())
	}
	return all
}

// checkReader returns the status with which a shard refuses a reader, if the region was rolled back. The shard checks
// the position even then, because a recovery must know of every shard that has reused event IDs. q may be nil.
func (s *Service) checkReader(ctx context.Context, sh shard.Shard, b *logpb.Bootstrap, q *linkpb.ReadRequest) error {
	x := &logpb.PositionCheck{Origin: q.GetOrigin(), Row: q.GetAfter()}
	isOfThisLog := func(x *logpb.PositionCheck) bool { return state.SameLog(x.GetOrigin(), b.GetOrigin()) }
	if i := slices.IndexFunc(q.GetRead(), isOfThisLog); i >= 0 {
		x = q.GetRead()[i]
	}
	x.Reader = q.GetRegion()

	err := cmp.Or(sh.CheckPosition(ctx, b, x), s.region.CheckRollback())
	if errors.Is(err, shard.ErrRolledBack) {
		return status.Error(codes.DataLoss, err.Error())
	}
	return toStatus(err)
}

// setRolledBack records a greeting that the region has refused with codes.DataLoss. As a standby, that region no longer
// serves anyone, and its decisions may come from the earlier copy of its disks.
func (p *peer) setRolledBack(refusal error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rollback = errors.New(status.Convert(refusal).Message())
	p.info.Failovers = nil
}

// checkRollback returns an error if the region's latest answer to a greeting was that it needs a recovery.
func (p *peer) checkRollback() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.rollback
}
