package files

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// evictTimeout bounds the time to remove the oldest cached copies.
	evictTimeout = 10 * time.Minute
	// maxOpenFetches is how many times Open fetches a file whose copy is removed before it can be opened.
	maxOpenFetches = 2
)

// Open returns a file and its content. It fetches a file that this region has neither kept nor cached. A file gets no
// cached copy if it is larger than Config.CopyBytes, or if no known message allows one here: its content is then read
// from another region. If the file was deleted, the error is ErrNotFound.
//
// Reads of the content fail at a damaged chunk. Open itself fails if the damage is known, or the file has one chunk.
func (f *Files) Open(ctx context.Context, id string) (event.File, Object, error) {
	file, content, err := f.openOrFetch(ctx, id)
	if err != nil || file.Size > chunkBytes {
		return file, content, err
	}
	if err := verifyAll(content); err != nil { // the chunk stays in memory for the caller
		return file, nil, errors.Join(f.bucketError(err), content.Close())
	}
	return file, content, nil
}

func (f *Files) openOrFetch(ctx context.Context, id string) (event.File, Object, error) {
	if HomeOf(id) == "" {
		return event.File{}, nil, ErrNotFound
	}
	if d, content, err := f.openKept(ctx, id); !errors.Is(err, ErrNotFound) {
		return d.File, content, err
	}

	x := f.locateUses(ctx, id)
	if x.isDeleted() {
		return event.File{}, nil, ErrNotFound
	}

	if !x.allows(f.cfg.Region) || f.isOutside(ctx) {
		file, content, err := f.readRemote(ctx, f.sources(x), &filespb.ReadRequest{
			Id:       id,
			MaxBytes: 1,
			IsUsed:   x.isUsed(),
		})
		if err != nil {
			return event.File{}, nil, err
		}
		return file, newRemoteFile(ctx, f, file, x), content.Close()
	}

	for fetches := 0; ; fetches++ {
		d, content, err := f.openIn(ctx, copyDir, id)
		if isReplaceable := fetches == 0 && isUnreadable(err); !isReplaceable && !errors.Is(err, ErrNotFound) {
			return d.File, content, err
		}
		if fetches == maxOpenFetches {
			return event.File{}, nil, fmt.Errorf("%w: the cached copy of %s was evicted: increase files.copy_bytes",
				shard.ErrUnavailable, id)
		}

		file, err := f.cache(ctx, x)
		if err != nil {
			return event.File{}, nil, err
		}
		if file.Size > f.cfg.CopyBytes {
			return file, newRemoteFile(ctx, f, file, x), nil
		}
	}
}

// openIn opens a file in a folder of the bucket. If only its content is unreadable, it still returns the description.
func (f *Files) openIn(ctx context.Context, dir, id string) (description, Object, error) {
	d, err := f.describe(ctx, dir+id)
	if err != nil {
		return description{}, nil, err
	}

	content, err := f.vault().openFile(ctx, dir+id, d)
	if errors.Is(err, fs.ErrNotExist) {
		return description{}, nil, ErrNotFound
	}
	if err != nil {
		return d, nil, f.bucketError(err)
	}

	if err := f.damage.recheck(dir+id, content.Object); err != nil {
		return d, nil, errors.Join(f.bucketError(err), content.Close())
	}
	return d, content.Object, nil
}

// Fetch caches a file of another region, unless Open would stream it without a cached copy.
func (f *Files) Fetch(ctx context.Context, id string) error {
	x := f.locateUses(ctx, id)
	if x.isDeleted() {
		return ErrNotFound
	}
	if !x.allows(f.cfg.Region) {
		return x.failure("")
	}
	_, err := f.cache(ctx, x)
	return err
}

// cache stores a copy of a file that this region may have, unless it is too large, and returns the description.
func (f *Files) cache(ctx context.Context, x *findings) (event.File, error) {
	return f.share(ctx, copyDir+x.id, func() (event.File, error) {
		parent := ctx
		if f.detachedFetches.TryAcquire(1) { // then the fetch continues when the request ends
			defer f.detachedFetches.Release(1)
			parent = context.WithoutCancel(ctx)
		}

		ctx, cancel := progress.WithTimeout(parent, fileTimeout)
		defer cancel()

		file, err := f.fetch(ctx, x)
		if err != nil && parent.Err() != nil {
			err = errFetchAbandoned
		}
		return file, err
	})
}

