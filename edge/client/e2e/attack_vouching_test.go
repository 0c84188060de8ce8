package e2e

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// In these scenarios a key that nobody has seen, or that has been replaced, tries to bring in a reader.

// foundRoom makes the stage's room one that the adversary has created for alice, bob and some more members.
func (a *adversary) foundRoom(by *keyPair, more ...principal) {
	members := append([]principal{by.principal, a.alice.principal(), a.bob.principal()}, more...)
	create := a.sign(by, typeCreate, record{Members: members})
	a.room = create.set().conv
	a.upload(create)
	a.list(a.room, by.User, "alice", "bob")
}

func TestTwinInTheCreateCannotSignItsCreatorBackIn(t *testing.T) {
	for name, remove := range map[string]func(*stage){
		"removed by a member": func(s *stage) { s.alice.remove("mallory") },
		"removed by the server": func(s *stage) {
			s.wait(2 * replicationGrace)
			s.home.setMember(s.room, "mallory", membership{false, s.now().UnixMilli()})
			s.alice.say(s.room, "this signs no removal, because the twin would go too")
			require.NoError(s.t, s.alice.Add(s.t.Context(), s.room, "bob"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *stage) {
				a, carol := s.adversary, s.newUser("carol")
				mallory, twin := a.newAccount("mallory"), a.newRoot("carol", 1, record{})
				a.foundRoom(mallory, carol.principal(), twin.device.principal)
				s.list(s.room, "carol")
				s.bob.admitted()
				remove(s)

				add := a.addition(twin.device, mallory.principal)
				a.upload(append(twin.records, add, a.removal(twin.device, twin.device.principal, add))...)
				s.list(s.room, "mallory")
				e := s.bob.say(s.room, "secret")
				a.cannotRead(e)
				carol.sees(e, "secret", "")
				require.Equal(t, []string{"alice", "bob", "carol"}, s.alice.admitted())
			})
		})
	}
}

func TestReplacedKeyCannotAdmitAReader(t *testing.T) {
	for _, remover := range []string{"nobody", "the thief", "the reader"} {
		t.Run("its removal is signed by "+remover, func(t *testing.T) {
			play(t, func(t *testing.T, s *stage) {
				a := s.adversary
				stolen, eve := a.steal(s.alice), a.newAccount("eve")
				s.alice.reset()
				s.bob.accept("alice")

				add := a.addition(stolen, eve.principal)
				a.upload(add)
				if by := map[string]*keyPair{"the thief": stolen, "the reader": eve}[remover]; by != nil {
					a.upload(a.removal(by, stolen.principal, add))
				}
				s.list(s.room, "eve")
				a.cannotRead(s.bob.say(s.room, "secret"))
				require.Contains(t, must(s.bob.Members(t.Context(), s.room)), Member{"eve", MemberPending, "alice"})

				require.NoError(t, s.bob.Add(t.Context(), s.room, "alice"))
				e := s.bob.say(s.room, "secret")
				a.cannotRead(e)
				s.alice.sees(e, "secret", "")
				a.cannotRead(s.alice.say(s.room, "secret"))
			})
		})
	}
}
