package processtest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// Losing two of nine voters stops only the shards that had both of them.
func TestPlacementLimitsAnOutageToTheLostShards(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	all := []int{0, 1, 2, 3, 4, 5, 6, 7, 8}
	r := newPlacedRegion(t, 12)
	r.configure(build(t), all, placedReplicas)
	r.start(all...)
	for _, losesTable := range []bool{false, true} {
		o := chooseOutage(t, r.awaitBalance(all...), all, losesTable)
		t.Logf("killing %v, which loses the shards %v", nodeNames(o.killed), o.lost)
		r.survive(o)
	}
}

// outage is the loss of two voters.
type outage struct {
	killed, running []int // nodes
	lost, kept      []int // shards
}

// chooseOutage returns an outage that loses at least one shard, with or without shard 0.
func chooseOutage(t *testing.T, shards admin.Voters, nodes []int, losesTable bool) outage {
	t.Helper()
	for i, a := range nodes {
		for _, b := range nodes[:i] {
			o := outage{killed: []int{a, b}}
			o.running = slices.DeleteFunc(slices.Clone(nodes), func(n int) bool { return n == a || n == b })
			for n := range shards {
				if shard := shards[n : n+1]; shard.HasVote(placedName(a)) && shard.HasVote(placedName(b)) {
					o.lost = append(o.lost, n)
				} else {
					o.kept = append(o.kept, n)
				}
			}
			if len(o.lost) > 0 && slices.Contains(o.lost, 0) == losesTable {
				return o
			}
		}
	}
	require.FailNow(t, "no two voters share such a shard", "%v", shards)
	return outage{}
}

// survive causes an outage and ends it, and checks what users can do meanwhile and afterward.
func (r *placedRegion) survive(o outage) {
	t := r.t
	prefix := fmt.Sprint("outage", o.lost[0])
	people := []*testUser{r.connect(r.userIn(o.lost[0], prefix), "", o.running[0])} // whose own shard is lost
	for i, node := range o.running[1:] {
		people = append(people, r.connect(r.userIn(o.kept[i%len(o.kept)], fmt.Sprint(prefix, "-", i)), "", node))
	}
	c := r.gather(people...)
	lostRooms, keptRooms, ann := c.only(o.lost), c.only(o.kept), people[1]
	sessions := c.sessions(t)

	for _, i := range o.killed {
		r.kill(i)
	}
	r.awaitLeaders(o.running[0], o.lost)
	var waiting sync.WaitGroup
	waiting.Go(func() { lostRooms.talk(lostRooms.times(1)) })
	defer waiting.Wait()
	defer func() { // so that nothing waits for long after a failure
		if t.Failed() {
			for _, p := range people {
				p.Close()
			}
		}
	}()
	keptRooms.talk(keptRooms.times(2))
	keptRooms.agree(t)

	_, err := ann.History(t.Context(), wire.History{Conv: lostRooms.rooms[0], Limit: 1})
	require.ErrorContains(t, err, wire.CodeUnavailable)
	list, err := ann.List(t.Context(), wire.List{Limit: r.shards, Partial: true})
	require.NoError(t, err)
	require.True(t, list.Incomplete)
	require.ElementsMatch(t, keptRooms.rooms, idsOf(list.Conversations))
	require.ErrorContains(t, r.signInError(people[0].name, o.running[1]), wire.CodeUnavailable)

	late := r.connect(ann.name, "", o.running[2]) // another device of hers, which must catch up with the lost rooms
	welcome, err := late.Connected(t.Context())
	require.NoError(t, err)
	require.True(t, welcome.Incomplete)
	require.ElementsMatch(t, keptRooms.rooms, idsOf(welcome.Conversations))
	keptRooms.talk(keptRooms.times(1))
	require.Equal(t, sessions, c.sessions(t), "no one has had to reconnect")

	r.start(o.killed...)
	waiting.Wait()
	c.talk(c.times(1))
	c.agree(t)
	for _, room := range lostRooms.rooms {
		last := ann.say(room, "back again")
		late.awaitEvent(room, last.ID)
	}
	list, err = ann.List(t.Context(), wire.List{Limit: r.shards, Partial: true})
	require.NoError(t, err)
	require.False(t, list.Incomplete)
	require.ElementsMatch(t, c.rooms, idsOf(list.Conversations))
	r.connect(people[0].name, "", o.running[1]).Close()
	for _, p := range append(people, late) {
		p.Close()
	}
}

// only returns the same people in some of the rooms. Messages there count for c too.
func (c *crowd) only(rooms []int) *crowd {
	part := &crowd{people: c.people, sent: maps.Clone(c.sent)}
	for _, i := range rooms {
		part.rooms, part.in = append(part.rooms, c.rooms[i]), append(part.in, c.in[i])
	}
	return part
}

// sessions returns the ID of everyone's current session.
func (c *crowd) sessions(t *testing.T) (ids []string) {
	t.Helper()
	for _, p := range c.people {
		welcome, err := p.Connected(t.Context())
		require.NoError(t, err)
		ids = append(ids, welcome.Session)
	}
	return ids
}

// awaitEvent waits until the user has received an event.
func (p *testUser) awaitEvent(conv event.Conv, id event.ID) {
	p.t.Helper()
	for n := 1; p.waitFor(conv, n)[n-1].ID() != id; {
		n++
	}
}

// signInError returns the outcome of a user's first attempt to sign in at a node.
func (r *placedRegion) signInError(user string, node int) error {
	r.t.Helper()
	token, err := auth.Issue(auth.Key{Secret: r.secret}, user, "", time.Now().Add(time.Hour))
	require.NoError(r.t, err)
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	ws, response, err := websocket.DefaultDialer.DialContext(ctx, fmt.Sprintf("ws://127.0.0.1:%d/v1/ws", r.port+node), nil)
	require.NoError(r.t, err)
	require.NoError(r.t, response.Body.Close())
	defer func() { _ = ws.Close() }() // the node may have closed it
	require.NoError(r.t, ws.SetReadDeadline(time.Now().Add(patience)))
	hello := wire.AppendClient(nil, &wire.Hello{ID: 1, Token: token, Partial: true})
	require.NoError(r.t, ws.WriteMessage(websocket.TextMessage, hello))
	_, data, err := ws.ReadMessage()
	require.NoError(r.t, err)
	frame, err := wire.DecodeServer(data)
	require.NoError(r.t, err)
	if refusal, ok := frame.(*wire.Error); ok {
		return refusal
	}
	return nil
}

func idsOf(conversations []*wire.Conversation) (ids []event.Conv) {
	for _, c := range conversations {
		ids = append(ids, c.ID)
	}
	return ids
}
