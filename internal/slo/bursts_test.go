package slo

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestBurstsJoinConsecutiveSeconds(t *testing.T) {
	a, minute := NewAggregator(), time.Unix(1_800_000_000, 0)
	for _, second := range []int{3, 4, 4, 5, 9} {
		a.Add(minute.Add(time.Duration(second)*time.Second), "a", "a", 0, Timing{What: Send, Time: 3 * time.Second})
	}
	a.Add(minute, "a", "a", 0, Timing{What: Send, Time: time.Millisecond})
	a.AddFailure(minute.Add(6*time.Second), "a", "a", Send)
	require.Equal(t, []Burst{
		{First: 3, Last: 5, Count: 4, Longest: 3 * time.Second},
		{First: 6, Last: 6, Count: 1},
		{First: 9, Last: 9, Count: 1, Longest: 3 * time.Second},
	}, a.Drain()[0].Bursts)
}

func TestBurstsAreBounded(t *testing.T) {
	a, minute := NewAggregator(), time.Unix(1_800_000_000, 0)
	for second := 0 * time.Second; second < time.Minute; second += 2 * time.Second {
		a.AddFailure(minute.Add(second), "a", "a", Send)
	}
	a.AddFailure(minute.Add(58*time.Second), "a", "a", Send)
	bursts := a.Drain()[0].Bursts
	require.Len(t, bursts, maxBursts)
	require.Equal(t, Burst{First: 58, Last: 58, Count: 2}, bursts[0])
}
