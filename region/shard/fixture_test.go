package shard_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// fixture is a shard that has something for each query to find.
type fixture struct {
	t     testing.TB
	shard shard.Shard

	room    event.Conv  // of ann, ben, and dan from the region bb
	first   event.ID    // the room's first message: it is pinned, edited and replied to
	replyAt event.Place // of that reply
	file    string      // attached to a message in the room
}

func newFixture(t testing.TB) *fixture {
	t.Helper()
	f := &fixture{t: t, shard: regiontest.Open(t, 1, nil)[0], room: event.NewRoom()}
	f.addUsers()
	f.addRooms()
	f.addMessages()
	f.addReplica()
	f.addBlock()
	f.execute(&logpb.Command{ExportPosition: &logpb.ExportPosition{Target: "kafka", Row: 2}})
	f.execute(&logpb.Command{ListNode: &logpb.ListedNode{Name: "a", Address: "10.1.0.1:9081"}})
	f.execute(&logpb.Command{TrimContent: &logpb.TrimContent{Upto: 1, Before: 1}})
	f.execute(&logpb.Command{SetKeysInUse: &logpb.KeysInUse{Revision: 1, Primary: 7, Previous: []uint32{0}}})
	f.execute(&logpb.Command{SetPlacement: &logpb.Placement{
		Revision: 1,
		Replicas: 3,
		Voters:   []*logpb.PoolVoter{{Name: "a"}},
		Shards:   []*logpb.PlacedShard{{Voters: []string{"a"}}},
	}})
	return f
}

func (f *fixture) execute(cmd *logpb.Command) event.ID {
	f.t.Helper()
	return regiontest.Execute(f.t, f.shard, cmd)
}

// upto returns the cursor that covers the first events of the room.
func (f *fixture) upto(seq uint64) event.Cursor {
	return event.Cursor{{Origin: f.first.Origin, Seq: seq}}
}

func (f *fixture) addUsers() {
	for _, user := range []string{"ann", "ben", "cyd"} {
		f.execute(&logpb.Command{RegisterUser: &logpb.UserHome{User: user, Home: "aa"}})
	}
	const issuer = "https://accounts.example.net"
	for _, cmd := range []*logpb.Command{
		{Moving: &logpb.Moving{User: "ben"}},
		{Seen: &logpb.Seen{Users: []string{"ann"}}},
		{Failover: &logpb.Failover{Region: "bb", Active: true}},
		{PutAccount: &logpb.Account{User: "cyd", Deactivated: 1}},
		{PutErasure: &logpb.Erasure{User: "cyd", Ts: 1, Regions: []string{"bb"}}},
		{RevokeTokens: &logpb.Revocation{TokenId: "stolen"}},
		{PutBot: &logpb.Bot{User: "ann:ci", Hash: make([]byte, 32)}},
		{SetBinding: &logpb.Binding{User: "ann", Issuer: issuer, Subject: state.HashSubject(issuer, "1")}},
		{PutProfile: &logpb.Profile{User: "ann", Name: "Ann Smith", Words: []string{"ann", "smith"}}},
		{ChangeNotifications: &logpb.NotificationChange{User: "ann", Level: "mentions"}},
	} {
		f.execute(cmd)
	}
}

func (f *fixture) addRooms() {
	members := []*logpb.Member{
		{User: "ann", Home: "aa", Role: event.RoleOwner},
		{User: "ben", Home: "aa", Role: event.RoleMember},
		{User: "dan", Home: "bb", Role: event.RoleMember},
	}
	pinned, zone := event.PinnedRoom("ann", "", "eu"), &logpb.Zone{Name: "eu", Regions: []string{"aa"}}
	expires := time.Now().Add(time.Hour).UnixMilli()
	for _, cmd := range []*logpb.Command{
		{CreatePinnedRoom: &logpb.ConversationChange{
			Conv: pinned[:], By: "ann", Kind: event.ConvRoom, Members: members[:1], Zone: zone,
		}},
		{CreateConversation: &logpb.ConversationChange{
			Conv: f.room[:], By: "ann", Kind: event.ConvRoom, Name: "tea", Members: members,
			Settings: []string{event.SettingPublic},
		}},
		{Invitation: &logpb.InvitationChange{
			Invitation: &logpb.Invitation{Conv: f.room[:], Secret: "s", By: "ann", Uses: 3, Expires: expires},
		}},
	} {
		f.execute(cmd)
	}
}

