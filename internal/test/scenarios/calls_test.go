package scenarios

import (
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// signal repeats a signal, as clients do, until another device has received it.
func (d *device) signal(other *device, f wire.Signal) (notice *wire.SignalNotice) {
	d.w.t.Helper()
	d.w.WaitUntil(other.Name+" receives the signal "+f.Payload, func(ctx context.Context) error {
		if notice = takeNotice(other, func(n *wire.SignalNotice) bool { return n.Payload == f.Payload }); notice != nil {
			return nil
		}
		return cmp.Or(d.Signal(ctx, f), errors.New("it was sent, but has not arrived"))
	})
	return notice
}

// Signals reach other nodes, other regions and roaming clients. Without a link they are lost, while both sides still
// record the end of the call.
func TestCallsCrossRegionsAndSurviveACutLink(t *testing.T) {
	run(t, worldtest.Config{Voters: 3}, func(t *testing.T, w *world) {
		ann, annPhone := w.connect("ann", w.aa.nodes.URLs()[0]), w.connect("ann", w.aa.nodes.URLs()[1])
		ben, roaming := w.connect("ben", w.bb.nodes.URLs()[2]), w.connect("ben", w.cc.nodes.URL())
		conv := ann.openDirect("ben")
		require.NoError(t, ann.ReportCall(w.ctx, wire.ReportCall{Conv: conv, Call: "one", State: wire.CallStarted}))
		ben.waitForEvents(conv, 2)

		var ring *wire.SignalNotice
		for _, d := range []*device{ben, roaming, annPhone} {
			ring = ann.signal(d, wire.Signal{Conv: conv, Payload: "ring"})
			require.Equal(t, "ann", ring.From)
		}
		accept := roaming.signal(ann, wire.Signal{Conv: conv, To: ring.Session, Payload: "accept"})
		offer := ann.signal(roaming, wire.Signal{Conv: conv, To: accept.Session, Payload: "offer"})
		require.Equal(t, accept.Session, offer.To)

		w.Isolate("aa")
		ann.signal(annPhone, wire.Signal{Conv: conv, Payload: "cut off"})
		end := wire.ReportCall{Conv: conv, Call: "one", State: wire.CallEnded, Seconds: 60}
		require.NoError(t, ann.ReportCall(w.ctx, end))
		end.Seconds++
		require.NoError(t, ben.ReportCall(w.ctx, end))
		w.Heal()
		ann.signal(ben, wire.Signal{Conv: conv, Payload: "back"})
		ben.signal(ann, wire.Signal{Conv: conv, Payload: "back too"})
		var histories []string
		for _, d := range []*device{ann, ben} {
			for _, e := range d.waitForEvents(conv, 4)[2:] {
				require.Equal(t, "call/one/end", e.Key, "clients recognize the second end by its key")
			}
			events, err := d.ReadAll(w.ctx, conv)
			require.NoError(t, err)
			require.Len(t, events, 4)
			histories = append(histories, string(wire.AppendServer(nil, &wire.Page{Conv: conv, Events: events})))
		}
		require.Equal(t, histories[0], histories[1])
		require.NotContains(t, histories[0], "offer")
	})
}

func TestCallsReachAUserAtTheirStandby(t *testing.T) {
	run(t, withStandby, func(t *testing.T, w *world) {
		ann, cid := w.connect("ann", w.bb.nodes.URL()), w.connect("cid", w.cc.nodes.URL())
		conv := ann.openDirect("cid")
		w.waitUntilStandbyIsPrepared()
		ann.Say(conv, "before")
		cid.waitForEvents(conv, 2)

		w.Isolate("aa")
		ann.Say(conv, "from the standby") // waits until it takes over
		ring := cid.signal(ann, wire.Signal{Conv: conv, Payload: "ring"})
		ann.signal(cid, wire.Signal{Conv: conv, To: ring.Session, Payload: "decline"})
		require.NoError(t, ann.ReportCall(w.ctx, wire.ReportCall{Conv: conv, Call: "one", State: wire.CallDeclined}))
		require.Equal(t, event.KindCallDeclined, cid.waitForEvents(conv, 4)[3].Kind)
	})
}

func TestACallIsMissedWhenItsCallerVanishes(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		ann, ben := w.connect("ann", w.aa.nodes.URL()), w.connect("ben", w.bb.nodes.URL())
		conv := ann.openDirect("ben")
		for _, f := range []wire.ReportCall{
			{Call: "released", State: wire.CallStarted}, // such a client never reports the answer
			{Call: "answered", State: wire.CallStarted, ReportsAnswer: true},
			{Call: "answered", State: wire.CallAnswered},
			{Call: "abandoned", State: wire.CallStarted, ReportsAnswer: true, Video: true},
		} {
			f.Conv = conv
			require.NoError(t, ann.ReportCall(w.ctx, f))
		}
		ann.Close()
		time.Sleep(80 * time.Second) // virtual time
		events, err := ben.ReadAll(w.ctx, conv)
		require.NoError(t, err)
		require.Len(t, events, 6)
		last := events[5]
		require.Equal(t, []string{"ann", event.KindCallMissed, "abandoned", "video"},
			[]string{last.From, last.Kind, last.CallID(), last.Text})
	})
}
