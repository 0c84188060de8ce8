package state

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An invalid command is refused and changes nothing.
func TestRefusedCommandsChangeNothing(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa := rs.sites[0]
	room := aa.room("a0", "a1", "b0")
	dm := event.Direct("a0", "a1")
	aa.do(&logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: dm[:], By: "a0", Kind: event.ConvDM, Members: membership(dm, "a0", "a0", "a1").GetMembers()}})
	id := aa.say(room, "a0", "said")
	edit := aa.refer(room, "a0", event.KindEdit, "edit", id)
	join := event.ID{Origin: aa.origin, Seq: 1}

	says := func(from, kind, key, text string, ref event.ID) *logpb.Command {
		return &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: from, Key: key, Kind: kind, Text: text, RefOrigin: ref.Origin, RefSeq: ref.Seq}}
	}
	before := aa.dump()
	for _, test := range []struct {
		name    string
		command *logpb.Command
		code    coded.Code
	}{
		{"nothing", &logpb.Command{}, coded.Unsupported},
		{"a conversation of 3 bytes", &logpb.Command{PostEvent: &logpb.Event{Conv: []byte("abc")}}, coded.BadRequest},
		{"a join that a user says", says("a0", event.KindJoin, "k", "a2", event.ID{}), coded.BadRequest},
		{"a dup that a user says", says("a0", event.KindDup, "k", "", id), coded.BadRequest},
		{"no kind", says("a0", "", "k", "x", event.ID{}), coded.BadRequest},
		{"no key", says("a0", event.KindMessage, "", "x", event.ID{}), coded.BadRequest},
		{"no UTF-8", says("a0", event.KindMessage, "k", "\xff", event.ID{}), coded.BadRequest},
		{"a long text", says("a0", event.KindMessage, "k", strings.Repeat("x", event.MaxText+1), event.ID{}), coded.BadRequest},
		{"other content under a key", says("a0", event.KindMessage, "said", "x", event.ID{}), coded.Conflict},
		{"a stranger", says("a2", event.KindMessage, "k", "x", event.ID{}), coded.NotFound},
		{"a reply to nothing", says("a0", event.KindMessage, "k", "x", event.ID{Origin: "aa.1", Seq: 99}), coded.NotFound},
		{"a deletion of nothing", says("a0", event.KindDelete, "k", "", event.ID{}), coded.BadRequest},
		{"an edit of another's message", says("a1", event.KindEdit, "k", "x", id), coded.Forbidden},
		{"an edit of an edit", says("a0", event.KindEdit, "k", "x", edit), coded.BadRequest},
		{"a deletion of another's message", says("a1", event.KindDelete, "k", "", id), coded.Forbidden},
		{"a deletion of a join", says("a0", event.KindDelete, "k", "", join), coded.Forbidden},
		{"a conversation of no kind", &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: make([]byte, 16), By: "a0"}}, coded.BadRequest},
		{"a room without its creator", &logpb.Command{CreateConversation: membership(event.Conv{1}, "a0", "a1")}, coded.BadRequest},
		{"a member without a home", &logpb.Command{AddMembers: &logpb.ConversationChange{Conv: room[:], By: "a0", Members: []*logpb.Member{{User: "a3"}}}}, coded.BadRequest},
		{"a stranger who adds", &logpb.Command{AddMembers: membership(room, "a2", "a2")}, coded.NotFound},
		{"a third one in a direct conversation", &logpb.Command{AddMembers: membership(dm, "a0", "b0")}, coded.Forbidden},
		{"an end to a direct conversation", &logpb.Command{RemoveMembers: membership(dm, "a0", "a1")}, coded.Forbidden},
		{"a removal by a member", &logpb.Command{RemoveMembers: membership(room, "a1", "a0")}, coded.Forbidden},
		{"a user without a name", &logpb.Command{RegisterUser: &logpb.UserHome{Home: "aa"}}, coded.BadRequest},
		{"a user without a home", &logpb.Command{RegisterUser: &logpb.UserHome{User: "a0"}}, coded.BadRequest},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := aa.append(test.command)[0]
			require.NotNil(t, r.Refusal)
			require.Equal(t, test.code, r.Refusal.Code, r.Refusal.Message)
		})
	}
	after := aa.dump()
	delete(before, string(tableMeta))
	delete(after, string(tableMeta))
	require.Equal(t, before, after)
}

