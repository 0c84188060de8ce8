package link

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// unheard is what aa has written while cc could not read its log, and bb could.
type unheard struct {
	shared, unknown, left *room
	late                  *room // unknown to cc too, and bb lacks its beginning
	deleted, lastWords    event.ID
}

// loseWithUnheardEvents cuts cc off from all regions, so that no detour exists, lets aa write events that reach only bb,
// stops aa, and connects cc again.
func (w *testRegions) loseWithUnheardEvents() (u unheard) {
	w.connected()
	aa, bb := w.sites["aa"], w.sites["bb"]
	u.shared, u.left = w.open("ann", "ben", "cid"), w.open("ann", "ben", "cid")
	u.deleted = aa.say(u.shared.id, "ann", "a secret")
	u.shared.add(u.deleted)
	w.waitForMessages([]*room{u.shared})
	w.setCut("cc", "aa", true)
	w.setCut("cc", "bb", true)

	u.lastWords = aa.say(u.shared.id, "ann", "last words")
	u.shared.add(u.lastWords)
	u.shared.add(aa.do(u.shared.id, &logpb.Command{PostEvent: &logpb.Event{
		Conv: u.shared.id[:], From: "ann", Key: "delete", Kind: event.KindDelete, RefOrigin: u.deleted.Origin, RefSeq: u.deleted.Seq,
	}}))
	u.left.add(aa.do(u.left.id, &logpb.Command{RemoveMembers: members(u.left.id, "cid", map[string]string{"cid": "cc"})}))
	u.unknown = &room{id: event.NewRoom()}
	aa.do(u.unknown.id, &logpb.Command{CreateConversation: members(u.unknown.id, "ann", map[string]string{"ann": "aa", "ben": "bb", "cid": "cc"})})
	u.unknown.add(aa.say(u.unknown.id, "ann", "a new room"))
	u.late = w.open("ann")
	aa.say(u.late.id, "ann", "the beginning")
	w.add(u.late, "ben")
	u.late.add(aa.do(u.late.id, &logpb.Command{AddMembers: members(u.late.id, "ann", map[string]string{"cid": "cc"})}))
	for _, r := range []*room{u.shared, u.left, u.unknown, u.late} {
		bb.waitFor(r.id, r.head)
	}
	w.stop("aa")
	w.setCut("cc", "bb", false)
	return u
}

// requireHeard waits until cc has what only bb had read.
func (w *testRegions) requireHeard(u unheard) {
	bb, cc := w.sites["bb"], w.sites["cc"]
	for _, r := range []*room{u.shared, u.unknown} {
		cc.waitFor(r.id, r.head)
		require.Equal(w.t, bb.eventTexts(r.id, nil), cc.eventTexts(r.id, nil))
	}
	require.Contains(w.t, cc.eventTexts(u.shared.id, nil), "message last words")
	w.requireMeasured("cc", u.shared.id, u.lastWords)
	require.Contains(w.t, cc.eventTexts(u.unknown.id, nil), "message a new room")
	deleted, err := cc.ShardOf(u.shared.id).Event(w.t.Context(), u.shared.id, u.deleted)
	require.NoError(w.t, err)
	require.True(w.t, deleted.IsDeleted())
	cc.waitFor(u.late.id, u.late.head)
	cc.until(u.left.id, func(shard shard.Shard) bool {
		view, err := shard.View(w.t.Context(), u.left.id, "cid")
		return err == nil && view == nil
	})
}

// A region loses a link, accepts events and dies. The region that did not get them has them from a third one, without a
// standby or an operator. When the lost region is back, the links continue from their positions, and
// nothing that only it had counts as lost.
func TestEventsOfALostRegionReachAllRegions(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t, "aa", "bb", "cc")
	u := w.loseWithUnheardEvents()
	w.requireHeard(u)

	w.setCut("cc", "aa", false)
	w.start("aa")
	for _, r := range []*room{u.shared, u.unknown, u.late} {
		r.add(w.sites["aa"].say(r.id, "ann", "back again"))
		w.sites["cc"].waitFor(r.id, r.head)
		require.Equal(t, w.sites["aa"].eventTexts(r.id, nil), w.sites["cc"].eventTexts(r.id, nil))
	}
}

// The standby has a room in which only the lost region and a third one have members, and passes its events on.
func TestStandbyPassesOnTheEventsOfALostRegion(t *testing.T) {
	t.Parallel()
	var direct *room
	w := newStandbyRegions(t, func(w *testRegions) {
		require.NoError(t, w.sites["aa"].Homes.RegisterLocally(t.Context(), "ann"))
		direct = w.open("ann", "cid")
	})
	bb := w.sites["bb"]
	eventually(t, "a replica", func() bool { return bb.hasHistory(direct.id) && bb.Failovers.IsStandbyOf("aa") })
	w.setCut("cc", "aa", true)
	w.setCut("cc", "bb", true)
	direct.add(w.sites["aa"].say(direct.id, "ann", "last words"))
	bb.waitFor(direct.id, direct.head)
	w.stop("aa")
	w.setCut("cc", "bb", false)
	w.sites["cc"].waitFor(direct.id, direct.head)
	require.Contains(t, w.sites["cc"].eventTexts(direct.id, nil), "message last words")
}
