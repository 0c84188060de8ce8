package files

import (
	"context"
	"crypto/rand"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// linkConn converts errors as the link between regions does.
type linkConn struct{ *grpc.ClientConn }

func (c linkConn) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	return shard.FromStatus(c.ClientConn.Invoke(ctx, method, args, reply, opts...), "")
}

func (c linkConn) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, opts ...grpc.CallOption) (grpc.ClientStream, error) {
	stream, err := c.ClientConn.NewStream(ctx, desc, method, opts...)
	return linkStream{stream}, shard.FromStatus(err, "")
}

type linkStream struct{ grpc.ClientStream }

func (s linkStream) RecvMsg(m any) error { return shard.FromStatus(s.ClientStream.RecvMsg(m), "") }

// The regions of a world. Ann uploads her files to us.
const us, eu, ap = "us-east", "eu-west", "ap-south"

// world is three linked sites. The test plays their links: it decides which log gets which message, and when.
type world struct {
	t        *testing.T
	sweepers map[string]*sweeper
	moves    uint32 // of ann

	mu    sync.Mutex
	sites map[string]*site
	down  map[string]bool
}

func newWorld(t *testing.T) *world {
	t.Helper()
	t.Parallel()
	w := &world{t: t, sites: make(map[string]*site), down: make(map[string]bool), sweepers: make(map[string]*sweeper)}
	var starting sync.WaitGroup
	for _, name := range []string{us, eu, ap} { // each waits for an election
		starting.Go(func() { w.start(name, newFolder(t)) })
	}
	starting.Wait()
	require.Len(t, w.sites, 3)
	return w
}

// start starts a region with an empty log, in place of an earlier one.
func (w *world) start(name string, s store) *site {
	x := startSite(w.t, name, s)
	x.region.Load().Zones.Set(map[string][]string{"eu": {ap, eu}, "west": {eu, us}})
	x.cfg.Regions = func() []string {
		w.mu.Lock()
		defer w.mu.Unlock()
		return slices.DeleteFunc(slices.Sorted(maps.Keys(w.sites)), func(other string) bool { return other == name })
	}
	x.cfg.Conn = func(other string) (grpc.ClientConnInterface, error) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.sites[other] == nil || w.down[other] || w.down[name] {
			return nil, shard.ErrUnavailable
		}
		return linkConn{w.sites[other].conn}, nil
	}
	w.change(func() { w.sites[name], w.sweepers[name] = x, newSweeper(x.Files) })
	return x
}

func (w *world) change(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *world) setDown(name string, isDown bool) { w.change(func() { w.down[name] = isDown }) }

func (w *world) remove(name string) { w.change(func() { delete(w.sites, name) }) }

// work does the work of Run once in each region that is up.
func (w *world) work() {
	w.t.Helper()
	for _, name := range slices.Sorted(maps.Keys(w.sites)) {
		if s := w.sites[name]; !w.down[name] {
			require.NoError(w.t, s.removeDeleted(w.t.Context(), s.shard))
			require.NoError(w.t, w.sweepers[name].step(w.t.Context()))
		}
	}
}

// deliver writes items to the logs of some regions, as a link does.
func (w *world) deliver(to []string, items ...*logpb.ReplicationItem) {
	w.t.Helper()
	for _, name := range to {
		batch := &logpb.ReplicationBatch{Origin: "zz.1", Reconciliation: &logpb.Reconciliation{}, Items: items}
		result, err := w.sites[name].shard.Replicate(w.t.Context(), batch)
		require.NoError(w.t, err)
		require.Nil(w.t, result.Refusal)
	}
}

// setHomes tells some regions, or all, of ann's home and next home.
func (w *world) setHomes(home, next string, told ...string) {
	w.t.Helper()
	if w.moves++; len(told) == 0 {
		told = slices.Collect(maps.Keys(w.sites))
	}
	w.deliver(told, state.RecordItem(&logpb.UserHome{User: "ann", Home: home, NextHome: next, Moves: w.moves}))
	for _, name := range told {
		w.sites[name].homesChanged.Store(true)
	}
}

