package edge

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// connectForCalls signs in a client that asks for signals, and returns its session too.
func (n *node) connectForCalls(user string, protocols ...string) (*peer, string) {
	n.t.Helper()
	p := n.dial(protocols...)
	p.name = user
	p.send(&wire.Hello{ID: 1, Token: token(n.t, user), Calls: true})
	w := next[*wire.Welcome](p)
	require.True(n.t, w.Calls)
	return p, w.Session
}

func (p *peer) signal(conv event.Conv, to, payload string) {
	p.t.Helper()
	p.id++
	p.send(&wire.Signal{ID: p.id, Conv: conv, To: to, Payload: payload})
	require.IsType(p.t, &wire.OK{}, p.read(), "the sender doesn't get its own signal")
}

func (p *peer) reportCall(f wire.ReportCall) {
	p.t.Helper()
	p.id++
	f.ID = p.id
	p.send(&f)
	answer[*wire.OK](p, p.id)
}

// refusesCalls checks the errors for a signal and for a report.
func (p *peer) refusesCalls(conv event.Conv, code, message string) {
	p.t.Helper()
	for _, f := range []wire.ClientFrame{
		&wire.Signal{ID: 900, Conv: conv, Payload: "ring"},
		&wire.ReportCall{ID: 901, Conv: conv, Call: "c", State: wire.CallStarted},
	} {
		p.send(f)
		e := answer[*wire.Error](p, f.RequestID())
		require.Equal(p.t, code, e.Code, e.Message)
		require.Contains(p.t, e.Message, message)
	}
}

func TestSignalReachesTheSessionsThatItIsFor(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, annSession := n.connectForCalls("ann")
	released, _ := n.connect("bob")
	conv := ann.direct(released)
	annPhone, _ := n.connectForCalls("ann")
	laptop, laptopSession := n.connectForCalls("bob")
	phone, _ := n.connectForCalls("bob", wire.SubprotocolProto)
	stranger, strangerSession := n.connectForCalls("cyd")

	// A session is registered asynchronously, but before any later signal from the same node.
	ann.signal(conv, "", "ring")
	ring := &wire.SignalNotice{Conv: conv, From: "ann", Session: annSession, Payload: "ring"}
	for _, p := range []*peer{laptop, phone, annPhone} {
		require.Equal(t, ring, next[*wire.SignalNotice](p))
	}
	offer := strings.Repeat("<", wire.MaxSignalPayload)
	ann.signal(conv, laptopSession, offer)
	ann.signal(conv, strangerSession, "not for a member")
	ann.signal(conv, "", "bye")
	want := &wire.SignalNotice{Conv: conv, From: "ann", Session: annSession, To: laptopSession, Payload: offer}
	require.Equal(t, want, next[*wire.SignalNotice](laptop))
	for _, p := range []*peer{laptop, phone, annPhone} {
		require.Equal(t, "bye", next[*wire.SignalNotice](p).Payload)
	}
	for _, p := range []*peer{ann, released, stranger} {
		p.send(&wire.Ping{ID: 50})
		next[*wire.Pong](p)
	}
}

func TestOnlyTwoPeopleWhoMayWriteToEachOtherCanCall(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	bob, _ := n.connect("bob")
	cyd, _ := n.connect("cyd")
	room := ann.room(bob)
	conv := ann.direct(bob)
	ann.refusesCalls(room, wire.CodeForbidden, "direct message")
	cyd.refusesCalls(conv, wire.CodeNotFound, "aren't a member")

	ann.send(&wire.AddBot{ID: 60, Name: "deploy"})
	created := answer[*wire.Bot](ann, 60)
	bot := n.dial()
	bot.send(&wire.Hello{ID: 1, Token: created.Token, Calls: true})
	require.False(t, next[*wire.Welcome](bot).Calls)
	ann.send(&wire.Create{ID: 61, Kind: event.ConvDM, Members: []string{created.User}})
	withBot := answer[*wire.Conversation](ann, 61).ID
	ann.refusesCalls(withBot, wire.CodeForbidden, "Bots can't")
	bot.refusesCalls(withBot, wire.CodeForbidden, "token: not permitted")

	bob.send(&wire.Block{ID: 62, Conv: conv})
	answer[*wire.OK](bob, 62)
	bob.refusesCalls(conv, wire.CodeForbidden, "You've blocked")
	ann.refusesCalls(conv, wire.CodeForbidden, "can't be connected")
	bob.send(&wire.Unblock{ID: 63, Conv: conv})
	answer[*wire.OK](bob, 63)
	ann.reportCall(wire.ReportCall{Conv: conv, Call: "c", State: wire.CallStarted})

	require.NoError(t, n.server.region.Accounts.Deactivate(t.Context(), "bob", time.Now()))
	ann.refusesCalls(conv, wire.CodeForbidden, "deactivated")
}

