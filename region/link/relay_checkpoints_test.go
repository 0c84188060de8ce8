package link

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHomeDoesNotWaitForAnEntryPointWithoutCheckpoints(t *testing.T) {
	rc, reached := &RoamingClient{}, uint64(0)
	rc.OnCheckpoint(func(number uint64) { reached = number })
	require.NoError(t, rc.SendCheckpoint(7))
	require.EqualValues(t, 7, reached)
}
