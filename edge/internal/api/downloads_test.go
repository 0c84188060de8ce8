package api

import (
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestWaitingThumbnailsGetNoDownloadRefused(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		all := newDownloads(Files{Downloads: 8})
		var requests sync.WaitGroup
		for range 10 {
			requests.Go(func() {
				r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
				d := all.begin(httptest.NewRecorder(), r, time.Minute)
				if !assert.NotNil(t, d) {
					return
				}
				defer d.end()

				ctx, stop := d.optionalWait(t.Context())
				defer stop()
				select {
				case <-ctx.Done():
				case <-time.After(2 * downloadWait):
				}
			})
		}
		requests.Wait()
	})
}
