package processtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cmd/internal/admin"
	"github.com/parley-chat/parley/config/slowtest"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// connectForCalls signs in a client that asks for signals at a node.
func (d *devProcess) connectForCalls(region, node int, name string) *testUser {
	d.t.Helper()
	p := enter(d.t, d.secret, name, "", client.Config{URLs: []string{d.Regions[region].Nodes[node].URL}, Calls: true})
	welcome, err := p.Connected(d.t.Context())
	require.NoError(d.t, err)
	require.True(d.t, welcome.Calls)
	return p
}

// signalsTo repeats a signal, as clients do, until another client has received it.
func (p *testUser) signalsTo(other *testUser, f wire.Signal) *wire.SignalNotice {
	p.t.Helper()
	repeat, deadline := time.Tick(200*time.Millisecond), time.After(patience)
	for {
		select {
		case <-repeat:
			if err := p.Signal(p.t.Context(), f); err != nil {
				p.t.Logf("%s: %v", p.name, err) // while it reconnects
			}
		case notice := <-other.notices:
			if s, ok := notice.(*wire.SignalNotice); ok && s.Payload == f.Payload {
				return s
			}
		case <-deadline:
			require.FailNow(p.t, "no signal", "%s doesn't get %q from %s", other.name, f.Payload, p.name)
		}
	}
}

func (p *testUser) reportsCall(f wire.ReportCall) {
	p.t.Helper()
	require.NoError(p.t, p.ReportCall(p.t.Context(), f))
}

// Signals reach other nodes, other regions and roaming clients. Without a link they are lost, while both sides still
// record the end of the call.
func TestCallsCrossRegionsAndSurviveACutLink(t *testing.T) {
	slowtest.Mark(t, "check-calls")
	t.Parallel()
	d := startDev(t, "--nodes", "3", "--wan", "2ms")
	ada, adaPhone := d.connectForCalls(0, 0, "ada"), d.connectForCalls(0, 1, "ada")
	ben, roaming := d.connectForCalls(1, 2, "ben"), d.connectForCalls(2, 0, "ben")
	direct, err := ada.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"ben"}})
	require.NoError(t, err)
	conv := direct.ID
	ada.reportsCall(wire.ReportCall{Conv: conv, Call: "one", State: wire.CallStarted})
	ben.waitFor(conv, 2)

	var ring *wire.SignalNotice
	for _, p := range []*testUser{ben, roaming, adaPhone} {
		ring = ada.signalsTo(p, wire.Signal{Conv: conv, Payload: "ring"})
		require.Equal(t, "ada", ring.From)
	}
	accept := roaming.signalsTo(ada, wire.Signal{Conv: conv, To: ring.Session, Payload: "accept"})
	offer := ada.signalsTo(roaming, wire.Signal{Conv: conv, To: accept.Session, Payload: "offer"})
	require.Equal(t, accept.Session, offer.To)

	others := []string{"eu-west", "ap-south"}
	for _, other := range others {
		d.admin(admin.WANChange{From: "us-east", To: other, Cut: true})
	}
	ada.signalsTo(adaPhone, wire.Signal{Conv: conv, Payload: "cut off"})
	ada.reportsCall(wire.ReportCall{Conv: conv, Call: "one", State: wire.CallEnded, Seconds: 60})
	ben.reportsCall(wire.ReportCall{Conv: conv, Call: "one", State: wire.CallEnded, Seconds: 61})
	for _, other := range others {
		d.admin(admin.WANChange{From: "us-east", To: other, Reset: true})
	}
	ada.signalsTo(ben, wire.Signal{Conv: conv, Payload: "back"})
	ben.signalsTo(ada, wire.Signal{Conv: conv, Payload: "back too"})
	for _, p := range []*testUser{ada, ben} {
		for _, e := range p.waitFor(conv, 4)[2:] {
			require.Equal(t, "call/one/end", e.Key, "clients recognize the second end by its key")
		}
	}
	require.Equal(t, ada.pages(conv), ben.pages(conv))
	require.NotContains(t, string(ada.pages(conv)), "offer")
}

func TestCallsReachAUserAtTheirStandby(t *testing.T) {
	slowtest.Mark(t, "check-calls")
	t.Parallel()
	d := startDev(t, "--nodes", "1", "--wan", "2ms", "--standby", "us-east=eu-west")
	d.connect(0, "ada").Close() // so that her home is us-east
	ada, cyd := d.connectForCalls(1, 0, "ada"), d.connectForCalls(2, 0, "cyd")
	direct, err := ada.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"cyd"}})
	require.NoError(t, err)
	cyd.waitFor(direct.ID, 1)
	until(t, func() string {
		home, err := adminAt(d.Regions[0].Nodes[0].Admin).Status(t.Context())
		require.NoError(t, err)
		standby, err := adminAt(d.Regions[1].Nodes[0].Admin).Status(t.Context())
		require.NoError(t, err)
		if p := home.Standby; p == nil || p.Prepared < p.Users || len(standby.Failovers) != 1 {
			return fmt.Sprintf("%+v %+v", p, standby.Failovers)
		}
		return ""
	})
	ada.say(direct.ID, "before")
	cyd.waitFor(direct.ID, 2)

	for _, other := range []string{"eu-west", "ap-south"} {
		d.admin(admin.WANChange{From: "us-east", To: other, Cut: true})
	}
	ada.say(direct.ID, "from the standby") // waits until it takes over
	ring := cyd.signalsTo(ada, wire.Signal{Conv: direct.ID, Payload: "ring"})
	ada.signalsTo(cyd, wire.Signal{Conv: direct.ID, To: ring.Session, Payload: "decline"})
	ada.reportsCall(wire.ReportCall{Conv: direct.ID, Call: "one", State: wire.CallDeclined})
	require.Equal(t, event.KindCallDeclined, cyd.waitFor(direct.ID, 4)[3].Kind)
}
