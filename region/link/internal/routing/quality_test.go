package routing

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo"
)

func TestLinkIsJudgedByItsRoundTrips(t *testing.T) {
	for name, test := range map[string]struct {
		roundTrips []int // in milliseconds, after one of 70
		want       []string
	}{
		"jitter":                {[]int{90, 140, 70, 150, 140, 150, 140, 150, 140, 70}, nil},
		"single stalls":         {append(append([]int{900, 70, 900}, slices.Repeat([]int{70}, 12)...), 900, 70), nil},
		"cut":                   {[]int{70, 9000, 70}, []string{slo.KindLinkDown}},
		"slow":                  {[]int{2000, 2000, 2000, 70}, []string{slo.KindLinkSlow}},
		"a little slow":         {slices.Repeat([]int{200}, 8), []string{slo.KindLinkSlow}},
		"slow, then two stalls": {[]int{2000, 2000, 2000, 70, 900, 70, 900, 70}, []string{slo.KindLinkSlow}},
		"flapping":              {slices.Repeat([]int{900, 70, 70}, 5), []string{slo.KindLinkFlapping}},
	} {
		var (
			q   quality
			got []string
		)
		now := time.Unix(1_800_000_000, 0)
		judge := func() {
			if kind, _ := q.judge(now); kind != "" {
				got = append(got, kind)
			}
		}
		for _, ms := range append([]int{70}, test.roundTrips...) {
			roundTrip := time.Duration(ms) * time.Millisecond
			now = now.Truncate(probeInterval).Add(probeInterval + roundTrip)
			judge()
			q.add(now, roundTrip)
			judge()
		}
		require.Equal(t, test.want, slices.Compact(got), name)
	}
}
