package state

import (
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/roster"
	"github.com/parley-chat/parley/region/event"
)

// rosterTxn implements roster.Txn.
type rosterTxn struct{ featureTxn }

func (f rosterTxn) Region() string    { return f.t.region }
func (f rosterTxn) HasLostLogs() bool { return f.t.version >= versionLostLogs }

func (f rosterTxn) LinkPosition(region string) (*logpb.LinkPosition, error) {
	return f.t.linkPosition(region)
}

func (f rosterTxn) StopIfAmong(lostLogs []string) {
	if IsAmongLogs(f.Meta().GetBootstrap(), lostLogs) {
		f.Meta().Rollback = &logpb.Rollback{IsRemoved: true}
	}
}

func (t *txn) recordRegion(x *logpb.RegionRecord) (Result, error) {
	return resultOf(roster.Record(rosterTxn{t.forFeature()}, x))
}

func (t *txn) mergeRegion(x *logpb.RegionRecord, destinations ...string) error {
	return roster.Merge(rosterTxn{t.forFeature()}, x, destinations...)
}

func (t *txn) setDrain(x *logpb.Drain) (Result, error) {
	return resultOf(roster.SetDrain(rosterTxn{t.forFeature()}, x))
}

// IsAmongLogs reports whether origins name the log with a bootstrap, or the first log from which it was recovered.
func IsAmongLogs(b *logpb.Bootstrap, origins []string) bool {
	return slices.ContainsFunc(origins, func(origin string) bool {
		return SameLog(origin, b.GetOrigin()) || SameLog(origin, b.GetFirstOrigin())
	})
}

// Roster returns the fields of the roster that the state has.
func (r Reader) Roster() (*logpb.Roster, error) {
	meta, err := r.Meta()
	if err != nil {
		return nil, err
	}
	records, err := roster.Records(featureReader{r})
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
