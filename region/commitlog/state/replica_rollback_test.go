package state

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestOnlyAPositionFromTheLogsOwnPastIsAccepted(t *testing.T) {
	const ms = 1 << tenureRandomBits
	const first, lost, second, third = 10 * ms, 20 * ms, 30 * ms, 40 * ms
	for name, c := range map[string]struct {
		origin      string
		row, tenure uint64
		want        *logpb.Rollback
	}{
		"the end of a tenure":           {row: 4, tenure: first},
		"an old row in a later tenure":  {row: 1, tenure: third},
		"the end of the log":            {row: 8, tenure: third},
		"an earlier version's":          {row: 8},
		"another log's":                 {origin: "aa.2", row: 99, tenure: lost},
		"past the end of its tenure":    {row: 5, tenure: first, want: &logpb.Rollback{Since: 30}},
		"in a lost tenure":              {row: 1, tenure: lost, want: &logpb.Rollback{Since: 30}},
		"past the end of the log":       {row: 9, tenure: third, want: &logpb.Rollback{HasEvents: true}},
		"an earlier version's, too far": {row: 9, want: &logpb.Rollback{HasEvents: true}},
	} {
		t.Run(name, func(t *testing.T) {
			rs := newTestRegions(t, "aa")
			defer rs.close()
			aa := rs.at("aa")
			apply := func(tenure uint64, cmd *logpb.Command) *coded.Error {
				return aa.apply(&logpb.Entry{Tenure: tenure, Commands: []*logpb.Command{cmd}})[0].Refusal
			}
			register := func(tenure uint64) *coded.Error { // writes two rows
				user := &logpb.UserHome{User: fmt.Sprint("user", len(aa.log)), Home: "aa"}
				return apply(tenure, &logpb.Command{RegisterUser: user})
			}
			for _, tenure := range []uint64{first, first, second, third} {
				require.Nil(t, register(tenure))
			}
			require.Len(t, aa.live, 8)

			check := &logpb.PositionCheck{Origin: c.origin, Row: c.row, Tenure: c.tenure}
			if c.origin == "" {
				check.Origin = Alias(aa.origin, time.Unix(0, 0))
			}
			require.Equal(t, c.want != nil, apply(third, &logpb.Command{CheckPosition: check}) != nil)
			aa.reopen()
			require.Equal(t, c.want.String(), aa.Rollback().String())
			require.Equal(t, c.want != nil, register(third) != nil)

			aa.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: event.NewOrigin("aa", time.Now()), Shards: 1}})
			require.Nil(t, register(third), "a recovered log accepts commands")
		})
	}
}

// Each history has a letter for each entry: a digit begins that tenure, e issues an event ID, r writes other rows, and
// w waits.
func TestTenuresShowWhereTwoHistoriesPart(t *testing.T) {
	rollback := func(since int64, hasEvents bool) *logpb.Rollback {
		return &logpb.Rollback{Since: since, HasEvents: hasEvents}
	}
	secondCopy := func(since int64, hasEvents bool) *logpb.Rollback {
		return &logpb.Rollback{Since: since, HasEvents: hasEvents, IsSecondCopy: true}
	}
	for name, c := range map[string]struct {
		own, stored string
		version     uint32
		isStale     bool // an earlier release has written the last tenure to the database
		want        *logpb.Rollback
	}{
		"an idle original":                 {own: "1e", stored: "1e2e", want: secondCopy(2, false)},
		"an original with other rows":      {own: "1er", stored: "1e2e", want: secondCopy(2, false)},
		"an original with an event":        {own: "1ee", stored: "1e2e", want: secondCopy(2, true)},
		"an original that has restarted":   {own: "1e2", stored: "1e3e", want: secondCopy(3, false)},
		"an event before a restart":        {own: "1ee3", stored: "1e2e", want: secondCopy(2, true)},
		"an event after a restart":         {own: "1e2e", stored: "1e3e", want: secondCopy(3, true)},
		"a copy that has restarted":        {own: "1e2e", stored: "1e2e3e4e", want: secondCopy(3, false)},
		"a rollback":                       {own: "1e3", stored: "1ee2e", want: rollback(3, false)},
		"a rollback to a stopped node":     {own: "1e3", stored: "1e2e", want: rollback(3, false)},
		"a rollback with an event":         {own: "1e3e", stored: "1ee2e", want: rollback(3, true)},
		"a rollback with an earlier clock": {own: "1e2e", stored: "1ee3e", want: rollback(2, true)},
		"a snapshot with memory":           {own: "1ee", stored: "1eee2e", want: rollback(0, true)},
		"memory, and then more rows":       {own: "1ewerrr", stored: "1eee2e", want: secondCopy(2, true)},
		"no shared tenure":                 {own: "1e", stored: "2e3e", want: rollback(0, true)},
		"stale tenures":                    {own: "1e", stored: "1e2e3e", isStale: true, want: rollback(0, true)},
		"an earlier version": {
			own: "1e", stored: "1e2e", version: versionSecondCopies - 1, want: rollback(0, true),
		},
	} {
		t.Run(name, func(t *testing.T) {
			live := func(history string) *testRegion {
				rs := newTestRegions(t, "aa")
				t.Cleanup(rs.close)
				aa := rs.at("aa")
				aa.version = cmp.Or(c.version, Version)
				room := aa.room("ann")
				for i, step := range history {
					switch step {
					case 'e':
						aa.say(room, "ann", fmt.Sprint(i))
					case 'w':
						aa.clock += 1000
					case 'r':
						aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: fmt.Sprint("user", i), Home: "aa"}})
					default:
						tenure := uint64(step-'0') << tenureRandomBits
						aa.apply(&logpb.Entry{Tenure: tenure, Commands: []*logpb.Command{{Upgrade: true}}})
					}
				}
				return aa
			}
			own, stored := live(c.own), live(c.stored)
			tenures, err := stored.Tenures(stored.Tenure())
			require.NoError(t, err)
			if c.isStale {
				tenures = tenures[:len(tenures)-tenureBytes]
			}
			own.append(&logpb.Command{CheckPosition: &logpb.PositionCheck{
				Origin:  own.origin,
				Row:     uint64(len(stored.live)),
				Tenure:  stored.Tenure(),
				Tenures: tenures,
			}})
			require.Equal(t, c.want.String(), own.Rollback().String())
		})
	}
}

func TestTenuresRiseDespiteAWrongClock(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa, now := rs.at("aa"), time.Now()
	aa.apply(&logpb.Entry{Tenure: aa.NextTenure(now), Commands: []*logpb.Command{{Upgrade: true}}})
	require.Greater(t, aa.NextTenure(now.Add(-time.Hour)), aa.Tenure())
}
