package roster

import (
	"cmp"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A drain is part of its region's record in the roster, so every region knows of it and can change it, and it doesn't
// pass to a new region with the same name. The latest change wins. Package peers says what a drain does.

// SetDrain drains a region, or ends its drain. Draining it again changes only who has done so, and why.
func SetDrain(t Txn, x *logpb.Drain) (*coded.Error, error) {
	if n := utf8.RuneCountInString(x.GetReason()); n > logpb.MaxDrainReason {
		return coded.Errorf(coded.BadRequest, "reason: %d characters: want at most %d", n, logpb.MaxDrainReason), nil
	}

	record := &logpb.RegionRecord{Region: x.GetRegion()}
	isKnown, err := t.Get(Key(record), record)
	if err != nil {
		return nil, err
	}
	if !isKnown {
		return coded.Errorf(coded.NotFound, "region: %.70q: want a region that was linked to %s",
			x.GetRegion(), t.Region()), nil
	}

	old := record.GetDrain()
	record.Drain = &logpb.Drain{Ts: max(t.Now(), old.GetTs()+1)}
	if d := record.GetDrain(); x.GetIsDrained() {
		d.IsDrained = true
		d.By = x.GetBy()
		d.Reason = x.GetReason()
		d.Since = cmp.Or(old.GetSince(), x.GetSince())
		d.LeaveAt = min(cmp.Or(old.GetLeaveAt(), x.GetLeaveAt()), x.GetLeaveAt())
	}
	return nil, Merge(t, record)
}

// laterDrain returns the later of two changes, either of which may be nil. At the same time, an undo wins.
func laterDrain(a, b *logpb.Drain) *logpb.Drain {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}

	order := cmp.Or(
		cmp.Compare(a.GetTs(), b.GetTs()),
		cmp.Compare(b.GetSince(), a.GetSince()), // an undo has none
		cmp.Compare(b.GetLeaveAt(), a.GetLeaveAt()),
		cmp.Compare(a.GetBy(), b.GetBy()),
		cmp.Compare(a.GetReason(), b.GetReason()),
	)
	if order < 0 {
		return b
	}
	return a
}
