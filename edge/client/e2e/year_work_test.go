package e2e

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// flood uploads what a thief with a user's token can: a root key that becomes current, and one that sorts after it even
// after a reset. Each has a number of large generations that the user's device and best generation unwrap.
func (s *stage) flood(user string, generations int) {
	device, best := s.latest(typeRequest, user).Recipient, s.latest(typeGeneration, user).Recipient
	for _, n := range []int64{2, 9} {
		s.floodRoot(s.adversary.newRoot(user, s.now().UnixMilli(), record{N: n}), generations, device, best)
	}
}

// floodRoot uploads generations with 450 identities each, and a small one whose identities match further generations.
func (s *stage) floodRoot(planted madeUpRoot, generations int, device, best string) {
	records := planted.records
	publish := func(count int) (ids keyring) {
		var w wrapping
		for range count {
			ids = append(ids, newIdentity())
			w.Identities = append(w.Identities, ids[len(ids)-1].String())
		}
		g := record{N: int64(len(records)), Recipient: best, Wrapped: encrypt(marshal(w), device, best)}
		records = append(records, s.adversary.sign(planted.device, typeGeneration, g))
		return ids
	}
	for range generations {
		publish(450)
	}
	for _, id := range publish(5) {
		g := record{N: 1, Recipient: id.Recipient().String()}
		records = append(records, s.adversary.sign(planted.device, typeGeneration, g))
	}
	link := s.connect(planted.key.User)
	for _, r := range records {
		require.NoError(s.t, link.AddRecords(s.t.Context(), wire.AddRecords{Records: []string{r.jws}}))
	}
}

func TestStolenTokenDoesNotSetTheWorkToOpenAMessage(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		s.home.meter = realMeter()
		first := s.alice.say(s.direct, "first")
		require.Equal(t, 1, s.bob.worstWork())

		s.flood("bob", 1)
		require.Equal(t, 1, s.bob.worstWork())
		s.bob.sees(first, "first", "")

		s.bob.reset()
		s.alice.accept("bob")
		second := s.alice.say(s.direct, "second")
		for _, device := range []*actor{s.bob, s.newRecovered("bob", s.bob.code)} {
			require.Equal(t, 2, device.worstWork(), "one identity for each of bob's root keys")
			device.sees(first, "first", "")
			device.sees(second, "second", "")
		}
	})
}

// BenchmarkOpenAfterTheft opens a message on a device that has its user's records, also those of a thief.
func BenchmarkOpenAfterTheft(b *testing.B) {
	for _, name := range []string{"honest", "flooded", "reset"} {
		b.Run(name, func(b *testing.B) {
			s := newMeteredStage(b, goLibrary)
			e := s.alice.say(s.direct, "first")
			if name != "honest" {
				s.flood("bob", 15)
			}
			if name == "reset" {
				s.bob.reset()
			}
			d, ok := s.bob.honestDevice.(goDevice)
			require.True(b, ok)
			s.bob.link.isWatched = true // as with a real server, opening then makes no request
			d.server = s.bob.link.fakeServer
			s.bob.sees(e, "first", "")
			b.ReportAllocs()
			for b.Loop() {
				must(d.Open(b.Context(), e))
			}
		})
	}
}
