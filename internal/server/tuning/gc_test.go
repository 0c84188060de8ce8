package tuning

import (
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestHeapGrowsByWhatACollectionScans(t *testing.T) {
	for name, test := range map[string]struct {
		live, scanned uint64
		want          int
	}{
		"at the start":     {0, 0, 400},
		"a small heap":     {8 << 20, 4 << 20, 200},
		"many connections": {8 << 30, 8 << 30, 100},
		"half caches":      {200 << 20, 100 << 20, 50},
		"mostly caches":    {400 << 20, 20 << 20, minGCPercent},
	} {
		require.Equal(t, test.want, gcPercent(test.live, test.scanned, minHeadroom), name)
	}
}

// The tuner reads the runtime's metrics by name, which the compiler does not check.
func TestBytesWithoutPointersAreNotDoubled(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	cache := make([]byte, 256<<20) // never touched, so it takes no memory
	runtime.GC()
	tuner := &gcTuner{percent: 100}
	tuner.adjust()
	require.Equal(t, minGCPercent, debug.SetGCPercent(100))
	runtime.KeepAlive(cache)
}

func TestHeadroomFollowsTheAllocationRate(t *testing.T) {
	require.EqualValues(t, minHeadroom, headroomFor(16<<20, time.Minute))
	require.EqualValues(t, 64<<20, headroomFor(16<<20, 2*time.Second))
	require.EqualValues(t, maxHeadroom, headroomFor(16<<20, 0))
}
