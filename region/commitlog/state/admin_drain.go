package state

import (
	"cmp"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A drain is part of its region's record in the roster, so every region knows of it and can change it, and it doesn't
// pass to a new region with the same name. The latest change wins. Package peers says what a drain does.

// MaxDrainReason is the length of the longest reason for a drain, in characters.
const MaxDrainReason = 200

// setDrain drains a region, or ends its drain. Draining it again changes only who has done so, and why.
func (t *txn) setDrain(x *logpb.Drain) (Result, error) {
	if n := utf8.RuneCountInString(x.GetReason()); n > MaxDrainReason {
		return refuse(coded.BadRequest, "reason: %d characters: want at most %d", n, MaxDrainReason), nil
	}

	record := &logpb.RegionRecord{Region: x.GetRegion()}
	isKnown, err := t.get(regionKey(record), record)
	if err != nil {
		return Result{}, err
	}
	if !isKnown {
		return refuse(coded.NotFound, "region: %.70q: want a region that was linked to %s",
			x.GetRegion(), t.s.region), nil
	}

	old := record.GetDrain()
	record.Drain = &logpb.Drain{Ts: max(t.now, old.GetTs()+1)}
	if d := record.GetDrain(); x.GetIsDrained() {
		d.IsDrained = true
		d.By = x.GetBy()
		d.Reason = x.GetReason()
		d.Since = cmp.Or(old.GetSince(), x.GetSince())
		d.LeaveAt = min(cmp.Or(old.GetLeaveAt(), x.GetLeaveAt()), x.GetLeaveAt())
	}
	return Result{}, t.mergeRegion(record)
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
