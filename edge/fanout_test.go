package edge

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// crowd is the number of users in the room of BenchmarkFanOut.
const crowd = 1_000

// BenchmarkFanOut measures the time from a row of the log until the last of 1,000 users has the event: with the
// server's own work only, and over real connections whose other ends are in the same process.
func BenchmarkFanOut(b *testing.B) {
	b.Run("sessions", func(b *testing.B) {
		f := newFanOut(b)
		for i := range crowd {
			f.openSession(counting{&f.missing}, auth.Identity{User: guest(i), Expires: time.Now().Add(time.Hour)})
		}
		f.run(b)
	})
	b.Run("sockets", func(b *testing.B) {
		f := newFanOut(b)
		const header = 4                                            // of a frame of 126 bytes to 64 KiB
		size := header + len(wire.AppendEvent(nil, f.event(1))) - 1 // without the sequence number
		var reading sync.WaitGroup
		for i := range crowd {
			p, _ := f.connect(guest(i))
			reading.Go(func() {
				buf := make([]byte, size+20)
				for seq := int64(1); ; seq++ {
					digits := len(strconv.AppendInt(buf[:0], seq, 10))
					if _, err := io.ReadFull(p.ws.NetConn(), buf[:size+digits]); err != nil {
						return // the connection was closed
					}
					f.missing.Done()
				}
			})
			b.Cleanup(func() { _ = p.ws.Close() })
		}
		f.run(b)
	})
}

// openSession opens a session without a connection, and waits for its welcome.
func (n *node) openSession(c sendqueue.Client, identity auth.Identity) *session {
	n.t.Helper()
	validity, err := n.server.tokens.Register(n.t.Context(), identity)
	require.NoError(n.t, err)
	hello := clientHello{identity: identity, validity: validity, hello: &wire.Hello{ID: 1}}
	s, err := n.server.openSession(c, entryPoint{}, hello)
	require.NoError(n.t, err)
	n.t.Cleanup(func() { n.server.closeSession(s) })
	<-s.ready
	return s
}

// counting is a client that counts the messages written to it.
type counting struct{ missing *sync.WaitGroup }

func (c counting) Write(batch []*sendqueue.Message) error {
	for _, m := range batch {
		if m.Text(); m.Event != nil {
			c.missing.Done()
		}
	}
	return nil
}

func (counting) CloseWith(int, string) {}

// fanOut is a node and a room with many users.
type fanOut struct {
	*node
	room    event.Conv
	missing sync.WaitGroup // users who do not have the event yet
}

func guest(i int) string { return fmt.Sprint("guest-", i) }

func newFanOut(b *testing.B) *fanOut {
	f := &fanOut{node: start(b, func(c *Config) { c.Heartbeat = time.Hour }), room: event.NewRoom()}
	for from := 0; from < crowd; from += wire.MaxUsers {
		m := &logpb.ConversationChange{Conv: f.room[:], By: guest(0), Kind: event.ConvRoom}
		for i := from; i < from+wire.MaxUsers; i++ {
			m.Members = append(m.Members, &logpb.Member{User: guest(i), Home: "us-east"})
		}
		cmd := &logpb.Command{AddMembers: m}
		if from == 0 {
			cmd = &logpb.Command{CreateConversation: m}
		}
		r, err := f.server.region.ShardOf(f.room).AppendSync(b.Context(), cmd)
		require.NoError(b, err)
		require.Nil(b, r.Refusal)
	}
	return f
}

// event returns an event of a separate log.
func (f *fanOut) event(n int) *event.Event {
	return &event.Event{
		Conv: f.room, Origin: "us-east.k3f9ab", Seq: uint64(n), Stamp: event.Stamp{TS: 1_790_000_000_000},
		From: guest(0), Key: "k", Kind: event.KindMessage, Text: strings.Repeat("x", 256),
	}
}

func (f *fanOut) run(b *testing.B) {
	shard := f.room.Shard(len(f.server.region.Shards()))
	b.ReportAllocs()
	n, before := 0, cpu(b)
	for b.Loop() {
		n++
		f.missing.Add(crowd)
		f.server.hub.Apply(shard, commitlog.Batch{Rows: []*state.Row{{Change: &state.EventAdded{Event: f.event(n)}}}})
		f.missing.Wait()
	}
	b.ReportMetric(float64(cpu(b)-before)/float64(n*crowd), "cpu-ns/client")
}

// cpu returns the processor time of the process. Unlike the elapsed time, it hardly depends on other processes.
func cpu(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
