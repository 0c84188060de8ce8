package link

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/parley-chat/parley/region/clock"
	"github.com/parley-chat/parley/region/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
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
