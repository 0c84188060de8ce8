package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// leader writes commands into a log that all leaders share. It confirms `left` of them, writes one more without an
// answer, and then refuses.
type leader struct {
	shard.Client
	log  *written
	left int
}

type written struct {
	mu   sync.Mutex
	keys []string
}

func (l *leader) Append(_ context.Context, cmd *logpb.Command, onResult commitlog.ResultFunc) error {
	l.log.mu.Lock()
	defer l.log.mu.Unlock()
	if l.left < 0 {
		return &commitlog.NotLeader{}
	}
	key := cmd.GetPostEvent().GetKey()
	known := false
	for _, k := range l.log.keys {
		known = known || k == key
	}
	if !known {
		l.log.keys = append(l.log.keys, key)
	}
	l.left--
	if l.left < 0 {
		go onResult(state.Result{}, errUnreachable)
		return nil
	}
	onResult(state.Result{Dup: known}, nil)
	return nil
}

// finder is a leaderFinder that knows the leader that it found last, until that is lost.
type finder struct {
	find func(context.Context) (shard.Client, error)

	mu    sync.Mutex
	known shard.Client
}

func (f *finder) knownLeader() shard.Client {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.known
}

func (f *finder) setKnown(leader shard.Client) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.known = leader
}

func (f *finder) findInTime(ctx context.Context) (shard.Client, error) {
	leader, err := f.find(ctx)
	f.setKnown(leader)
	return leader, err
}

func (f *finder) forgetLeader(shard.Client) { f.setKnown(nil) }

// Commands are written and answered in order, once each, however often the leader is lost.
func TestQueuedCommandsAreAnsweredOnceAcrossLeaderChanges(t *testing.T) {
	const count = 500
	log := &written{}
	left := 0
	q := newAppendQueue(&finder{find: func(context.Context) (shard.Client, error) {
		left = (left + 7) % 31
		return &leader{log: log, left: left}, nil
	}})
	var want, got []string
	var mu sync.Mutex
	var answered sync.WaitGroup
	for i := range count {
		key := fmt.Sprint("key-", i)
		want = append(want, key)
		answered.Add(1)
		require.NoError(t, q.append(t.Context(), &logpb.Command{PostEvent: &logpb.Event{Key: key}}, func(_ state.Result, err error) {
			defer answered.Done()
			mu.Lock()
			defer mu.Unlock()
			got = append(got, key)
			if err != nil {
				t.Errorf("%s: %v", key, err)
			}
		}))
	}
	answered.Wait()
	require.Equal(t, want, log.keys)
	require.Equal(t, want, got)
}

// If there is no leader, all commands fail.
func TestQueuedCommandsFailWithoutLeader(t *testing.T) {
	errNoLeader := errors.Join(shard.ErrUnavailable)
	q := newAppendQueue(&finder{find: func(context.Context) (shard.Client, error) { return nil, errNoLeader }})
	results := make(chan error)
	for range 3 {
		require.NoError(t, q.append(t.Context(), &logpb.Command{}, func(_ state.Result, err error) { results <- err }))
	}
	for range 3 {
		require.ErrorIs(t, <-results, shard.ErrUnavailable)
	}
}

// delayedLeader is a leader whose answers a test controls.
type delayedLeader struct {
	shard.Client
	held chan commitlog.ResultFunc
}

func (h *delayedLeader) Append(_ context.Context, _ *logpb.Command, onResult commitlog.ResultFunc) error {
	h.held <- onResult
	return nil
}

// largest returns a command of the maximum size.
func largest() *logpb.Command {
	return &logpb.Command{PostEvent: &logpb.Event{Text: strings.Repeat("x", event.MaxText), Data: make([]byte, event.MaxData)}}
}

func TestCommandsWithoutLeaderTakeBoundedMemory(t *testing.T) {
	const bound = 64 << 20
	elected := make(chan shard.Client)
	q := newAppendQueue(&finder{find: func(context.Context) (shard.Client, error) { return <-elected, nil }})
	command := largest()
	var answered []int // accessed by one goroutine after the other
	var all sync.WaitGroup
	taken := 0
	for {
		n := taken
		all.Add(1)
		err := q.append(t.Context(), command, func(_ state.Result, err error) {
			defer all.Done()
			if err == nil {
				answered = append(answered, n)
			}
		})
		if err != nil {
			all.Done()
			require.ErrorIs(t, err, shard.ErrUnavailable, "clients know it as unavailable, and send it again")
			break
		}
		taken++
		require.Less(t, taken*command.SizeVT(), bound)
	}
	require.Greater(t, taken, 100)
	elected <- &leader{log: &written{}, left: 1 << 20}
	all.Wait()
	require.Len(t, answered, taken)
	require.IsIncreasing(t, answered)
}

