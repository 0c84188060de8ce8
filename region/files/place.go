package files

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/parley-chat/parley/region/residency"
	"github.com/parley-chat/parley/region/shard"
)

// placedBucket is a Bucket that rejects writes while it is outside the zone of any of the region's pinned rooms. It
// rejects all files, because a file is uploaded before its room is known. Stored files can still be read and removed.
type placedBucket struct {
	Bucket

	files *Files
}

// Put implements Bucket.
func (b placedBucket) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if size != 0 {
		if err := b.files.checkPlace(ctx); err != nil {
			return err
		}
	}
	return b.Bucket.Put(ctx, name, content, size)
}

// unplacedVault returns the vault without the zone check. It is for marks and rewrites, which add no content, and which
// a deletion or a rotation needs wherever the bucket is.
func (f *Files) unplacedVault() vault {
	v := f.vault()
	if placed, ok := v.bucket.(placedBucket); ok {
		v.bucket = placed.Bucket
	}
	return v
}

// isOutside reports whether the bucket is known to reject writes. Other regions' files are then streamed, not copied.
func (f *Files) isOutside(ctx context.Context) bool {
	return f.cfg.Place != nil && errors.As(f.checkPlace(ctx), new(*residency.OutsideError))
}

// checkPlace returns an error that wraps shard.ErrUnavailable unless the bucket may hold all rooms of the region.
func (f *Files) checkPlace(ctx context.Context) error {
	r, err := f.startedRegion()
	if err != nil {
		return err
	}

	err = r.Zones.CheckStorage(ctx, f.cfg.Place())
	if errors.As(err, new(*residency.OutsideError)) {
		return fmt.Errorf("%w: %w", shard.ErrUnavailable, err)
	}
	return err
}
