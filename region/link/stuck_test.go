package link

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyLastingFailuresMakeALinkStuck(t *testing.T) {
	var f readFailures
	err := errors.New("invalid event")
	start := time.Now()
	later := start.Add(stuckAfter)

	require.False(t, f.add(1, err, start))
	require.False(t, f.add(1, err, start.Add(time.Second)))
	require.NoError(t, f.stuckOn(later), "the third attempt may be working")

	require.True(t, f.add(1, err, later))
	require.False(t, f.add(1, err, later), "it is logged once")
	f.reset(0)
	require.Equal(t, err, f.stuckOn(later), "another shard's progress doesn't count")
	require.NoError(t, f.stuckOn(later.Add(stuckMemory)))

	f.reset(1)
	require.False(t, f.add(1, err, later))
	require.NoError(t, f.stuckOn(later))
}
