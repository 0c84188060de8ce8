package sloreport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestSpansBehaveLikeSetsOfSeconds(t *testing.T) {
	const seconds = 30
	draw := func(t *rapid.T) (all []span, has [seconds]bool) {
		for range rapid.IntRange(0, 5).Draw(t, "spans") {
			start, end := rapid.IntRange(0, seconds).Draw(t, "start"), rapid.IntRange(0, seconds).Draw(t, "end")
			all = append(all, span{second(start), second(end)})
			for s := start; s < end; s++ {
				has[s] = true
			}
		}
		return all, has
	}

	rapid.Check(t, func(t *rapid.T) {
		a, inA := draw(t)
		b, inB := draw(t)
		var want []span
		for s := 5; s < 25; s++ {
			if inA[s] && !inB[s] {
				want = append(want, span{second(s), second(s + 1)})
			}
		}

		got := union(a...).subtract(union(b...)).within(span{second(5), second(25)})
		require.Equal(t, union(want...), got)
		require.Equal(t, time.Duration(len(want))*time.Second, got.length())
	})
}