// testConv is a room. Ann has left it, so her moves and her standby don't change which regions have it.
type testConv struct {
	w        *world
	snapshot *logpb.ConversationSnapshot
	regions  []string // with a member
	events   []*logpb.ReplicationItem
}

func (w *world) room(regions ...string) *testConv { return w.roomIn(event.NewRoom(), nil, regions) }

func (w *world) pinnedRoom(zone string, regions ...string) *testConv {
	w.t.Helper()
	pinned, err := w.sites[regions[0]].region.Load().Zones.NewZone(zone)
	require.NoError(w.t, err)
	return w.roomIn(event.PinnedRoom("ann", "", zone), pinned, regions)
}

func (w *world) roomIn(id event.Conv, zone *logpb.Zone, regions []string) *testConv {
	c := &testConv{w: w, regions: regions, snapshot: &logpb.ConversationSnapshot{Conv: id[:], Kind: event.ConvRoom, Zone: zone}}
	for _, name := range regions {
		member := &logpb.Member{User: "user-of-" + name, Home: name, Role: event.RoleOwner}
		c.snapshot.Memberships = append(c.snapshot.Memberships, &logpb.Membership{Member: member, Ts: 1, Origin: "zz.1"})
	}
	c.catchUp(regions...)
	return c
}

func (c *testConv) id() event.Conv { return event.Conv(c.snapshot.GetConv()) }

// catchUp gives some regions the room with all its events.
func (c *testConv) catchUp(regions ...string) {
	c.w.t.Helper()
	c.w.deliver(regions, append([]*logpb.ReplicationItem{{Snapshot: c.snapshot}}, c.events...)...)
}

// write writes an event to some of the room's regions, or to all.
func (c *testConv) write(e event.Event, to []string) event.ID {
	c.w.t.Helper()
	e.Conv, e.Origin, e.Seq, e.Key = c.id(), "zz.1", uint64(len(c.events)+1), rand.Text()
	e.Stamp = event.Stamp{TS: time.Now().UnixMilli() + int64(len(c.events))}
	c.events = append(c.events, &logpb.ReplicationItem{Event: logpb.FromEvent(&e)})
	if len(to) == 0 {
		to = c.regions
	}
	c.catchUp(to...)
	return e.ID()
}

func (c *testConv) send(file event.File) event.ID {
	return c.write(event.Event{From: "ann", Kind: event.KindMessage, Files: []event.File{file}}, nil)
}

func (c *testConv) forward(file event.File) event.ID {
	return c.write(event.Event{From: "ben", Forwarded: "ann", Kind: event.KindMessage, Files: []event.File{file}}, nil)
}

func (c *testConv) delete(message event.ID, in ...string) {
	c.write(event.Event{From: "ben", Kind: event.KindDelete, Ref: message}, in)
}

// holders returns the regions that have any object of a file in a folder.
func (w *world) holders(dir string, file event.File) (names []string) {
	w.t.Helper()
	for name, s := range w.sites {
		if all := s.list(dir); slices.Contains(all, dir+file.ID) || slices.Contains(all, dir+file.ID+infoSuffix) {
			names = append(names, name)
		}
	}
	return names
}

// requireKept checks which regions keep a file, and that exactly these charge ann for it.
func (w *world) requireKept(file event.File, want ...string) {
	w.t.Helper()
	require.ElementsMatch(w.t, want, w.holders(fileDir, file))
	for name, s := range w.sites {
		isCharged := slices.ContainsFunc(s.list(usageFolder("ann")), func(charge string) bool {
			_, _, id := parseCharge(charge)
			return id == file.ID
		})
		require.Equal(w.t, slices.Contains(want, name), isCharged, "the charge in %s", name)
	}
}

func (w *world) requireGone(file event.File) {
	w.t.Helper()
	w.requireKept(file)
	require.Empty(w.t, w.holders(copyDir, file))
}