// If the queue is full, callers wait for a leader that answers. When it is lost, they get an error, and the queued
// commands go to the next leader.
func TestFullQueueWaitsOnlyForLeader(t *testing.T) {
	first := &delayedLeader{held: make(chan commitlog.ResultFunc, 1<<16)}
	elected := make(chan shard.Client, 1)
	elected <- first
	q := newAppendQueue(&finder{find: func(context.Context) (shard.Client, error) { return <-elected, nil }})
	command := largest()
	count := maxQueueBytes / (command.SizeVT() + commandOverhead)
	answers := make(chan error, count+1)
	appendOne := func() error {
		return q.append(t.Context(), command, func(_ state.Result, err error) { answers <- err })
	}
	for range count {
		require.NoError(t, appendOne())
	}
	onResult := <-first.held // the queue has a leader now, so append waits
	appended := make(chan error)
	go func() { appended <- appendOne() }()
	onResult(state.Result{}, nil)
	require.NoError(t, <-appended)

	held := make([]commitlog.ResultFunc, count)
	for i := range held {
		held[i] = <-first.held
	}
	go func() { appended <- appendOne() }()
	for _, fail := range held {
		fail(state.Result{}, &commitlog.NotLeader{})
	}
	require.ErrorIs(t, <-appended, errQueueFull)
	elected <- &leader{log: &written{}, left: 1 << 20}
	for range count + 1 {
		require.NoError(t, <-answers)
	}
}

// provenQueue returns a queue whose leader has answered a command, and a channel for later leaders. It needs a bubble.
func provenQueue(t *testing.T, first *delayedLeader) (*appendQueue, *finder, chan<- shard.Client) {
	t.Helper()
	elected := make(chan shard.Client, 1)
	elected <- first
	leaders := &finder{find: func(context.Context) (shard.Client, error) { return <-elected, nil }}
	q := newAppendQueue(leaders)
	require.NoError(t, q.append(t.Context(), &logpb.Command{}, func(state.Result, error) {}))
	(<-first.held)(state.Result{}, nil)
	synctest.Wait()
	return q, leaders, elected
}

// A caller sends its own command to a leader that keeps up, but never waits for one that does not.
func TestCallerSendsItsCommandUnlessThereIsABacklog(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const direct = maxDirectBytes / commandOverhead
		slow := &delayedLeader{held: make(chan commitlog.ResultFunc, direct)} // blocks when it has that many
		q, _, _ := provenQueue(t, slow)
		var answered []int
		for i := range 2 * direct {
			onResult := func(state.Result, error) { answered = append(answered, i) }
			require.NoError(t, q.append(t.Context(), &logpb.Command{}, onResult))
			require.Len(t, slow.held, min(i+1, direct))
		}
		for range 2 * direct {
			(<-slow.held)(state.Result{}, nil)
		}
		require.Len(t, answered, 2*direct)
		require.IsIncreasing(t, answered)
	})
}

// A command that its caller has sent goes to the next leader too, before later ones.
func TestDirectCommandIsResentInOrder(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		first := &delayedLeader{held: make(chan commitlog.ResultFunc, 1)}
		q, _, elected := provenQueue(t, first)
		post := func(key string) {
			command := &logpb.Command{PostEvent: &logpb.Event{Key: key}}
			require.NoError(t, q.append(t.Context(), command, func(state.Result, error) {}))
		}
		post("one")
		(<-first.held)(state.Result{}, errUnreachable)
		post("two")
		log := &written{}
		elected <- &leader{log: log, left: 10}
		synctest.Wait()
		require.Equal(t, []string{"one", "two"}, log.keys)
		require.Empty(t, first.held)
	})
}

// An idle queue does not send to a former leader, which may hang.
func TestIdleQueueFollowsTheKnownLeader(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		first := &delayedLeader{held: make(chan commitlog.ResultFunc, 1)}
		q, leaders, elected := provenQueue(t, first)
		leaders.setKnown(nil)
		elected <- &leader{log: &written{}, left: 10}
		results := make(chan error, 1)
		require.NoError(t, q.append(t.Context(), &logpb.Command{}, func(_ state.Result, err error) { results <- err }))
		require.NoError(t, <-results)
		require.Empty(t, first.held)
	})
}
