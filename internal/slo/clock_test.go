package slo

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// However long the ways there and back are, the other clock is as far ahead as it is said to be, within the doubt that is told.
func TestClockOffsetIsWithinItsUncertainty(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		duration := func(name string, least, most time.Duration) time.Duration {
			return time.Duration(rapid.Int64Range(int64(least), int64(most)).Draw(t, name))
		}
		ahead := duration("ahead", -time.Hour, time.Hour)
		var c Clock
		_, _, known := c.Ahead(time.Now())
		require.False(t, known)
		at, shortest := time.Unix(1_800_000_000, 0), time.Hour
		for range rapid.IntRange(1, comparisons).Draw(t, "questions") {
			there, back, thinks := duration("there", 0, time.Second), duration("back", 0, time.Second), duration("thinks", 0, time.Second)
			receivedAt := at.Add(there + ahead)
			heard := at.Add(there + thinks + back)
			c.Compare("a", at, receivedAt, receivedAt.Add(thinks), heard)
			at, shortest = heard, min(shortest, there+back)
		}
		is, uncertainty, known := c.Ahead(at)
		require.True(t, known)
		require.LessOrEqual(t, (is - ahead).Abs(), uncertainty+1)
		require.LessOrEqual(t, uncertainty, shortest/2+time.Second/100)
	})
}

func TestClockForgetsTheFormerNode(t *testing.T) {
	var c Clock
	at := time.Unix(1_800_000_000, 0)
	c.Compare("a", at, at.Add(time.Hour), at.Add(time.Hour), at)
	c.Compare("b", at, at.Add(time.Minute), at.Add(time.Minute), at.Add(time.Second))
	ahead, uncertainty, _ := c.Ahead(at.Add(time.Second))
	require.Equal(t, time.Minute-time.Second/2, ahead)
	require.Equal(t, time.Second/2, uncertainty)
}

func TestAClockThatWasSetShowsWithTheNextAnswer(t *testing.T) {
	var c Clock
	at := time.Unix(1_800_000_000, 0)
	answer := func(ahead, trip time.Duration) {
		at = at.Add(time.Second)
		c.Compare("a", at, at.Add(trip/2+ahead), at.Add(trip/2+ahead), at.Add(trip))
	}
	for range comparisons {
		answer(0, time.Millisecond)
	}
	answer(365*24*time.Hour, 50*time.Millisecond)
	ahead, _, _ := c.Ahead(at)
	require.Equal(t, 365*24*time.Hour, ahead)
	answer(0, 80*time.Millisecond)
	ahead, _, _ = c.Ahead(at)
	require.Zero(t, ahead)
}
