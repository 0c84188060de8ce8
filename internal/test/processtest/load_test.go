package processtest

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/region/event"
)

// BenchmarkRooms measures a region in a separate process under load: 200 users in 20 rooms, texts of 256 bytes, ten
// receivers for each. Messages are due at a steady rate, regardless of earlier ones, and latency counts from that
// time. Run it with a number of messages, such as -benchtime 20000x.
func BenchmarkRooms(b *testing.B) {
	for _, nodes := range []int{1, 3} {
		for _, rate := range []int{500, 2_000, 10_000} {
			b.Run(fmt.Sprintf("nodes=%d/rate=%d", nodes, rate), func(b *testing.B) { benchmarkRooms(b, nodes, rate) })
		}
	}
}

const loadRooms, loadMembers = 20, 10

func benchmarkRooms(b *testing.B, nodes, rate int) {
	d := startDev(b, "--regions", "us-east", "--nodes", strconv.Itoa(nodes), "--wan", "false")
	l := &load{due: make([]time.Time, b.N), left: b.N * loadMembers, over: make(chan struct{})}
	rooms := make([]event.Conv, loadRooms)
	clients := make([]*client.Client, loadRooms*loadMembers)
	for i := range clients {
		clients[i] = l.connect(b, d, i)
	}
	for r := range rooms {
		var names []string
		for m := range loadMembers {
			names = append(names, fmt.Sprint("user", r*loadMembers+m))
		}
		room, err := clients[r*loadMembers].Create(b.Context(), wire.Create{Kind: event.ConvRoom, Name: "load", Members: names})
		require.NoError(b, err)
		rooms[r] = room.ID
	}
	pad := strings.Repeat(".", 245)
	start, before := time.Now(), processorTime(b, d.process.Process.Pid)
	b.ResetTimer()
	for i := range b.N {
		l.due[i] = start.Add(time.Duration(i) * time.Second / time.Duration(rate))
		<-time.After(time.Until(l.due[i])) // the rate is the purpose of the wait
		from := i % len(clients)
		err := clients[from].Post(wire.Send{Conv: rooms[from/loadMembers], Kind: event.KindMessage, Text: fmt.Sprintf("%010d %s", i, pad)}, nil)
		require.NoError(b, err)
	}
	<-l.over
	b.StopTimer()
	used := processorTime(b, d.process.Process.Pid) - before
	slices.Sort(l.took)
	b.ReportMetric(ms(l.took[len(l.took)/2]), "p50-ms")
	b.ReportMetric(ms(l.took[len(l.took)*99/100]), "p99-ms")
	b.ReportMetric(used.Seconds()/float64(len(l.took))*1e6, "cpu-s/million")
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// load has the messages in flight.
type load struct {
	due []time.Time

	mu   sync.Mutex
	took []time.Duration
	left int
	over chan struct{}
}

func (l *load) connect(b *testing.B, d *devProcess, i int) *client.Client {
	b.Helper()
	nodes := d.Regions[0].Nodes
	token, err := auth.Issue(auth.Key{Secret: d.secret}, fmt.Sprint("user", i), "", time.Now().Add(time.Hour))
	require.NoError(b, err)
	c, err := client.New(client.Config{
		URLs: []string{nodes[i%len(nodes)].URL}, Token: client.StaticToken(token), MaxWaiting: 1 << 16, Handlers: client.Handlers{Event: l.onEvent},
	})
	require.NoError(b, err)
	b.Cleanup(c.Close)
	_, err = c.Connected(b.Context())
	require.NoError(b, err)
	return c
}

func (l *load) onEvent(e *event.Event) {
	if e.Kind != event.KindMessage {
		return
	}
	now := time.Now()
	i, err := strconv.Atoi(e.Text[:10])
	if err != nil {
		return // not a message of the benchmark
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.took = append(l.took, now.Sub(l.due[i]))
	if l.left--; l.left == 0 {
		close(l.over)
	}
}

// processorTime returns the processor time of a process, as Linux counts it.
func processorTime(b testing.TB, pid int) time.Duration {
	b.Helper()
	programtest.Need(b, "Linux")
	data, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	require.NoError(b, err)
	fields := strings.Fields(string(data[strings.LastIndexByte(string(data), ')'):]))
	user, err := strconv.Atoi(fields[12])
	require.NoError(b, err)
	system, err := strconv.Atoi(fields[13])
	require.NoError(b, err)
	return time.Duration(user+system) * 10 * time.Millisecond
}
