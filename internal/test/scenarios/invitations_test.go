package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/shard"
)

// invitation is an invitation whose token names aa.
type invitation struct {
	room   *room
	secret string
}

// invite stores an invitation in this region.
func (s *site) invite(r *room, by, secret string, uses uint32) invitation {
	s.t.Helper()
	expires := time.Now().Add(24 * time.Hour).UnixMilli()
	x := &logpb.Invitation{Conv: r.id[:], Secret: secret, By: by, Uses: uses, Expires: expires}
	require.NoError(s.t, s.Invitations.Change(s.w.ctx, s.Name(), &logpb.InvitationChange{Invitation: x}))
	return invitation{r, secret}
}

// try sends a change of the invitation from a region.
func (i invitation) try(from *site, x *logpb.InvitationChange) error {
	x.Invitation = &logpb.Invitation{Conv: i.room.id[:], Secret: i.secret}
	return from.Invitations.Change(from.w.ctx, "aa", x)
}

// change repeats try while a region is unavailable.
func (i invitation) change(from *site, x *logpb.InvitationChange) error {
	_, err := whenAvailable(from.w, func() (struct{}, error) { return struct{}{}, i.try(from, x) })
	return err
}

func (i invitation) revoke(from *site, by string) error {
	return i.change(from, &logpb.InvitationChange{WithdrawnBy: by})
}

func (i invitation) join(home *site, user string) error { return i.change(home, joins(home, user)) }

func joins(home *site, user string) *logpb.InvitationChange {
	return &logpb.InvitationChange{Joins: &logpb.Member{User: user, Home: home.Name()}}
}

// An invitation admits as many users as it says, of any region. While its region is down, nobody can join with it, and
// a list says which region is missing.
func TestInvitationsCountUsersOfAllRegions(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		tea := w.open("ann")
		requireRefused(t, coded.NotFound, invitation{tea, "secret"}.try(bb, joins(bb, "ben")))
		i := aa.invite(tea, "ann", "secret", 2)
		require.NoError(t, i.try(bb, joins(bb, "ben")))
		require.NoError(t, i.try(bb, joins(bb, "ben")), "a repeated request is not a second use")
		require.NoError(t, i.try(cc, joins(cc, "cid")))
		requireRefused(t, coded.NotFound, i.try(cc, joins(cc, "cem")))
		bb.waitForRole(tea, "ben", event.RoleMember)
		all, unreachable, err := bb.Invitations.List(w.ctx, tea.id)
		require.NoError(t, err)
		require.Empty(t, unreachable)
		require.EqualValues(t, 2, all["aa"][0].GetUsed())
		requireRefused(t, coded.Forbidden, i.revoke(bb, "ben"))
		require.NoError(t, i.revoke(aa, "ann"))

		aa.stop()
		require.ErrorIs(t, i.try(cc, joins(cc, "cem")), shard.ErrUnavailable)
		_, unreachable, err = bb.Invitations.List(w.ctx, tea.id)
		require.NoError(t, err)
		require.Equal(t, []string{"aa"}, unreachable)
	})
}

// An attempt to join from a region that is cut off doesn't use the invitation, and the limit holds for all regions
// together.
func TestInvitationKeepsItsNumberOfUsesAcrossACut(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea := w.open("ann")
		i := w.aa.invite(tea, "ann", "secret", 2)

		w.Isolate("cc")
		w.waitUntilUnreachable(w.cc, "aa")
		require.ErrorIs(t, i.try(w.cc, joins(w.cc, "carl")), shard.ErrUnavailable)
		require.NoError(t, i.try(w.bb, joins(w.bb, "ben")))

		w.Heal()
		require.NoError(t, i.join(w.cc, "cid"))
		for _, s := range w.sites {
			requireRefused(t, coded.NotFound, i.try(s, joins(s, "late-"+s.Name())))
			s.waitForRole(tea, "cid", event.RoleMember)
			w.Eventually(s.Name()+" has three members", func() bool { return s.view(tea.id).MemberCount == 3 })
		}
		all, _, err := w.cc.Invitations.List(w.ctx, tea.id)
		require.NoError(t, err)
		require.Len(t, all["aa"], 1)
		require.EqualValues(t, 2, all["aa"][0].GetUsed())
	})
}

// An invitation follows its creator there and back, and admits as many users as it says, even if a move is interrupted.
func TestInvitationsMoveWithTheirCreator(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		tea := w.open("ann")
		counted, revoked := aa.invite(tea, "ann", "counted", 4), aa.invite(tea, "ann", "revoked", 9)
		halfMoved := aa.invite(tea, "ann", "half", 9)
		require.NoError(t, counted.join(cc, "c1"))

		w.interruptMove(homes.Announcing)
		require.NoError(t, counted.join(cc, "c2"), "aa no longer has a member in the room")
		half := &logpb.Invitation{Conv: tea.id[:], Secret: "half"}
		aa.execute(tea, &logpb.Command{MoveInvitation: &logpb.InvitationMove{Invitation: half, To: "bb"}})
		require.NoError(t, halfMoved.revoke(cc, "ann"))
		aa.rehome("ann", "bb")
		requireRefused(t, coded.NotFound, halfMoved.join(cc, "c9"))

		aa.stop()
		require.NoError(t, counted.join(cc, "c3"), "the region in its token is down")
		require.NoError(t, revoked.revoke(cc, "ann"))
		aa.start()
		bb.rehome("ann", "aa")
		requireRefused(t, coded.NotFound, revoked.join(cc, "c9"))
		require.NoError(t, counted.join(bb, "b4"))
		requireRefused(t, coded.NotFound, counted.join(cc, "c5"))
	})
}

// A new region with the name in the token has no record that leads to the invitation.
func TestWithdrawalNeedsTheRegionThatHasTheInvitation(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		tea := w.open("ann")
		w.add(tea, "ann", "ben")
		i := w.bb.invite(tea, "ben", "moved", 9)
		require.NoError(t, i.join(w.aa, "a1"))

		w.bb.stop()
		require.ErrorIs(t, i.try(w.aa, &logpb.InvitationChange{WithdrawnBy: "ann"}), shard.ErrUnavailable)
		w.bb.start()
		require.NoError(t, i.revoke(w.aa, "ben"))
		requireRefused(t, coded.NotFound, i.join(w.aa, "a2"))
	})
}
