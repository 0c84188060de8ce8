package edge

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/shard"
)

// deafShard is a shard whose leader receives no queries while a test says so. Its feeds stay open, as in a one-way cut.
type deafShard struct {
	shard.Shard
	isDeaf *atomic.Bool
}

func (d deafShard) Query(ctx context.Context, q shard.Query) error {
	for d.isDeaf.Load() {
		if !retry.Sleep(ctx, 10*time.Millisecond) {
			return shard.ErrUnavailable
		}
	}
	return d.Shard.Query(ctx, q)
}

// makeLastShardDeaf makes the last shard of a node a deafShard.
func makeLastShardDeaf(c *Config, isDeaf *atomic.Bool) {
	shards := c.Region.Shards()
	c.Region = region.New(c.Region.Name(), []shard.Shard{shards[0], {Client: deafShard{shards[1], isDeaf}}}, nil)
}

func TestNodeThatCannotReachOneLeaderHasNoClientsUntilItCan(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var isDeaf atomic.Bool
		places := []wire.Place{{Name: "eu-west", URL: "https://eu-west.example.net"}, {Name: "us-east", URL: "https://us-east.example.net"}}
		n := startPipes(t, func(c *Config) {
			makeLastShardDeaf(c, &isDeaf)
			c.Heartbeat, c.RegionURLs = time.Hour, func() []wire.Place { return places }
		})
		ann, _ := n.connect("ann")
		web := &http.Client{Transport: &http.Transport{DialContext: n.dialer.NetDialContext, DisableKeepAlives: true}}
		openStream := func() *http.Response {
			q, err := http.NewRequestWithContext(t.Context(), http.MethodPost, n.http.URL+"/v1/stream", strings.NewReader("{}"))
			require.NoError(t, err)
			q.Header.Set("Authorization", "Bearer "+token(t, "ben"))
			q.Header.Set("Content-Type", "application/json")
			r, err := web.Do(q)
			require.NoError(t, err)
			t.Cleanup(func() { _ = r.Body.Close() })
			return r
		}
		stream, streamed := openStream(), make(chan []byte)
		go func() {
			text, _ := io.ReadAll(stream.Body)
			streamed <- text
		}()

		isDeaf.Store(true)
		start := time.Now()
		require.Equal(t, places, next[*wire.Goaway](ann).Regions)
		require.Equal(t, wire.CloseGoingAway, ann.closed())
		require.Contains(t, string(<-streamed), `"t":"goaway"`)
		require.LessOrEqual(t, time.Since(start), 4*time.Second) // a leader that is cut off answers for the rest of its lease
		require.ErrorContains(t, n.server.Ready(), "shard 1")

		start = time.Now()
		late := n.dial()
		late.send(&wire.Hello{ID: 1, Token: token(t, "ann")})
		require.Positive(t, next[*wire.Goaway](late).RetryMS)
		require.Equal(t, wire.CloseGoingAway, late.closed())
		require.Equal(t, http.StatusServiceUnavailable, openStream().StatusCode)
		require.Zero(t, time.Since(start))

		isDeaf.Store(false)
		time.Sleep(time.Second) // virtual time
		require.NoError(t, n.server.Ready())
		n.connect("ann")
	})
}

func TestElectionsDisconnectNobody(t *testing.T) {
	for _, electionTime := range []time.Duration{3 * time.Second, 10 * time.Second} {
		clocktest.Bubble(t, func(t *testing.T) {
			var isDeaf atomic.Bool
			n := startPipes(t, func(c *Config) {
				makeLastShardDeaf(c, &isDeaf)
				c.Heartbeat, c.ElectionTime = time.Hour, electionTime
			})
			ann, _ := n.connect("ann")
			for range 5 { // at different times between two checks
				isDeaf.Store(true)
				time.Sleep(electionTime) // virtual time
				require.NoError(t, n.server.Ready())
				isDeaf.Store(false)
				time.Sleep(1100 * time.Millisecond) // virtual time
			}
			ann.send(&wire.Ping{ID: 2})
			next[*wire.Pong](ann)
		})
	}
}

func TestRoamingClientLeavesAHomeNodeThatIsCutOff(t *testing.T) {
	t.Parallel()
	var isDeaf atomic.Bool
	second := start(t, func(c *Config) { c.Node = "us-east-2" })
	first := start(t, func(c *Config) {
		c.Region, c.ElectionTime = second.server.region, leaderCheckInterval
		makeLastShardDeaf(c, &isDeaf)
	})
	second.connect("ann")
	firstPort := first.port()
	away := startRoamingNodeAt(t, firstPort, second.port())
	ann, _ := away.connect("ann")
	require.Equal(t, 1, first.server.Sessions())

	isDeaf.Store(true)
	require.Equal(t, cutOffReason, next[*wire.Goaway](ann).Reason)
	require.Equal(t, wire.CloseGoingAway, ann.closed())
	away.connect("ann")
	startRoamingNodeAt(t, firstPort, second.port()).connect("ann") // it tries the first node first
	require.Equal(t, 3, second.server.Sessions())
}

func TestNodeWhoseDiskHangsHasNoClientsUntilItResponds(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var isHung atomic.Bool
		n := startPipes(t, func(c *Config) {
			c.Heartbeat = time.Hour
			c.CheckDisk = func() error {
				if isHung.Load() {
					return errors.New("the disk is not responding")
				}
				return nil
			}
		})
		ann, _ := n.connect("ann")

		isHung.Store(true)
		require.Equal(t, hungDiskReason, next[*wire.Goaway](ann).Reason)
		require.Equal(t, wire.CloseGoingAway, ann.closed())
		time.Sleep(time.Minute) // virtual time
		require.ErrorContains(t, n.server.Ready(), "the disk is not responding")

		isHung.Store(false)
		time.Sleep(time.Second) // virtual time
		require.NoError(t, n.server.Ready())
		n.connect("ann")
	})
}

func TestIrreplaceableNodeKeepsItsClientsWhileItsDiskHangs(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var isHung atomic.Bool
		n := startPipes(t, func(c *Config) {
			c.Heartbeat = time.Hour
			c.IsIrreplaceable = func() bool { return true }
			c.CheckDisk = func() error {
				if isHung.Load() {
					return errors.New("the disk is not responding")
				}
				return nil
			}
		})
		n.connect("ann")

		isHung.Store(true)
		time.Sleep(time.Minute) // virtual time
		require.ErrorContains(t, n.server.Ready(), "the disk is not responding")

		isHung.Store(false)
		time.Sleep(time.Second) // virtual time
		require.NoError(t, n.server.Ready())
		require.Equal(t, 1, n.server.Sessions())
	})
}
