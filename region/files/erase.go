package files

import (
	"context"
	"errors"
	"strings"

	"github.com/parley-chat/parley/region"
)

var _ region.Uploads = (*Files)(nil)

// EraseUploads implements region.Uploads. Cached copies are removed with the messages.
func (f *Files) EraseUploads(ctx context.Context, user string) error {
	// In this order, so that an upload that finishes meanwhile is found as a file.
	return errors.Join(f.eraseUnfinished(ctx, user), f.eraseKept(ctx, user))
}

func (f *Files) eraseUnfinished(ctx context.Context, user string) error {
	for o, err := range f.cfg.Bucket.List(ctx, uploadDir) {
		if err != nil {
			return f.bucketError(err)
		}
		id, isDescription := strings.CutSuffix(strings.TrimPrefix(o.Name, uploadDir), uploadInfo)
		if !isDescription {
			continue
		}
		err := localUploads{f}.Remove(ctx, user, id)
		if err != nil && !errors.Is(err, ErrNotFound) { // it is another user's
			return err
		}
	}
	return nil
}

// eraseKept removes the files of a user that this region keeps. It does not wait for the deletions of their messages, which
// may be lost or in a region that is down. Files from before quotas have no charge, and go with their messages.
func (f *Files) eraseKept(ctx context.Context, user string) error {
	ids, err := listIDs(ctx, f.cfg.Bucket, unsentDir)
	if err != nil {
		return f.bucketError(err)
	}
	for o, err := range f.cfg.Bucket.List(ctx, usageFolder(user)) {
		if err != nil {
			return f.bucketError(err)
		}
		_, _, id := parseCharge(o.Name)
		ids = append(ids, id)
	}
	for _, id := range ids {
		d, err := f.describe(ctx, fileDir+id)
		if err == nil && d.User == user {
			err = f.remove(ctx, id) // Clean removes an empty marker
		}
		if err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
	}
	return nil
}
