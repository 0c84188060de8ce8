package files

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A region that doesn't have a deletion yet can still forward the message, and the new message then needs the file. So
// a keeper holds a deleted file until no region can do that any more: its description gets the time, and nobody can
// open the file unless a message with it turns up. A hold ends after half of Config.PurgeWithin, or with an erasure.

// holdTime returns how long a deleted file is held at most. Sweeps are frequent enough to remove it within
// Config.PurgeWithin.
func (f *Files) holdTime() time.Duration { return f.cfg.PurgeWithin / 2 }

// mayBeForwarded reports whether one of some regions may have a message with a deleted file, or may still send one: it
// has not responded, or its members still see the original.
func (x *findings) mayBeForwarded(regions []string) bool {
	isVisible := func(u *logpb.FileUse) bool { return u.GetId() == x.id && !u.GetDeleted() && u.GetHasMembers() }
	return slices.ContainsFunc(regions, func(name string) bool {
		reply := x.replies[name]
		return reply == nil && x.failures[name] != nil || slices.ContainsFunc(reply.GetUses(), isVisible)
	})
}

// removeOrHold removes a deleted file from this region, unless the region keeps it and must hold it.
func (f *Files) removeOrHold(ctx context.Context, x *findings) (isHeld bool, err error) {
	if !x.holdings[f.cfg.Region].GetIsKept() || !x.mayBeForwarded(f.regions()) {
		return false, f.remove(ctx, x.id)
	}
	d, err := f.describe(ctx, fileDir+x.id)
	if now := f.cfg.Now(); err == nil && d.isHeld() {
		if now.Sub(time.UnixMilli(d.Deleted)).Abs() >= f.holdTime() { // the clock may have been ahead
			return false, f.remove(ctx, x.id)
		}
	} else if err == nil {
		f.forget(x.id)
		d.Deleted = now.UnixMilli()
		if err = f.settleSoon(ctx, x.id); err == nil {
			err = f.redescribe(ctx, d)
		}
	}
	if errors.Is(err, ErrNotFound) { // it was removed meanwhile
		return false, nil
	}
	return true, err
}

// isHeld reports whether all messages with the file were deleted when the region last examined it.
func (d description) isHeld() bool { return d.Deleted != 0 }

// openKept opens a file that this region keeps. A held one counts as missing, unless a message has it by now.
func (f *Files) openKept(ctx context.Context, id string) (description, Object, error) {
	d, content, err := f.openIn(ctx, fileDir, id)
	if err == nil && d.isHeld() && !f.locateUses(ctx, id).isUsed() {
		return description{}, nil, errors.Join(ErrNotFound, content.Close())
	}
	return d, content, err
}
