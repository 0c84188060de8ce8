package e2e

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// resetCreator has alice create a room, add bob, carol and dave, and reset her keys. All accept her new key.
func (s *stage) resetCreator() (carol, dave *actor) {
	carol, dave = s.newUser("carol"), s.newUser("dave")
	s.room = must(s.alice.CreateRoom(s.t.Context(), wire.Create{})).ID
	require.NoError(s.t, s.alice.Add(s.t.Context(), s.room, "bob", "carol", "dave"))
	carol.person("alice")
	dave.say(s.room, "before")
	s.alice.reset()
	for _, member := range []*actor{s.bob, carol, dave} {
		member.accept("alice")
	}
	return carol, dave
}

// doubts returns the members about whom the device asks before it sends to the room.
func (a *actor) doubts() []string {
	_, _, err := a.seal(a.link.stage.room, "hello")
	if doubtedIn(err) == nil {
		require.NoError(a.t, err)
	}
	return doubtedIn(err)
}

func TestDeviceAsksBeforeDoubtExcludesExpectedReaders(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		carol, dave := s.resetCreator()
		require.NoError(t, s.bob.Add(t.Context(), s.room, "alice", "carol", "dave"))

		require.Equal(t, []string{"alice", "bob", "dave"}, carol.doubts(), "only she could read it")
		require.NoError(t, carol.Add(t.Context(), s.room, "alice"))
		_, skipped, err := carol.seal(s.room, "to alice")
		require.NoError(t, err)
		require.Equal(t, []string{"bob", "dave"}, skipped, "her device has never sent to them")

		require.NoError(t, dave.Add(t.Context(), s.room, "alice"))
		require.Equal(t, []string{"bob", "carol"}, dave.doubts(), "his device has")
		require.NoError(t, dave.SendWithout(s.room, "bob"))
		require.Equal(t, []string{"carol"}, dave.doubts())
		require.NoError(t, dave.Add(t.Context(), s.room, "carol"))
		require.Empty(t, dave.doubts())
		e := dave.say(s.room, "not for bob")
		carol.sees(e, "not for bob", "")
		require.Equal(t, display{failure: CodeNotRecipient}, s.bob.show(e))
	})
}

func TestConcurrentAdmissionsRemoveNobody(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		carol, dave := s.resetCreator()
		partition := len(s.ledger)
		require.NoError(t, s.bob.Add(t.Context(), s.room, "alice"))
		carol.link.hide(s.ledger[partition:]...)
		require.NoError(t, carol.Add(t.Context(), s.room, "alice"))
		clear(carol.link.hidden)

		require.Empty(t, ofType(s.ledger, typeRemove))
		require.Equal(t, []string{"alice", "bob"}, s.bob.admitted(), "he has vouched for nobody else")
		require.NoError(t, carol.Add(t.Context(), s.room, "bob", "dave"))
		e := carol.say(s.room, "together")
		for _, member := range []*actor{s.alice, s.bob, dave} {
			member.sees(e, "together", "")
		}
		require.Len(t, ofType(s.ledger, typeRemove), 1, "the old key goes once that affects nobody else")
	})
}

func TestPlanListsWhoGoes(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		dave := s.newUser("dave")
		require.NoError(t, s.alice.Add(t.Context(), s.room, "dave"))
		s.bob.reset()
		dave.accept("bob")
		require.NoError(t, dave.Add(t.Context(), s.room, "bob"))

		plan := must(s.alice.askToRemove(t.Context(), s.room, "dave"))
		require.Equal(t, list{"bob"}, plan.goes)
		require.Empty(t, plan.stays)
		s.alice.accept("bob")
		plan = must(s.alice.askToRemove(t.Context(), s.room, "dave"))
		require.Empty(t, plan.goes)
		require.Equal(t, list{"bob"}, plan.stays)
	})
}

