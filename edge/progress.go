package edge

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
)

// progressPause is the minimum time between two progress frames. It is well below the timeouts of clients.
const progressPause = 750 * time.Millisecond

// withProgressFrames returns a context for serving a client. While a request waits in a queue, or its data crosses a
// narrow link between regions, it calls send with a progress frame. send may block.
func withProgressFrames(ctx context.Context, hello *wire.Hello, send func(wire.ServerFrame)) context.Context {
	if !hello.Progress {
		return ctx
	}

	var isSending atomic.Bool
	return progress.WithObserver(ctx, func() {
		if isSending.Swap(true) {
			return
		}
		go func() { // ends with the connection at the latest
			defer isSending.Store(false)
			send(&wire.Progress{})
			retry.Sleep(ctx, progressPause)
		}()
	})
}
