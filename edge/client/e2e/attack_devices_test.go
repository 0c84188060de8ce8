package e2e

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// The adversary in these scenarios has stolen one of bob's devices.

func TestRevokedDeviceCannotApproveThroughAReceipt(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		thief := s.adversary
		stolen := thief.steal(s.bob)
		_, approval := thief.newApprovedDevice(stolen)
		thief.upload(thief.sign(stolen, typeReceipt, record{IDs: []string{approval.id}}))
		s.bob.revoke(stolen)

		thief.upload(approval)
		s.bob.goOnline()
		thief.cannotRead(s.alice.say(s.direct, "secret"))
	})
}

func TestRevokeKeepsOnlyTheDevicesThatWereShown(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		thief := s.adversary
		stolen := thief.steal(s.bob)
		require.Len(t, must(s.bob.Devices(t.Context())), 2)
		_, approval := thief.newApprovedDevice(stolen)
		thief.upload(approval)
		s.bob.revoke(stolen)
		thief.cannotRead(s.alice.say(s.direct, "secret"))
	})
}

func TestDeviceThatRevokesItselfCannotKeepAWithheldApproval(t *testing.T) {
	for name, isHelper := range map[string]bool{"the stolen one": false, "one that it has approved": true} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *stage) {
				thief := s.adversary
				stolen := thief.steal(s.bob)
				quitter := stolen
				if isHelper {
					helper, approval := thief.newApprovedDevice(stolen)
					thief.upload(approval)
					quitter = helper
				}
				_, withheld := thief.newApprovedDevice(quitter)
				revoke := record{Device: quitter.id(), Keeps: []string{withheld.id}}
				thief.upload(thief.sign(quitter, typeRevoke, revoke))
				must(s.bob.Devices(t.Context()))
				s.bob.revoke(stolen)

				thief.upload(withheld)
				s.bob.goOnline()
				thief.cannotRead(s.alice.say(s.direct, "secret"))
			})
		})
	}
}

func TestBackdatedRevokeHidesNoMessage(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		thief, laptop := s.adversary, s.latest(typeRequest, "bob").By
		stolen := thief.steal(s.bob)
		e := s.bob.say(s.room, "minutes")
		s.bob.revoke(stolen)

		thief.upload(stolen.record(typeRevoke, 1, record{Device: laptop}))
		s.alice.sees(e, "minutes", "revoked_device")
		s.bob.sees(e, "minutes", "revoked_device")
	})
}

func TestRevokedDeviceCannotWriteWithoutAWarning(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		stolen := s.adversary.steal(s.bob)
		s.bob.revoke(stolen)
		s.alice.sees(s.adversary.forge(stolen, s.room, s.now().UnixMilli()), "forged", "revoked_device")
	})
}

func TestStolenDeviceCannotUseUpGenerationNumbers(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		thief := s.adversary
		stolen := thief.steal(s.bob)
		thief.upload(thief.sign(stolen, typeGeneration, record{N: event.MaxSeq, Recipient: thief.newRecipient()}))
		s.bob.goOnline()
		s.bob.revoke(stolen)
		for range 3 {
			phone := s.bob.newSibling()
			e := s.alice.say(s.direct, "secret")
			phone.sees(e, "secret", "")
			thief.cannotRead(e)
		}
	})
}

func TestGenerationCopiedToAnotherRootIsNotPassedToARevokedDevice(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		server, tablet := s.adversary, s.bob.newSibling()
		s.bob.revoke(server.steal(s.bob))
		e, g := s.alice.say(s.direct, "secret"), s.latest(typeGeneration, "bob")

		tablet.link.hide(s.latest(typeRevoke, "bob"), g)
		fake := server.plantRoot("bob", 0)
		copied := record{N: 2, Recipient: g.Recipient, Wrapped: g.Wrapped, After: g.After}
		server.upload(server.sign(fake.device, typeGeneration, copied))
		tablet.accept("bob")
		tablet.newSibling()
		server.cannotRead(e)
	})
}

// The threat model names these limits. If a test fails because one is gone, remove it there too.

func TestLimitServerCanBackdateTheMessageOfARevokedDevice(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		stolen, before := s.adversary.steal(s.bob), s.now().UnixMilli()
		s.bob.revoke(stolen)
		s.alice.sees(s.adversary.forge(stolen, s.room, before), "forged", "")
	})
}

func TestLimitStolenDeviceCanDivertMessagesUntilItIsRevoked(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		thief := s.adversary
		stolen := thief.steal(s.bob)
		thief.upload(thief.sign(stolen, typeGeneration, record{N: 9, Recipient: thief.newRecipient()}))
		diverted := s.alice.say(s.direct, "diverted")
		s.bob.revoke(stolen)
		require.Equal(s.t, display{failure: CodeNotRecipient}, s.bob.show(diverted))
	})
}

func TestLimitRevokedDeviceCanDeliverAnAdditionThatItHadAnnounced(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		thief := s.adversary
		stolen := thief.steal(s.bob)
		addition := thief.addition(stolen, thief.newAccount("mallory").principal)
		thief.upload(thief.sign(stolen, typeReceipt, record{IDs: []string{addition.id}}))
		s.bob.revoke(stolen)

		thief.upload(addition)
		s.list(s.room, "mallory")
		require.Equal(t, []string{"alice", "bob", "mallory"}, s.alice.admitted())
	})
}
