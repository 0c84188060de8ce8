package e2e

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// In these scenarios the server helps mallory to stay in a room, with her accomplices eve and trudy.

// conspiracy has the devices of the three. Only mallory is a member at first.
type conspiracy struct {
	*adversary
	mallory, eve, trudy *keyPair
}

func (s *stage) conspire() conspiracy {
	a := s.adversary
	c := conspiracy{a, a.newAccount("mallory"), a.newAccount("eve"), a.newAccount("trudy")}
	require.NoError(s.t, s.alice.Add(s.t.Context(), s.room, "mallory"))
	return c
}

// isOut checks that none of them gets the next message, although the server lists them all.
func (c conspiracy) isOut() {
	c.t.Helper()
	c.list(c.room, "mallory", "eve", "trudy")
	c.cannotRead(c.bob.say(c.room, "secret"))
	require.Equal(c.t, []string{"alice", "bob"}, c.alice.admitted())
}

func TestRemovalDoesNotKeepAnAdditionThatWasSlippedIn(t *testing.T) {
	for name, isListShown := range map[string]bool{"after the list was shown": true, "without a list": false} {
		t.Run(name, func(t *testing.T) {
			play(t, func(_ *testing.T, s *stage) {
				c := s.conspire()
				if isListShown {
					s.alice.admitted()
				}
				s.alice.link.onRemove = func() {
					c.upload(c.addition(c.mallory, c.eve.principal))
					s.list(s.room, "eve")
				}
				s.alice.remove("mallory")
				c.upload(c.addition(c.eve, c.mallory.principal))
				c.isOut()
			})
		})
	}
}

func TestRemovalDoesNotKeepAMemberWhomTheServerHid(t *testing.T) {
	playVariant(t, func(t *testing.T, s *stage) {
		c := s.conspire()
		c.upload(c.addition(c.mallory, c.eve.principal))
		require.Equal(t, []string{"alice", "bob", "mallory"}, s.alice.admitted())
		s.alice.remove("mallory")
		c.isOut()
	})
}

func TestRemovalDoesNotKeepAMadeUpKeyOfAShownMember(t *testing.T) {
	playVariant(t, func(_ *testing.T, s *stage) {
		c := s.conspire()
		fake := c.plantRoot("bob", 0).device
		c.upload(c.addition(c.mallory, fake.principal))
		s.alice.admitted()
		s.alice.remove("mallory")
		c.upload(c.addition(fake, c.mallory.principal))
		c.isOut()
	})
}

func TestMembersCannotAddEachOtherBackBetweenTheirRemovals(t *testing.T) {
	playVariant(t, func(t *testing.T, s *stage) {
		c := s.conspire()
		require.NoError(t, s.alice.Add(t.Context(), s.room, "eve"))
		s.alice.admitted()
		s.alice.remove("mallory")
		c.upload(c.addition(c.eve, c.mallory.principal))
		s.alice.remove("eve")
		c.isOut()
	})
}

func TestMemberWhoLeavesFirstCannotKeepAWithheldAddition(t *testing.T) {
	playVariant(t, func(_ *testing.T, s *stage) {
		c := s.conspire()
		withheld := c.addition(c.mallory, c.eve.principal)
		c.upload(c.removal(c.mallory, c.mallory.principal, withheld))
		s.alice.remove("mallory")
		c.upload(withheld)
		c.isOut()
	})
}

func TestAccompliceWhoLeavesCannotKeepAWithheldAddition(t *testing.T) {
	playVariant(t, func(_ *testing.T, s *stage) {
		c := s.conspire()
		c.upload(c.addition(c.mallory, c.eve.principal))
		withheld := c.addition(c.eve, c.trudy.principal)
		c.upload(c.removal(c.eve, c.eve.principal, withheld))
		s.alice.admitted()
		s.alice.remove("mallory")
		c.upload(withheld)
		c.isOut()
	})
}

func TestMemberCannotEscapeByRemovingTheRemoverFirst(t *testing.T) {
	playVariant(t, func(t *testing.T, s *stage) {
		c := s.conspire()
		s.alice.admitted()
		c.upload(c.removal(c.mallory, s.alice.principal(), s.latest(typeAdd, "alice")))
		s.alice.remove("mallory")
		s.list(s.room, "mallory")
		require.NoError(t, s.bob.Add(t.Context(), s.room, "alice"))
		c.isOut()
	})
}

// An addition survives the removals that it names, so their IDs must not follow from the time alone.
func TestRemovalHasAnIDThatNobodyCanPredict(t *testing.T) {
	playVariant(t, func(t *testing.T, s *stage) {
		s.alice.remove("bob")
		require.GreaterOrEqual(t, len(s.latest(typeRemove, "alice").Nonce), len(encode(make([]byte, 16))))
	})
}
