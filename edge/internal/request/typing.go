package request

import (
	"context"
	"time"

	"github.com/parley-chat/parley/cluster/presence/presencepb"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

var typingFrames = []declaration{
	declare(typing, inline, statusPolicy.For(policy.Writers).WithParticipants()).
		ifLimited(dropFrame).
		route("POST /v1/conversations/{conv}/typing"),
}

const (
	// typingInterval is the minimum interval between typing notices from a user.
	typingInterval = time.Second
	// maxTypingConversations is how many conversations a session may be typing in at a time. Further typing frames
	// are dropped.
	maxTypingConversations = 16
)

// typing notifies the other members that the user is typing. If too many requests are in progress, it drops the notice.
func typing(_ context.Context, s *Session, f *wire.Typing) (wire.ServerFrame, error) {
	if s.checkKnownMember(f.Conv) != nil || !s.typing.allow(f.Conv, time.Now()) {
		return nil, nil // typing has no response
	}

	if s.order.running.tryTake() {
		n := s.typingBatch.expect(f.Conv, s.User)
		go func() {
			defer s.order.running.release()
			if err := signalTyping(s, n); err != nil {
				s.Log.Debug("cannot send a typing notice", "err", err)
			}
		}()
	} else {
		s.Log.Debug("typing notice dropped: too many requests in progress")
	}
	return nil, nil
}

// signalTyping sends a notice to the nodes of the other members, unless the conversation is large or blocked.
func signalTyping(s *Session, n *typingNotice) error {
	defer s.typingBatch.add(n)
	conv := n.conv

	ctx, cancel := context.WithTimeout(s.Context, typingInterval)
	defer cancel()
	members, err := s.Hub.Audience(ctx, conv, s.User)
	if err != nil || len(members) == 0 {
		return err
	}
	if blocked, err := isBlocked(ctx, s, conv, members); blocked || err != nil {
		return err
	}

	others := make(map[string][]string)
	for _, m := range members {
		if m.User != s.User {
			others[m.Home] = append(others[m.Home], m.User)
		}
	}

	signal := &presencepb.Signal{Kind: wire.TypeTyping, From: s.User, Conv: conv[:]}
	n.send = func() { s.Presence.Signal(others, signal) }
	return nil
}

// DeliverTyping passes a signal from signalTyping to the members who are connected to this node.
func (n *Node) DeliverTyping(signal *presencepb.Signal) {
	conv, err := event.ConvFromBytes(signal.GetConv())
	if err != nil || signal.GetKind() != wire.TypeTyping {
		n.Logger.Debug("unknown signal kind", "kind", signal.GetKind(), "err", err)
		return
	}

	m := &sendqueue.Message{Frame: &wire.TypingNotice{Conv: conv, From: signal.GetFrom()}}
	if lost := n.Hub.SendToMembers(signal.GetUsers(), conv, m, nil); lost > 0 {
		n.Presence.CountDropped(lost)
		n.Logger.Debug("typing notice dropped: the clients' queues are full", "sessions", lost)
	}
}

// isBlocked reports whether one of the two users of a direct conversation has blocked the other. It asks the leader
// each time, because the block may be in their other conversation, which the hub need not follow.
func isBlocked(ctx context.Context, s *Session, conv event.Conv, members []event.Member) (bool, error) {
	plain, _ := conv.DirectPair()
	if len(members) != 2 || event.Direct(members[0].User, members[1].User) != plain {
		return false, nil
	}
	view, err := s.Region.ShardOf(conv).View(ctx, conv, s.User)
	return view != nil && (view.HasBlocked || view.IsBlocked), err
}

// typingTimes has the time of the latest notice, by conversation.
type typingTimes map[event.Conv]time.Time

// allow reports whether a notice may be sent now, and records the notice if so.
func (t *typingTimes) allow(conv event.Conv, now time.Time) bool {
	for c, at := range *t {
		if now.Sub(at) >= typingInterval {
			delete(*t, c)
		}
	}

	if _, ok := (*t)[conv]; ok || len(*t) >= maxTypingConversations {
		return false
	}

	if *t == nil {
		*t = make(typingTimes, 1)
	}
	(*t)[conv] = now
	return true
}
