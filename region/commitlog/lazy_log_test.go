package commitlog

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// A voter that was away receives large entries in requests of bounded size. Raft holds none of their data while they
// wait. The test is not parallel, because it writes all entries at once, which starves the leaders of other tests.
func TestReturningVoterGetsBoundedRequests(t *testing.T) {
	const messages = 300 // of 16 KiB each: several requests
	v := newVotersWith(t, func(_ string, cfg *Config) { cfg.TrailingEntries = 10_000 })
	v.stop("n3")
	var answered sync.WaitGroup
	message := func(i int) *logpb.Command { return say(v.conv, "ann", fmt.Sprint(i), strings.Repeat("x", 16<<10)) }
	leader, errs := v.leader(), make([]error, messages)
	for i := range messages {
		answered.Add(1)
		record := func(_ state.Result, err error) {
			errs[i] = err
			answered.Done()
		}
		if err := leader.Append(t.Context(), message(i), record); err != nil {
			record(state.Result{}, err)
		}
	}
	answered.Wait()
	for i, err := range errs {
		if err != nil { // a CPU-starved leader loses its lease
			v.do(message(i))
		}
	}
	v.largest.Store(0)
	first := v.last("n3") + 1
	n3 := v.start("n3")
	require.Equal(t, uint64(messages+1), v.lead("n3").LastRow())
	require.Greater(t, v.largest.Load(), int64(batchBytes/2))
	require.Less(t, v.largest.Load(), int64(batchBytes+2*maxEntryBytes))

	held := 0
	for i := first; i <= n3.LastEntry(); i++ {
		var l raft.Log
		require.NoError(t, n3.store.GetLog(i, &l))
		held += len(l.Data)
	}
	require.Less(t, held, batchBytes)
}

// refusing is a follower that fails after a number of requests.
type refusing struct {
	Transport
	left int
	got  []*raft.Log
}

func (r *refusing) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	if r.left--; r.left < 0 {
		return context.DeadlineExceeded
	}
	a.Success = true
	if len(r.got) > 0 && (q.PrevLogEntry != r.got[len(r.got)-1].Index || q.PrevLogTerm != r.got[len(r.got)-1].Term) {
		a.Success = false
	}
	r.got = append(r.got, q.Entries...)
	return nil
}

// If a follower fails during a split request, Raft continues after the part that the follower has accepted.
func TestSplitRequestKeepsItsProgress(t *testing.T) {
	t.Parallel()
	memory := raft.NewInmemStore()
	log := &lazyLog{logStore: struct {
		*raft.InmemStore
		raft.MonotonicLogStore
	}{memory, nil}}
	data := bytes.Repeat([]byte("x"), batchBytes)
	for i := uint64(1); i <= 5; i++ {
		require.NoError(t, log.StoreLog(&raft.Log{Index: i, Term: i, Data: data}))
	}
	request := func(from uint64) *raft.AppendEntriesRequest {
		q := &raft.AppendEntriesRequest{PrevLogEntry: from - 1, PrevLogTerm: from - 1}
		for i := from; i <= 5; i++ {
			l := &raft.Log{}
			require.NoError(t, log.GetLog(i, l))
			require.Empty(t, l.Data)
			q.Entries = append(q.Entries, l)
		}
		return q
	}
	to := &refusing{left: 2}
	over := &batchingTransport{to, log}
	q, a := request(1), &raft.AppendEntriesResponse{}
	require.NoError(t, over.AppendEntries("b", "b", q, a))
	require.True(t, a.Success)
	require.Len(t, q.Entries, 2)
	require.Error(t, over.AppendEntries("b", "b", request(3), a))
	to.left = 3
	q = request(3)
	require.NoError(t, over.AppendEntries("b", "b", q, a))
	require.True(t, a.Success)
	require.Len(t, q.Entries, 3)
	require.Len(t, to.got, 5)
	for i, l := range to.got {
		require.Equal(t, uint64(i)+1, l.Index)
		require.Len(t, l.Data, batchBytes)
	}
}

// A new leader's first request has no entries, and may be sent after its first entry was committed. A former leader can
// have another entry in that place.
func TestRequestCommitsNothingBeyondItsEntries(t *testing.T) {
	t.Parallel()
	part, err := new(batchingTransport).next(&raft.AppendEntriesRequest{PrevLogEntry: 7, LeaderCommitIndex: 8}, 0)
	require.NoError(t, err)
	require.EqualValues(t, 7, part.LeaderCommitIndex)
}