func (f *fixture) addBlock() {
	conv := event.Direct("ann", "ben")
	members := []*logpb.Member{{User: "ann", Home: "aa"}, {User: "ben", Home: "aa"}}
	create := &logpb.ConversationChange{Conv: conv[:], By: "ann", Kind: event.ConvDM, Members: members}
	f.execute(&logpb.Command{CreateConversation: create})
	f.execute(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: conv[:], By: "ann", Kind: state.BlockUser}})
}

func (f *fixture) addMessages() {
	post := func(kind string, e event.Event) event.ID {
		e.Conv, e.From, e.Key, e.Kind = f.room, "ann", event.NewRoom().String(), kind
		return f.execute(&logpb.Command{PostEvent: logpb.FromEvent(&e)})
	}
	withFile := func(id string) event.Event {
		return event.Event{Files: []event.File{{ID: id, Name: "notes.txt", Type: "text/plain", Size: 5}}}
	}
	f.first = post(event.KindMessage, event.Event{Text: "helo"})
	post(event.KindEdit, event.Event{Text: "hello", Ref: f.first})
	reply, err := f.shard.Event(f.t.Context(), f.room, post(event.KindMessage, event.Event{Text: "hi", Ref: f.first}))
	require.NoError(f.t, err)
	f.replyAt, f.file = reply.Place(), "aa.1"
	post(event.KindMessage, event.Event{Text: "by cyd", Forwarded: "cyd", Mentions: []string{"ben"}})
	post(event.KindMessage, withFile(f.file))
	post(event.KindDelete, event.Event{Ref: post(event.KindMessage, withFile("aa.2"))})
	for _, cmd := range []*logpb.Command{
		{ChangeRoom: &logpb.ConversationChange{
			Conv: f.room[:], By: "ann", Kind: event.KindPin, Event: logpb.FromIDs([]event.ID{f.first})[0],
		}},
		{ReadMark: &logpb.ReadMark{Conv: f.room[:], User: "ben", Upto: logpb.FromCursor(f.upto(2))}},
		{Notices: &logpb.Notices{Put: []*logpb.Notice{{User: "ben", Conv: f.room[:], Due: 1}}}},
	} {
		f.execute(cmd)
	}
}

// addReplica adds a room of a user who has moved here from bb, whose history is yet to be copied.
func (f *fixture) addReplica() {
	room := event.NewRoom()
	snapshot := &logpb.ConversationSnapshot{
		Conv:  room[:],
		Kind:  event.ConvRoom,
		Heads: []*logpb.Pos{{Origin: "bb.1", Seq: 1}},
		Ts:    1,
		Memberships: []*logpb.Membership{
			{Member: &logpb.Member{User: "eve", Home: "bb", Role: event.RoleOwner}, Origin: "bb.1"},
		},
	}
	moved := &logpb.UserHome{User: "eve", Home: "aa", Moves: 2}
	for _, batch := range []*logpb.ReplicationBatch{
		{Origin: "bb.1", Reconciliation: &logpb.Reconciliation{Done: true}},
		{Origin: "bb.1", Upto: 1, Items: []*logpb.ReplicationItem{state.RecordItem(moved), {Snapshot: snapshot}}},
	} {
		result, err := f.shard.Replicate(f.t.Context(), batch)
		require.NoError(f.t, err)
		require.Nil(f.t, result.Refusal)
	}
}
