package state

import (
	"encoding/binary"

	"github.com/parley-chat/parley/region/event"
)

// StorePosition is what the log knows about the rows in the database. TrimContent records it, so the database may have
// more.
type StorePosition struct {
	Row uint64 // the database has all rows up to this one
	// UnstoredSince is a time, in Unix milliseconds, at which the log had later rows already. It is 0 if none is known.
	UnstoredSince int64
	// IsUntrimmed means that the log has never left content to a database.
	IsUntrimmed bool
	// HasLostTrimmed means that the database was once restored from a dump that lacked trimmed rows.
	HasLostTrimmed bool
}

// StorePosition returns the position of the database, for a leader that cannot ask the database. Rows have no time, so
// it uses the first event of this region or the first age marker that a compaction wrote after the position, whichever
// is earlier.
func (r Reader) StorePosition() (StorePosition, error) {
	meta, err := r.Meta()
	if err != nil {
		return StorePosition{}, err
	}
	p := StorePosition{
		Row:            max(meta.GetStored(), meta.GetCompacted()),
		IsUntrimmed:    meta.GetTrimmed() == 0,
		HasLostTrimmed: meta.GetHasLostTrimmed(),
	}
	rows, err := r.Rows(p.Row, maxTrimRows)
	if err != nil {
		return StorePosition{}, err
	}
	for _, row := range rows {
		if added, ok := row.Change.(*EventAdded); ok && !added.Event.Imported &&
			event.RegionOf(added.Event.Origin) == r.region {
			p.UnstoredSince = added.Event.Stamp.TS
			break
		}
	}
	err = r.scan([]byte{tableAge}, []byte{tableAge + 1}, func(key, value []byte) (more bool, err error) {
		if binary.BigEndian.Uint64(value) <= p.Row {
			return true, nil
		}
		if at := int64(binary.BigEndian.Uint64(key[1:])); p.UnstoredSince == 0 || at < p.UnstoredSince {
			p.UnstoredSince = at
		}
		return false, nil
	})
	return p, err
}
