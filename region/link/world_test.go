package link

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/search"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/transport"
	"github.com/parley-chat/parley/region/transport/rpc"
	"github.com/parley-chat/parley/region/transport/wan"
)

// testRegions is several regions of one node each, with real logs, on the loopback network. A region is dialled by its name.
// Without wan no region carries detours, so that one cut link separates two regions.
type testRegions struct {
	t     *testing.T
	dir   string
	names []string
	sites map[string]*testRegion

	network      transport.Network
	wan          *wan.WAN                       // replaces network and setCut, and lets the regions carry detours; may be nil
	zones        map[string]map[string][]string // by region, for the next start
	versions     map[string]uint32              // of the log, if it is not the latest; by region, for the next start
	standbys     map[string]string              // by region, for the next start
	standbyAfter time.Duration                  // how long a region is silent until its standby serves its users
	mu           sync.Mutex
	addresses    map[string]string
	cut          map[[2]string]bool // links that a region cannot dial: from, to
	dialled      map[[2]string][]net.Conn
}

type testRegion struct {
	*region.Region
	t    *testing.T
	log  *commitlog.Log
	stop func()

	indexes *search.Indexes // after index
}

func newTestRegions(t *testing.T, names ...string) *testRegions {
	w := &testRegions{t: t, dir: t.TempDir(), names: names, network: transport.TCP(), standbyAfter: 2 * time.Second, sites: make(map[string]*testRegion), addresses: make(map[string]string), cut: make(map[[2]string]bool), dialled: make(map[[2]string][]net.Conn)}
	for _, name := range names {
		w.start(name)
	}
	t.Cleanup(func() {
		for _, s := range w.sites {
			s.stop()
		}
	})
	// A region that started before another was refused by it, and takes it for unreachable until it dials again.
	for _, s := range w.sites {
		eventually(t, "an answer from all other regions", func() bool {
			_, err := s.Homes.Home(t.Context(), "nobody")
			return err == nil
		})
	}
	return w
}

// Listen implements transport.Network.
func (w *testRegions) Listen(ctx context.Context, name string) (net.Listener, error) {
	l, err := w.network.Listen(ctx, "127.0.0.1:0")
	if err == nil {
		w.mu.Lock()
		w.addresses[name] = l.Addr().String()
		w.mu.Unlock()
	}
	return l, err
}

// Dial implements transport.Network.
func (w *testRegions) Dial(ctx context.Context, name string) (net.Conn, error) {
	w.mu.Lock()
	address, runs := w.addresses[name]
	w.mu.Unlock()
	if !runs {
		return nil, syscall.ECONNREFUSED
	}
	return w.network.Dial(ctx, address)
}

// networkOf is the network as one region sees it.
type networkOf struct {
	*testRegions
	region string
}

// Dial implements transport.Network.
func (n networkOf) Dial(ctx context.Context, name string) (net.Conn, error) {
	conn, err := n.testRegions.Dial(ctx, name)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	link := [2]string{n.region, name}
	if n.cut[link] {
		_ = conn.Close()
		return nil, syscall.ECONNREFUSED
	}
	n.dialled[link] = append(n.dialled[link], conn)
	return conn, nil
}

// setCut cuts the links between two regions, or repairs them.
func (w *testRegions) setCut(a, b string, cut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, link := range [][2]string{{a, b}, {b, a}} {
		w.cut[link] = cut
		for _, conn := range w.dialled[link] {
			_ = conn.Close()
		}
		w.dialled[link] = nil
	}
}

func (w *testRegions) config(name string) commitlog.Config {
	return commitlog.Config{Region: name, Dir: filepath.Join(w.dir, name), Shards: 2, SegmentBytes: 256 << 10, Logger: slog.New(slog.DiscardHandler)}
}

// start starts a region with the log that it has, or a new one.
func (w *testRegions) start(name string) {
	t := w.t
	t.Helper()
	cfg := w.config(name)
	if version := w.versions[name]; version != 0 {
		cfg.SharedVersion = func() uint32 { return version }
	}
	log, err := commitlog.Open(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, log.WaitLeadership(t.Context()))
	shards := make([]shard.Shard, len(log.Shards()))
	for i, s := range log.Shards() {
		shards[i] = shard.Local(s)
	}
	peers := make(map[string][]string)
	for _, other := range w.names {
		if other != name {
			peers[other] = []string{other}
		}
	}
	var network transport.Network = networkOf{w, name}
	address := name
	if w.wan != nil {
		network, address = w.wan.Region(name), name+":1"
		for other := range peers {
			peers[other] = []string{other + ":1"}
		}
	}
	links, err := New(Config{
		Peers: peers, Network: network, Detours: Detours{Disabled: w.wan == nil},
		AwayAfter: time.Second, Logger: cfg.Logger,
	})
	require.NoError(t, err)
	s := &testRegion{Region: region.New(name, shards, links), t: t, log: log}
	s.Standby.Set(w.standbys[name])
	s.Zones.Set(w.zones[name])
	server := rpc.NewServer()
	service := Register(server)
	service.Open(s.Region, nil)
	service.CarryDetours(links)
	port, err := network.Listen(t.Context(), address)
	require.NoError(t, err)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(port) }) // until it is stopped
	leads := func(ctx context.Context, shard int) (<-chan struct{}, error) {
		leader, err := log.Shards()[shard].WaitLeadership(ctx)
		if err != nil {
			return nil, err
		}
		return leader.Done(), nil
	}
	links.Follow(s.Region, leads)
	filling, cancel := context.WithCancel(context.Background())
	serving.Go(func() { s.History.Backfill(filling, leads, cfg.Logger) })
	serving.Go(func() { s.Standby.Prepare(filling, leads, cfg.Logger) })
	serving.Go(func() { links.WatchLostRegions(filling) })
	if w.standbys != nil {
		serving.Go(func() { s.Failovers.Watch(filling) })
		serving.Go(func() { s.Failovers.Decide(filling, w.standbyAfter, leads, cfg.Logger) })
	}
	s.stop = func() {
		cancel()
		if s.indexes != nil {
			s.indexes.Close()
		}
		w.mu.Lock()
		delete(w.addresses, name) // the system may give its port to the region of another test
		w.mu.Unlock()
		server.Stop()
		serving.Wait()
		require.NoError(t, links.Close())
		require.NoError(t, log.Close())
	}
	w.sites[name] = s
}

