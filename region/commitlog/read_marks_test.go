package commitlog

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestReadMarksShareAnEntryAndDelayNoMessage(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		l := open(t, t.TempDir(), 1)
		id := room(t, l)
		leader := shardOf(t, l, id)
		commit := func(commands ...*logpb.Command) (entries uint64, took time.Duration) {
			before, start := leader.shard.raft.LastIndex(), time.Now()
			results := make(chan error, len(commands))
			for _, cmd := range commands {
				require.NoError(t, leader.Append(t.Context(), cmd, func(_ state.Result, err error) { results <- err }))
				synctest.Wait()
			}
			for range commands {
				require.NoError(t, <-results)
			}
			return leader.shard.raft.LastIndex() - before, time.Since(start)
		}
		one := &logpb.Command{ReadMark: &logpb.ReadMark{Conv: id[:], User: "ann"}}
		several := &logpb.Command{ReadMarks: []*logpb.ReadMark{one.GetReadMark()}}

		entries, took := commit(one, several, one)
		require.EqualValues(t, 1, entries)
		require.Equal(t, markWait, took)

		entries, took = commit(several, say(id, "ann", "key", "hello"))
		require.EqualValues(t, 1, entries)
		require.Zero(t, took)
	})
}
