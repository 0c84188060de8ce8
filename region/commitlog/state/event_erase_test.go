package state

import (
	"crypto/sha256"
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The messages of a user who has left can still be erased, and no others.
func TestEraseDeletesOnlyTheUsersEvents(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "b0")
	rs.replicateAll(true)
	id, other := bb.say(room, "b0", "one"), aa.say(room, "a0", "two")
	edit := bb.refer(room, "b0", event.KindEdit, "three", id)
	rs.replicateAll(true)
	aa.remove(room, "a0", "b0")
	rs.replicateAll(true)
	erase := &logpb.Command{EraseEvents: &logpb.EraseEvents{Conv: room[:], User: "b0", Events: []*logpb.Pos{
		{Origin: id.Origin, Seq: id.Seq}, {Origin: other.Origin, Seq: other.Seq}, {Origin: aa.origin, Seq: 1},
	}}}
	require.Equal(t, uint64(1), aa.apply(&logpb.Entry{Commands: []*logpb.Command{erase}})[0].Progress)
	require.Zero(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{erase}})[0].Progress, "it is done already")
	rs.replicateAll(true)
	for _, s := range rs.sites {
		for id, want := range map[event.ID]string{id: "", edit: "", other: "text of two"} {
			e, err := s.Event(room, id)
			require.NoError(t, err)
			require.Equal(t, want, e.Text, "%s in %s", id, s.region)
		}
	}
}

// An idempotency key that the user has used does not protect a message from being erased.
func TestEraseIgnoresIdempotencyKeys(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0")
	id := aa.say(room, "a0", "one")
	sum := sha256.Sum256([]byte(id.String()))
	aa.say(room, "a0", "erased-"+hex.EncodeToString(sum[:16]))
	erase := &logpb.Command{EraseEvents: &logpb.EraseEvents{Conv: room[:], User: "a0", Events: []*logpb.Pos{{Origin: id.Origin, Seq: id.Seq}}}}
	for _, n := range []uint64{1, 0} {
		require.Equal(t, n, aa.apply(&logpb.Entry{Commands: []*logpb.Command{erase}})[0].Progress)
		e, err := aa.Event(room, id)
		require.NoError(t, err)
		require.Empty(t, e.Text)
	}
}

// The former home region refuses messages, because the new one may have accepted them already.
func TestFormerHomeRefusesMessages(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0", "a1")
	for _, u := range []*logpb.UserHome{{Home: "aa", NextHome: "bb", Moves: 1}, {Home: "bb", Moves: 2}} {
		u.User = "a0"
		aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}})
		aa.do(&logpb.Command{MoveUser: u})
		rs.replicateAll(true)
	}
	r := aa.append(&logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "a0", Key: "late", Kind: event.KindMessage, Text: "late"}})[0]
	require.Equal(t, coded.Moved, r.Refusal.Code)
	rs.at("bb").say(room, "a0", "late")
	r = aa.append(&logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", Moves: 3}})[0]
	require.Equal(t, coded.Conflict, r.Refusal.Code, "only their home sends them elsewhere")
}
