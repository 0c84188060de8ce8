package state

import (
	"cmp"
	"encoding/binary"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
	"github.com/parley-chat/parley/region/event"
)

// StorePosition is what the log knows about the rows in the database. Only TrimContent updates it, so the database may
// be further ahead.
type StorePosition struct {
	Row uint64 // the database has all rows up to this one
	// IsUntrimmed means that the log has never trimmed content, so nothing exists only in the database.
	IsUntrimmed bool
	// HasLostTrimmed means that the database was once restored from a dump that lacked trimmed rows.
	HasLostTrimmed bool
}

// StorePosition returns the position of the database, without asking the database.
func (r Reader) StorePosition() (StorePosition, error) {
	meta, err := r.Meta()
	if err != nil {
		return StorePosition{}, err
	}
	return StorePosition{
		Row:            max(meta.GetStored(), meta.GetCompacted()),
		IsUntrimmed:    meta.GetTrimmed() == 0,
		HasLostTrimmed: meta.GetHasLostTrimmed(),
	}, nil
}

// TimeAfter returns a time, in Unix milliseconds, at which the log already had rows after the given one, or 0. Rows
// have no time, so it uses the next event of this region or the next age marker of a compaction, whichever is earlier.
func (r Reader) TimeAfter(row uint64) (int64, error) {
	markedAt, err := r.firstTimeAfter(row)
	if err != nil {
		return 0, err
	}
	rows, err := r.Rows(row, maxTrimRows)
	if err != nil {
		return 0, err
	}

	for _, later := range rows {
		if e := later.NewEvent(); e != nil && !e.Imported && event.RegionOf(e.Origin) == r.region {
			return min(e.Stamp.TS, cmp.Or(markedAt, e.Stamp.TS)), nil
		}
	}
	return markedAt, nil
}

// markerSpan is the stride, in milliseconds, with which firstTimeAfter skips through age markers.
const markerSpan = 3 * 60 * 60 * 1000

// firstTimeAfter returns the time of the first age marker that counts rows after the given one, or 0. There is a marker
// for each minute of a week, so it first tries the last marker of each span. A binary search would be misled by the
// markers of a wrong clock.
func (r Reader) firstTimeAfter(row uint64) (int64, error) {
	low, high := []byte{tableAge}, []byte{tableAge + 1}
	it, err := engine.NewIter(r.r, low, high)
	if err != nil {
		return 0, fmt.Errorf("read ages: %w", err)
	}

	isLater := func() bool {
		value := it.Value() // empty after an error, which Close returns
		return len(value) == 0 || binary.BigEndian.Uint64(value) > row
	}

	var spanEnd int64
	found := 0
	for ok := it.First(); ok; ok = it.Next() {
		found++
		at := int64(binary.BigEndian.Uint64(it.Key()[1:]))
		if isLater() {
			return at, engine.CloseScan(r.cleaner, it, found, low, high)
		}
		if at < spanEnd {
			continue
		}

		found++
		spanEnd = at + markerSpan
		if it.SeekLT(kv.TimeKey(tableAge, spanEnd, "")) && isLater() {
			it.SeekGE(kv.TimeKey(tableAge, at, ""))
		}
	}
	return 0, engine.CloseScan(r.cleaner, it, found, low, high)
}
