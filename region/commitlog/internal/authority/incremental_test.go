package authority

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

var users = []string{"ann", "ben", "cid", "dan", "eve", "fay"}

// randomHistory returns decisions of three regions that rarely hear of each other. Some commands have several.
// Some decisions name an earlier one as inherited.
func randomHistory(r *rand.Rand) (decisions []*logpb.Decision) {
	var heads [3]event.Cursor
	var clocks [3]int64
	some := users[:3+r.IntN(4)]
	for row := range uint64(4 + r.IntN(20)) {
		i, from := r.IntN(3), r.IntN(12)
		if from < 3 {
			heads[i], clocks[i] = heads[i].Max(heads[from]), max(clocks[i], clocks[from])
		}
		origin, author := fmt.Sprint("region", i), append(slices.Clone(some), "op")[r.IntN(len(some)+1)]
		for range 1 + r.IntN(4)/3 {
			clocks[i] += 1 + r.Int64N(3)
			d := &logpb.Decision{
				Origin: origin, Seq: heads[i].Get(origin) + 1, Ts: clocks[i], IsUndo: r.IntN(10) == 0,
				Seen: logpb.FromCursor(heads[i].With("start", 1)), Basis: &logpb.Basis{User: author, Row: row + 1},
			}
			d.Basis.SkipsSpareGrants = row%4 > 0
			for _, k := range r.Perm(len(some))[:1+r.IntN(4)/3] {
				x := &logpb.RightChange{User: some[k], IsGrant: r.IntN(2) == 0, WasHeld: r.IntN(2) == 0}
				d.Changes = append(d.Changes, x)
			}
			if k := r.IntN(3*len(decisions) + 1); k < len(decisions) {
				cause := decisions[k]
				d.Basis.Inherited = []*logpb.Inheritance{{
					Origin: cause.GetOrigin(),
					Basis:  &logpb.Basis{User: cause.GetBasis().GetUser(), Row: cause.GetBasis().GetRow()},
					Taken:  &logpb.RightChange{User: cause.GetChanges()[0].GetUser()},
				}}
			}
			decisions, heads[i] = append(decisions, d), heads[i].With(origin, d.GetSeq())
		}
	}
	return decisions
}

func TestAddedDecisionsGetTheVerdictsOfAFreshLedger(t *testing.T) {
	describe := func(l *Ledger, flipped []*Change) (facts []any) {
		for _, c := range flipped {
			facts = append(facts, c.place, c.GetUser(), c.GetIsVoid())
		}
		for _, user := range users {
			right := Right{User: user}
			isHeld, _ := l.Holds(right)
			require.Equal(t, l.holds(right, isValid), isHeld)
			for _, c := range []*Change{l.Restriction(right), l.Last(right)} {
				if facts = append(facts, isHeld); c != nil {
					facts = append(facts, c.place)
				}
			}
		}
		return facts
	}
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		decisions := randomHistory(r)
		if seed%2 == 0 {
			r.Shuffle(len(decisions), func(i, j int) { decisions[i], decisions[j] = decisions[j], decisions[i] })
		}
		kept := NewLedger(nil)
		kept.HeedsInheritance = seed%3 > 0
		kept.SkipsSpareGrants = seed%3 > 1
		kept.Resolve(needsAuthor)
		var copies []*logpb.Decision
		for _, d := range decisions {
			copies = append(copies, proto.CloneOf(d))
			if require.True(t, kept.Add(d)); r.IntN(4) > 0 {
				fresh := NewLedger(copies)
				fresh.HeedsInheritance = kept.HeedsInheritance
				fresh.SkipsSpareGrants = kept.SkipsSpareGrants
				want, have := describe(fresh, fresh.Resolve(needsAuthor)), describe(kept, kept.Resolve(needsAuthor))
				require.True(t, slices.Equal(want, have), "seed %d: want %v, have %v", seed, want, have)
			}
		}
	}
}

func TestLedgerJudgesEachAddedDecisionOnce(t *testing.T) {
	for name, conflict := range map[string][]string{
		"after a removal": {"aa ann -eve"},
		"after a circle":  {"aa ann -eve", "bb eve -ann"},
	} {
		t.Run(name, func(t *testing.T) {
			steps := append([]string{"aa op +ann", "aa ann +eve", "heal"}, conflict...)
			for i := range 50 {
				steps = append(steps, fmt.Sprint("aa ann +friend", i), fmt.Sprint("bb eve +spammer", i))
			}
			decisions, judged := parse(steps...), 0
			needs := func(d *logpb.Decision, c *logpb.RightChange) ([]Right, bool) {
				judged++
				return needsAuthor(d, c)
			}
			l := NewLedger(decisions[:len(decisions)-100])
			l.Resolve(needs)
			judged = 0
			for _, d := range decisions[len(decisions)-100:] {
				require.True(t, l.Add(d))
				l.Resolve(needs)
				require.Equal(t, d.GetOrigin() == "bb", d.GetChanges()[0].GetIsVoid())
			}
			require.Equal(t, 100, judged)
		})
	}
}
