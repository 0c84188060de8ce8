package request

import (
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Each type in package wire that is a frame from a client is declared. newTable checks each declaration.
func TestEveryFrameIsDeclared(t *testing.T) {
	t.Parallel()
	sources, err := filepath.Glob("../../wire/*.go")
	require.NoError(t, err)
	var types []string
	for _, source := range sources {
		file, err := parser.ParseFile(gotoken.NewFileSet(), source, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok && f.Recv != nil && f.Name.Name == "RequestID" {
				types = append(types, f.Recv.List[0].Type.(*ast.StarExpr).X.(*ast.Ident).Name)
			}
		}
	}
	require.Len(t, frameTypes, len(types), "each of %v needs a declaration, in a list that frame_types.go names", types)
	require.Panics(t, func() { newTable([]declaration{declare(ping, inline, policy.Policy{})}) })
}

// Whatever can be done over a WebSocket can be done over HTTP.
func TestEveryFrameHasARoute(t *testing.T) {
	t.Parallel()
	exceptions := []string{
		wire.TypeHello, wire.TypePing, wire.TypeUnwatch, wire.TypeSync, // they only make sense on a connection
		wire.TypeFile, // package api has its route
	}
	for name, r := range frameTypes {
		require.Equal(t, slices.Contains(exceptions, name), len(r.routes) == 0, "the routes of %s", name)
	}
}

// What each kind of bot may send. A change here changes what released tokens can do.
func TestBotAccessOfFrames(t *testing.T) {
	t.Parallel()
	permitted := func(scope *policy.Scope) (names []string) {
		for name, r := range frameTypes {
			if scope.Permits(r.Access) {
				names = append(names, name)
			}
		}
		return names
	}
	always := []string{wire.TypeHello, wire.TypePing, wire.TypeProfile, wire.TypeSync}
	writes := []string{wire.TypeSend, wire.TypeTyping}
	reads := []string{
		wire.TypeHistory, wire.TypeSearch, wire.TypePins, wire.TypeInfo, wire.TypeFile, wire.TypeMembers, wire.TypeMark,
		wire.TypeList, wire.TypeWatch, wire.TypeUnwatch, wire.TypeUsers, wire.TypeBans,
		wire.TypeThread, wire.TypeThreads, wire.TypeActivity, wire.TypeRecords, wire.TypeAddRecords,
	}
	require.ElementsMatch(t, slices.Concat(always, writes), permitted(&policy.Scope{Access: wire.AccessWrite}))
	require.ElementsMatch(t, slices.Concat(always, reads), permitted(&policy.Scope{Access: wire.AccessRead}))
	require.ElementsMatch(t, slices.Concat(always, reads, writes), permitted(&policy.Scope{Convs: []event.Conv{event.NewRoom()}}))
	forPeople := []string{
		wire.TypeAddBot, wire.TypeListBots, wire.TypeRemoveBot, wire.TypeRoomBots, wire.TypeRevokeBot, wire.TypeReport,
		wire.TypeRenewBot, wire.TypeSignal, wire.TypeCall, wire.TypeICE,
	}
	require.ElementsMatch(t, permitted(nil), slices.Concat(permitted(&policy.Scope{}), forPeople))
}

// A change here changes what an app's customers can do.
func TestFramesOfParticipants(t *testing.T) {
	t.Parallel()
	var permitted []string
	for name, r := range frameTypes {
		if r.AllowsParticipants {
			permitted = append(permitted, name)
		}
	}
	require.ElementsMatch(t, []string{
		wire.TypeHello, wire.TypePing, wire.TypeSend, wire.TypeTyping, wire.TypeMark, wire.TypeReport,
		wire.TypeList, wire.TypeInfo, wire.TypeHistory, wire.TypeMembers, wire.TypePins, wire.TypeFile, wire.TypeSearch,
		wire.TypeThread, wire.TypeThreads, wire.TypeActivity, wire.TypeWatch, wire.TypeUnwatch, wire.TypeUsers,
		wire.TypeBlock, wire.TypeUnblock, wire.TypeBlocks, wire.TypeNotify, wire.TypePush, wire.TypeUnpush,
		wire.TypeSync,
	}, permitted)
}

// Whatever changes something counts toward the rate of changes, and what reads does not.
func TestChangesHaveTheirOwnBucket(t *testing.T) {
	t.Parallel()
	for name, r := range frameTypes {
		isChange := r.order == serial && name != wire.TypeHello
		require.Equal(t, isChange, r.Bucket == policy.Changes, name)
	}
}

func TestThreadCountsAsAChangeOnlyIfItWrites(t *testing.T) {
	t.Parallel()
	for f, want := range map[*wire.UpdateThread]policy.Bucket{
		{}:                   policy.Requests,
		{Follow: new(false)}: policy.Changes,
		{Upto: event.Cursor{}.With("us-east.1", 1)}: policy.Changes,
	} {
		require.Equal(t, want, frameTypes[f.Type()].request(nil, f).Bucket, "%+v", f)
	}
}

func BenchmarkAdmit(b *testing.B) {
	n := &Node{Overload: limits.NewOverload(1)}
	f, limit, now := &wire.Send{Conv: event.NewRoom()}, &limits.User{}, time.Now()
	b.ReportAllocs()
	for b.Loop() {
		n.admit(frameTypes[f.Type()].request(nil, f), "", nil, limit, now)
	}
}

// A change here changes what former members can read.
func TestReadsWithoutAMembershipCheck(t *testing.T) {
	t.Parallel()
	var unchecked []string
	for name, r := range frameTypes {
		if (r.Priority == policy.Reads || r.order == parallel) && !r.checksMembership {
			unchecked = append(unchecked, name)
		}
	}
	require.ElementsMatch(t, []string{wire.TypeRooms, wire.TypeListBots, wire.TypeSignal}, unchecked)
}

func TestEachPartOfASyncDeclaresWhatItReads(t *testing.T) {
	parts := 0
	for field := range reflect.TypeFor[wire.Sync]().Fields() {
		if part, ok := reflect.Zero(field.Type).Interface().(wire.ClientFrame); ok {
			require.NotNil(t, frameTypes[part.Type()].reads, part.Type())
			parts++
		}
	}
	require.Positive(t, parts)
}
