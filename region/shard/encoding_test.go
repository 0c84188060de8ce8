package shard_test

import (
	"context"
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// example is a call of a method of Shard, with the arguments after the context.
type example struct {
	method any
	args   []any
}

func call(method any, args ...any) example { return example{method, args} }

// examples returns calls that find something in the fixture. Each query needs at least one.
func examples(f *fixture) []example {
	return []example{
		call(readGathered, f.room),
		call(shard.Shard.Bootstrap),
		call(shard.Shard.Placement),
		call(shard.Shard.KeysInUse),
		call(shard.Shard.LastRow),
		call(shard.Shard.BytesAfter, uint64(1)),
		call(shard.Shard.StorePosition),
		call(shard.Shard.ExportPosition, "kafka"),
		call(shard.Shard.LinkPosition, "bb"),
		call(shard.Shard.ReadPositions),
		call(shard.Shard.Roster),
		call(shard.Shard.NodeLists),
		call(shard.Shard.Unfinished, ""),
		call(shard.Shard.AreGone, []*event.Event{{Origin: "aa.x", Seq: 1, From: "cyd", Kind: event.KindMessage}}),
		call(shard.Shard.Confirmation, "bb"),

		call(shard.Shard.Home, "ann"),
		call(shard.Shard.UserHome, "ann"),
		call(shard.Shard.UserHomes, "ann", 1),
		call(shard.Shard.UnfinishedMoves, time.Now().Add(time.Hour).UnixMilli(), 10),
		call(shard.Shard.IsMoving, "ben"),
		call(shard.Shard.Roamers, &logpb.RoamersQuery{User: "ann"}),
		call(shard.Shard.Failovers),

		call(shard.Shard.Account, "cyd"),
		call(shard.Shard.LastSeen, "ann"),
		call(shard.Shard.Revocation, &logpb.Revocation{TokenId: "stolen"}),
		call(shard.Shard.Bots, "ann"),
		call(shard.Shard.MayCreateBots, "ann"),
		call(shard.Shard.List, &logpb.ListQuery{Words: []string{"smith"}, Limit: 5}),
		call(shard.Shard.Bindings, &logpb.BindingsQuery{Name: "ann"}),
		call(shard.Shard.Logins, &logpb.LoginsQuery{Name: "ann"}),
		call(shard.Shard.Profiles, &querypb.ProfilesQuery{Users: []string{"ann"}, Pictures: true}),
		call(shard.Shard.Profiles, &querypb.ProfilesQuery{Words: []string{"sm"}, Limit: 5}),
		call(shard.Shard.Contacts, "ben", []string{"ann"}),
		call(shard.Shard.BlocksBy, "ann"),
		call(shard.Shard.BlocksAmong, []state.Block{{By: "ann", User: "ben"}, {By: "ben", User: "ann"}}),
		call(shard.Shard.Notifications, []string{"ann"}),
		call(shard.Shard.NoticesOf, "ben"),

		call(shard.Shard.Conversation, f.room),
		call(shard.Shard.View, f.room, "ben"),
		call(shard.Shard.Conversations, "ann", 1),
		call(shard.Shard.JoinedConversations, "ann", event.Conv{}, 2),
		call(shard.Shard.ConversationsWithout, "ben", []event.Conv{f.room, event.NewRoom()}),
		call(shard.Shard.ReadUpTo, f.room, "ben"),
		call(shard.Shard.Members, f.room, "ben", "ann", 1),
		call(shard.Shard.MembersAmong, f.room, "ben", []string{"ben", "outsider"}),
		call(shard.Shard.MembersWithReceipts, f.room, "ben", "", 10, 100),
		call(shard.Shard.Invitations, f.room),
		call(shard.Shard.Pins, f.room, "ben"),
		call(shard.Shard.Threads, &logpb.ThreadsQuery{
			Conv: f.room[:], User: "ann", Events: []*logpb.Pos{logpb.FromID(f.first)},
		}),
		call(shard.Shard.ThreadMarks, f.room, "ann", []*event.Event{{Ref: f.first}}),
		call(shard.Shard.FollowedRoots, f.room, "ann"),
		call(shard.Shard.Rooms, &logpb.RoomsQuery{Scope: logpb.RoomsQuery_ALL, Text: "tea", Limit: 5}),

		call(shard.Shard.Event, f.room, f.first),
		call(shard.Shard.Reported, &logpb.Report{Conv: f.room[:], Message: f.first.String()}),
		call(shard.Shard.SignedSets, &logpb.SignedSets{Sets: []*logpb.SignedSet{{User: "ann"}}, Bytes: 1000}),
		call(shard.Shard.Page, f.room, state.Query{Limit: 100, Member: "ben", CountReplies: true}),
		call(shard.Shard.Page, f.room, state.Query{Limit: 100, Bytes: 1, CountReplies: true}),
		call(shard.Shard.Page, f.room, state.Query{Limit: 100, Thread: f.first}),
		call(shard.Shard.Page, f.room, state.Query{Limit: 100, Before: f.replyAt}),
		call(shard.Shard.Page, f.room, state.Query{Limit: 100, Forward: true, After: f.upto(1), Upto: f.upto(3)}),
		call(shard.Shard.Page, f.room, state.Query{Limit: 100, Select: state.RoomEntries}),
		call(shard.Shard.ChangesOf, f.room, []event.ID{f.first}, event.Cursor(nil), "ben"),
		call(shard.Shard.Messages, f.room, []event.ID{f.first}, "ben"),
		call(shard.Shard.ForwardedMessages, "cyd", []byte(nil)),
		call(shard.Shard.Activity, &logpb.ActivityQuery{User: "ben", Limit: 5}),
		call(shard.Shard.Search, commitlog.Search{User: "ann", Query: "hello", Limit: 5}),

		call(shard.Shard.FileUses, []string{f.file}),
		call(shard.Shard.UsedFiles, "", 10),
		call(shard.Shard.DeletedFiles, 10),

		call(shard.Shard.ConversationSnapshot, f.room),
		call(shard.Shard.Reconcile, "bb", []byte(nil)),
		call(shard.Shard.StoredZones),
		call(shard.Shard.Retention, &logpb.RetentionQuery{Limit: 1, CountBefore: event.MaxTS}),
		call(shard.Shard.Inventory, &querypb.InventoryQuery{Part: querypb.InventoryQuery_INVITATIONS}),
	}
}

func TestQueriesHaveTheSameResultOnEveryNode(t *testing.T) {
	f := newFixture(t)
	other := &otherNode{leader: f.shard, sent: make(map[protoreflect.Name]bool)}
	for _, x := range examples(f) {
		local, err := x.run(t, f.shard)
		require.NoError(t, err, x)
		require.NotEmpty(t, local, "%v: add something to the fixture that it finds", x)
		remote, err := x.run(t, shard.Shard{Client: other})
		require.NoError(t, err, x)
		require.Equal(t, local, remote, x)
	}
	fields := queryFields.Fields()
	for i := range fields.Len() {
		require.True(t, other.sent[fields.Get(i).Name()], "add an example of the query %s", fields.Get(i).Name())
	}
}

func TestQueriesFindNothingAlikeOnEveryNode(t *testing.T) {
	f := newFixture(t)
	remote := shard.Shard{Client: &otherNode{leader: f.shard, sent: make(map[protoreflect.Name]bool)}}
	for _, s := range []shard.Shard{f.shard, remote} {
		for _, x := range []example{
			call(shard.Shard.Conversation, event.NewRoom()),
			call(shard.Shard.View, f.room, "outsider"),
			call(shard.Shard.Event, f.room, event.ID{Origin: f.first.Origin, Seq: 1000}),
			call(shard.Shard.Page, f.room, state.Query{Limit: 100, Upto: event.Cursor{}}),
		} {
			found, err := x.run(t, s)
			require.NoError(t, err, x)
			require.Empty(t, found, x)
		}
		for _, x := range []example{
			call(shard.Shard.Members, f.room, "outsider", "", 10),
			call(shard.Shard.Page, f.room, state.Query{Limit: 100, Member: "outsider"}),
			call(shard.Shard.Messages, f.room, []event.ID{f.first}, "outsider"),
			call(shard.Shard.ChangesOf, f.room, []event.ID{f.first}, f.upto(3), "outsider"),
			call(shard.Shard.Pins, f.room, "outsider"),
		} {
			found, err := x.run(t, s)
			require.Equal(t, state.NotMember(f.room), err, x)
			require.Empty(t, found, x)
		}
	}
}

func TestOnlyTheLeaderReadsAsLeader(t *testing.T) {
	local, calls := regiontest.Open(t, 1, nil)[0], 0
	read := func(commitlog.LeaderView) error { calls++; return nil }
	remote := shard.Shard{Client: &otherNode{leader: local, sent: make(map[protoreflect.Name]bool)}}
	require.ErrorIs(t, remote.ReadAsLeader(t.Context(), read), shard.ErrUnavailable)
	require.Zero(t, calls)
	require.NoError(t, local.ReadAsLeader(t.Context(), read))
	require.Equal(t, 1, calls)
}

var queryFields = (&querypb.AskRequest{}).ProtoReflect().Descriptor().Oneofs().ByName("of")

// otherNode is the client of a node that does not lead the shard. Requests, replies and errors reach it encoded.
type otherNode struct {
	shard.Client

	leader shard.Shard
	sent   map[protoreflect.Name]bool // the fields of AskRequest that it has sent
}

func (n *otherNode) Query(ctx context.Context, q shard.Query) error {
	request, reply := &querypb.AskRequest{}, &querypb.AskReply{}
	if err := transmit(q.Request(), request); err != nil {
		return err
	}
	n.sent[request.ProtoReflect().WhichOneof(queryFields).Name()] = true
	answer, err := n.leader.Answer(ctx, request)
	if err != nil {
		return shard.FromStatus(shard.ToStatus(err), "")
	}
	if err := transmit(answer, reply); err != nil {
		return err
	}
	return q.Receive(reply)
}

func transmit(from interface{ MarshalVT() ([]byte, error) }, to interface{ UnmarshalVT([]byte) error }) error {
	data, err := from.MarshalVT()
	if err != nil {
		return err
	}
	return to.UnmarshalVT(data)
}

func (x example) String() string {
	name := runtime.FuncForPC(reflect.ValueOf(x.method).Pointer()).Name()
	return fmt.Sprint(name[strings.LastIndex(name, ".")+1:], x.args)
}

// run calls the method, and returns a line for each value in its results that is not zero.
func (x example) run(t *testing.T, s shard.Shard) (lines []string, err error) {
	in := []reflect.Value{reflect.ValueOf(s), reflect.ValueOf(t.Context())}
	for _, arg := range x.args {
		in = append(in, reflect.ValueOf(arg))
	}
	method := reflect.ValueOf(x.method)
	invoke := method.Call
	if method.Type().IsVariadic() {
		invoke = method.CallSlice
	}
	out := invoke(in)
	for i, result := range out[:len(out)-1] {
		lines = append(lines, flatten(fmt.Sprint("result", i), result)...)
	}
	err, _ = out[len(out)-1].Interface().(error)
	return lines, err
}

// flatten lists the exported values in v that are not zero, each with its path. So empty and nil slices are equal, and
// the internal fields of protobuf messages are ignored.
func flatten(path string, v reflect.Value) (lines []string) {
	switch {
	case v.IsZero():
	case v.Kind() == reflect.Pointer:
		return append(flatten(path, v.Elem()), path+" is set")
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			lines = append(lines, flatten(fmt.Sprintf("%s[%d]", path, i), v.Index(i))...)
		}
	case v.Kind() == reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				lines = append(lines, flatten(path+"."+field.Name, value)...)
			}
		}
	default:
		return []string{fmt.Sprintf("%s = %v", path, v)}
	}
	return lines
}

func TestCheckMemberNamesAConversationWithoutTheUser(t *testing.T) {
	f := newFixture(t)
	unknown := event.NewRoom()
	shards := shard.Set{f.shard}

	require.NoError(t, shards.CheckMember(t.Context(), "ben", f.room))
	require.Equal(t, state.NotMember(unknown), shards.CheckMember(t.Context(), "ben", f.room, unknown))
	require.Equal(t, state.NotMember(f.room), shards.CheckMember(t.Context(), "outsider", f.room))
}
