package s3

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/parley-chat/parley/internal/util/retry"
)

// IsMissing reports whether an error means that the bucket lacks an object or an incomplete upload.
func IsMissing(err error) bool {
	answer := minio.ToErrorResponse(err)
	return answer.Code == minio.NoSuchUpload || // which the client returns without its status
		(answer.StatusCode == http.StatusNotFound && answer.Code != minio.NoSuchBucket)
}

// Remove removes the object with a key, if there is one. For a missing one, Amazon S3 responds with 204, and Google
// Cloud Storage with 404.
func (b *Bucket) Remove(ctx context.Context, key string) error {
	if err := b.RemoveObject(ctx, b.Name, key, minio.RemoveObjectOptions{}); !IsMissing(err) {
		return err
	}
	return nil
}

// IncompleteUploads returns the keys below a prefix that have an incomplete multipart upload. A store that cannot list
// them has none.
func (b *Bucket) IncompleteUploads(ctx context.Context, prefix string) (keys []string, err error) {
	for u := range b.ListIncompleteUploads(ctx, b.Name, prefix, true) { // to the end, which stops its goroutine
		if u.Err == nil {
			keys = append(keys, u.Key)
		} else if minio.ToErrorResponse(u.Err).StatusCode != http.StatusNotImplemented {
			err = u.Err
		}
	}
	return keys, err
}

const (
	// createTimeout limits Create. After claimTime, a claim is therefore the leftover of a crash.
	createTimeout, claimTime = 20 * time.Second, time.Minute
	// releaseTimeout limits the removal of a claim.
	releaseTimeout = 5 * time.Second
)

// Create writes the object with a key unless there is one. Of concurrent calls on any nodes, only one writes.
//
// It can't rely on If-None-Match, which Backblaze B2 refuses and Google Cloud Storage ignores. So a caller writes a
// claim, and then lists all claims. Of two callers, at least one sees the other's, and tries again later.
func (b *Bucket) Create(ctx context.Context, key string, content []byte) error {
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	for delays := retry.New(50*time.Millisecond, 2*time.Second); ; {
		if exists, err := b.tryCreate(ctx, key, content); exists || err != nil {
			return err
		}
		if !delays.Wait(ctx) {
			return errors.Join(errors.New("another node is creating "+key), ctx.Err())
		}
	}
}

// tryCreate is one attempt of Create. It reports whether the object exists afterward.
func (b *Bucket) tryCreate(ctx context.Context, key string, content []byte) (exists bool, err error) {
	claims := key + ".claims/"
	own := claims + rand.Text()
	mayStillWrite := false
	defer func() {
		if mayStillWrite { // a late write must not replace another node's, so the claim stays until it expires
			return
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
		defer cancel()
		_ = b.Remove(ctx, own) // otherwise it expires
	}()

	if err := b.put(ctx, own, nil, minio.PutObjectOptions{}); err != nil {
		if minio.ToErrorResponse(err).StatusCode == http.StatusConflict {
			return false, nil // a store on a file system has just removed the directory, with another caller's claim
		}
		return false, err
	}

	isAlone, err := b.isOnlyClaim(ctx, claims, own)
	if err != nil {
		return false, err
	}

	// After the listing, because a caller whose claim is gone may have written the object.
	if _, err = b.StatObject(ctx, b.Name, key, minio.StatObjectOptions{}); !IsMissing(err) {
		return err == nil, err
	}
	if !isAlone {
		return false, nil
	}

	err = b.putIfMissing(ctx, key, content)
	status := minio.ToErrorResponse(err).StatusCode
	if status == http.StatusPreconditionFailed || status == http.StatusConflict {
		return false, nil // the next attempt finds the other write, if that succeeded
	}

	mayStillWrite = err != nil && status/100 != 4
	return err == nil, err
}

// putIfMissing writes an object with If-None-Match, or without it if the store refuses that. Nodes of earlier versions
// make no claims, so only the condition protects what they write.
func (b *Bucket) putIfMissing(ctx context.Context, key string, content []byte) error {
	var conditional minio.PutObjectOptions
	conditional.SetMatchETagExcept("*")
	err := b.put(ctx, key, content, conditional)
	if status := minio.ToErrorResponse(err).StatusCode; status == http.StatusNotImplemented ||
		status == http.StatusBadRequest {
		return b.put(ctx, key, content, minio.PutObjectOptions{})
	}
	return err
}

// isOnlyClaim reports whether all other claims below a prefix have expired, by the clock of the store.
func (b *Bucket) isOnlyClaim(ctx context.Context, prefix, own string) (bool, error) {
	var now time.Time
	var others []time.Time
	for o := range b.ListObjectsIter(ctx, b.Name, minio.ListObjectsOptions{Prefix: prefix, Recursive: true}) {
		switch {
		case o.Err != nil:
			return false, o.Err
		case o.Key == own:
			now = o.LastModified
		default:
			others = append(others, o.LastModified)
		}
	}
	isCurrent := func(written time.Time) bool { return now.Sub(written) < claimTime }
	return !slices.ContainsFunc(others, isCurrent), ctx.Err()
}

func (b *Bucket) put(ctx context.Context, key string, content []byte, options minio.PutObjectOptions) error {
	_, err := b.PutObject(ctx, b.Name, key, bytes.NewReader(content), int64(len(content)), options)
	return err
}
