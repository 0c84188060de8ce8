package cluster

import (
	"encoding/base64"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// The two ends of a narrow link, and its usual speed.
const (
	near, far = "near", "far"
	narrow    = 10 * wan.Mbit
)

// withLink runs a test in virtual time, with a link whose speed is not limited yet.
func withLink(t *testing.T, test func(*testing.T, *wan.WAN)) {
	clocktest.Bubble(t, func(t *testing.T) {
		time.Sleep(27 * 365 * 24 * time.Hour) // virtual time: a bubble begins before any valid clock
		delays, err := wan.Load("1ms", []string{near, far})
		require.NoError(t, err)
		link := wan.New(transporttest.NewMemory(), delays, wan.Config{})
		t.Cleanup(func() {
			require.NoError(t, link.Close())
			time.Sleep(time.Hour) // virtual time, for goroutines that wait for a timeout
		})
		test(t, link)
	})
}

// newLinkedNodes returns a region in which all traffic of the node a crosses a link.
func newLinkedNodes(t *testing.T, link *wan.WAN, founders ...string) *nodes {
	r, packets := newNodes(t, founders...), transporttest.NewGossip()
	r.connect = func(name string) (transport.Network, memberlist.Transport) {
		network := link.Region(far)
		if name == "a" {
			network = link.Region(near)
		}
		address := net.JoinHostPort("127.0.0.1", fmt.Sprint(7000+int(name[0])))
		port, err := packets.Listen(r.ctx, network, address, func(string) bool { return true })
		require.NoError(t, err)
		return network, port
	}
	r.configure = func(cfg *Config) {
		cfg.ManageInterval = defaultManageInterval
		cfg.Log.ElectionTimeout = 500 * time.Millisecond // a full queue always outlasts this, and the default sometimes
	}
	return r
}

// fill posts messages that can't be compressed to a shard, and returns their number.
func (r *nodes) fill(number, bytes int) (count int) {
	random, noise, room := rand.NewChaCha8([32]byte{}), make([]byte, event.MaxText/4*3), r.rooms[number]
	count = bytes / event.MaxText
	results := make(chan error, count)
	for i := range count {
		_, _ = random.Read(noise) // never fails
		text := base64.StdEncoding.EncodeToString(noise)
		message := &logpb.Event{Conv: room[:], From: "ann", Key: fmt.Sprint(i), Kind: event.KindMessage, Text: text}
		onResult := func(_ state.Result, err error) { results <- err }
		require.NoError(r.t, r.all["a"].Shards()[number].Append(r.ctx, &logpb.Command{PostEvent: message}, onResult))
	}
	for range count {
		require.NoError(r.t, <-results)
	}
	return count
}

// backlogBytes returns what takes three times a leader's lease on the narrow link. Among the slow tests, it takes three
// times Raft's timeout.
func backlogBytes() int {
	if slowtest.Enabled("check-placement") {
		return 20 << 20
	}
	return 3 << 20
}

func truncateEarly(_ string, cfg *commitlog.Config) { cfg.TruncateBytes = int64(backlogBytes() / 5) }

func TestVoterCatchesUpOverNarrowLinkWithoutElection(t *testing.T) {
	for name, test := range map[string]struct {
		change   func(string, *commitlog.Config)
		replicas int
		target   string
	}{
		"entries after a restart":  {target: "c"},
		"snapshot for a new voter": {target: "d", change: truncateEarly},
		"snapshot for a move":      {target: "d", change: truncateEarly, replicas: 3},
	} {
		t.Run(name, func(t *testing.T) {
			withLink(t, func(t *testing.T, link *wan.WAN) {
				r := newLinkedNodes(t, link, "a", "b", "c")
				r.change, r.replicas = test.change, test.replicas
				r.bootstrap()
				time.Sleep(15 * time.Second) // virtual time, in which the leaderships are balanced
				var led *commitlog.Shard
				for _, s := range r.all["a"].LocalShards() {
					if _, err := s.Leader(); err == nil {
						led = s
					}
				}
				leader, err := led.Leader()
				require.NoError(t, err)
				if test.target == "c" {
					r.stop("c")
				}
				r.fill(led.Number(), backlogBytes())
				last := led.LastEntry()

				require.NoError(t, link.SetBandwidth(near, far, narrow))
				began, sentBefore := time.Now(), link.SentBytes(near, far)
				r.start(test.target)
				_, err = r.all["a"].AddVoter(r.ctx, test.target)
				require.NoError(t, err)
				if test.replicas > 0 { // so that every shard moves
					_, err = r.all["a"].RemoveVoter(r.ctx, "c")
					require.NoError(t, err)
				}
				for {
					if s, err := r.all[test.target].localShard(led.Number()); err == nil && s.LastEntry() >= last {
						break
					}
					select {
					case <-leader.Done():
						t.Fatal("the leadership was lost after", time.Since(began))
					case <-r.ctx.Done():
						t.Fatal("the voter has not caught up")
					case <-time.After(10 * time.Millisecond):
					}
				}
				took, sent := time.Since(began), link.SentBytes(near, far)-sentBefore
				t.Logf("%d bytes in %v", sent, took)
				require.Greater(t, took, narrow.TimeFor(backlogBytes()*3/4))
				require.Less(t, sent, backlogBytes()*2)
			})
		})
	}
}

// startReader starts the only voter a, and a node behind the narrow link, which it returns.
func startReader(t *testing.T, link *wan.WAN, bytes int) (_ *nodes, reader *Cluster, messages int) {
	r := newLinkedNodes(t, link, "a")
	r.bootstrap()
	r.start("b")
	messages = r.fill(0, bytes)
	require.NoError(t, link.SetBandwidth(near, far, narrow))
	return r, r.all["b"], messages
}

func TestFeedCrossesNarrowLinkAndEndsWhenItIsCut(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		r, reader, messages := startReader(t, link, backlogBytes())
		feed, err := reader.Shards()[0].Feed(r.ctx, 0, "")
		require.NoError(t, err)
		defer feed.Close()
		for rows := 0; rows < messages; {
			batch, err := feed.Next(r.ctx)
			require.NoError(t, err)
			rows += len(batch.Rows)
		}
		require.NoError(t, link.Cut(near, far))
		cutAt := time.Now()
		for err == nil {
			_, err = feed.Next(r.ctx)
		}
		require.ErrorIs(t, err, shard.ErrUnavailable)
		require.Less(t, time.Since(cutAt), 5*time.Second)
	})
}

