package e2e

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// signOut retires the device, and returns its ID.
func (a *actor) signOut() string {
	a.t.Helper()
	require.NoError(a.t, a.Retire(a.t.Context()))
	return a.link.stage.latest(typeRetire, a.link.as).By
}

func (a *actor) wouldLoseKeys() bool { return must(a.WouldLoseKeys(a.t.Context())) }

func TestSigningOutAndRecoveringNeedsNoNewIdentity(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		first, d := s.latest(typeGeneration, "bob"), s.bob
		for range 3 {
			sent := d.say(s.direct, "before")
			d.signOut()
			require.Equal(t, Unapproved, d.status().State)
			received := s.alice.say(s.direct, "meanwhile")

			d = s.newActor("bob")
			require.NoError(t, d.Recover(t.Context(), s.bob.code))
			d.sees(received, "meanwhile", "")
			s.alice.sees(sent, "before", "")
			shared := s.latest(typeGeneration, "bob")
			require.Equal(t, first.Recipient, shared.Recipient)
			require.Equal(t, []string{s.latest(typeApprove, "bob").Device}, shared.For)
		}
		d.revoke(s.adversary.steal(d))
		require.Len(t, s.latest(typeGeneration, "bob").For, 1, "signed-out devices get no new keys")
	})
}

func TestAccompliceCannotKeepItsAuthorityByPosingAsSignedOut(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		a := s.adversary
		stolen := a.steal(s.bob)
		accomplice, approval := a.newApprovedDevice(stolen)
		a.upload(approval, a.sign(accomplice, typeRetire, record{}))
		earlier := a.forge(accomplice, s.direct, s.now().UnixMilli())

		asked := must(s.bob.askToRevoke(t.Context(), stolen.id()))
		require.Empty(t, asked.stays)
		_, slippedIn := a.newApprovedDevice(stolen)
		a.upload(slippedIn)
		require.NoError(t, asked.confirm(t.Context()))
		require.Equal(t, []string{accomplice.id()}, s.latest(typeRevoke, "bob").Also)

		_, late := a.newApprovedDevice(accomplice)
		a.upload(late)
		s.bob.goOnline()
		a.cannotRead(s.alice.say(s.direct, "secret"))
		s.alice.sees(earlier, "forged", "")
		s.alice.sees(a.forge(accomplice, s.direct, s.now().UnixMilli()), "forged", WarningRevokedDevice)
	})
}

func TestRevocationShowsTheDevicesThatStay(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		phone := s.bob.newSibling()
		id, browser := s.latest(typeApprove, "bob").Device, phone.newSibling()
		tablet := browser.newSibling()
		tabletID := s.latest(typeApprove, "bob").Device
		browser.signOut()
		asked := must(s.bob.askToRevoke(t.Context(), id))
		require.Equal(t, list{tabletID}, asked.stays)
		require.NoError(t, asked.confirm(t.Context()))
		s.alice.sees(tablet.say(s.direct, "hi"), "hi", "")
	})
}

func TestRemovalKeepsExactlyWhomItsPlanShowed(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		c, carol := s.conspire(), s.newUser("carol")
		c.upload(c.addition(c.mallory, carol.principal()))
		s.list(s.room, "carol")
		asked := must(s.alice.askToRemove(t.Context(), s.room, "mallory"))
		require.Equal(t, list{"carol"}, asked.stays)

		c.upload(c.addition(c.mallory, c.eve.principal))
		s.list(s.room, "eve")
		require.Contains(t, s.alice.admitted(), "eve", "a list that is refreshed behind the dialog")
		require.NoError(t, asked.confirm(t.Context()))
		require.Equal(t, []string{"alice", "bob", "carol"}, s.bob.admitted())
	})
}

func TestDeviceKnowsWhenSigningOutWouldLoseKeys(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		browser, phone := s.bob, s.newActor("bob")
		require.True(t, browser.wouldLoseKeys(), "the last device")
		require.False(t, phone.wouldLoseKeys(), "a device without keys")
		e := s.alice.say(s.direct, "history")

		phone.reset()
		require.True(t, browser.wouldLoseKeys(), "before the reset is confirmed")
		browser.accept("bob")
		require.True(t, browser.wouldLoseKeys(), "before it is approved")
		phone.approve(browser)
		browser.goOnline()
		require.False(t, browser.wouldLoseKeys(), "once it has passed its keys on")
		browser.signOut()
		require.True(t, phone.wouldLoseKeys(), "the last device that is signed in")
		require.Equal(t, "history", phone.show(e).text)
	})
}

func TestResetKeepsARoomInWhichTheUserIsAlone(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		notes := must(s.alice.CreateRoom(t.Context(), wire.Create{Name: "notes"})).ID
		for range 2 {
			before := s.alice.say(notes, "before")
			s.alice.reset()
			s.alice.sees(before, "before", WarningFormerKey)
			s.alice.sees(s.alice.say(notes, "after"), "after", "")
			s.alice.cannotSay(s.room, CodeNotAdmitted)
		}
		require.NoError(t, s.alice.Add(t.Context(), notes, "bob"))
		s.bob.accept("alice")
		s.alice.sees(s.bob.say(notes, "hi"), "hi", "")
	})
}

func TestRoomWithoutMembersSuggestsANewOne(t *testing.T) {
	w := newWorld(t)
	conv, phone := w.user("alice").room(), w.device("alice")
	must(phone.Reset(t.Context()))
	_, _, err := phone.Seal(t.Context(), Draft{Conv: conv, Text: "hi"})
	require.EqualError(t, err, nobodyCanAdmit)
}

func TestRepeatedAttemptsLeaveTheRenewedReserveAlone(t *testing.T) {
	s := newStage(t, goLibrary)
	stolen := s.adversary.steal(s.bob)
	s.home.quota = 10
	s.adversary.fill("bob")
	for range fakeReserve {
		require.Equal(t, CodeSetFull, codeOf(s.bob.Revoke(t.Context(), stolen.id())))
	}
	s.home.signOutEverywhere("bob")
	s.bob.revoke(stolen)
	require.Equal(t, 2, s.home.spent["bob"], "one revoke and one generation")
}

func TestGenerationsUnderAPlantedRootAreNeverOpened(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		a, id := s.adversary, newIdentity()
		planted := a.newRoot("bob", 1, record{})
		wrapped := encrypt(marshal(wrapping{Identities: []string{id.String()}}), s.latest(typeRequest, "bob").Recipient)
		g := a.sign(planted.device, typeGeneration, record{Recipient: recipientOf(id), Wrapped: wrapped})
		a.upload(append(planted.records, g)...)
		e := altered(s.alice.say(s.direct, "hi"), func(e *event.Event) { e.Data = encrypt(e.Data, g.Recipient) })
		require.Equal(t, display{failure: CodeNotRecipient}, s.bob.show(e))
	})
}