func TestCallHasOneStartAndOneEnd(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	bob, _ := n.connect("bob")
	conv := ann.direct(bob)
	for range 2 {
		ann.reportCall(wire.ReportCall{Conv: conv, Call: "one", State: wire.CallStarted, Video: true})
	}
	bob.reportCall(wire.ReportCall{Conv: conv, Call: "one", State: wire.CallEnded, Video: true, Seconds: 125})
	bob.reportCall(wire.ReportCall{Conv: conv, Call: "one", State: wire.CallEnded, Video: true, Seconds: 127})
	ann.reportCall(wire.ReportCall{Conv: conv, Call: "one", State: wire.CallEnded, Video: true, Seconds: 126})
	ann.reportCall(wire.ReportCall{Conv: conv, Call: "one", State: wire.CallMissed, Video: true})
	ann.reportCall(wire.ReportCall{Conv: conv, Call: "two", State: wire.CallStarted})
	ann.reportCall(wire.ReportCall{Conv: conv, Call: "two", State: wire.CallMissed})

	bob.send(&wire.History{ID: 70, Conv: conv, Limit: 50})
	events := answer[*wire.Page](bob, 70).Events[1:]
	var got []string
	for _, e := range events {
		got = append(got, strings.Join([]string{e.From, e.Kind, e.Key, e.Text}, " "))
	}
	require.Equal(t, []string{
		"ann call_started call/one/start video",
		"bob call_ended call/one/end video 125",
		"ann call_started call/two/start voice",
		"ann call_missed call/two/end voice",
	}, got)

	_, welcome := n.connect("bob")
	listed := welcome.Conversations[0]
	require.Equal(t, 1, listed.Unread.Messages, "only the missed call")
	require.Equal(t, []string{event.KindMessage, "Missed voice call"}, []string{listed.Last.Kind, listed.Last.Text})

	bob.send(&wire.Send{ID: 71, Conv: conv, Key: "k", Kind: event.KindEdit, Ref: events[1].ID(), Text: "video 9999"})
	require.Equal(t, wire.CodeForbidden, answer[*wire.Error](bob, 71).Code)
}

func TestCallsWorkWithoutAWebSocket(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.CallRelay = testRelay{time.Now()} })
	bob, _ := n.connectForCalls("bob")
	ann := n.apiUser("ann")
	ann.must("POST", "/v1/conversations/@bob/messages", `{"text":"hello"}`)
	conv := answerOf[*wire.Conversation](bob).ID
	ann.must("POST", "/v1/conversations/@bob/calls", `{"call":"c","state":"started"}`)
	require.Len(t, ann.must("GET", "/v1/ice", "")["servers"], 1)
	ann.must("POST", "/v1/conversations/@bob/signals", `{"payload":"ring"}`)
	require.Equal(t, "ring", answerOf[*wire.SignalNotice](bob).Payload)

	stream := ann.stream("POST", "/v1/stream", `{"calls":true}`)
	session := nextEvent[*wire.Welcome](stream).Session
	bob.send(&wire.Signal{ID: 2, Conv: conv, To: session, Payload: "accept"})
	frame := stream.next()
	for !strings.HasPrefix(frame, `{"t":"signal"`) {
		frame = stream.next()
	}
	require.Contains(t, frame, `"payload":"accept"`)
}

// testRelay issues credentials that name the user.
type testRelay struct{ expires time.Time }

func (r testRelay) Credentials(user string, _ int64) ([]string, string, string, time.Time) {
	return []string{"turn:127.0.0.1:3478"}, "for " + user, "password", r.expires
}

func (testRelay) IsRevoked(context.Context, string) (bool, error) { return false, nil }

func (testRelay) IsForced() bool { return true }

func TestICEHasTheRelayIfThereIsOne(t *testing.T) {
	t.Parallel()
	relay := testRelay{time.UnixMilli(1_790_000_000_000)}
	servers := []wire.ICEServer{{URLs: []string{"turn:127.0.0.1:3478"}, Username: "for ann", Credential: "password"}}
	for relay, want := range map[CallRelay]*wire.ICE{
		nil:   {Re: 2},
		relay: {Re: 2, Servers: servers, RelayOnly: true, Expires: relay.expires.UnixMilli()},
	} {
		ann, _ := start(t, func(c *Config) { c.CallRelay = relay }).connect("ann")
		ann.send(&wire.GetICE{ID: 2})
		require.Equal(t, want, answer[*wire.ICE](ann, 2))
	}
}
