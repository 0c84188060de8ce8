package link

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/link/linkpb"
)

func TestTracesIgnoreJumpsOfWallClocks(t *testing.T) {
	t.Parallel()
	clocktest.Bubble(t, func(t *testing.T) {
		var here, there clock.Settable
		sender := &Service{Node: "aa-1", Now: there.Now, Jump: clock.NewSteady(there.Now).Jump}
		p := &peer{now: here.Now, steady: clock.NewSteady(here.Now)}
		compare := func() { p.compareClock(p.now(), sender.clockAtReply(sender.clockAtRequest())) }
		check := func(when string) {
			acceptedAt := time.Now().UnixMicro()
			trace := &logpb.DeliveryTrace{AcceptedAt: acceptedAt}
			time.Sleep(35 * time.Millisecond) // virtual time
			p.addLinkTimes([]*logpb.ReplicationItem{{Trace: trace}})
			assert.Equal(t, acceptedAt, trace.GetAcceptedAt(), when)
			assert.EqualValues(t, 35_000, trace.GetLink(), when)
		}
		compare()
		here.Step(time.Hour)
		there.Step(-time.Hour)
		check("before the next comparison")
		compare()
		check("after it")
		ahead, _, _ := p.clock.Ahead(p.now())
		assert.Equal(t, -2*time.Hour, ahead, "the check for wrong clocks sees the jumps")
	})
}

// distantRegion is 60 ms away, and takes three round trips to connect to.
type distantRegion struct {
	linkpb.RegionClient
	linkpb.Region_ReadClient
}

func (r distantRegion) Read(
	context.Context, *linkpb.ReadRequest, ...grpc.CallOption,
) (linkpb.Region_ReadClient, error) {
	time.Sleep(360 * time.Millisecond) // virtual time
	return r, nil
}

func (distantRegion) Recv() (*linkpb.Rows, error) {
	time.Sleep(60 * time.Millisecond) // virtual time
	s := &Service{Node: "aa-1"}
	sample := s.clockAtReply(s.clockAtRequest())
	time.Sleep(60 * time.Millisecond) // virtual time
	return &linkpb.Rows{Clock: sample}, nil
}

func TestTimeToConnectIsNoDifferenceBetweenClocks(t *testing.T) {
	t.Parallel()
	clocktest.Bubble(t, func(t *testing.T) {
		p := &peer{client: distantRegion{}, now: time.Now, steady: clock.NewSteady(time.Now)}
		p.info.Version = state.Version
		_, _, err := p.startReading(t.Context(), &linkpb.ReadRequest{})
		require.NoError(t, err)
		ahead, uncertainty, _ := p.steadyClock.Ahead(time.Now())
		assert.Zero(t, ahead)
		assert.Equal(t, 60*time.Millisecond, uncertainty)
	})
}