func (w *testRegions) stop(name string) {
	w.sites[name].stop()
	delete(w.sites, name)
}

// lose stops a region and takes its log away.
func (w *testRegions) lose(name string) {
	w.stop(name)
	require.NoError(w.t, os.RemoveAll(filepath.Join(w.dir, name)))
}

// save backs up a region's log.
func (w *testRegions) save(name string) {
	log := w.sites[name].log
	_, err := commitlog.WriteBackup(filepath.Join(w.dir, "backup"), name, len(log.Shards()), func(shard int) (io.ReadCloser, int64, error) {
		l, err := log.Shards()[shard].Leader()
		if err != nil {
			return nil, 0, err
		}
		made, err := l.Copy()
		if err != nil {
			return nil, 0, err
		}
		return made, made.Size, nil
	})
	require.NoError(w.t, err)
}

// restore has a region whose log is lost begin from the backup.
func (w *testRegions) restore(name string) {
	require.NoError(w.t, commitlog.Recover(w.t.Context(), w.config(name), os.DirFS(filepath.Join(w.dir, "backup")), nil))
}

func (s *testRegion) do(conv event.Conv, cmd *logpb.Command) event.ID {
	s.t.Helper()
	r, err := s.ShardOf(conv).AppendSync(s.t.Context(), cmd)
	require.NoError(s.t, err)
	require.Nil(s.t, r.Refusal)
	return r.ID
}

func (s *testRegion) say(conv event.Conv, from, text string) event.ID {
	s.t.Helper()
	return s.do(conv, &logpb.Command{PostEvent: &logpb.Event{Conv: conv[:], From: from, Key: text, Kind: event.KindMessage, Text: text}})
}

// waitFor waits until a conversation's head covers what it is to cover.
func (s *testRegion) waitFor(conv event.Conv, head event.Cursor) {
	s.t.Helper()
	s.until(conv, func(shard shard.Shard) bool {
		c, err := shard.Conversation(s.t.Context(), conv)
		require.NoError(s.t, err)
		return c != nil && c.Head.Covers(head)
	})
}

// compared waits until the shard of a conversation was compared with those of all other regions that run.
func (w *testRegions) compared(name string, conv event.Conv) {
	w.t.Helper()
	w.sites[name].until(conv, func(shard shard.Shard) bool {
		for other := range w.sites {
			p, err := shard.LinkPosition(w.t.Context(), other)
			require.NoError(w.t, err)
			if other != name && p.GetOrigin() == "" {
				return false
			}
		}
		return true
	})
}

// until reads the log of a conversation's shard until it is as it should be.
func (s *testRegion) until(conv event.Conv, fine func(shard.Shard) bool) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	shard := s.ShardOf(conv)
	end, err := shard.LastRow(ctx)
	require.NoError(s.t, err)
	feed, err := shard.Feed(ctx, end, "")
	require.NoError(s.t, err)
	defer feed.Close()
	for !fine(shard) {
		_, err := feed.Next(ctx)
		require.NoError(s.t, err, "%s waits", s.Region.Name())
	}
}

// eventTexts returns the texts of the events after a cursor, as clients of the region read them.
func (s *testRegion) eventTexts(conv event.Conv, after event.Cursor) []string {
	s.t.Helper()
	var texts []string
	require.Eventually(s.t, func() (isRead bool) { // a region that has lost its log answers after its reconciliation
		var err error
		texts, err = s.read(conv, after)
		if !errors.Is(err, shard.ErrUnavailable) {
			require.NoError(s.t, err)
		}
		return err == nil
	}, time.Minute, 10*time.Millisecond)
	return texts
}

// read is told where another region may be needed that is out of reach.
func (s *testRegion) read(conv event.Conv, after event.Cursor) (texts []string, err error) {
	s.t.Helper()
	q := history.Query{Forward: true, After: after, Limit: 3}
	for more := true; more; {
		page, err := s.History.Page(s.t.Context(), conv, q)
		if err != nil {
			return nil, err
		}
		for _, e := range page.Events {
			require.Equal(s.t, q.After.Get(e.Origin)+1, e.Seq, "no holes in %s", s.Region.Name())
			q.After = q.After.With(e.Origin, e.Seq)
			texts = append(texts, e.Kind+" "+e.Text)
		}
		more = page.More
	}
	return texts, nil
}
