package client

import (
	"bytes"
	"io"
	"net/http"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// slowFile takes 400 s with copySlowly.
var slowFile = bytes.Repeat([]byte("0123456789"), 80_000)

// copySlowly copies at 16 kbit/s.
func copySlowly(to io.Writer, from io.Reader) (total int64) {
	for {
		n, err := io.CopyN(to, from, 2000)
		total += n
		if err != nil {
			return total
		}
		time.Sleep(time.Second) // virtual time
	}
}

// The server ignores ranges, so the client must also skip the first half slowly.
func TestSlowDownloadContinuesAfterAStall(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		var requests atomic.Int32
		s.show(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			if r.Header.Get("Range") != "" {
				copySlowly(w, bytes.NewReader(slowFile))
				return
			}
			copySlowly(w, bytes.NewReader(slowFile[:len(slowFile)/2]))
			select {
			case <-r.Context().Done():
			case <-time.After(patience): // the file then ends early
			}
		}))
		s.welcome(wire.Welcome{})
		file, err := c.Download(t.Context(), convA, "us-east.a")
		require.NoError(t, err)
		defer file.Close()
		got, err := io.ReadAll(file)
		require.NoError(t, err)
		require.True(t, bytes.Equal(slowFile, got))
		require.EqualValues(t, 2, requests.Load())
	})
}

func TestDownloadThatNeverBeginsFails(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		s.show(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
		s.welcome(wire.Welcome{HeartbeatMS: (2 * beginTimeout).Milliseconds()})
		_, err := c.Download(t.Context(), convA, "us-east.a")
		require.ErrorIs(t, err, errStalled)
	})
}

func TestDownloadIsNotRequestedAgainFromANodeThatHangs(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		s.show(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body) // so that the server notices the client's leaving
			<-r.Context().Done()
		}))
		s.welcome(wire.Welcome{HeartbeatMS: 30_000}) // and nothing follows
		began := time.Now()
		_, err := c.Download(t.Context(), convA, "us-east.a")
		require.ErrorIs(t, err, errStalled)
		require.Less(t, time.Since(began), 2*firstByteTimeout)
	})
}

func TestSlowUploadContinuesAfterAStall(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		var offset, parts atomic.Int64
		size := int64(len(slowFile))
		s.show(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPatch {
				parts.Add(1)
				offset.Add(copySlowly(io.Discard, io.LimitReader(r.Body, size/2)))
				if offset.Load() < size {
					<-t.Context().Done()
				}
			}
			w.Header().Set("Location", "/v1/files/us-east.a")
			w.Header().Set("Upload-Offset", strconv.FormatInt(offset.Load(), 10))
		}))
		s.welcome(wire.Welcome{})
		_, err := c.Upload(t.Context(), event.File{Name: "a", Size: size}, bytes.NewReader(slowFile))
		require.NoError(t, err)
		require.Equal(t, []int64{size, 2}, []int64{offset.Load(), parts.Load()})
	})
}
