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
	play(t, func(t *testing.T, s *stage) {
		c := s.conspire()
		c.upload(c.addition(c.mallory, c.eve.principal))
		require.Equal(t, []string{"alice", "bob", "mallory"}, s.alice.admitted())
		s.alice.remove("mallory")
		c.isOut()
	})
}

func TestRemovalDoesNotKeepAMadeUpKeyOfAShownMember(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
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
	play(t, func(t *testing.T, s *stage) {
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
	play(t, func(_ *testing.T, s *stage) {
		c := s.conspire()
		withheld := c.addition(c.mallory, c.eve.principal)
		c.upload(c.removal(c.mallory, c.mallory.principal, withheld))
		s.alice.remove("mallory")
		c.upload(withheld)
		c.isOut()
	})
}

func TestAccompliceWhoLeavesCannotKeepAWithheldAddition(t *testing.T) {
	play(t, func(_ *testing.T, s *stage) {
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
	play(t, func(t *testing.T, s *stage) {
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
	play(t, func(t *testing.T, s *stage) {
		s.alice.remove("bob")
		require.GreaterOrEqual(t, len(s.latest(typeRemove, "alice").Nonce), len(encode(make([]byte, 16))))
	})
}

func TestRemovalKeepsOnlyTheShownMembersOfAnAddition(t *testing.T) {
	for name, n := range map[string]int64{"an earlier key of dave": 0, "a current key of dave": 2} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *stage) {
				c, carol := s.conspire(), s.newUser("carol")
				s.newUser("dave")
				require.NoError(t, s.alice.Add(t.Context(), s.room, "dave"))
				fake := c.plantRoot("dave", n).device
				c.upload(c.addition(c.mallory, carol.principal(), c.eve.principal, fake.principal))
				s.list(s.room, "carol")
				s.alice.admitted()
				s.alice.remove("mallory")
				c.upload(c.addition(fake, c.mallory.principal), c.addition(c.eve, c.trudy.principal))
				s.list(s.room, "mallory", "eve", "trudy")
				require.Subset(t, []string{"alice", "bob", "carol", "dave"}, s.bob.admitted())
				require.Contains(t, s.bob.admitted(), "carol")
			})
		})
	}
}

func TestAdditionOutlivesItsSignerWhateverBecomesOfOneMember(t *testing.T) {
	unlist := func(s *stage, users ...string) {
		s.wait(2 * replicationGrace)
		for _, user := range users {
			s.home.setMember(s.room, user, membership{false, s.now().UnixMilli()})
		}
		s.bob.say(s.room, "this vouches for nobody")
		require.Equal(s.t, []string{"bob"}, s.bob.admitted())
		require.NoError(s.t, s.bob.Add(s.t.Context(), s.room, "erin"))
	}
	for name, run := range map[string]func(s *stage, dave *actor){
		"reset": func(s *stage, dave *actor) {
			dave.reset()
			s.alice.remove("alice")
		},
		"accepted reset": func(s *stage, dave *actor) {
			dave.reset()
			s.alice.accept("dave")
			s.alice.remove("alice")
		},
		"no generation": func(s *stage, dave *actor) {
			stolen := s.adversary.steal(dave)
			s.adversary.upload(s.adversary.sign(stolen, typeRevoke, record{Device: stolen.id()}))
			s.alice.remove("alice")
		},
		"unlisted":             func(s *stage, _ *actor) { unlist(s, "alice", "dave") },
		"all of them unlisted": func(s *stage, _ *actor) { unlist(s, "alice", "carol", "dave") },
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *stage) {
				carol, dave := s.newUser("carol"), s.newUser("dave")
				s.newUser("erin")
				require.NoError(t, s.alice.Add(t.Context(), s.room, "carol", "dave"))
				require.NoError(t, carol.Add(t.Context(), s.room, "erin"))
				run(s, dave)
				require.Contains(t, s.bob.admitted(), "erin")
			})
		})
	}
}
