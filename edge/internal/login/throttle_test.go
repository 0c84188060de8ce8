package login

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestGuessesSlowDownToOneAnHour(t *testing.T) {
	t.Parallel()
	th, now := newThrottle(), time.Unix(1e9, 0)
	var waits []time.Duration
	for range 100 {
		wait := th.admitGuess("alice", now)
		if waits = append(waits, wait); wait > 0 {
			now = now.Add(wait)
			require.Zero(t, th.admitGuess("alice", now), "a refused attempt doesn't extend the wait")
		}
	}
	assert.Equal(t, []time.Duration{0, 0, 0, 0, 0, 15 * time.Second, 30 * time.Second, time.Minute}, waits[:8])
	assert.Equal(t, time.Hour, waits[99])
	assert.Zero(t, th.admitGuess("bob", now))
	for range freeGuesses {
		assert.Zero(t, th.admitGuess("alice", now.Add(25*time.Hour)))
	}
}

func TestASuccessForgivesOnlyItsOwnAttempt(t *testing.T) {
	t.Parallel()
	th, now := newThrottle(), time.Unix(1e9, 0)
	for range 10 {
		require.Zero(t, th.admit("a", 2, now))
	}
	th.forgive("a", 2)
	assert.Zero(t, th.admit("a", 2, now))
	assert.Equal(t, 30*time.Second, th.admit("a", 2, now))
	assert.Zero(t, th.admit("a", 2, now.Add(30*time.Second)))
	assert.Zero(t, th.admit("b", 2, now))
	assert.Zero(t, th.admit("a", 0, now), "no limit")
}
