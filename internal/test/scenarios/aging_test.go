package scenarios

import (
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/event"
)

// A node gets one message a minute for 40 days, which is longer than it keeps rows and measurements. Nothing is deleted,
// because a purge would also clean up whatever has piled up in Pebble.
//
// Even in virtual time, the node's timers take a minute of CPU time per day. Its clock therefore skips most of each
// minute, except in the hours that are measured. Chores that follow a timer run 120 times less often meanwhile.
func TestNodeCostsTheSameAfter40Days(t *testing.T) {
	slowtest.Mark(t, "check-aging")
	defer func(rate int) { runtime.MemProfileRate = rate }(runtime.MemProfileRate)
	runtime.MemProfileRate = 8 << 10
	knob.TailRows.Turn(2_000) // so that this cache is full on day 2
	defer knob.TailRows.Turn(0)

	// The segments are as large as in production, because each one keeps a buffer until Raft truncates its log.
	cfg := worldtest.Config{Regions: []string{"aa"}, Shards: 1, SegmentBytes: 16 << 20}
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		team := newQuietTeam(t, w)
		day2 := team.measureDay(2)
		day10 := team.measureDay(10)
		day10.requireCloseTo(t, day2)
		team.measureDay(40).requireCloseTo(t, day10)
	})
}

// quietTeam is a room in which ann stays connected and writes, ben reconnects every hour and reads, and cat is away.
type quietTeam struct {
	t       *testing.T
	world   *worldtest.World
	room    event.Conv
	ann     *client.Client
	minutes int
}

func newQuietTeam(t *testing.T, w *worldtest.World) *quietTeam {
	aa := w.Region("aa")
	users := []*worldtest.User{aa.SignIn("ann"), aa.SignIn("ben"), aa.SignIn("cat")}
	q := &quietTeam{t: t, world: w, room: users[0].CreateRoom("tea", users[1:]...)}
	for _, u := range users {
		u.Close()
	}

	q.ann = q.connect("ann")
	t.Cleanup(func() { q.ann.Close() })
	return q
}

// connect returns a client that, unlike a worldtest.User, doesn't keep what it receives.
func (q *quietTeam) connect(user string) *client.Client {
	w := q.world
	c, err := client.New(client.Config{URLs: w.Region("aa").URLs(), Token: client.StaticToken(w.Token(user, "aa")), Dial: w.Dial})
	require.NoError(q.t, err)
	return c
}

// chatForAnHour sends 60 messages. The node's clock skips a part of each minute.
func (q *quietTeam) chatForAnHour(skipped time.Duration) {
	ben := q.connect("ben")
	defer ben.Close()
	_, err := ben.History(q.t.Context(), wire.History{Conv: q.room, Limit: 50})
	require.NoError(q.t, err)

	for range 60 {
		q.minutes++
		send := wire.Send{Conv: q.room, Kind: event.KindMessage, Text: fmt.Sprint("It is minute ", q.minutes)}
		sent, err := q.ann.Send(q.t.Context(), send)
		require.NoError(q.t, err)
		if q.minutes%10 == 0 {
			require.NoError(q.t, ben.Mark(q.room, event.Cursor{{Origin: sent.ID.Origin, Seq: sent.ID.Seq}}))
		}

		time.Sleep(time.Minute - skipped) // virtual time
		q.world.Region("aa").Nodes[0].Clock.Skip(skipped)
	}
}

// measureDay chats until a day ends, and measures its last hour.
func (q *quietTeam) measureDay(day int) footprint {
	for q.minutes < (day*24-1)*60 {
		q.chatForAnHour(time.Minute - time.Second/2)
	}

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	q.chatForAnHour(0)
	runtime.ReadMemStats(&after)
	time.Sleep(time.Second) // virtual time

	f := footprint{
		day:            day,
		goroutines:     float64(runtime.NumGoroutine()),
		allocations:    float64(after.Mallocs - before.Mallocs),
		allocatedBytes: float64(after.TotalAlloc - before.TotalAlloc),
		heapByFunction: heapWithoutData(),
	}
	for _, bytes := range f.heapByFunction {
		f.heap += bytes
	}
	q.t.Logf("day %d: heap of %.1f MB, %.0f goroutines, %.0f allocations and %.0f MB per hour",
		day, f.heap/1e6, f.goroutines, f.allocations, f.allocatedBytes/1e6)
	return f
}

// footprint is what the process has allocated in an hour, and what it holds afterward.
type footprint struct {
	day                         int
	allocations, allocatedBytes float64
	heap, goroutines            float64
	heapByFunction              map[string]float64
}

// requireCloseTo ends the test if anything has grown by more than 20%.
func (f footprint) requireCloseTo(t *testing.T, earlier footprint) {
	t.Helper()
	for function, bytes := range f.heapByFunction {
		if growth := bytes - earlier.heapByFunction[function]; growth > earlier.heap/50 {
			t.Logf("%.0f KB more heap than on day %d: %s", growth/1e3, earlier.day, function)
		}
	}

	const limit = 1.2
	assert.LessOrEqual(t, f.heap/earlier.heap, limit, "heap")
	assert.LessOrEqual(t, f.goroutines/earlier.goroutines, limit, "goroutines")
	assert.LessOrEqual(t, f.allocations/earlier.allocations, limit, "allocations")
	assert.LessOrEqual(t, f.allocatedBytes/earlier.allocatedBytes, limit, "allocated bytes")
	require.False(t, t.Failed(), "day %d costs more than day %d", f.day, earlier.day)
}

// heapWithoutData estimates the live heap by the function that allocated it. It leaves out Pebble's memtables and block
// cache, which fill with data up to their fixed sizes.
func heapWithoutData() map[string]float64 {
	for range 3 { // pools and the profile lag behind
		runtime.GC()
	}
	var records []runtime.MemProfileRecord
	n, ok := runtime.MemProfile(nil, false)
	for !ok {
		records = make([]runtime.MemProfileRecord, n+100)
		n, ok = runtime.MemProfile(records, false)
	}

	heap := make(map[string]float64)
	for _, r := range records[:n] {
		function := allocatorOf(r.Stack())
		if strings.Contains(function, "pebble/v2/internal/manual.") || strings.Contains(function, "pebble/v2/internal/cache.") {
			continue
		}
		size := float64(r.InUseBytes() / r.InUseObjects())
		sampledShare := 1 - math.Exp(-size/float64(runtime.MemProfileRate))
		heap[function] += float64(r.InUseBytes()) / sampledShare
	}
	return heap
}

// allocatorOf returns the innermost function of a stack that isn't in the standard library.
func allocatorOf(stack []uintptr) string {
	frames := runtime.CallersFrames(stack)
	for {
		frame, more := frames.Next()
		host, _, hasPath := strings.Cut(frame.Function, "/")
		if !more || (hasPath && strings.Contains(host, ".")) {
			return frame.Function
		}
	}
}
