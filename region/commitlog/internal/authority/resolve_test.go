package authority

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// parse reads decisions about one right, of the form "region author +user" or "region author -user". Each region has
// seen its own earlier ones, and all before the latest "heal". All users have the right at first, unless their first
// decision grants it. The author "op" needs no right, and the others are as senior as their names are early.
func parse(steps ...string) (decisions []*logpb.Decision) {
	heads, shared := make(map[string]uint64), []*logpb.Pos{{Origin: "start", Seq: 1}}
	for i, step := range steps {
		if step == "heal" {
			for region, seq := range heads {
				shared = append(shared, &logpb.Pos{Origin: region, Seq: seq})
			}
			continue
		}
		words := strings.Fields(step)
		region, isGrant := words[0], words[2][0] == '+'
		heads[region]++
		decisions = append(decisions, &logpb.Decision{
			Origin: region, Seq: heads[region], Ts: int64(i + 1),
			Seen:    append(slices.Clone(shared), &logpb.Pos{Origin: region, Seq: heads[region] - 1}),
			Basis:   &logpb.Basis{User: words[1], Row: heads[region], SkipsSpareGrants: true},
			Changes: []*logpb.RightChange{{User: words[2][1:], IsGrant: isGrant, WasHeld: !isGrant}},
		})
	}
	return decisions
}

func needsAuthor(d *logpb.Decision, _ *logpb.RightChange) ([]Right, bool) {
	if author := d.GetBasis().GetUser(); author != "op" {
		return []Right{{User: author}}, false
	}
	return nil, false
}

func TestRestrictionsWin(t *testing.T) {
	for name, c := range map[string]struct {
		steps []string
		want  string
	}{
		"over a later grant":            {[]string{"aa op -ann", "bb op -ann", "bb op +ann"}, "-ann"},
		"not over one that has seen it": {[]string{"aa op -ann", "heal", "bb op +ann"}, "+ann"},
		"over their subject's decisions": {
			[]string{"bb ann +cid", "aa op -ann", "bb ann -ben"}, "-ann +ben -cid",
		},
		"not over those that they have seen": {[]string{"bb ann +cid", "heal", "aa op -ann"}, "-ann +cid"},
		"even if they are lifted":            {[]string{"aa op -ann", "aa op +ann", "bb ann +cid"}, "+ann -cid"},
		"over what depends on those": {
			[]string{"aa op -ann", "bb ann +cid", "bb cid +dan", "bb dan -ben"}, "-ann +ben -cid -dan",
		},
		"not over what has a valid grant too": {
			[]string{"aa op -ann", "bb ann +cid", "bb op +cid", "bb cid +dan"}, "-ann +cid +dan",
		},
		"unless they are void": {[]string{"aa op -ann", "bb ann -ben", "cc ben +cid"}, "-ann +ben +cid"},
		"the senior of two":    {[]string{"bb ben -ann", "aa ann -ben"}, "+ann -ben"},
		"the senior of three":  {[]string{"cc cid -ann", "bb ben -cid", "aa ann -ben"}, "+ann -ben +cid"},
		"an accomplice doesn't help the junior": {
			[]string{"bb ben +abe", "bb abe -ann", "aa ann -ben"}, "-abe +ann -ben",
		},
		"a repeated grant makes no circle": {
			[]string{"aa op +eve", "heal", "bb ben +eve", "bb eve -ann", "aa ann -ben"}, "-ann +ben +eve",
		},
		"seniority doesn't help outside a circle": {
			[]string{"aa ann -eve", "bb ben -cid", "cc cid -ben", "bb ben -ann"}, "-ann +ben -cid +eve",
		},
	} {
		t.Run(name, func(t *testing.T) {
			decisions := parse(c.steps...)
			for range 2 {
				l := NewLedger(decisions)
				l.SkipsSpareGrants = true
				l.Resolve(needsAuthor)
				for _, want := range strings.Fields(c.want) {
					isHeld, _ := l.Holds(Right{User: want[1:]})
					require.Equal(t, want[0] == '+', isHeld, want)
				}
				require.Empty(t, l.Resolve(needsAuthor), "the verdicts are stable")
				slices.Reverse(decisions)
			}
		})
	}
}

func TestEarlierDecisionsKeepTheirVerdictsInALaterVersion(t *testing.T) {
	decisions := parse("aa op +eve", "heal", "bb ben +eve", "bb eve -ann", "aa ann -ben")
	for _, d := range decisions {
		d.Basis.SkipsSpareGrants = false
	}
	require.NotEmpty(t, NewLedger(decisions).Resolve(needsAuthor))
	upgraded := NewLedger(decisions)
	upgraded.SkipsSpareGrants = true
	require.Empty(t, upgraded.Resolve(needsAuthor))
}

// BenchmarkResolve judges a room that 10,000 users have joined, with a conflict at its end.
func BenchmarkResolve(b *testing.B) {
	var steps []string
	for i := range 10_000 {
		steps = append(steps, fmt.Sprintf("aa user%d +user%d", i/10, i+1))
	}
	decisions := parse(append(steps, "heal", "aa user1 -user2", "bb user2 -user1")...)
	b.ReportAllocs()
	for b.Loop() {
		NewLedger(decisions).Resolve(needsAuthor)
	}
}
