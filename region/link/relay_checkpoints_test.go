package link

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/link/linkpb"
)

func TestHomeDoesNotWaitForAnEntryPointWithoutCheckpoints(t *testing.T) {
	rc, reached := &RoamingClient{}, uint64(0)
	rc.OnCheckpoint(func(number uint64) { reached = number })
	require.NoError(t, rc.SendCheckpoint(7))
	require.EqualValues(t, 7, reached)
}

// unreadStream is a stream whose Send waits until the test takes the checkpoint.
type unreadStream struct {
	grpc.BidiStreamingClient[linkpb.RelayedFrames, linkpb.RelayedFrames]
	returned chan uint64
}

func (s unreadStream) Send(m *linkpb.RelayedFrames) error {
	s.returned <- m.GetCheckpoint()
	return nil
}

func TestCheckpointsDoNotWaitForAHomeThatReadsNothing(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		returned := make(chan uint64)
		r := &Relay{stream: unreadStream{returned: returned}}
		r.OnCheckpoint(func(onReached func()) error {
			onReached()
			return nil
		})
		for _, number := range []uint64{1, 2, 4, 3} {
			r.onCheckpoint(number)
			synctest.Wait()
		}
		require.EqualValues(t, 1, <-returned)
		require.EqualValues(t, 4, <-returned)
		synctest.Wait()
		r.onCheckpoint(5)
		require.EqualValues(t, 5, <-returned)
	})
}
