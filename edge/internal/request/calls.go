package request

import (
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/presence/presencepb"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var callFrames = []declaration{
	declare(sendSignal, parallel, signalPolicy).
		withoutMembershipCheck().
		extraCost(func(f *wire.Signal) int { return len(f.Payload) >> 10 }).
		route("POST /v1/conversations/{conv}/signals"),
	declare(reportCall, serial, roomEventPolicy.For(policy.People)).route("POST /v1/conversations/{conv}/calls"),
	declare(getICE, parallel, controlPolicy.For(policy.People).Costing(ListCost)).route("GET /v1/ice"),
}

// signalPolicy has a short deadline, because clients repeat signals.
var signalPolicy = policy.Policy{
	Access:   policy.People,
	Bucket:   policy.Requests,
	Cost:     5,
	Priority: policy.Events,
	Repeat:   policy.Once,
	Body:     policy.FrameBody,
	Deadline: 3 * time.Second,
}

// CallRelay is a TURN server that carries calls between clients that can't reach each other.
type CallRelay interface {
	// Credentials returns the relay's URLs, and credentials for a user. It must not block. Without URLs, there is no
	// relay. issued is when the user's token was issued, in Unix seconds.
	Credentials(user string, issued int64) (urls []string, username, password string, expires time.Time)
	// IsRevoked reports whether the token behind credentials was revoked. ticket is the end of their username.
	IsRevoked(ctx context.Context, ticket string) (bool, error)
	// IsForced reports whether the operator wants all calls to use the relay.
	IsForced() bool
}

// callParties returns the user and the other member of a conversation, if the two may call each other there. It is the
// only place that decides this.
func callParties(ctx context.Context, s *Session, conv event.Conv) ([]event.Member, error) {
	view, err := s.view(ctx, conv)
	if err != nil {
		return nil, err
	}

	parties := view.DirectMembers
	i := slices.IndexFunc(parties, func(m event.Member) bool { return m.User != s.User })
	switch {
	case conv.IsGroup():
		return nil, coded.New(coded.Forbidden, sentence.CallInGroup)
	case view.Kind != event.ConvDM || i < 0:
		return nil, coded.New(coded.Forbidden, sentence.CallNotDirect)
	case view.HasBlocked:
		return nil, coded.New(coded.Forbidden, sentence.UserBlocked)
	case view.IsBlocked:
		return nil, coded.New(coded.Forbidden, sentence.CallRejected)
	}

	account, err := s.Region.ShardOf(conv).Account(ctx, parties[i].User)
	switch {
	case err != nil:
		return nil, err
	case state.MayBeBot(parties[i].User) && !state.IsPerson(account):
		return nil, coded.New(coded.Forbidden, sentence.CallToBot)
	case state.IsDeactivated(account):
		return nil, coded.New(coded.Forbidden, sentence.UserDeactivated(parties[i].User))
	}
	return parties, nil
}

// sendSignal sends a signal to the nodes of both users. Its response doesn't mean that a client has received it.
func sendSignal(ctx context.Context, s *Session, f *wire.Signal) (wire.ServerFrame, error) {
	parties, err := callParties(ctx, s, f.Conv)
	if err != nil {
		return nil, err
	}

	byHome := make(map[string][]string)
	for _, m := range parties {
		byHome[m.Home] = append(byHome[m.Home], m.User)
	}
	s.Presence.Signal(byHome, &presencepb.Signal{
		Kind:        wire.TypeSignal,
		From:        s.User,
		Conv:        f.Conv[:],
		FromSession: s.ID,
		ToSession:   f.To,
		Payload:     f.Payload,
	})
	return &wire.OK{Re: f.ID}, nil
}

// DeliverSignal passes a signal from sendSignal to the sessions on this node that it is for.
func (n *Node) DeliverSignal(signal *presencepb.Signal) {
	conv, err := event.ConvFromBytes(signal.GetConv())
	if err != nil {
		n.Logger.Debug("signal dropped: it names no conversation", "err", err)
		return
	}

	f := &wire.SignalNotice{
		Conv:    conv,
		From:    signal.GetFrom(),
		Session: signal.GetFromSession(),
		To:      signal.GetToSession(),
		Payload: signal.GetPayload(),
	}
	isFor := func(r *sendqueue.Recipient) bool {
		return r.WantsCalls && r.ID != f.Session && (f.To == "" || f.To == r.ID)
	}

	n.Presence.CountDropped(n.Hub.SendToMembers(signal.GetUsers(), conv, &sendqueue.Message{Frame: f}, isFor))
}

// reportCall writes the start or the end of a call to the commit log. The start makes package notify ring the callee.
func reportCall(ctx context.Context, s *Session, f *wire.ReportCall) (wire.ServerFrame, error) {
	if _, err := callParties(ctx, s, f.Conv); err != nil {
		return nil, err
	}
	if err := s.recordCall(ctx, s.User, f); err != nil {
		return nil, err
	}
	return &wire.OK{Re: f.ID}, nil
}

func (n *Node) recordCall(ctx context.Context, user string, f *wire.ReportCall) error {
	call := f.Record()
	result, err := n.Region.ShardOf(f.Conv).AppendSync(ctx, &logpb.Command{PostEvent: &logpb.Event{
		Conv: f.Conv[:],
		From: user,
		Key:  call.Key(f.Call),
		Kind: call.Kind,
		Text: call.Text(),
	}})
	switch {
	case err != nil:
		return err
	case result.Refusal != nil:
		return result.Refusal
	case !result.Dup:
		n.Calls.WithLabelValues(f.State).Inc()
	}

	if f.State == wire.CallStarted && f.ReportsAnswer && !result.Dup {
		n.awaitAnswer(user, *f)
	}
	return nil
}

// getICE returns the relay of the region that serves the user.
func getICE(_ context.Context, s *Session, f *wire.GetICE) (wire.ServerFrame, error) {
	ice := &wire.ICE{Re: f.ID}
	if s.CallRelay == nil {
		return ice, nil
	}

	token, err := s.Token.Latest()
	if err != nil {
		return nil, err
	}

	ice.RelayOnly = s.CallRelay.IsForced()
	if urls, username, password, expires := s.CallRelay.Credentials(s.User, token.Issued); len(urls) > 0 {
		ice.Servers = []wire.ICEServer{{URLs: urls, Username: username, Credential: password}}
		ice.Expires = expires.UnixMilli()
	}
	return ice, nil
}