// A replication batch with an invalid item is refused as a whole, and the log continues.
func TestInvalidReplicationBatchIsRefusedWhole(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.sites[0], rs.sites[1]
	room := aa.room("a0", "b0")
	bb.pull(aa, all, true)
	at := uint64(len(aa.live))
	good := aa.say(room, "a0", "good")
	e, err := aa.Event(room, good)
	require.NoError(t, err)
	item := &logpb.ReplicationItem{Event: logpb.FromEvent(e)}
	bad := logpb.FromEvent(e)
	bad.Key = ""

	for _, test := range []struct {
		name  string
		batch *logpb.ReplicationBatch
		code  coded.Code
	}{
		{"nobody's", &logpb.ReplicationBatch{After: at, Upto: at + 1, Items: []*logpb.ReplicationItem{item}}, coded.BadRequest},
		{"its own", &logpb.ReplicationBatch{Origin: bb.origin, After: at, Upto: at + 1, Items: []*logpb.ReplicationItem{item}}, coded.BadRequest},
		{"backwards", &logpb.ReplicationBatch{Origin: aa.origin, After: at, Upto: at - 1, Items: []*logpb.ReplicationItem{item}}, coded.BadRequest},
		{"from elsewhere", &logpb.ReplicationBatch{Origin: aa.origin, After: at - 1, Upto: at + 1, Items: []*logpb.ReplicationItem{item}}, coded.WrongPosition},
		{"of an earlier bootstrap", &logpb.ReplicationBatch{Origin: "aa.0", After: at, Upto: at + 1, Items: []*logpb.ReplicationItem{item}}, coded.WrongPosition},
		{"an empty item", &logpb.ReplicationBatch{Origin: aa.origin, After: at, Upto: at + 1, Items: []*logpb.ReplicationItem{item, {}}}, coded.BadRequest},
		{"no event", &logpb.ReplicationBatch{Origin: aa.origin, After: at, Upto: at + 1, Items: []*logpb.ReplicationItem{item, {Event: bad}}}, coded.BadRequest},
		{"an introduction to nobody", &logpb.ReplicationBatch{Origin: aa.origin, After: at, Upto: at + 1, Items: []*logpb.ReplicationItem{
			item, {Snapshot: &logpb.ConversationSnapshot{Conv: make([]byte, 16), Memberships: []*logpb.Membership{{}}}},
		}}, coded.BadRequest},
		{"an introduction with heads out of order", &logpb.ReplicationBatch{Origin: aa.origin, After: at, Upto: at + 1, Items: []*logpb.ReplicationItem{
			item, {Snapshot: &logpb.ConversationSnapshot{Conv: make([]byte, 16), Heads: []*logpb.Pos{{Origin: "bb.1", Seq: 1}, {Origin: "aa.1", Seq: 1}}}},
		}}, coded.BadRequest},
		{"an introduction to nothing", &logpb.ReplicationBatch{Origin: aa.origin, After: at, Upto: at + 1, Items: []*logpb.ReplicationItem{item, {Snapshot: &logpb.ConversationSnapshot{}}}}, coded.BadRequest},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := bb.apply(&logpb.Entry{Replicated: test.batch})[0]
			require.NotNil(t, r.Refusal)
			require.Equal(t, test.code, r.Refusal.Code, r.Refusal.Message)
			e, err := bb.Event(room, good)
			require.NoError(t, err)
			require.Nil(t, e)
		})
	}
	rs.replicateAll(true)
	rs.check()
}

// Only the creator of a room owns it, whatever the command says. Users who are named twice count once.
func TestOnlyTheCreatorOwnsANewRoom(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.sites[0]
	room := event.KeyedRoom("a0", "roles")
	create, add := membership(room, "a0", "a1", "a0", "a1"), membership(room, "a1", "a2", "a2", "a1")
	for _, m := range append(create.GetMembers(), add.GetMembers()...) {
		m.Role = event.RoleOwner
	}
	aa.do(&logpb.Command{CreateConversation: create})
	aa.do(&logpb.Command{AddMembers: add})
	members, more, err := aa.Members(room, "", 10)
	require.NoError(t, err)
	require.False(t, more)
	require.Equal(t, []event.Member{
		{User: "a0", Home: "aa", Role: event.RoleOwner}, {User: "a1", Home: "aa", Role: event.RoleMember}, {User: "a2", Home: "aa", Role: event.RoleMember},
	}, members)
	require.Equal(t, "a1 a0", aa.live[0].Event().Text)
	require.Equal(t, "a2", aa.live[1].Event().Text)
}
