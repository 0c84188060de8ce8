package e2e

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// cycleBytes bounds what signing out and recovering add to a set, unless devices were revoked.
const cycleBytes = 3 << 10

func TestSigningOutAndRecoveringCostsConstantStorage(t *testing.T) {
	cycles := 12
	if slowtest.Enabled("check-threats") {
		cycles = 132
	}
	play(t, func(t *testing.T, s *stage) {
		s.home.meter = realMeter()
		first, device := s.alice.say(s.direct, "first"), s.bob
		for cycle := range cycles {
			before := s.stored("bob").bytes
			device.signOutForGood()
			meanwhile := s.alice.say(s.direct, "while bob has no device")
			device = s.newRecovered("bob", s.bob.code)
			device.sees(meanwhile, "while bob has no device", "")
			require.LessOrEqual(t, s.stored("bob").bytes-before, cycleBytes, "cycle %d", cycle)
		}
		device.sees(first, "first", "")
		require.Equal(t, 1, device.worstWork())
		t.Logf("%d cycles: %+v", cycles, s.stored("bob"))
	})
}

// fillAsReleased recovers on new devices until a user's set and reserve are full, as clients did before they retired
// devices and shared generations: each new generation is for all devices so far. It returns the devices.
func (s *stage) fillAsReleased(owner *actor) (devices []string) {
	user := owner.link.as
	key, link := must(openVault(s.latest(typeRoot, user), owner.code)), s.connect(user)
	last := s.latest(typeGeneration, user)
	previous := keyring(nil).unwrap([]*record{last}, key.identity)[0]
	devices, recipients := last.For, []string{key.recipient(), s.latest(typeRequest, user).Recipient}
	for n := last.N + 1; ; n++ {
		device, own, ts := newKeyPair(key.principal), newIdentity(), s.now().UnixMilli()
		recipients = append(recipients, device.recipient())
		g := record{N: n, Recipient: own.Recipient().String(), For: append(slices.Clone(devices), device.id())}
		plain := marshal(wrapping{Identities: []string{own.String(), previous.String()}})
		g.Wrapped = encrypt(plain, append([]string{g.Recipient}, recipients...)...)
		if link.AddRecords(s.t.Context(), wire.AddRecords{Replace: true, Records: []string{
			device.record(typeRequest, ts, record{Recipient: device.recipient()}).jws,
			key.record(typeApprove, ts, record{Device: device.id()}).jws,
			device.record(typeGeneration, ts, g).jws,
		}}) != nil {
			return devices
		}
		devices, previous = g.For, own
	}
}

func TestSetThatHonestUseFilledRecovers(t *testing.T) {
	play(t, func(t *testing.T, s *stage) {
		m, cycles := realMeter(), 36
		if !slowtest.Enabled("check-threats") {
			m.quota.bytes, m.reserve.bytes, cycles = m.quota.bytes/32, m.reserve.bytes/4, 6
		}
		s.home.meter = m
		first := s.alice.say(s.direct, "first")
		devices := s.fillAsReleased(s.bob)
		s.adversary.fillBytes("bob")
		t.Logf("full after %d devices: %+v", len(devices), s.stored("bob"))
		last, phone := s.alice.say(s.direct, "last"), s.newActor("bob")
		for range 3 { // each attempt may leave records on the device
			require.Equal(t, CodeSetFull, codeOf(phone.Recover(t.Context(), s.bob.code)))
		}

		m.renew("bob")
		require.NoError(t, phone.Recover(t.Context(), s.bob.code))
		phone.sees(last, "last", "")
		require.Contains(t, phone.approvedIDs(), devices[1])
		require.NoError(t, phone.Revoke(t.Context(), devices[1]))
		for range cycles {
			s.newRecovered("bob", s.bob.code).signOutForGood()
		}
		phone.sees(s.alice.say(s.direct, "before the reset"), "before the reset", "")

		phone.reset()
		s.alice.accept("bob")
		browser := s.newRecovered("bob", phone.code)
		browser.sees(first, "first", "")
		browser.sees(last, "last", "")
		s.alice.sees(browser.say(s.direct, "back"), "back", "")
		t.Logf("a recovery, a revoke, %d cycles and a reset took %+v of the reserve", cycles, m.recent["bob"])
	})
}

// fillBytes takes what is left of a user's reserve, so that not even a small record fits.
func (a *adversary) fillBytes(user string) {
	link := a.connect(user)
	for {
		f := wire.AddRecords{Records: []string{"junk.junk." + encode(randomBytes(128))}, Replace: true}
		if link.AddRecords(a.t.Context(), f) != nil {
			return
		}
	}
}
