package state

import (
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// setFailover records whether this region, as the standby of another region, serves that region's users.
func (t *txn) setFailover(x *logpb.Failover) (Result, error) {
	if err := event.CheckRegion(x.GetRegion()); err != nil || x.GetRegion() == t.s.region {
		return refuse(coded.BadRequest, "region: %q: want another region", x.GetRegion()), nil
	}

	if x.GetRemoved() {
		return Result{}, t.delete(failoverKey(x.GetRegion()))
	}
	return Result{}, t.put(failoverKey(x.GetRegion()), &logpb.Failover{
		Region:   x.GetRegion(),
		Active:   x.GetActive(),
		Held:     x.GetHeld(),
		Since:    t.now,
		ForDrain: x.GetForDrain() && t.version >= versionDrains,
	})
}

// Failovers returns the regions for which this region is the standby, sorted by name.
func (r Reader) Failovers() (all []*logpb.Failover, err error) {
	err = r.scan([]byte{tableFailover}, []byte{tableFailover + 1}, func(_, value []byte) (bool, error) {
		f := &logpb.Failover{}
		all = append(all, f)
		return true, f.UnmarshalVT(value)
	})
	return all, err
}

func failoverKey(region string) []byte { return append([]byte{tableFailover}, region...) }
