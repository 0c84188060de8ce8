package s3_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/s3/s3test"
)

func TestOnlyAFewLargeUploadsHaveBuffers(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const streamed, inParts, waits = http.MethodPut, http.MethodPost, ""
		store, methods := s3test.New(s3test.Quirks{}), make(chan string, 10)
		store.Before = func(r *http.Request) {
			methods <- r.Method
			<-r.Context().Done()
		}
		bucket := store.Bucket(t)
		start := func(ctx context.Context, size int64) string {
			go func() { assert.Error(t, bucket.Upload(ctx, "key", strings.NewReader(""), size)) }()
			synctest.Wait()
			if len(methods) == 0 {
				return waits
			}
			return <-methods
		}

		ctx, cancel := context.WithCancel(t.Context())
		require.Equal(t, streamed, start(ctx, 100<<20))
		for range 4 {
			require.Equal(t, inParts, start(ctx, 1<<30))
		}
		require.Equal(t, streamed, start(ctx, 1<<30))
		require.Equal(t, waits, start(t.Context(), 6<<30))

		cancel()
		require.Equal(t, inParts, <-methods)
	})
}