// errFetchAbandoned means that a fetch has ended with the request that began it.
var errFetchAbandoned = fmt.Errorf("%w: the request for the file was canceled", shard.ErrUnavailable)

// share runs the fetch of an object, and waits for it until ctx ends. Requests for the same object share the work.
func (f *Files) share(ctx context.Context, name string, fetch func() (event.File, error)) (event.File, error) {
	done := f.fetches.DoChan(name, func() (any, error) { return fetch() })
	select {
	case r := <-done:
		if errors.Is(r.Err, errFetchAbandoned) && ctx.Err() == nil { // by another request
			return f.share(ctx, name, fetch)
		}
		file, _ := r.Val.(event.File)
		return file, r.Err
	case <-ctx.Done():
		return event.File{}, fmt.Errorf("%w: %w", shard.ErrUnavailable, ctx.Err())
	}
}

func (f *Files) fetch(ctx context.Context, x *findings) (event.File, error) {
	file, content, err := f.readRemote(ctx, f.sources(x), &filespb.ReadRequest{
		Id:       x.id,
		MaxBytes: f.cfg.CopyBytes,
		IsUsed:   true,
	})
	if err != nil {
		return event.File{}, err
	}
	defer content.cancel()

	if file.Size > f.cfg.CopyBytes {
		return file, nil
	}

	sums, err := f.putContent(ctx, copyDir+x.id, content, file.Size, nil)
	if err != nil {
		return event.File{}, err
	}

	// The leader may have handled a deletion before the copy was there. It removes the copy for each deletion after
	// this check.
	d := description{
		File:      file,
		User:      x.owner(),
		Uploaded:  f.cfg.Now().UnixMilli(),
		Convs:     sorted(x.convsFor(f.cfg.Region)),
		Checksums: sums,
	}
	if err = f.write(ctx, copyDir+x.id+infoSuffix, d); err == nil {
		if now := f.locateUses(ctx, x.id); now.isDeleted() {
			err = ErrNotFound
		} else if !now.isUsed() {
			err = now.failure("")
		}
	}
	if err != nil {
		// Remove the copy even if no log answers: the copy may belong to a deleted file, and a later request fetches it
		// again. A sweep finds what remains.
		return event.File{}, errors.Join(err, f.removeFrom(context.WithoutCancel(ctx), copyDir, x.id))
	}

	f.countCopy(ctx, file.Size)
	return file, nil
}

// putContent writes the content of a file, and returns its checksums. A failure of the region that sends the content
// isn't reported as a failure of the bucket. If its checksums are known already, other content is rejected: the sender
// may have no checksums of its own.
func (f *Files) putContent(
	ctx context.Context, name string, content io.Reader, size int64, known checksums,
) (checksums, error) {
	var written checksummer
	checked := io.TeeReader(content, &written)
	if len(known) > 0 {
		checked = io.TeeReader(checked, &matcher{want: known, left: size})
	}

	err := f.vault().put(ctx, name, checked, size)
	if err == nil {
		return written.sums, nil
	}
	if remote, ok := content.(*parts); ok && remote.err != nil && !errors.Is(remote.err, io.EOF) {
		return nil, remote.err
	}
	return nil, f.bucketError(err)
}

// countCopy counts a new copy, and evicts the oldest copies whenever another eighth of the limit has been cached.
func (f *Files) countCopy(ctx context.Context, size int64) {
	if f.copied.Add(size) <= f.cfg.CopyBytes/8 {
		return
	}

	f.copied.Store(0)
	go func() { // ends with the timeout
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), evictTimeout)
		defer cancel()
		if err := f.cleanCopies(ctx); err != nil { // Run repeats it, and warns if the failure lasts
			f.logger.Info("cannot evict the oldest cached files: retrying later", "err", err)
		}
	}()
}
