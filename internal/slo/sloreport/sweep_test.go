package sloreport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSweepExaminesOnlyNearbyItems(t *testing.T) {
	const count = 1000
	items := [][2]int{{0, 10 * count}}
	for n := range count {
		items = append(items, [2]int{10 * n, 10*n + 5})
	}
	examined := 0
	s := newSweep(items, func(item [2]int) (start, end time.Time) {
		examined++
		return second(item[0]), second(item[1])
	})

	for n := 1; n < count; n++ {
		require.Equal(t, [][2]int{items[0], items[n], items[n+1]}, s.during(second(10*n-5), second(10*n)))
	}
	require.Less(t, examined, 20*count)
}
