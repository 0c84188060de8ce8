package e2e

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// These scenarios replace bob's root key, or try to.

func TestResetByAThiefIsNotAcceptedByTheVictim(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		thief, before := s.adversary, s.alice.say(s.direct, "before")
		thief.plantRoot("bob", 2)
		_, err := s.bob.RequestApproval(t.Context())
		require.Equal(t, CodeKeyChanged, codeOf(err))
		require.True(t, s.bob.status().KeyChanged)
		s.bob.cannotSay(s.direct, CodeNotReady, CodeKeyChanged)
		s.alice.cannotSay(s.direct, CodeKeyChanged)

		s.bob.reset() // "That wasn't me"
		s.alice.accept("bob")
		after := s.bob.say(s.direct, "after")
		s.alice.sees(after, "after", "")
		s.bob.sees(before, "before", "")
		thief.cannotRead(before)
		thief.cannotRead(after)
	})
}

func TestRootWithTheHighestNumberDoesNotPreventAReset(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		s.adversary.plantRoot("bob", event.MaxSeq)
		s.adversary.plantRoot("bob", 3) // it would follow the next reset
		s.bob.reset()
		require.Equal(t, Ready, s.bob.status().State)
		s.alice.accept("bob")
		e := s.alice.say(s.direct, "secret")
		s.bob.sees(e, "secret", "")
		s.adversary.cannotRead(e)
	})
}

func TestFullSetKeepsWhatRecoveryNeeds(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		e := s.alice.say(s.direct, "history")
		s.home.quota = 20
		s.adversary.fill("bob")

		s.home.signOutEverywhere("bob")
		phone := s.newActor("bob") // bob has lost his only device
		require.NoError(t, phone.Recover(t.Context(), s.bob.code))
		phone.sees(e, "history", "")
		s.alice.sees(phone.say(s.direct, "back"), "back", "")
	})
}

func TestBackdatedRootHidesNoMessage(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		e := s.bob.say(s.room, "minutes")
		s.adversary.upload(s.adversary.newRoot("bob", 1, record{N: 2}).records...)
		s.bob.reset()
		s.alice.accept("bob")
		s.alice.sees(e, "minutes", "former_key")
		s.bob.sees(e, "minutes", "former_key")
		s.alice.newSibling().sees(e, "minutes", "unverified_key")
	})
}

func TestMessageUnderAMadeUpEarlierRootIsMarked(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		fake := s.adversary.plantRoot("bob", 0)
		phone := s.alice.newSibling()
		require.Equal(t, s.bob.person("alice").SafetyNumber, phone.person("bob").SafetyNumber)
		forged := s.adversary.forge(fake.device, s.direct, 1)
		for _, alice := range []*actor{phone, s.alice} {
			alice.sees(forged, "forged", "unverified_key")
			require.False(t, alice.person("bob").KeyChanged)
		}
	})
}

func TestHistorySurvivesAResetOnANewDevice(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		laptop, phone, e := s.bob, s.newActor("bob"), s.alice.say(s.direct, "history")
		phone.reset()
		laptop.accept("bob") // "Yes, that was me"
		phone.approve(laptop)
		laptop.sees(e, "history", "")
		laptop.goOnline()
		phone.sees(e, "history", "")
	})
}

func TestFormerRecoveryCodeUnlocksTheHistory(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		phone, e := s.newActor("bob"), s.alice.say(s.direct, "history")
		phone.reset()
		require.NoError(t, phone.Recover(t.Context(), s.bob.code))
		phone.sees(e, "history", "")
		phone.newSibling().sees(e, "history", "")
	})
}

func TestLeakedCodeCannotBringItsRootBack(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		thief := s.adversary
		key := thief.stealCode(s.bob)
		s.bob.reset()
		s.alice.accept("bob")

		thief.upload(thief.signRootAgain(key, record{N: 3}))
		s.isSafeAfterReset(thief.newApprovedDevice(key))
	})
}

func TestThiefCannotUndoAResetByMovingTheirRoot(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
		thief := s.adversary
		stolen, fake := thief.steal(s.bob), thief.plantRoot("bob", 2)
		s.bob.reset()
		s.alice.accept("bob")

		thief.upload(thief.signRootAgain(fake.key, record{N: 5000})) // bob's new root now follows a gap
		s.isSafeAfterReset(thief.newApprovedDevice(stolen))
	})
}

// isSafeAfterReset checks that a device under bob's former root neither reads what alice sends, nor writes as bob.
func (s *stage) isSafeAfterReset(device *keyPair, approval *record) {
	s.t.Helper()
	s.adversary.upload(approval)
	if e, _, err := s.alice.trySay(s.direct, "secret"); codeOf(err) != CodeKeyChanged {
		require.NoError(s.t, err)
		s.adversary.cannotRead(e)
	}
	forged := s.adversary.forge(device, s.direct, s.now().UnixMilli())
	require.NotEqual(s.t, display{text: "forged"}, s.alice.show(forged))

	s.bob.reset()
	s.alice.accept("bob")
	s.bob.sees(s.alice.say(s.direct, "again"), "again", "")
}

func TestNewCodeIsNotPassedToTheDevicesOfAFormerRoot(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		server, tablet := s.adversary, s.bob.newSibling()
		tablet.accept("bob")
		server.steal(s.bob)
		tablet.link.hide(server.plantRoot("bob", 2).records...)
		s.bob.reset()
		s.alice.accept("bob")
		e := s.alice.say(s.direct, "secret")

		_ = tablet.Recover(t.Context(), s.bob.code) // to the tablet, the new root follows a gap
		tablet.goOnline()
		server.cannotRead(e)
	})
}

func TestOldCodeAfterTheNewOneDoesNotConfirmTheFormerRoot(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		server, oldCode, phone := s.adversary, s.bob.code, s.newActor("bob")
		server.steal(s.bob)
		phone.link.hide(server.plantRoot("bob", 2).records...)
		s.bob.reset()
		s.alice.accept("bob")
		e := s.alice.say(s.direct, "secret")

		for _, code := range []string{s.bob.code, oldCode} { // to the phone, the old root is the current one
			_ = phone.Recover(t.Context(), code)
		}
		phone.goOnline()
		server.cannotRead(e)
		phone.sees(e, "secret", "")
	})
}

func TestLoserOfConcurrentSetUpsConfirmsTheKeyBeforeItsCodeWorks(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		start := len(s.ledger)
		winner, loser := s.newUser("carol"), s.newActor("carol")
		loser.link.hide(s.ledger[start:]...)
		loser.code = must(loser.SetUp(t.Context()))
		clear(loser.link.hidden)
		loser.goOnline()
		if !loser.status().KeyChanged {
			winner, loser = loser, winner
		}

		err := loser.Recover(t.Context(), winner.code)
		require.Equal(t, CodeKeyChanged, codeOf(err))
		if s.library.name == goLibrary.name { // only the code crosses from JavaScript
			require.ErrorContains(t, err, "Compare your fingerprint")
		}
		loser.accept("carol")
		require.NoError(t, loser.Recover(t.Context(), winner.code))
		require.Equal(t, Ready, loser.status().State)
	})
}