func TestPlanListsMembersForWhomOnlyTheRemovedOneVouches(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		erin := s.newUser("erin")
		s.newUser("carol")
		s.room = must(s.alice.CreateRoom(t.Context(), wire.Create{Members: []string{"bob", "erin"}})).ID
		require.NoError(t, s.alice.Add(t.Context(), s.room, "carol"))
		erin.admitted()
		s.alice.reset()
		s.bob.accept("alice")
		erin.accept("alice")
		require.NoError(t, s.bob.Add(t.Context(), s.room, "alice", "carol"))

		plan := must(erin.askToRemove(t.Context(), s.room, "bob"))
		require.Equal(t, list{"carol"}, plan.goes)
		require.NoError(t, plan.confirm(t.Context()))
		require.Equal(t, []string{"alice", "erin"}, erin.admitted())
	})
}

func TestConcurrentAdmissionKeepsAMemberWhoHasReturned(t *testing.T) {
	for _, named := range []string{"alice", "dave"} {
		play(t, func(t *testing.T, s *stage) {
			carol, dave := s.newUser("carol"), s.newUser("dave")
			s.room = must(s.alice.CreateRoom(t.Context(), wire.Create{Members: []string{"bob", "carol", "dave"}})).ID
			dave.remove("dave")
			s.list(s.room, "dave")
			s.alice.reset()
			s.bob.accept("alice")
			partition := len(s.ledger)
			require.NoError(t, carol.Add(t.Context(), s.room, "dave"))
			s.bob.link.hide(s.ledger[partition:]...)
			s.bob.say(s.room, "sending removes nobody either")
			require.NoError(t, s.bob.Add(t.Context(), s.room, named))
			require.Contains(t, carol.admitted(), "dave", "bob has admitted %s", named)
		})
	}
}

func TestThiefCannotPassOffARevokeAsASignOut(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		a := s.adversary
		stolen := a.steal(s.alice)
		revoke := record{Device: newKeyPair(stolen.principal).id(), Also: []string{stolen.id()}}
		a.upload(a.sign(stolen, typeRetire, record{}), a.sign(stolen, typeRevoke, revoke))
		isRemoved := func(d DeviceInfo) bool { return d.ID == stolen.id() && d.State == Revoked && !d.SignedOut }
		require.True(t, slices.ContainsFunc(must(s.alice.Devices(t.Context())), isRemoved))
	})
}

// approveSignIns stores the records of devices that a key has approved, and that have signed out.
func (a *adversary) approveSignIns(by *keyPair, count int) {
	for range count {
		device := newKeyPair(by.principal)
		a.home.inject(
			a.sign(device, typeRequest, record{Recipient: device.recipient()}),
			a.sign(by, typeApprove, record{Device: device.id()}),
			a.sign(device, typeRetire, record{}),
		)
	}
}

func TestRevokeKeepsSignedInDevicesAndReceiptsFirst(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		a := s.adversary
		phone, carol := a.steal(s.alice), a.newAccount("carol")
		a.approveSignIns(phone, maxKeeps/2+5)
		browser, approval := a.newApprovedDevice(phone) // the last one has added a member and approved a laptop
		add := a.addition(browser, carol.principal)
		laptop := s.newActor("alice")
		must(laptop.RequestApproval(t.Context()))
		laptopID := s.latest(typeRequest, "alice").By
		s.home.inject(approval, add,
			a.sign(browser, typeReceipt, record{IDs: []string{add.id}}),
			a.sign(browser, typeApprove, record{Device: laptopID}),
			a.sign(browser, typeRetire, record{}))
		s.list(s.room, "carol")

		plan := must(laptop.askToRevoke(t.Context(), phone.id()))
		require.Equal(t, list{laptopID}, plan.stays)
		require.NoError(t, plan.confirm(t.Context()))
		revoke := s.latest(typeRevoke, "alice")
		require.Equal(t, maxKeeps, len(revoke.Keeps)+len(revoke.Also))
		require.Equal(t, Ready, laptop.status().State)
		require.Contains(t, s.bob.admitted(), "carol")

		shown := slices.DeleteFunc(must(laptop.Devices(t.Context())), func(d DeviceInfo) bool {
			return d.SignedOut && d.State != Waiting
		})
		states := listOf(shown, func(d DeviceInfo) string { return string(d.State) })
		require.Equal(t, list{"ready", "ready", "revoked"}, states, "the browsers are still just signed out")
	})
}
