package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// waitForRevocation waits until the region has exactly one revocation for a user, and that is as wanted.
func (s *site) waitForRevocation(user string, isWanted func(*logpb.Revocation) bool) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" has the revocation for "+user, func() bool {
		found, err := s.Accounts.Revocations(s.w.ctx, user, "")
		return err == nil && len(found) == 1 && isWanted(found[0])
	})
}

// A region that was down, and one that has lost its commit log, learn what was revoked meanwhile.
func TestRevocationReachesRegionsThatComeBack(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		isRevoked := func(x *logpb.Revocation) bool { return x.GetUpto() == 1 }
		require.NoError(t, w.aa.Accounts.Revoke(w.ctx, &logpb.Revocation{User: "ann", Upto: 1}))
		w.bb.waitForRevocation("ann", isRevoked)
		w.cc.waitForRevocation("ann", isRevoked)
		w.bb.stop()
		w.cc.destroy()
		require.NoError(t, w.aa.Accounts.Revoke(w.ctx, &logpb.Revocation{User: "ben", Upto: 1}))
		w.bb.start()
		w.cc.start()
		for _, s := range []*site{w.bb, w.cc} {
			s.waitForRevocation("ann", isRevoked)
			s.waitForRevocation("ben", isRevoked)
		}
	})
}

// ann is deactivated in a third region while her home is lost.
func TestDeactivationHoldsInTheStandbyAndAfterAMove(t *testing.T) {
	hook := newWebhook(t)
	runNotifying(t, hook.configure, func(t *testing.T, w *world, tea *room) {
		aa, bb, cc := w.aa, w.bb, w.cc
		aa.invite(tea, "ann", "s", 1)
		w.loseHome()

		_, err := cc.nodes.Admin().Deactivate(w.ctx, "ann")
		require.NoError(t, err)
		bb.waitForRevocation("ann", state.IsDeactivation)
		bb.waitForRole(tea, "cid", event.RoleOwner)
		cc.say(tea, "cid", "while deactivated")
		time.Sleep(time.Minute) // virtual time
		require.Zero(t, hook.count("while deactivated"))

		w.restoreHome()
		aa.waitForRevocation("ann", state.IsDeactivation)
		w.Eventually("the invitation ends", func() bool {
			all, err := aa.ShardOf(tea.id).Invitations(w.ctx, tea.id)
			return err == nil && len(all) == 0
		})
		aa.rehome("ann", "cc")
		cc.waitForRevocation("ann", state.IsDeactivation)

		wasDeactivated, err := bb.Accounts.Reactivate(w.ctx, "ann", time.Now())
		require.NoError(t, err)
		require.True(t, wasDeactivated)
		for _, s := range w.sites {
			s.waitForRevocation("ann", func(x *logpb.Revocation) bool { return !state.IsDeactivation(x) })
		}
		cc.waitForRole(tea, "ann", event.RoleMember)
		cc.say(tea, "cid", "welcome back")
		hook.waitFor(w, "welcome back")
	})
}

func TestJoinByTheLinkOfARemovedMemberEndsWithThePartition(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea, cid := w.open("ann", "ben"), w.cc.user("cid")
		invitation, err := w.bb.user("ben").Invite(w.ctx, wire.Invite{Conv: tea.id, Uses: 9})
		require.NoError(t, err)

		w.Isolate("aa")
		w.aa.remove(tea, "ann", "ben")
		time.Sleep(time.Second) // virtual time
		_, err = cid.Join(w.ctx, invitation.Token)
		require.NoError(t, err)
		w.cc.waitForRole(tea, "cid", event.RoleMember)

		w.Heal()
		w.cc.waitForRole(tea, "cid", "")
	})
}
