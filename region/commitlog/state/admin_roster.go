package state

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The roster tells a region that was removed from one that the configuration has merely left out. The first shard of
// every region has a record for each name. A region lists itself, and the remaining regions record its removal.
//
// A removal ends one generation of a name. A region that finds its own name removed starts the next generation, unless
// it is being emptied: either it is a new region, or its operator has decided to keep it.
//
// A name doesn't tell a new region from a lost one that has returned, so a record also lists the logs that were removed
// as lost. A log that finds itself there stops, as after a rollback: nobody would read what it accepts.

const (
	// maxRegionRecords bounds the names that operators can record as removed.
	maxRegionRecords = 1000
	// maxLostLogs is how many of the latest lost logs a record keeps.
	maxLostLogs = 32
)

func regionKey(x *logpb.RegionRecord) []byte { return append([]byte{tableRegion}, x.GetRegion()...) }

func checkRegionRecord(x *logpb.RegionRecord) error { return event.CheckRegion(x.GetRegion()) }

// recordRegion lists this region, records the removal of another, or adds what another knows of this one's lost logs.
func (t *txn) recordRegion(x *logpb.RegionRecord) (Result, error) {
	isOwn := x.GetRegion() == t.s.region
	if isOwn && len(x.GetLostLogs()) > 0 && t.version >= versionLostLogs {
		return Result{}, t.mergeRegion(&logpb.RegionRecord{Region: x.GetRegion(), LostLogs: x.GetLostLogs()})
	}
	if checkRegionRecord(x) != nil || x.GetIsRemoved() == isOwn {
		return refuse(coded.BadRequest, "region: %.70q: want this region, or the removal of another",
			x.GetRegion()), nil
	}

	records, err := t.regionRecords()
	if err != nil {
		return Result{}, err
	}
	old := FindRegion(records, x.GetRegion())
	if old == nil && !isOwn && len(records) >= maxRegionRecords {
		return refuse(coded.BadRequest, "region: %s is unknown, and %d names are recorded",
			x.GetRegion(), len(records)), nil
	}

	next := &logpb.RegionRecord{Region: x.GetRegion(), Generation: old.GetGeneration(), IsRemoved: x.GetIsRemoved()}
	if isOwn && old.GetIsRemoved() && t.s.meta.GetNewUsersHome() == "" {
		next.Generation++
	}
	if x.GetIsLost() && !isOwn && t.version >= versionLostLogs {
		p, err := t.linkPosition(x.GetRegion())
		if err != nil {
			return Result{}, err
		}
		next.LostLogs = []string{p.GetOrigin(), p.GetFormer().GetOrigin()}
	}
	return Result{}, t.mergeRegion(next)
}

// mergeRegion merges a record into the stored one. If that changes, it writes a row for the destinations, or for all
// regions if there are none.
func (t *txn) mergeRegion(x *logpb.RegionRecord, destinations ...string) error {
	old := &logpb.RegionRecord{}
	isKnown, err := t.get(regionKey(x), old)
	if err != nil {
		return err
	}

	endsGeneration := x.GetGeneration() == old.GetGeneration() && x.GetIsRemoved() && !old.GetIsRemoved()
	isChange := x.GetGeneration() > old.GetGeneration() || endsGeneration
	if t.version >= versionLostLogs {
		x = combineRegionRecords(x, old)
		isChange = !proto.Equal(x, old)
		t.stopIfLost(x)
	}
	if isKnown && !isChange {
		return nil
	}
	return errors.Join(t.put(regionKey(x), x), t.addRow(&RecordChanged{x}, destinations...))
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

// stopIfLost makes the shard refuse everything, if a record says that its log was removed as lost.
func (t *txn) stopIfLost(x *logpb.RegionRecord) {
	if IsAmongLogs(t.s.meta.GetBootstrap(), x.GetLostLogs()) {
		t.s.meta.Rollback = &logpb.Rollback{IsRemoved: true}
	}
}

// IsAmongLogs reports whether origins name the log with a bootstrap, or the first log from which it was recovered.
func IsAmongLogs(b *logpb.Bootstrap, origins []string) bool {
	return slices.ContainsFunc(origins, func(origin string) bool {
		return SameLog(origin, b.GetOrigin()) || SameLog(origin, b.GetFirstOrigin())
	})
}

// FindRegion returns the record of a region, or nil.
func FindRegion(records []*logpb.RegionRecord, name string) *logpb.RegionRecord {
	for _, x := range records {
		if x.GetRegion() == name {
			return x
		}
	}
	return nil
}

func (r Reader) regionRecords() (all []*logpb.RegionRecord, err error) {
	err = r.scan([]byte{tableRegion}, []byte{tableRegion + 1}, func(_, value []byte) (bool, error) {
		x := &logpb.RegionRecord{}
		all = append(all, x)
		return true, x.UnmarshalVT(value)
	})
	return all, err
}

// Roster returns the fields of the roster that the state has.
func (r Reader) Roster() (*logpb.Roster, error) {
	meta, err := r.Meta()
	if err != nil {
		return nil, err
	}
	records, err := r.regionRecords()
	if err != nil {
		return nil, err
	}

	var known []string
	for _, p := range meta.GetInheritedPositions() {
		known = append(known, event.RegionOf(p.GetOrigin()))
	}
	for _, table := range []byte{tableLink, tableReader} {
		err := r.scan([]byte{table}, []byte{table + 1}, func(key, _ []byte) (bool, error) {
			known = append(known, string(key[1:]))
			return true, nil
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(known)

	withoutUsers, unused, err := r.regionsWithoutUsers()
	if err != nil {
		return nil, err
	}

	return &logpb.Roster{
		Records:      records,
		Known:        slices.Compact(known),
		Lost:         meta.GetRemovedRegions(),
		NewUsersHome: meta.GetNewUsersHome(),
		Unused:       unused,
		WithoutUsers: withoutUsers,
	}, nil
}

// regionsWithoutUsers returns the regions that last said that they had no users, and those among them whose log this
// shard has never read.
func (r Reader) regionsWithoutUsers() (all, neverRead []string, err error) {
	err = r.scan([]byte{tableReader}, []byte{tableReader + 1}, func(_, value []byte) (bool, error) {
		p := &logpb.ReaderPosition{}
		if err := p.UnmarshalVT(value); err != nil {
			return false, err
		}
		if p.HasUsers == nil || p.GetHasUsers() {
			return true, nil
		}

		all = append(all, p.GetRegion())
		read, err := r.linkPosition(p.GetRegion())
		if read.GetOrigin() == "" {
			neverRead = append(neverRead, p.GetRegion())
		}
		return true, err
	})
	return all, neverRead, err
}
