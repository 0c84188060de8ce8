package state

import (
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The roster tells a region that was removed from one that the configuration has merely left out. The first shard of
// every region has a record for each name. A region lists itself, and the remaining regions record its removal.
//
// A removal ends one generation of a name. A region that finds its own name removed starts the next generation, unless
// it is being emptied: either it is a new region, or its operator has decided to keep it.

// maxRegionRecords bounds the names that operators can record as removed.
const maxRegionRecords = 1000

func regionKey(x *logpb.RegionRecord) []byte { return append([]byte{tableRegion}, x.GetRegion()...) }

func checkRegionRecord(x *logpb.RegionRecord) error { return event.CheckRegion(x.GetRegion()) }

// recordRegion lists this region, or records the removal of another.
func (t *txn) recordRegion(x *logpb.RegionRecord) (Result, error) {
	isOwn := x.GetRegion() == t.s.region
	if checkRegionRecord(x) != nil || x.GetIsRemoved() == isOwn {
		return refuse(BadRequest, "region: %.70q: want this region, or the removal of another", x.GetRegion()), nil
	}

	records, err := t.regionRecords()
	if err != nil {
		return Result{}, err
	}
	old := FindRegion(records, x.GetRegion())
	if old == nil && !isOwn && len(records) >= maxRegionRecords {
		return refuse(BadRequest, "region: %s is unknown, and %d names are recorded", x.GetRegion(), len(records)), nil
	}

	x = &logpb.RegionRecord{Region: x.GetRegion(), Generation: old.GetGeneration(), IsRemoved: x.GetIsRemoved()}
	if isOwn && old.GetIsRemoved() && t.s.meta.GetNewUsersHome() == "" {
		x.Generation++
	}
	return Result{}, t.mergeRegion(x)
}

// mergeRegion stores a record if it is of a later generation, or ends the stored one. It writes a row for the
// destinations, or for all regions if there are none.
func (t *txn) mergeRegion(x *logpb.RegionRecord, destinations ...string) error {
	old := &logpb.RegionRecord{}
	isKnown, err := t.get(regionKey(x), old)
	if err != nil {
		return err
	}

	endsGeneration := x.GetGeneration() == old.GetGeneration() && x.GetIsRemoved() && !old.GetIsRemoved()
	if isKnown && x.GetGeneration() <= old.GetGeneration() && !endsGeneration {
		return nil
	}
	return errors.Join(t.put(regionKey(x), x), t.addRow(&RecordChanged{x}, destinations...))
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

	return &logpb.Roster{
		Records:      records,
		Known:        slices.Compact(known),
		Lost:         meta.GetRemovedRegions(),
		NewUsersHome: meta.GetNewUsersHome(),
	}, nil
}
