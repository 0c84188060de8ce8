package files

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/share"
	"github.com/parley-chat/parley/region/event"
)

const (
	// maxUploads is how many requests of a node write content at the same time. Each has a buffer of PieceBytes.
	maxUploads = 64
	// maxUserUploads is how many of them one user can have: the files of one message.
	maxUserUploads = event.MaxFiles
	// maxPrefetches is how many files wait to be fetched with their message, and maxUserPrefetches is the limit per
	// sender. Further files are fetched when a user opens them.
	maxPrefetches, maxUserPrefetches = 256, 32
	// maxPrefetching is how many of them are fetched at a time, each from a different sender.
	maxPrefetching = 4
	// maxDetachedFetches is how many fetches may outlive their request, and with it the limits of the client that sent
	// it.
	maxDetachedFetches = 16
	// maxKeeps is how many small files, and how many large ones, a node fetches at a time to keep them.
	maxKeeps = 8
	// smallFileBytes is the size up to which a file counts as small.
	smallFileBytes = 256 << 10
)

// Errors of BeginUpload, which users see as they are.
var (
	errUserUploads = coded.New(coded.RateLimited, sentence.UploadWaitsForUser)
	errNodeUploads = coded.New(coded.RateLimited, sentence.UploadWaitsForServer)
)

// BeginUpload admits a request of a user that writes content. end must be called after it. An error means that the
// client should try again later.
func (f *Files) BeginUpload(ctx context.Context, user string) (end func(), _ *coded.Error) {
	payer := f.payerOf(ctx, user)
	switch err := f.uploads.TryAcquire(payer); {
	case errors.Is(err, share.ErrShareUsed):
		f.metrics.refused.WithLabelValues("share").Inc()
		return nil, errUserUploads
	case err != nil:
		f.metrics.refused.WithLabelValues("busy").Inc()
		return nil, errNodeUploads
	}
	return func() { f.uploads.Release(payer) }, nil
}
