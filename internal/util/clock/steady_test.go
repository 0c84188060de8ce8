package clock_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

const year = 365 * 24 * time.Hour

func TestAJumpOfTheWallClockIsNotBelievedAtOnce(t *testing.T) {
	for _, c := range []struct {
		name       string
		step, wait time.Duration
	}{{"forward", year, time.Minute}, {"back", -time.Hour, 5 * time.Second}, {"just too far", clock.MaxOffset + time.Millisecond, time.Minute}} {
		step, wait := c.step, c.wait
		t.Run(c.name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				var c clock.Settable
				s := clock.NewSteady(c.Now)
				begin := s.Now()
				time.Sleep(time.Second) // virtual time
				c.Step(step)
				require.Equal(t, time.Second, s.Now().Sub(begin))
				require.True(t, s.Jumped())

				c.Step(-step)
				time.Sleep(time.Second) // virtual time
				require.Equal(t, 2*time.Second, s.Now().Sub(begin), "it was set right")
				require.False(t, s.Jumped())

				c.Step(step)
				s.AcceptAfterWait()
				time.Sleep(wait - time.Second) // virtual time
				s.AcceptAfterWait()
				require.Equal(t, wait+time.Second, s.Now().Sub(begin), "it has to stay so")
				time.Sleep(time.Second) // virtual time
				s.AcceptAfterWait()
				require.Equal(t, wait+2*time.Second+step, s.Now().Sub(begin))

				c.Step(-step)
				require.True(t, s.Jumped())
				s.Confirm(c.Now())
				require.Equal(t, wait+2*time.Second, s.Now().Sub(begin), "others agree")
			})
		})
	}
}

func TestMajorityIgnoresWrongClocks(t *testing.T) {
	at := func(ahead ...time.Duration) (all []clock.Offset) {
		for _, a := range ahead {
			all = append(all, clock.Offset{Ahead: a, Uncertainty: 100 * time.Millisecond})
		}
		return all
	}
	for _, c := range []struct {
		name   string
		others []clock.Offset
		ahead  time.Duration
		known  bool
	}{
		{"nobody else", nil, 0, false},
		{"one who agrees", at(0), 0, true},
		{"one who does not", at(year), 0, false},
		{"two who agree", at(0, 100*time.Millisecond), 0, true},
		{"one of two is off", at(year, 0), 0, true},
		{"this one is off", at(-year, -year), -year + 100*time.Millisecond, true},
		{"all differ", at(-year, year), 0, false},
		{"two against two", at(0, year, year), 0, false},
		{"as far as may be", at(600*time.Millisecond, 600*time.Millisecond), 500 * time.Millisecond, true},
	} {
		ahead, known := clock.Majority(c.others)
		require.Equal(t, c.known, known, c.name)
		require.Equal(t, c.ahead, ahead, c.name)
	}
}
