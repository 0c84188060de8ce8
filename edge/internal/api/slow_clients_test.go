package api

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// slowClient is the connection of a request with an endless body.
type slowClient struct {
	*httptest.ResponseRecorder
	bytesPerSecond  int
	readBy, writeBy time.Time
}

func (c *slowClient) SetReadDeadline(at time.Time) error {
	c.readBy = at
	return nil
}

func (c *slowClient) SetWriteDeadline(at time.Time) error {
	c.writeBy = at
	return nil
}

func (c *slowClient) Read(p []byte) (int, error)  { return c.carry(min(len(p), 100), c.readBy) }
func (c *slowClient) Write(p []byte) (int, error) { return c.carry(len(p), c.writeBy) }

func (c *slowClient) carry(n int, deadline time.Time) (int, error) {
	time.Sleep(time.Duration(n) * time.Second / time.Duration(c.bytesPerSecond)) // virtual time
	if time.Now().After(deadline) {
		return 0, os.ErrDeadlineExceeded
	}
	return n, nil
}

// openServer admits all requests without a token.
type openServer struct{ Server }

func (openServer) AdmitAnonymous(context.Context, *http.Request, string, int) *wire.Error { return nil }

func (openServer) RefuseIfRolledBack() *wire.Error { return nil }

func TestResponseGainsTimeUnlessItTrickles(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		for bytesPerSecond, want := range map[int]error{2000: nil, 100: os.ErrDeadlineExceeded} {
			var err error
			route := &Route{Policy: policy.Public, Serve: func(w http.ResponseWriter, _ *http.Request) {
				_, err = w.Write(make([]byte, 500_000))
			}}
			client := &slowClient{ResponseRecorder: httptest.NewRecorder(), bytesPerSecond: bytesPerSecond}
			r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
			(&handler{server: openServer{}}).enforce(route, client, r)
			require.Equal(t, want, err)
		}
	})
}

func TestBodyGainsTimeOnlyForAUserWhoDoesNotTrickle(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		for _, test := range []struct {
			user           string
			bytesPerSecond int
			want           string
		}{
			{"ann", 2000, "want at most 200000 bytes"},
			{"ann", 100, "timed out"},
			{"", 2000, "timed out"},
		} {
			client := &slowClient{bytesPerSecond: test.bytesPerSecond}
			conn := deadlines{controller: http.NewResponseController(client), timeout: requestTimeout}
			conn.restartBody()
			r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", client)
			require.Contains(t, readBody(200_000, r, &call{user: test.user}, conn).Message, test.want)
		}
	})
}
