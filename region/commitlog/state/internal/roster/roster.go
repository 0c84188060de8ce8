package roster

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
	"github.com/parley-chat/parley/region/event"
)

// Table has the records: region -> RegionRecord.
const Table = 'Y'

// Txn is a kv.Txn with what the roster needs to know of the log.
type Txn interface {
	kv.Txn
	// Region returns the name of this region.
	Region() string
	// HasLostLogs reports whether the entry's version records lost logs.
	HasLostLogs() bool
	// LinkPosition returns how far another region's log is replicated.
	LinkPosition(region string) (*logpb.LinkPosition, error)
	// StopIfAmong makes the shard refuse everything, if its log is one of those that were removed as lost.
	StopIfAmong(lostLogs []string)
}

const (
	// maxRegionRecords bounds the names that operators can record as removed.
	maxRegionRecords = 1000
	// maxLostLogs is how many of the latest lost logs a record keeps.
	maxLostLogs = 32
)

// Key returns the key of a record.
func Key(x *logpb.RegionRecord) []byte { return append([]byte{Table}, x.GetRegion()...) }

// Check returns an error if a record doesn't name a region.
func Check(x *logpb.RegionRecord) error { return event.CheckRegion(x.GetRegion()) }

// Record lists this region, records the removal of another, or adds what another knows of this one's lost logs.
func Record(t Txn, x *logpb.RegionRecord) (*coded.Error, error) {
	isOwn := x.GetRegion() == t.Region()
	if isOwn && len(x.GetLostLogs()) > 0 && t.HasLostLogs() {
		return nil, Merge(t, &logpb.RegionRecord{Region: x.GetRegion(), LostLogs: x.GetLostLogs()})
	}
	if Check(x) != nil || x.GetIsRemoved() == isOwn {
		return coded.Errorf(coded.BadRequest, "region: %.70q: want this region, or the removal of another",
			x.GetRegion()), nil
	}

	records, err := Records(t)
	if err != nil {
		return nil, err
	}
	old := logpb.FindRegion(records, x.GetRegion())
	if old == nil && !isOwn && len(records) >= maxRegionRecords {
		return coded.Errorf(coded.BadRequest, "region: %s is unknown, and %d names are recorded",
			x.GetRegion(), len(records)), nil
	}

	next := &logpb.RegionRecord{Region: x.GetRegion(), Generation: old.GetGeneration(), IsRemoved: x.GetIsRemoved()}
	if isOwn && old.GetIsRemoved() && t.Meta().GetNewUsersHome() == "" {
		next.Generation++
	}
	if x.GetIsLost() && !isOwn && t.HasLostLogs() {
		p, err := t.LinkPosition(x.GetRegion())
		if err != nil {
			return nil, err
		}
		next.LostLogs = []string{p.GetOrigin(), p.GetFormer().GetOrigin()}
	}
	return nil, Merge(t, next)
}

// Merge merges a record into the stored one. If that changes, it writes a row for the destinations, or for all
// regions if there are none.
func Merge(t Txn, x *logpb.RegionRecord, destinations ...string) error {
	old := &logpb.RegionRecord{}
	isKnown, err := t.Get(Key(x), old)
	if err != nil {
		return err
	}

	endsGeneration := x.GetGeneration() == old.GetGeneration() && x.GetIsRemoved() && !old.GetIsRemoved()
	isChange := x.GetGeneration() > old.GetGeneration() || endsGeneration
	if t.HasLostLogs() {
		x = combineRegionRecords(x, old)
		isChange = !proto.Equal(x, old)
		t.StopIfAmong(x.GetLostLogs())
	}
	if isKnown && !isChange {
		return nil
	}
	return errors.Join(t.Put(Key(x), x), t.Replicate(x, destinations...))
}

// combineRegionRecords returns the later generation of two records, with the lost logs of both. b may be empty.
func combineRegionRecords(a, b *logpb.RegionRecord) *logpb.RegionRecord {
	x := &logpb.RegionRecord{Region: a.GetRegion(), Generation: max(a.GetGeneration(), b.GetGeneration())}
	for _, r := range []*logpb.RegionRecord{a, b} {
		x.LostLogs = append(x.LostLogs, r.GetLostLogs()...)
		if r.GetGeneration() == x.GetGeneration() {
			x.IsRemoved = x.GetIsRemoved() || r.GetIsRemoved()
			x.Drain = laterDrain(x.GetDrain(), r.GetDrain())
		}
	}

	slices.Sort(x.LostLogs) // by their age
	x.LostLogs = slices.DeleteFunc(slices.Compact(x.LostLogs), func(origin string) bool { return origin == "" })
	x.LostLogs = x.LostLogs[max(0, len(x.LostLogs)-maxLostLogs):]
	return x
}

// Records returns all records, sorted by region.
func Records(r kv.Reader) (all []*logpb.RegionRecord, err error) {
	err = r.Scan([]byte{Table}, []byte{Table + 1}, func(_, value []byte) (bool, error) {
		x := &logpb.RegionRecord{}
		all = append(all, x)
		return true, x.UnmarshalVT(value)
	})
	return all, err
}
