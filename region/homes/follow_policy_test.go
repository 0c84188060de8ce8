package homes

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// roamerWith returns a user of aa. Each text has a character for each day up to today: the first letter of the region
// through which they connected, or a dot. Their record has begun on the day before the first.
func roamerWith(today time.Time, day time.Duration, texts ...string) *logpb.Roamer {
	r := &logpb.Roaming{}
	for _, text := range texts {
		r.Since = today.Add(time.Duration(-len(text)) * day).UnixMilli()
		for i, letter := range text {
			if letter != '.' {
				region := string([]rune{letter, letter})
				r.Visits = append(r.Visits, &logpb.Visit{Region: region, Day: r.Since + int64(i+1)*day.Milliseconds()})
			}
		}
	}
	return &logpb.Roamer{User: "ann", Home: "aa", Roaming: r}
}

func TestHomeFollowsOnlyAUserWhoHasSettledElsewhere(t *testing.T) {
	for _, period := range []time.Duration{7 * 24 * time.Hour, 21 * time.Second} {
		day := Day(period)
		today := time.UnixMilli(20_000 * day.Milliseconds())
		policy := FollowPolicy{
			Home:   "aa",
			Period: period,
			Zones:  map[string][]string{"west": {"aa", "bb", "cc", "nn", "uu"}, "east": {"bb", "zz"}},
			RoundTrips: map[string]time.Duration{
				"bb": 70 * time.Millisecond, "cc": time.Second, "nn": 19 * time.Millisecond, "zz": time.Second,
			},
		}
		user := func(texts ...string) *logpb.Roamer { return roamerWith(today, day, texts...) }
		settled := func(change func(*logpb.Roamer)) *logpb.Roamer {
			x := user("bbbbbbbb")
			change(x)
			return x
		}
		arrived := func(daysAgo int) *logpb.Roamer {
			at := today.Add(-time.Duration(daysAgo) * day)
			return settled(func(x *logpb.Roamer) { x.Roaming.Arrived = at.UnixMilli() })
		}
		stays := func(to, why string) Verdict { return Verdict{To: to, Days: 7, Stays: why} }
		moves := Verdict{To: "bb", Days: 7}
		followed := func(x *logpb.Roamer, isEarlyReturn bool, formerHomes ...string) *logpb.Roamer {
			x.Roaming.Trail = &logpb.Trail{FormerHomes: formerHomes, IsEarlyReturn: isEarlyReturn}
			return x
		}
		tomorrow := today.Add(day).UTC().Format(time.RFC3339)
		var (
			rests     = stays("bb", "moved recently: stays until "+tomorrow)
			tooEarly  = Verdict{Stays: "has roamed for less than a period: stays until " + tomorrow}
			fourDays  = Verdict{Stays: "visits to bb count on 4 of the last 7 days, and a move takes 5"}
			noVisit   = Verdict{Stays: "no visit to another region in the last period"}
			alsoHome  = Verdict{Stays: "connected through several regions in the last period: aa, bb"}
			alsoThird = Verdict{Stays: "connected through several regions in the last period: bb, cc"}
		)
		for name, c := range map[string]struct {
			user  *logpb.Roamer
			clock time.Duration // how far it is ahead
			want  Verdict
		}{
			"every day":              {user: user("bbbbbbbb"), want: moves},
			"on working days":        {user: user("bbbbb..."), want: Verdict{To: "bb", Days: 5}},
			"for a day more":         {user: user("bbbbbbbbb"), want: Verdict{To: "bb", Days: 7, IsOverdue: true}},
			"at home before that":    {user: user("abbbbbbbb"), want: moves},
			"on four days and today": {user: user("bbbb...b"), want: fourDays},
			"a trip of a week":       {user: user("bbbbbbb"), want: tooEarly},
			"back at home today":     {user: user("bbbbbbba"), want: alsoHome},
			"at home on one day":     {user: user("babbbbbb"), want: alsoHome},
			"on two continents":      {user: user("bbbbbbbb", "...c...."), want: alsoThird},
			"only at home":           {user: user("aaaaaaaa"), want: noVisit},
			"never roamed":           {user: &logpb.Roamer{Home: "aa"}, want: noVisit},
			"a clock far ahead": {user: user("bbbbbbbb", "aaaa...."), clock: period, want: Verdict{
				Stays: "visits to bb count on 1 of the last 7 days, and a move takes 5",
			}},
			"a clock far behind": {user: user("bbbbbbbbbbaa"), clock: -3 * day, want: Verdict{
				Stays: "a visit is in the future, so a clock is wrong",
			}},
			"of another region": {
				user: settled(func(x *logpb.Roamer) { x.Home = "cc" }), want: Verdict{Stays: "their home isn't aa"},
			},
			"deactivated": {
				user: settled(func(x *logpb.Roamer) { x.IsDeactivated = true }), want: Verdict{Stays: "deactivated"},
			},
			"after a trip from Monday to Friday": {user: func() *logpb.Roamer {
				x := user("bbbbb...")
				x.Roaming.Since += day.Milliseconds() // they may have been at home on Monday morning
				return x
			}(), want: tooEarly},
			"diverted on three days": {user: settled(func(x *logpb.Roamer) {
				for _, v := range x.GetRoaming().GetVisits()[:3] {
					v.IsDiverted = true
				}
			}), want: fourDays},
			"with a diverted device on another continent": {user: settled(func(x *logpb.Roamer) {
				visit := &logpb.Visit{Region: "cc", Day: today.UnixMilli(), IsDiverted: true}
				x.Roaming.Visits = append(x.Roaming.Visits, visit)
			}), want: alsoThird},
			"exempt": {
				user: settled(func(x *logpb.Roamer) { x.IsExempt = true }), want: stays("bb", "exempt"),
			},
			"moving elsewhere": {
				user: settled(func(x *logpb.Roamer) { x.MovingTo = "cc" }),
				want: stays("bb", "another move is in progress"),
			},
			"an interrupted move": {user: settled(func(x *logpb.Roamer) { x.MovingTo = "bb" }), want: moves},
			"moved long ago":      {user: arrived(28), want: moves},
			"moved recently":      {user: arrived(27), want: rests},
			"an early return": {
				user: followed(arrived(27), false, "cc", "bb"), want: Verdict{To: "bb", Days: 7, IsEarlyReturn: true},
			},
			"a return after the rest": {user: followed(arrived(28), true, "bb"), want: moves},
			"a second early return":   {user: followed(arrived(27), true, "bb"), want: rests},
			"early to an older home":  {user: followed(arrived(27), false, "bb", "cc"), want: rests},
			"back out of the zone":    {user: followed(user("zzzzzzzz"), false, "zz", "bb"), want: stays("zz", "")},
			"onward out of the zone": {
				user: followed(user("zzzzzzzz"), false, "cc"), want: stays("zz", "would leave zone west"),
			},
			"next door":        {user: user("nnnnnnnn"), want: stays("nn", "would save less than 20 ms")},
			"unknown distance": {user: user("uuuuuuuu"), want: stays("uu", "the round trip to uu is unknown")},
			"outside the zone": {user: user("zzzzzzzz"), want: stays("zz", "would leave zone west")},
		} {
			require.Equal(t, c.want, policy.Decide(c.user, today.Add(day/2+c.clock)), "%s, in %s", name, period)
		}
	}
}

