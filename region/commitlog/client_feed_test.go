package commitlog

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// subscribedNode is a node whose feed has a filter. Batches and requests travel for any time, in their order.
type subscribedNode struct {
	filter   *clientFilter
	members  map[event.Conv]map[string]bool // at the leader
	rows     []*state.Row                   // that the feed has yet to return
	asked    []string                       // users whose conversations it has yet to return
	unsent   []func()                       // the latest request to unsubscribe, if it was not sent yet
	requests []func()                       // on their way to the leader
	batches  []sentBatch                    // on their way to the node

	applied   uint64
	sessions  map[string]bool
	requested map[string]bool
	answered  map[string]bool
	topics    map[event.Conv]map[string]bool
	ended     Subscription
}

type sentBatch struct {
	all, selected []*state.Row
	answers       map[string][]event.Conv
}

func (n *subscribedNode) change(conv event.Conv, joined, left []string) {
	for _, user := range joined {
		n.members[conv][user] = true
	}
	for _, user := range left {
		delete(n.members[conv], user)
	}
	n.rows = append(n.rows, &state.Row{Change: &state.EventAdded{Event: &event.Event{Conv: conv}, Info: &state.ConversationInfo{Joined: joined, Left: left}}})
}

// sendBatch does what Feed.Next does.
func (n *subscribedNode) sendBatch() {
	b := sentBatch{all: n.rows, selected: n.filter.selectRows(slices.Clone(n.rows)), answers: make(map[string][]event.Conv)}
	out := Batch{}
	for _, user := range n.asked {
		answer := UserConversations{User: user}
		b.answers[user] = nil
		for conv, members := range n.members {
			if members[user] {
				answer.Conversations = append(answer.Conversations, &state.View{ID: conv})
				b.answers[user] = append(b.answers[user], conv)
			}
		}
		out.Conversations = append(out.Conversations, answer)
	}
	n.filter.finishBatch(out)
	n.rows, n.asked, n.batches = nil, nil, append(n.batches, b)
}

func (n *subscribedNode) connect(user string) {
	n.sessions[user] = true
	n.requested[user] = true
	n.requests = append(n.requests, func() {
		n.filter.addUser(user)
		n.asked = append(n.asked, user)
	})
}

func (n *subscribedNode) disconnect(user string) {
	delete(n.sessions, user)
	delete(n.answered, user)
	n.ended.Users = append(n.ended.Users, user)
	for conv := range n.topics {
		n.leave(conv, user)
	}
}

func (n *subscribedNode) leave(conv event.Conv, user string) {
	if delete(n.topics[conv], user); len(n.topics[conv]) == 0 {
		delete(n.topics, conv)
		n.ended.Conversations = append(n.ended.Conversations, conv)
	}
}

func (n *subscribedNode) join(conv event.Conv, user string) {
	if !n.sessions[user] {
		n.ended.Conversations = append(n.ended.Conversations, conv)
		return
	}
	if n.topics[conv] == nil {
		n.topics[conv] = make(map[string]bool)
	}
	n.topics[conv][user] = true
}

// applyBatch applies the rows that the leader has selected. It fails if one that the node needs is not among them.
func (n *subscribedNode) applyBatch(t *rapid.T) {
	n.unsubscribe()
	b := n.batches[0]
	n.batches, n.applied = n.batches[1:], n.applied+1
	for _, r := range b.all {
		added, _ := r.Change.(*state.EventAdded)
		conv, isSelected := added.Event.Conv, slices.Contains(b.selected, r)
		if n.topics[conv] != nil {
			require.True(t, isSelected, "a member is on the node")
		}
		if !isSelected || added.Info == nil {
			continue
		}
		for _, user := range added.Info.Joined {
			if n.answered[user] {
				n.join(conv, user)
			}
		}
		if n.topics[conv] == nil {
			n.ended.Conversations = append(n.ended.Conversations, conv)
		}
		for _, user := range added.Info.Left {
			n.leave(conv, user)
		}
	}
	for user, convs := range b.answers {
		delete(n.requested, user)
		n.answered[user] = n.sessions[user]
		if !n.sessions[user] {
			n.ended.Users = append(n.ended.Users, user)
		}
		for _, conv := range convs {
			n.join(conv, user)
		}
	}
	ended := Subscription{}
	for _, conv := range n.ended.Conversations {
		if n.topics[conv] == nil {
			ended.Conversations = append(ended.Conversations, conv)
		}
	}
	later := Subscription{}
	for _, user := range n.ended.Users {
		switch {
		case n.sessions[user]:
		case n.requested[user]:
			later.Users = append(later.Users, user)
		default:
			ended.Users = append(ended.Users, user)
		}
	}
	n.ended = later
	applied := n.applied
	n.unsent = []func(){func() { n.filter.remove(ended, applied) }}
}

