package h2

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// endlessBody counts the bytes that a client has taken from it.
type endlessBody struct{ taken atomic.Int64 }

func (b *endlessBody) Read(p []byte) (int, error) {
	b.taken.Add(int64(len(p)))
	return len(p), nil
}

func TestUploadsShareAWindowOfFourMebibytes(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		client := connect(t, 0, func(_ http.ResponseWriter, r *http.Request) {
			if r.ContentLength < 0 {
				<-r.Context().Done()
			}
			_, _ = io.Copy(io.Discard, r.Body)
		})
		var body endlessBody
		stall := func() {
			go func() { _, _ = exchange(client, &body) }()
			synctest.Wait()
		}
		stall()
		require.InDelta(t, 3.75*(1<<20), body.taken.Load(), 2*frameBytes)

		_, err := exchange(client, bytes.NewReader(make([]byte, 1<<20)))
		require.NoError(t, err, "one stalled upload blocks no other")

		for range 9 {
			stall()
		}
		require.InDelta(t, 4<<20, body.taken.Load(), 10*frameBytes) // the client holds a frame of each
	})
}

func TestCanceledRequestKeepsNoBody(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		resume, kept := make(chan struct{}), make(chan int64)
		client := connect(t, 0, func(_ http.ResponseWriter, r *http.Request) {
			<-resume
			n, _ := io.Copy(io.Discard, r.Body)
			kept <- n
		})
		ctx, cancel := context.WithCancel(t.Context())
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://node/", new(endlessBody))
		require.NoError(t, err)
		go func() { _, _ = client.Do(request) }()
		synctest.Wait()

		cancel()
		synctest.Wait()
		close(resume)
		require.Zero(t, <-kept)
	})
}