// The user always settles in another region as soon as they have moved.
func TestHomeMovesAtMostTwiceInARest(t *testing.T) {
	const day, regions = 24 * time.Hour, "abc"
	rapid.Check(t, func(t *rapid.T) {
		now, home, last := time.UnixMilli(20_000*day.Milliseconds()), "aa", &logpb.Roaming{}
		var moves []time.Time
		for range 20 {
			now = now.Add(time.Duration(rapid.IntRange(8, 16).Draw(t, "days")) * day)
			x := roamerWith(now, day, strings.Repeat(string(rapid.SampledFrom([]rune(regions)).Draw(t, "region")), 8))
			x.Home, x.Roaming.Arrived, x.Roaming.Trail = home, last.GetArrived(), last.GetTrail()
			far := map[string]time.Duration{"aa": time.Second, "bb": time.Second, "cc": time.Second}
			v := (&FollowPolicy{Home: home, Period: 7 * day, RoundTrips: far}).Decide(x, now)
			if !v.Moves() {
				continue
			}
			home, last = v.To, &logpb.Roaming{Arrived: now.UnixMilli(), Trail: trailAfter(x, v)}
			require.Less(t, len(last.GetTrail().GetFormerHomes()), len(regions))
			if len(moves) >= 2 {
				require.GreaterOrEqual(t, now.Sub(moves[len(moves)-2]), (state.RestDays+8)*day)
			}
			moves = append(moves, now)
		}
	})
}
