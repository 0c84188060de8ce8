package request

import (
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// The caller's client normally reports a missed call. If that client dies while the call rings, the node that recorded
// the start of the call reports it instead. That node checks the commit log first, because the client may have reported
// the answer through another node. The wait is in memory, so a call has no end if that node stops too.

const (
	// maxRingTime is how long any device of the callee may ring.
	maxRingTime = 75 * time.Second
	// maxRinging bounds the calls that a node waits for.
	maxRinging = 10_000
	// ringingEvents is how many of the latest events are searched for the start of a call.
	ringingEvents = 200
)

// awaitAnswer records a call as missed unless it is answered or ends in time.
func (n *Node) awaitAnswer(caller string, start wire.ReportCall) {
	if n.ringing.Add(1) > maxRinging {
		n.ringing.Add(-1)
		return
	}

	time.AfterFunc(maxRingTime, func() {
		defer n.ringing.Add(-1)
		ctx, cancel := context.WithTimeout(n.Lifetime, policy.Timeout)
		defer cancel()
		if ctx.Err() != nil {
			return
		}

		if err := n.recordIfMissed(ctx, caller, start); err != nil {
			n.Logger.Info("cannot record a missed call", "user", caller, "conv", start.Conv, "err", err)
		}
	})
}

func (n *Node) recordIfMissed(ctx context.Context, caller string, call wire.ReportCall) error {
	page, err := n.Region.History.Read(ctx, call.Conv, history.Query{Limit: ringingEvents, LocalOnly: true})
	isStart := func(e *event.Event) bool { return e.Kind == event.KindCallStarted && e.CallID() == call.Call }
	stops := func(e *event.Event) bool { return e.StopsRinging(call.Call) }
	if err != nil || !slices.ContainsFunc(page.Events, isStart) || slices.ContainsFunc(page.Events, stops) {
		return err
	}
	call.State = wire.CallMissed
	return n.recordCall(ctx, caller, &call)
}
