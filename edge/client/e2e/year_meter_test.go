package e2e

// The year_*_test.go files test what honest use costs, and the bounds that docs/reference/encryption.md states.
// They count bytes and operations under the server's quotas. BenchmarkOpenAfterTheft measures time.

import (
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// volume is an amount of records.
type volume struct{ records, bytes int }

func volumeOf(records []string) volume {
	v := volume{records: len(records)}
	for _, jws := range records {
		v.bytes += len(jws)
	}
	return v
}

func (v volume) plus(other volume) volume {
	return volume{v.records + other.records, v.bytes + other.bytes}
}

func (v volume) fits(limit volume) bool { return v.records <= limit.records && v.bytes <= limit.bytes }

// meter limits users' sets as region/commitlog/state does.
type meter struct {
	quota, reserve volume
	recent         map[string]volume // since the user last signed out everywhere
}

// realMeter has the server's limits.
func realMeter() *meter {
	return &meter{quota: volume{4096, 2 << 20}, reserve: volume{512, 256 << 10}, recent: map[string]volume{}}
}

// admit reports whether an upload fits in a user's set, and counts it if so.
func (m *meter) admit(user string, stored []string, f wire.AddRecords) bool {
	added := volumeOf(slices.DeleteFunc(slices.Clone(f.Records), func(jws string) bool {
		return slices.Contains(stored, jws)
	}))
	total, recent := volumeOf(stored).plus(added), m.recent[user].plus(added)
	fitsReserve := total.fits(m.quota.plus(m.reserve)) || recent.fits(m.reserve)
	if added.records > 0 && !total.fits(m.quota) && (!f.Replace || !fitsReserve) {
		return false
	}
	m.recent[user] = recent
	return true
}

// renew is what signing out everywhere does to the reserve.
func (m *meter) renew(user string) { delete(m.recent, user) }

func newMeteredStage(t tester, lib library) *stage {
	s := newStage(t, lib)
	s.home.meter = realMeter()
	return s
}

func (s *stage) stored(user string) volume { return volumeOf(s.home.sets[setID{user: user}]) }

// newRecovered returns a new device on which a user has entered their recovery code.
func (s *stage) newRecovered(user, code string) *actor {
	s.t.Helper()
	a := s.newActor(user)
	require.NoError(s.t, a.Recover(s.t.Context(), code))
	return a
}

// signOutForGood does what a client does at a sign-out. The device must not be used afterward.
func (a *actor) signOutForGood() {
	a.t.Helper()
	switch d := a.honestDevice.(type) {
	case goDevice:
		require.NoError(a.t, d.Retire(a.t.Context()))
		require.NoError(a.t, d.Forget())
	case *nodeDevice:
		require.NoError(a.t, d.call(a.t.Context(), nil, "retire"))
		require.NoError(a.t, d.call(a.t.Context(), nil, "close"))
	}
}

// approvedIDs returns the approved devices in the device's list.
func (a *actor) approvedIDs() (ids []string) {
	for _, info := range must(a.Devices(a.t.Context())) {
		if info.State == Ready {
			ids = append(ids, info.ID)
		}
	}
	return ids
}

// worstWork returns the X25519 operations for each recipient of a message that none of the device's identities opens,
// which is the worst case. Go tries each identity once. JavaScript's operations are counted.
func (a *actor) worstWork() int {
	a.t.Helper()
	a.goOnline()
	a.openForeign(1)
	if d, ok := a.honestDevice.(goDevice); ok {
		return len(d.unwrap(must(d.recall())).keyring)
	}
	d, ok := a.honestDevice.(*nodeDevice)
	require.True(a.t, ok)
	count := func(recipients int) int {
		before := must(callNode[int](a.t.Context(), d, "exchanges"))
		a.openForeign(recipients)
		return must(callNode[int](a.t.Context(), d, "exchanges")) - before
	}
	return count(2) - count(1)
}

// openForeign has the device try a message that is encrypted to others.
func (a *actor) openForeign(recipients int) {
	a.t.Helper()
	s, others := a.link.stage, make([]string, recipients)
	for i := range others {
		others[i] = newIdentity().Recipient().String()
	}
	f := wire.Send{Conv: s.room, Key: others[0], Kind: event.KindMessage, Data: encrypt([]byte("x"), others...)}
	e := s.event(a.link.as, f)
	s.wait(2 * replicationGrace) // a recent message is tried twice
	require.Equal(a.t, CodeNotRecipient, a.show(e).failure)
}
