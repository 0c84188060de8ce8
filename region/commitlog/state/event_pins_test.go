package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func pin(conv event.Conv, by, kind string, id event.ID) *logpb.Command {
	return &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: conv[:], By: by, Kind: kind, Event: &logpb.Pos{Origin: id.Origin, Seq: id.Seq}}}
}

func (s *testRegion) requirePins(conv event.Conv, want ...event.ID) {
	s.w.t.Helper()
	pins, err := s.Pins(conv)
	require.NoError(s.w.t, err)
	require.Equal(s.w.t, want, pins, s.region)
}

// All regions agree which messages are pinned, also one that joins later.
func TestRegionsAgreeOnPinnedMessages(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, dd *testRegion) {
		room := aa.room("a0", "b0", "c0")
		first, second, third := aa.say(room, "a0", "first"), aa.say(room, "a0", "second"), aa.say(room, "a0", "third")
		aa.do(role(room, "a0", event.RoleOwner, "b0"))
		aa.w.replicateAll(true)
		aa.do(pin(room, "a0", event.KindPin, first))
		aa.do(pin(room, "a0", event.KindPin, second))
		aa.do(pin(room, "a0", event.KindPin, third))
		aa.requirePins(room, third, second, first)
		aa.w.replicateAll(true)
		bb.clock += 10
		aa.do(pin(room, "a0", event.KindUnpin, first))
		bb.do(pin(room, "b0", event.KindUnpin, first))
		bb.do(pin(room, "b0", event.KindPin, first)) // later than the change in aa
		aa.refer(room, "a0", event.KindDelete, "gone", third)
		aa.w.replicateAll(true)
		cc.add(room, "c0", "d0")
		aa.w.replicateAll(true)
		for _, s := range []*testRegion{aa, bb, cc, dd} {
			s.requirePins(room, first, second)
		}
		require.Equal(t, coded.NotFound, aa.append(pin(room, "a0", event.KindPin, third))[0].Refusal.Code)
	})
}

// Both users of a direct conversation can pin messages, unless one blocks the other. The number of pinned messages is
// limited.
func TestNumberOfPinsIsLimited(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	conv := event.Direct("a0", "a1")
	create := membership(conv, "a0", "a0", "a1")
	create.Kind = event.ConvDM
	aa.do(&logpb.Command{CreateConversation: create})
	for i := range maxPins {
		aa.do(pin(conv, "a1", event.KindPin, aa.say(conv, "a0", fmt.Sprint("message ", i))))
	}
	one := aa.say(conv, "a0", "one too many")
	refusal := aa.append(pin(conv, "a0", event.KindPin, one))[0].Refusal
	require.Equal(t, coded.Conflict, refusal.Code)
	require.Contains(t, refusal.Message, "up to 100")
	pins, err := aa.Pins(conv)
	require.NoError(t, err)
	aa.do(pin(conv, "a0", event.KindUnpin, pins[0]))
	aa.do(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: conv[:], By: "a0", Kind: BlockUser}})
	require.Equal(t, coded.Forbidden, aa.append(pin(conv, "a1", event.KindPin, one))[0].Refusal.Code)
}

// The log keeps only the latest removed pins, in whatever order the changes arrive.
func TestNumberOfRemovedPinsIsLimited(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0")
	txn := newTxn(aa.State)
	defer func() { require.NoError(t, txn.close()) }()
	c, err := txn.loadConversation(room)
	require.NoError(t, err)
	const removed = maxRemovedPins + 2
	pins := []*logpb.Pin{{Event: &logpb.Pos{Origin: "bb.1", Seq: removed + 1}, Ts: 1, Origin: "bb.1"}}
	for i := uint64(removed); i > 0; i-- {
		pins = append(pins, &logpb.Pin{Event: &logpb.Pos{Origin: "bb.1", Seq: i}, Removed: true, Ts: int64(i), Origin: "bb.1"})
	}
	for some := range slices.Chunk(pins, removed/2) {
		require.NoError(t, txn.setPins(c, some...))
	}
	kept, err := txn.allPins(room)
	require.NoError(t, err)
	require.Len(t, kept, 1+maxRemovedPins)
	require.Equal(t, []uint64{removed + 1, 3}, []uint64{kept[0].GetEvent().GetSeq(), kept[1].GetEvent().GetSeq()})
}

func TestMembersPinUnlessOnlyOwnersPost(t *testing.T) {
	inBothVersions(t, "pin", func(t *testing.T, aa, bb *testRegion) {
		room := aa.room("a0", "b0")
		message := aa.say(room, "a0", "agenda")
		aa.w.replicateAll(true)
		refusal := bb.append(pin(room, "b0", event.KindPin, message))[0].Refusal
		if bb.version < versionMembersPin {
			require.Equal(t, coded.Forbidden, refusal.Code)
			return
		}
		settings := []string{event.SettingAnnouncement}
		aa.do(&logpb.Command{ConfigureRoom: &logpb.ConversationChange{Conv: room[:], By: "a0", Settings: settings}})
		aa.w.replicateAll(true)
		aa.requirePins(room, message)
		require.Equal(t, coded.Forbidden, bb.append(pin(room, "b0", event.KindUnpin, message))[0].Refusal.Code)
	})
}

// bb's replica starts after the events, so bb can't tell that they aren't messages.
func TestDeletionEndsThePinOfAServerEvent(t *testing.T) {
	story := func(aa, bb *testRegion) event.Conv {
		room := aa.room("a0")
		aa.do(configure(room, "a0", event.SettingPublic))
		aa.changeTopic(room, "a0", "cake")
		aa.add(room, "a0", "b0")
		aa.do(role(room, "a0", event.RoleOwner, "b0"))
		aa.w.replicateAll(true)
		for seq, key := range []string{"join", "setting", "topic"} {
			id := event.ID{Origin: aa.origin, Seq: uint64(seq + 1)}
			bb.do(pin(room, "b0", event.KindPin, id))
			bb.refer(room, "b0", event.KindDelete, key, id)
		}
		aa.w.replicateAll(true)
		bb.requirePins(room)
		return room
	}
	interleave(t, "version 6", func(_ *testing.T, aa, bb, _, _ *testRegion) { aa.requirePins(story(aa, bb)) })
	t.Run("version 5 keeps it", func(t *testing.T) {
		aa, bb, _ := newRoomRegions(t)
		aa.version = versionDeletedPins - 1
		pins, err := aa.Pins(story(aa, bb))
		require.NoError(t, err)
		require.Len(t, pins, 3)
	})
}

func TestDeletedMessagesDoNotSlowDownReadingPins(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0")
	readPins := func() { aa.requirePins(room) }
	before := aa.keysReadBy(readPins)
	aa.refer(room, "a0", event.KindDelete, "deletion", aa.say(room, "a0", "message"))
	require.Equal(t, before, aa.keysReadBy(readPins))
}
