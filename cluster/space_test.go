package cluster

import (
	"errors"
	"log/slog"
	"net"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// fakeDisk is a disk whose free space a test sets.
type fakeDisk struct {
	vfs.FS
	free atomic.Uint64
}

func (d *fakeDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.free.Load(), TotalBytes: 1 << 40}, nil
}

// A voter whose disk is below the reserve hands its leaderships to one that has space. If there is none, messages are
// refused until there is space again.
func TestVoterWithLowDiskHandsOverLeadership(t *testing.T) {
	t.Parallel()
	const reserve = 1 << 30
	drives := make(map[string]*fakeDisk)
	for _, name := range []string{"a", "b", "c"} {
		drives[name] = &fakeDisk{FS: vfs.Default}
		drives[name].free.Store(reserve)
	}
	r := startNodesWith(t, func(name string, cfg *commitlog.Config) { cfg.FS, cfg.ReserveBytes = drives[name], reserve }, "a", "b", "c")
	r.until("a", "want each to lead one", func(shard int, v Voters) bool { return v.Leader == string(rune('a'+shard)) })
	drives["a"].free.Store(reserve / 2)
	r.until("a", "want others to lead", func(_ int, v Voters) bool { return v.Leader == "b" || v.Leader == "c" })
	r.say("a", 5)
	require.NoError(t, r.all["a"].CheckHealth(), "it can still write")

	voter, reserves := r.all["b"].LeastDiskSpace(t.Context(), 0)
	require.Equal(t, "a", voter, "a follower's disk counts for backfills")
	require.InDelta(t, 0.5, reserves, 0)
	require.Equal(t, []string{"c"}, r.all["b"].othersAmong([]commitlog.Voter{{Name: "c"}}), "even without a vote")
	require.ElementsMatch(t, []string{"a", "c"}, r.all["b"].othersAmong(nil))

	for _, d := range drives {
		d.free.Store(reserve / 2)
	}
	refused := func() bool {
		room := r.rooms[0]
		result, err := r.all["a"].Shards()[0].AppendSync(t.Context(), &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "ann", Kind: event.KindMessage, Text: "hello", Key: "again"}})
		if errors.Is(err, shard.ErrUnavailable) {
			return false
		}
		require.NoError(t, err)
		require.True(t, result.Refusal == nil || result.Refusal.Code == coded.BacklogFull)
		return result.Refusal != nil
	}
	// An accepted message with the same key would remain a duplicate, so each attempt uses a new room.
	for !refused() {
		r.rooms[0] = newRoomIn(0)
		members := []event.Member{{User: "ann", Home: "us-east", Role: event.RoleOwner}}
		r.do("a", r.rooms[0], &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: r.rooms[0][:], By: "ann", Kind: event.ConvRoom, Members: logpb.FromMembers(members)}})
		require.True(t, retry.Sleep(r.ctx, 10*time.Millisecond), "messages are still accepted")
	}
	drives["b"].free.Store(2 * reserve)
	for refused() {
		require.True(t, retry.Sleep(r.ctx, 10*time.Millisecond), "messages are still refused")
	}
}

func newRoomIn(shard int) event.Conv {
	for {
		if room := event.NewRoom(); room.Shard(3) == shard {
			return room
		}
	}
}

// listenerWithoutDescriptors is a listener whose process temporarily has no file descriptors.
type listenerWithoutDescriptors struct {
	net.Listener
	left atomic.Int64
}

func (s *listenerWithoutDescriptors) Accept() (net.Conn, error) {
	if s.left.Add(-1) >= 0 {
		return nil, &net.OpError{Op: "accept", Err: syscall.EMFILE}
	}
	return s.Listener.Accept()
}

// The peer port accepts connections again after a lack of file descriptors.
func TestPeerPortAcceptsAgainAfterErrors(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	from := &listenerWithoutDescriptors{Listener: l}
	from.left.Store(5)
	p := newPort(from, Access{}, slog.New(slog.DiscardHandler))
	ended := make(chan struct{})
	go func() { defer close(ended); p.run() }()
	conn, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	_, err = conn.Write([]byte("PRI"))
	require.NoError(t, err)
	got, err := p.grpc.Accept()
	require.NoError(t, err)
	require.NoError(t, errors.Join(got.Close(), conn.Close(), l.Close()))
	<-ended
}

func TestDiskCountsAsLowBeforeItRefusesUploads(t *testing.T) {
	require.InDelta(t, 20, countReserves(2000, 100, 0), 0)
	require.InDelta(t, 21, countReserves(2100, 100, 2000), 0)
	require.InDelta(t, lowReserves, countReserves(2099, 100, 2000), 0)
	require.InDelta(t, 1, countReserves(100, 100, 2000), 0)
}
