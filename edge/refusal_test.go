package edge

import (
	"net/http"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// A client whose hello is refused receives the reason.
func TestRefusedHelloNamesTheReason(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	early := n.dial()
	early.send(&wire.Ping{ID: 3})
	require.Equal(t, wire.CodeUnauthenticated, next[*wire.Error](early).Code)
	early.send(&wire.Hello{ID: 4, Token: token(t, "ann")})
	next[*wire.Welcome](early)

	wrong := n.dial()
	wrong.send(&wire.Hello{ID: 1, Token: token(t, "ann") + "x"})
	require.Equal(t, wire.CodeUnauthenticated, next[*wire.Error](wrong).Code)
	require.Equal(t, wire.CloseNoHello, wrong.closed())
}

// Requests that cannot be processed get an answer, and violations of the protocol end the connection.
func TestBadFramesCloseTheConnection(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	p, _ := n.connect("ann")
	conv := p.room()
	for frame, code := range map[string]string{
		`{"t":"mark","conv":"` + conv.String() + `","upto":"x"}`: wire.CodeBadRequest,
		`{"t":"dance","id":7}`: wire.CodeUnsupported,
		`{"t":"ping"}`:         wire.CodeBadRequest,
		`{"t":"send","id":7,"conv":"` + conv.String() + `","key":"k","kind":"x"}`: wire.CodeBadRequest,
		`{"t":"send","id":7,"conv":"` + event.NewRoom().String() + `","key":"k"}`: wire.CodeNotFound,
	} {
		p.write([]byte(frame))
		e := next[*wire.Error](p)
		require.Equal(t, code, e.Code, frame)
		require.NotEmpty(t, e.Message)
	}
	for range 10 {
		p.write([]byte("{"))
		require.Equal(t, wire.CodeBadFrame, next[*wire.Error](p).Code)
	}
	require.Equal(t, wire.CloseBadFrames, p.closed())

	p, _ = n.connect("ann")
	p.write([]byte("\xff"))
	require.Equal(t, wire.CloseNotUTF8, p.closed())
	p, _ = n.connect("ann")
	p.write([]byte(strings.Repeat(" ", wire.FrameBytes+1)))
	require.Equal(t, wire.CloseTooLarge, p.closed())
}

// Messages over the rate limit are refused with a retry delay.
func TestTooManySendsAreRefusedWithRetry(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.Limits.SendsPerSecond, c.Limits.SendBurst = 1, 3 })
	p, _ := n.connect("ann")
	conv := p.room()
	for range 4 {
		p.say(conv, "hello")
	}
	for {
		if e, ok := p.read().(*wire.Error); ok {
			require.Equal(t, wire.CodeRateLimited, e.Code)
			require.Positive(t, e.RetryMS)
			return
		}
	}
}

// A stopping server notifies its clients and accepts no new ones.
func TestClosingServerSendsGoaway(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	p, _ := n.connect("ann")
	n.server.Close()
	require.Positive(t, next[*wire.Goaway](p).RetryMS)
	require.Equal(t, wire.CloseGoingAway, p.closed())
	r, err := http.Get(n.http.URL + "/readyz")
	require.NoError(t, err)
	require.NoError(t, r.Body.Close())
	require.Equal(t, http.StatusServiceUnavailable, r.StatusCode)
}

// Web pages of foreign origins cannot connect on behalf of a user.
func TestForeignOriginsAreRefused(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) {
		c.RegionURLs = func() []wire.Place { return []wire.Place{{Name: "eu-west", URL: "https://EU.example.net:443"}} }
		c.Origins = []string{"https://app.example.net", "https://*.apps.example.net", "capacitor://localhost"}
	})
	for origin, want := range map[string]int{
		"https://eu.example.net": http.StatusSwitchingProtocols, "https://app.example.net": http.StatusSwitchingProtocols, n.http.URL: http.StatusSwitchingProtocols,
		"https://evil.example.net": http.StatusForbidden, "null": http.StatusForbidden, "http://app.example.net": http.StatusForbidden,
		"https://app.example.net:8443": http.StatusForbidden, "https://app.example.net.evil.net": http.StatusForbidden,
		"https://one.apps.example.net": http.StatusSwitchingProtocols, "https://a.b.apps.example.net": http.StatusSwitchingProtocols,
		"capacitor://localhost": http.StatusSwitchingProtocols, "http://one.apps.example.net": http.StatusForbidden,
		"https://apps.example.net": http.StatusForbidden, "https://evilapps.example.net": http.StatusForbidden, "https://one.apps.example.net:8443": http.StatusForbidden,
	} {
		status := n.try(http.Header{"Origin": {origin}})
		require.Equal(t, want, status, origin)
	}
	require.InDelta(t, 9, testutil.ToFloat64(n.server.metrics.refusedConnections.WithLabelValues("origin")), 0)
}

// try connects, and returns the HTTP status of the response.
func (n *node) try(header http.Header) int {
	n.t.Helper()
	ws, r, err := n.dialer.Dial("ws"+strings.TrimPrefix(n.http.URL, "http")+"/v1/ws", header)
	if err == nil {
		require.NoError(n.t, ws.Close())
	}
	require.NotNil(n.t, r, "%v", err)
	require.NoError(n.t, r.Body.Close())
	return r.StatusCode
}

// A user with too many connections is told to wait, and can connect when one of them has ended.
func TestConnectionsPerUserAreLimited(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.Limits.ConnectionsPerUser = 2 })
	first, _ := n.connect("ann")
	_, _ = n.connect("ann")
	_, _ = n.connect("ben")
	third := n.dial()
	third.send(&wire.Hello{ID: 1, Token: token(t, "ann")})
	e := next[*wire.Error](third)
	require.Equal(t, wire.CodeRateLimited, e.Code)
	require.Positive(t, e.RetryMS)
	require.NoError(t, first.ws.Close())
	for id := uint64(2); ; id++ {
		third.send(&wire.Hello{ID: id, Token: token(t, "ann")})
		if f := third.read(); f.Type() == wire.TypeWelcome {
			return
		}
	}
}

// If connections from one address are limited, further ones are refused until others have ended.
func TestConnectionsPerAddressAreLimited(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.Limits.ConnectionsPerAddress = 2 })
	first, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	require.Equal(t, http.StatusTooManyRequests, n.try(nil))
	ben.send(&wire.Ping{ID: 5})
	next[*wire.Pong](ben)
	require.NoError(t, first.ws.Close())
	for n.try(nil) != http.StatusSwitchingProtocols {
	}
}
