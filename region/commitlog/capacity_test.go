package commitlog

import (
	"encoding/hex"
	"io"
	"math/rand/v2"
	"runtime"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// BenchmarkCapacity measures how many bytes items take on the disk and in the memory of a voter, including their
// rows, which are removed later. A text has 256 letters that compress to half of that, like prose.
func BenchmarkCapacity(b *testing.B) {
	const many = 50_000
	random := rand.NewChaCha8([32]byte{1})
	for _, c := range []struct {
		name string
		one  func(room event.Conv, i int) *logpb.Command
	}{
		{"message", func(room event.Conv, i int) *logpb.Command {
			text := make([]byte, 128)
			_, _ = random.Read(text) // never fails
			return say(room, "ann", strconv.Itoa(i), hex.EncodeToString(text))
		}},
		{"conversation", func(_ event.Conv, i int) *logpb.Command { // with two members
			id := event.NewRoom()
			return &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: id[:], By: "ann", Kind: event.ConvRoom, Name: "room " + strconv.Itoa(i), Members: logpb.FromMembers([]event.Member{
				{User: "ann", Home: "us-east", Role: event.RoleOwner}, {User: "ben", Home: "us-east", Role: event.RoleMember},
			})}}
		}},
		{"user", func(_ event.Conv, i int) *logpb.Command {
			return &logpb.Command{RegisterUser: &logpb.UserHome{User: "user" + strconv.Itoa(i), Home: "us-east"}}
		}},
	} {
		b.Run(c.name, func(b *testing.B) {
			shard, room := benchmarkShard(b)
			size := func() int64 {
				made, err := shard.Copy()
				require.NoError(b, err)
				n, err := io.Copy(io.Discard, made)
				require.NoError(b, err)
				require.NoError(b, made.Close())
				return n
			}
			heap := func() int64 {
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				return int64(m.HeapAlloc)
			}
			before, held := size(), heap()
			var answered sync.WaitGroup
			for i := range many {
				answered.Add(1)
				require.NoError(b, shard.Append(b.Context(), c.one(room, i), func(r state.Result, err error) {
					if err != nil || r.Refusal != nil {
						b.Errorf("%+v, %v", r, err)
					}
					answered.Done()
				}))
			}
			answered.Wait()
			b.ReportMetric(float64(size()-before)/many, "B/"+c.name)
			b.ReportMetric(float64(heap()-held)/many, "heap-B/"+c.name)
			b.ReportMetric(0, "ns/op")
		})
	}
}
