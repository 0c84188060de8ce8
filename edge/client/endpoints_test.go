package client

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// regions simulates three regions. home is the distance of the client's own region; the others are at 100 ms.
type regions struct{ home atomic.Int64 }

func (r *regions) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	distance := 100 * time.Millisecond
	if q.Host == "home.test" {
		distance = time.Duration(r.home.Load())
	}
	select {
	case <-time.After(distance):
	case <-q.Context().Done(): // the client has ended
		return
	}
	if q.URL.Path == "/readyz" {
		return
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"region": "near", "regions": []map[string]string{
		{"name": "far", "url": "http://far.test"}, {"name": "home", "url": "http://home.test"}, {"name": "near", "url": "http://near.test"},
	}})
}

// A client whose region does not answer connects to the nearest other one. It returns only if the connection is
// clearly shorter.
func TestClientRoamsToTheNearestRegion(t *testing.T) {
	var world regions
	world.home.Store(int64(90 * time.Millisecond))
	play(t, func(cfg *Config) {
		cfg.URLs, cfg.Roam = []string{"http://home.test"}, true
	}, func(t *testing.T, s *server, _ *Client, _ *record) {
		s.show(&world)
		p, _ := s.welcome(wire.Welcome{})
		synctest.Wait()
		time.Sleep(time.Second) // virtual time, in which it learns the other regions
		p.cut()
		for range 2 {
			p = s.accept()
			next[*wire.Hello](p)
			p.cut()
		}
		p, _ = s.welcome(wire.Welcome{})
		require.Equal(t, "near.test", p.host)
		p.answerPings()
		select {
		case <-p.ended:
			require.Fail(t, "it has left for a region that is hardly nearer")
		case <-time.After(minCheckDelay + time.Minute): // virtual time
		}
		world.home.Store(int64(20 * time.Millisecond))
		<-p.ended
		p, _ = s.welcome(wire.Welcome{})
		require.Equal(t, "home.test", p.host)
	})
}

func TestAMoveWaitsForAPendingRequest(t *testing.T) {
	for _, isAnswered := range []bool{true, false} {
		var world regions
		world.home.Store(int64(200 * time.Millisecond))
		play(t, func(cfg *Config) {
			cfg.URLs, cfg.Roam = []string{"http://home.test"}, true
		}, func(t *testing.T, s *server, c *Client, _ *record) {
			s.show(&world)
			p, _ := s.welcome(wire.Welcome{Better: &wire.Place{Name: "far", URL: "http://far.test"}})
			result := make(chan error, 1)
			go func() { result <- c.Remove(t.Context(), convA, "bob") }()
			remove := next[*wire.Remove](p)
			p.answerPings()
			time.Sleep(time.Minute) // virtual time
			require.Empty(t, result)

			wantHost := "home.test" // a lost connection cancels the move
			if isAnswered {
				wantHost = "far.test"
				p.send(&wire.OK{Re: remove.ID})
				require.NoError(t, <-result)
			} else {
				p.cut()
				require.ErrorIs(t, <-result, ErrUnanswered)
			}
			p, _ = s.welcome(wire.Welcome{})
			require.Equal(t, wantHost, p.host)
		})
	}
}

func TestRelayedClientReturnsHomeOnceThatIsNoFartherAway(t *testing.T) {
	var world regions
	world.home.Store(int64(130 * time.Millisecond))
	play(t, func(cfg *Config) {
		cfg.URLs, cfg.Roam = []string{"http://home.test"}, true
	}, func(t *testing.T, s *server, _ *Client, _ *record) {
		s.show(&world)
		p, _ := s.welcome(wire.Welcome{})
		time.Sleep(time.Second) // virtual time, in which it learns the other regions
		p.cut()
		for range maxTries {
			p = s.accept()
			next[*wire.Hello](p)
			p.cut()
		}
		p, _ = s.welcome(wire.Welcome{Region: "near", Home: "home"})
		require.Equal(t, "near.test", p.host)
		p.answerPings()
		time.Sleep(time.Minute) // virtual time
		require.Empty(t, s.peers, "it has left for a home that is farther away")
		world.home.Store(int64(101 * time.Millisecond))
		start := time.Now()
		require.Equal(t, "home.test", s.accept().host)
		require.Less(t, time.Since(start), 2*minCheckDelay)
	})
}

// While no region serves a client, it soon asks the others again, of which one may be its standby.
func TestUnservedClientAsksOtherRegionsInEachRound(t *testing.T) {
	l := newEndpointList([]string{"a", "b"})
	l.setRegions("x", []wire.Place{{Name: "x", URL: "http://x"}, {Name: "y", URL: "http://y"}})
	var tried strings.Builder
	for range 14 {
		url, _ := l.current()
		tried.WriteString(strings.TrimSuffix(strings.TrimPrefix(url, "ws://"), "/v1/ws"))
		if l.recordFailure() {
			tried.WriteString(" ")
		}
	}
	require.Equal(t, "ab ab xy abxy abxy ", tried.String())
	l.recordConnection(time.Minute)
	require.False(t, l.recordFailure())
	require.True(t, l.recordFailure(), "a node may be restarting")
}

