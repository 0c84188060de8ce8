package limits

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// Clients that all connect at once sign in at the configured rate. Those that cannot wait at the node return when it is their
// turn.
func TestClientsSignInAtTheConfiguredRate(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const clients, perSecond = 10_000, 1000
		var (
			pace       ReconnectPace
			mu         sync.Mutex
			signIns    []time.Duration
			attempts   int
			connecting sync.WaitGroup
			start      = time.Now()
		)
		for range clients {
			connecting.Go(func() {
				for {
					wait := pace.WaitForSignIn(t.Context(), perSecond)
					mu.Lock()
					attempts++
					if wait == 0 {
						signIns = append(signIns, time.Since(start))
					}
					mu.Unlock()
					if wait == 0 {
						return
					}
					time.Sleep(wait) // virtual time
				}
			})
		}
		connecting.Wait()
		slices.Sort(signIns)
		require.Len(t, signIns, clients)
		for i := perSecond; i < clients; i++ {
			require.GreaterOrEqual(t, signIns[i]-signIns[i-perSecond], time.Second-2*idleCredit)
		}
		require.LessOrEqual(t, signIns[clients-1], clients/perSecond*time.Second+idleCredit)
		require.LessOrEqual(t, attempts, 2*clients, "each is refused once at most")
	})
}

// A single client, and a node without a limit, do not wait.
func TestSingleClientsSignInAtOnce(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var pace ReconnectPace
		start := time.Now()
		for _, perSecond := range []int{0, 1000} {
			for range 50 {
				require.Zero(t, pace.WaitForSignIn(t.Context(), perSecond))
			}
		}
		require.Zero(t, time.Since(start))
	})
}

// Clients of a stopping node reconnect one after the other, and none has to wait for long.
func TestDrainSpreadsReconnects(t *testing.T) {
	t.Parallel()
	const perSecond = 1000
	var last time.Duration
	for i := range 20_000 {
		at, retry := DrainSlot(i, perSecond)
		require.LessOrEqual(t, at, drainTimeout)
		require.GreaterOrEqual(t, retry, MinReconnectDelay)
		back := at + retry
		if i > 0 {
			require.Equal(t, time.Second/perSecond, back-last)
		}
		last = back
	}
}

// In a region without a majority, all nodes refuse all clients for a long time.
func TestRefusedClientsReturnAtABoundedRate(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const perSecond = 100
		c := &Outage{Since: time.Now()}
		require.Less(t, c.RetryDelay(perSecond), 2*MinReconnectDelay)
		time.Sleep(time.Hour) // virtual time
		require.InDelta(t, 1, c.RetryDelay(perSecond).Seconds(), 0.5)
		bySecond := make(map[time.Duration]int)
		for range 40 * perSecond {
			bySecond[c.RetryDelay(perSecond).Truncate(time.Second)]++
		}
		for at, clients := range bySecond {
			require.Less(t, clients, 2*perSecond, at)
			require.Less(t, at, 2*maxPacedDelay)
		}
	})
}
