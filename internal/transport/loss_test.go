package transport

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestOnlySteadyLossIsReported(t *testing.T) {
	for name, c := range map[string]struct {
		lost      []int // of 200 segments in each second
		isOngoing bool
		percent   float64
	}{
		"steady":                   {[]int{0, 0, 0, 4, 4, 0, 8, 4, 4}, true, 2},
		"ended":                    {[]int{8, 8, 8, 8, 8, 0, 0, 0, 0}, false, 2.5},
		"a burst":                  {lost: []int{0, 100, 100, 0, 0}},
		"slight":                   {lost: []int{1, 1, 1, 1, 1, 1}},
		"needless retransmissions": {lost: []int{4, -4, 4, -4, 4, -4, 4, -4, 4}},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				var m LossMeter
				var ongoing []Loss
				for _, lost := range c.lost {
					ongoing = m.addSamples(map[string]lossSample{"lossy": {sent: 200, lost: lost}, "clean": {sent: 9000}})
					time.Sleep(time.Second) // virtual time
				}
				require.Equal(t, c.isOngoing, len(ongoing) > 0)

				if c.percent > 0 {
					require.Len(t, m.Recent(), 1)
					require.Equal(t, "lossy", m.Recent()[0].To)
					require.InDelta(t, c.percent, m.Recent()[0].Percent, 0.01)
					time.Sleep(lossMemory) // virtual time
				}
				require.Empty(t, m.Recent())
			})
		})
	}
}

func TestNotEveryRetransmissionIsALoss(t *testing.T) {
	for counters, want := range map[tcpCounters]int{
		{retransmitted: 5, bytesAcked: 1}:                             5,
		{retransmitted: 5, bytesAcked: 1, duplicates: 3}:              2,
		{retransmitted: 5, bytesAcked: 1, queueDelay: fullQueueDelay}: 0,
		{retransmitted: 5}: 0,
	} {
		_, lost := counters.lossSince(tcpCounters{})
		require.Equal(t, want, lost, "%+v", counters)
	}
}

func TestLossNearTheLimitRarelyBeginsAgain(t *testing.T) {
	for segments, most := range map[int]int{200: 10, 1000: 1, 70: 40, 20: 60} { // per second, and per hour
		var m LossMeter
		random := rand.New(rand.NewPCG(1, 2))
		begun, wasLossy := 0, false
		for range 3600 {
			s := lossSample{sent: segments}
			for range segments {
				if random.IntN(100) == 0 {
					s.lost++
				}
			}

			isLossy := len(m.addSamples(map[string]lossSample{"peer": s})) > 0
			if isLossy && !wasLossy {
				begun++
			}
			wasLossy = isLossy
		}
		require.LessOrEqual(t, begun, most, "%d segments a second", segments)
		require.Positive(t, begun)
	}
}