// A client whose home region cannot be reached receives an error. Its messages are sent when the region can be
// reached again.
func TestMessagesWaitForAnUnreachableHome(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, r *record) {
		require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "hello"}, nil))
		p := s.accept()
		p.send(&wire.Error{Re: next[*wire.Hello](p).ID, Code: wire.CodeUnavailable, Message: "your home region, eu-west, cannot be reached", RetryMS: 1000})
		<-p.ended
		p, _ = s.welcome(wire.Welcome{})
		require.Equal(t, "hello", next[*wire.Send](p).Text)
		require.Equal(t, "your home region, eu-west, cannot be reached", r.states[0].Reason)
	})
}

// far simulates a service whose name leads the client to us-east, although eu-west is nearer. ap-south cannot be nearer.
type far struct{ asked atomic.Pointer[[]string] }

func (r *far) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	if asked := r.asked.Load(); asked == nil {
		r.asked.Store(&[]string{q.Host})
	} else {
		all := append(slices.Clone(*asked), q.Host)
		r.asked.Store(&all)
	}
	distance := 90 * time.Millisecond
	if q.Host == "eu-west.test" {
		distance = 10 * time.Millisecond
	}
	select {
	case <-time.After(distance):
	case <-q.Context().Done(): // the client has ended
		return
	}
	if q.URL.Path == "/readyz" {
		return
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"region": "us-east", "regions": []map[string]any{
		{"name": "us-east", "url": "http://us-east.test"}, {"name": "eu-west", "url": "http://eu-west.test", "rtt_ms": 85}, {"name": "ap-south", "url": "http://ap-south.test", "rtt_ms": 200},
	}})
}

// A client that GeoDNS has sent to the wrong region reports the distances and moves to the nearest one, at once if the server
// recommends it. It stays there.
func TestClientMovesToANearerRegion(t *testing.T) {
	for name, better := range map[string]*wire.Place{"found": nil, "recommended": {Name: "eu-west", URL: "http://eu-west.test"}} {
		t.Run(name, func(t *testing.T) {
			var world far
			play(t, func(cfg *Config) {
				cfg.URLs, cfg.Roam = []string{"http://chat.test"}, true
			}, func(t *testing.T, s *server, _ *Client, _ *record) {
				s.show(&world)
				p, _ := s.welcome(wire.Welcome{Better: better})
				start := time.Now()
				ping := next[*wire.Ping](p)
				require.Equal(t, better != nil, time.Since(start) < minCheckDelay)
				require.InDelta(t, 90, ping.RTT["us-east"], 1)
				require.InDelta(t, 10, ping.RTT["eu-west"], 1)
				require.Len(t, ping.RTT, 2)
				p.send(&wire.Pong{Re: ping.ID})
				<-p.ended
				p, _ = s.welcome(wire.Welcome{HeartbeatMS: time.Hour.Milliseconds()})
				require.Equal(t, "eu-west.test", p.host)
				require.NotContains(t, *world.asked.Load(), "ap-south.test")
				p.answerPings()
				select {
				case <-p.ended:
					require.Fail(t, "it has left the nearest region")
				case <-time.After(time.Hour): // virtual time
				}
			})
		})
	}
}

func TestBrieflySlowNetworkMovesNoClient(t *testing.T) {
	play(t, func(cfg *Config) {
		cfg.URLs, cfg.Roam = []string{"http://near.test"}, true
	}, func(t *testing.T, s *server, _ *Client, _ *record) {
		slowUntil := time.Now().Add(minCheckDelay + 2*time.Second)
		s.show(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if q.URL.Path != "/readyz" {
				_, _ = w.Write([]byte(`{"region":"near","regions":[{"name":"far","url":"http://far.test"}]}`))
				return
			}
			distance := map[string]time.Duration{"near.test": 20 * time.Millisecond, "far.test": 110 * time.Millisecond}[q.Host]
			if time.Now().Before(slowUntil) {
				distance += 500 * time.Millisecond
			}
			time.Sleep(distance) // virtual time
		}))
		p, _ := s.welcome(wire.Welcome{})
		ping := next[*wire.Ping](p)
		require.Equal(t, map[string]float64{"near": 20, "far": 110}, ping.RTT)

		p.send(&wire.Pong{Re: ping.ID})
		p.answerPings()
		select {
		case <-p.ended:
			require.Fail(t, "it has left the nearest region")
		case <-time.After(time.Minute): // virtual time
		}
	})
}

// A client near its region measures no others.
func TestNearClientMeasuresNothingElse(t *testing.T) {
	require.False(t, canBeNearer(0, 19*time.Millisecond))
	require.True(t, canBeNearer(0, 90*time.Millisecond))
	require.True(t, canBeNearer(85, 90*time.Millisecond))
	require.True(t, canBeNearer(150, 90*time.Millisecond))
	require.False(t, canBeNearer(151, 90*time.Millisecond))
}