// unsubscribe sends what the latest applyBatch has decided. Requests of sessions may be sent before it.
func (n *subscribedNode) unsubscribe() {
	n.requests, n.unsent = append(n.requests, n.unsent...), nil
}

// A node receives each row of a conversation with a member there, however late its requests arrive. When all clients
// are gone, the leader keeps nothing about them.
func TestNodeReceivesTheRowsOfItsClients(t *testing.T) {
	conv := event.NewRoom()
	rapid.Check(t, func(t *rapid.T) {
		n := &subscribedNode{
			filter:  &clientFilter{users: make(map[string]uint64), conversations: make(map[event.Conv]uint64)},
			members: map[event.Conv]map[string]bool{conv: {}}, topics: make(map[event.Conv]map[string]bool),
			sessions: make(map[string]bool), requested: make(map[string]bool), answered: make(map[string]bool),
		}
		anyUser := rapid.SampledFrom([]string{"ann", "ben"})
		t.Repeat(map[string]func(*rapid.T){
			"message": func(*rapid.T) {
				n.rows = append(n.rows, &state.Row{Change: &state.EventAdded{Event: &event.Event{Conv: conv}}})
			},
			"members": func(t *rapid.T) {
				user := anyUser.Draw(t, "user")
				if n.members[conv][user] {
					n.change(conv, nil, []string{user})
				} else {
					n.change(conv, []string{user}, nil)
				}
			},
			"session": func(t *rapid.T) {
				if user := anyUser.Draw(t, "user"); n.sessions[user] {
					n.disconnect(user)
				} else {
					n.connect(user)
				}
			},
			"send":        func(*rapid.T) { n.sendBatch() },
			"unsubscribe": func(*rapid.T) { n.unsubscribe() },
			"apply": func(t *rapid.T) {
				if len(n.batches) > 0 {
					n.applyBatch(t)
				}
			},
			"request": func(*rapid.T) {
				if len(n.requests) > 0 {
					n.requests[0]()
					n.requests = n.requests[1:]
				}
			},
		})
		for _, user := range slices.Collect(maps.Keys(n.sessions)) {
			n.disconnect(user)
		}
		for range 3 { // for answers, then for what they have added, and for the removal
			n.unsubscribe()
			for len(n.requests) > 0 {
				n.requests[0]()
				n.requests = n.requests[1:]
			}
			for n.sendBatch(); len(n.batches) > 0; {
				n.applyBatch(t)
			}
		}
		require.Empty(t, n.filter.users)
		require.Empty(t, n.filter.conversations)
	})
}

// Two sessions request the same user's conversations. The first answer ends both requests for the node, which
// unsubscribes when the sessions have ended. The second answer subscribes the user again, for a third session.
func TestAnswerSubscribesItsUser(t *testing.T) {
	f := &clientFilter{users: make(map[string]uint64), conversations: make(map[event.Conv]uint64)}
	answer := Batch{Conversations: []UserConversations{{User: "ann"}}}
	f.addUser("ann")
	f.finishBatch(answer)
	f.addUser("ann")
	f.finishBatch(Batch{})
	f.remove(Subscription{Users: []string{"ann"}}, 2)
	f.finishBatch(answer)
	join := &state.Row{Change: &state.EventAdded{Event: &event.Event{Conv: event.NewRoom()}, Info: &state.ConversationInfo{Joined: []string{"ann"}}}}
	require.Len(t, f.selectRows([]*state.Row{join}), 1)
}

func TestNodeReceivesOnlyTheRecordsThatItsClientsNeed(t *testing.T) {
	f := &clientFilter{users: map[string]uint64{"ann": 0}}
	for x, isNeeded := range map[state.ReplicatedRecord]bool{
		&logpb.Profile{User: "ben"}:              true,
		&logpb.NotificationSettings{User: "ann"}: true,
		&logpb.NotificationSettings{User: "ben"}: false,
		&logpb.AuditEntry{Who: "ann"}:            false,
		&logpb.Bot{User: "ann:bot"}:              false,
		&logpb.Account{User: "ann"}:              false,
	} {
		require.Equal(t, isNeeded, f.isNeededLocked(&state.Row{Change: &state.RecordChanged{Record: x}}), "%T %v", x, x)
	}
}
