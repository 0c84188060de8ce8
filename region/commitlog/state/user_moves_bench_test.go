package state

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// quiet is a test or benchmark without the log of the test's regions.
type quiet struct{ testing.TB }

func (quiet) Logf(string, ...any) {}

// written returns the bytes that all regions have written to their logs, and to their rows.
func (rs *testRegions) written() (entries, rows int) {
	for _, s := range rs.sites {
		for _, e := range s.log {
			entries += len(e)
		}
		rows += int(s.meta.GetBytes())
	}
	return entries, rows
}

// BenchmarkLargeRoom measures what changes of the home regions of a room's members cost, in a room of 3,000 members.
// The bytes are those that all regions write to their logs and to the rows for their readers.
func BenchmarkLargeRoom(b *testing.B) {
	const members = 3_000
	open := func(b *testing.B) (*testRegions, event.Conv, []string) {
		b.Helper()
		rs := newTestRegions(quiet{b}, "aa", "bb", "cc")
		b.Cleanup(rs.close)
		names := []string{"a0", "c0"}
		for i := range members - 2 {
			names = append(names, fmt.Sprint("a", i+1))
		}
		room, aa := event.KeyedRoom("a0", "large"), rs.at("aa")
		aa.do(&logpb.Command{CreateConversation: membership(room, "a0", names[:1_000]...)})
		for i := 1_000; i < len(names); i += 1_000 {
			aa.add(room, "a0", names[i:i+1_000]...)
		}
		rs.replicateAll(true)
		return rs, room, names
	}
	report := func(b *testing.B, rs *testRegions, steps int, do func()) {
		b.Helper()
		entries, rows := rs.written()
		b.ResetTimer()
		do()
		b.StopTimer()
		e, r := rs.written()
		b.ReportMetric(float64(e-entries)/float64(steps), "log-B/step")
		b.ReportMetric(float64(r-rows)/float64(steps), "row-B/step")
		b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(steps), "µs/step")
	}
	b.Run("all members move", func(b *testing.B) {
		for range b.N {
			rs, _, names := open(b)
			report(b, rs, members, func() {
				for _, user := range names {
					if user != "c0" {
						rs.move(user, "aa", "bb")
					}
				}
			})
		}
	})
	b.Run("only member of a region returns", func(b *testing.B) {
		for range b.N {
			rs, room, _ := open(b)
			aa, steps := rs.at("aa"), 100
			report(b, rs, steps, func() {
				for range steps {
					aa.remove(room, "a0", "c0")
					rs.replicateAll(true)
					aa.add(room, "a0", "c0")
					rs.replicateAll(true)
				}
			})
		}
	})
}

// BenchmarkMoveOfManyRooms measures the longest time that an entry of a move keeps other commands waiting, for a user
// with 400 rooms of 1,000 members.
func BenchmarkMoveOfManyRooms(b *testing.B) {
	for range b.N {
		rs := newTestRegions(quiet{b}, "aa", "bb")
		aa, bb := rs.at("aa"), rs.at("bb")
		names := []string{"a0"}
		for i := range 999 {
			names = append(names, fmt.Sprint("a", i+1))
		}
		aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}})
		var rooms []event.Conv
		for i := range 400 {
			rooms = append(rooms, event.KeyedRoom("a0", fmt.Sprint(i)))
			aa.do(&logpb.Command{CreateConversation: membership(rooms[i], "a0", names...)})
		}
		rs.replicateAll(true)
		slowest := map[string]time.Duration{}
		timed := func(what string, do func()) {
			start := time.Now()
			do()
			slowest[what] = max(slowest[what], time.Since(start))
		}
		replicate := func(what string) {
			for more := true; more; {
				timed(what, func() { more = bb.pull(aa, 1, true) })
			}
		}
		u := &logpb.UserHome{User: "a0", Home: "aa", NextHome: "bb", Moves: 1}
		for _, id := range rooms {
			timed("prepare", func() { aa.do(&logpb.Command{PrepareMove: &logpb.PrepareMove{UserHome: u, Convs: [][]byte{id[:]}}}) })
			replicate("replica")
		}
		timed("next-home", func() { aa.do(&logpb.Command{MoveUser: u}) })
		replicate("next-home-there")
		for more := true; more; {
			timed("backfill", func() { more = bb.fillOne(1_000) })
		}
		timed("home", func() { aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "bb", Moves: 2}}) })
		replicate("home-there")
		for what, took := range slowest {
			b.ReportMetric(float64(took.Microseconds())/1000, what+"-ms")
		}
		rs.close()
	}
}

// BenchmarkStandby measures what a standby costs: the bytes sent to it, and those that its state takes on disk. 1,000
// users are in 100 rooms of ten, with 100 random messages of 256 characters each.
func BenchmarkStandby(b *testing.B) {
	const rooms, messages = 100, 100
	for range b.N {
		rs := newTestRegions(quiet{b}, "aa", "bb")
		aa, bb, random := rs.at("aa"), rs.at("bb"), rand.New(rand.NewPCG(1, 1))
		say := func(from, n int) {
			for i := range rooms * n {
				id := event.KeyedRoom(fmt.Sprint("a", i%rooms), "large")
				text := make([]byte, 128)
				for k := range text {
					text[k] = byte(random.Uint32())
				}
				aa.do(&logpb.Command{PostEvent: &logpb.Event{Conv: id[:], From: fmt.Sprint("a", i%rooms), Key: fmt.Sprint("7b0f6c1e-", from, "-", i), Kind: event.KindMessage, Text: hex.EncodeToString(text)}})
			}
		}
		disk := func() float64 {
			require.NoError(b, bb.Flush())
			require.NoError(b, engine.Pebble(bb.DB).Compact(b.Context(), []byte{0}, []byte{0xff}, false))
			n, err := engine.Pebble(bb.DB).EstimateDiskUsage([]byte{0}, []byte{0xff})
			require.NoError(b, err)
			return float64(n)
		}
		sent := func() (n int) {
			for _, e := range bb.log {
				n += len(e)
			}
			return n
		}
		var users []string
		for i := range rooms {
			members := []string{fmt.Sprint("a", i)}
			for k := range 9 {
				members = append(members, fmt.Sprint("a", 1_000*(k+1)+i))
			}
			aa.do(&logpb.Command{CreateConversation: membership(event.KeyedRoom(members[0], "large"), members[0], members...)})
			users = append(users, members...)
		}
		rs.replicateAll(true)
		prepare := func() {
			for _, user := range users {
				aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: user, Home: "aa"}})
				aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: user, Home: "aa", NextHome: "bb", Moves: 1}})
			}
			rs.replicateAll(true)
		}
		before, used := sent(), disk()
		prepare()
		b.ReportMetric(float64(sent()-before)/float64(len(users)), "sent-B/user")
		b.ReportMetric((disk()-used)/float64(len(users)), "disk-B/user")
		before, used = sent(), disk()
		say(0, messages)
		rs.replicateAll(true)
		b.ReportMetric(float64(sent()-before)/float64(rooms*messages), "sent-B/message")
		b.ReportMetric((disk()-used)/float64(rooms*messages), "disk-B/message")
		rs.close()
	}
}