func TestLargeReplyOutlastsItsTimeoutAndHidesNoLeader(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		r, reader, _ := startReader(t, link, 1<<20)
		require.NoError(t, link.SetBandwidth(near, far, 256*wan.Kbit))
		searched := make(chan error, 1)
		time.AfterFunc(2*time.Second, func() {
			_, err := reader.Leader(r.ctx, 1)
			searched <- err
		})
		ctx, cancel := progress.WithTimeout(r.ctx, reader.leaderTimeout())
		defer cancel()
		began := time.Now()
		_, err := reader.Shards()[0].Page(ctx, r.rooms[0], state.Query{Limit: 1000})
		require.NoError(t, err)
		require.Greater(t, time.Since(began), 3*reader.leaderTimeout())
		require.NoError(t, <-searched)
	})
}

func TestCopyCrossesNarrowLinkAndEndsWhenItIsCut(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		_, reader, _ := startReader(t, link, 2<<20)
		require.NoError(t, link.SetBandwidth(near, far, 256*wan.Kbit))
		read := func() error {
			parts, size, err := reader.Copy(t.Context(), 0)
			require.NoError(t, err)
			defer parts.Close()
			_, err = io.CopyN(io.Discard, parts, size)
			return err
		}
		began := time.Now()
		require.NoError(t, read())
		require.Greater(t, time.Since(began), 3*reader.callTimeout())

		began = time.Now()
		time.AfterFunc(10*time.Second, func() { _ = link.Cut(near, far) }) // both ends exist
		require.ErrorIs(t, read(), shard.ErrUnavailable)
		require.Less(t, time.Since(began), 20*time.Second)
	})
}

func TestCopyEndsWhenConnectedLeaderSendsNothing(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		r := newLinkedNodes(t, link, "a")
		r.configure = func(cfg *Config) {
			cfg.ManageInterval = defaultManageInterval
			cfg.Server = rpc.NewServer(func(_ transport.Identity, method string, _ any) error {
				if method == clusterpb.Node_Copy_FullMethodName {
					<-t.Context().Done()
				}
				return nil
			})
		}
		r.bootstrap()
		began := time.Now()
		_, _, err := r.all["a"].Copy(t.Context(), 0)
		require.Error(t, err)
		require.InDelta(t, copyStall, time.Since(began), float64(time.Second))
	})
}
