package e2e

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

func TestNoOutsiderCanDecryptAndEveryRecipientCan(t *testing.T) {
	slowtest.Mark(t, "check-threats")
	rapid.Check(t, func(t *rapid.T) {
		h := newHistory(t)
		t.Repeat(map[string]func(*rapid.T){
			"send": h.send, "send again": h.send, "add": h.add, "remove": h.remove, "invite": h.invite,
			"approve": h.approve, "revoke": h.revoke, "roam": h.roam, "replicate": h.replicate, "roll back": h.rollBack,
		})
		h.converge(t)
		h.check(t)
	})
}

var usernames = []string{"alice", "bob", "carol", "dave"}

// history runs two regions, and notes what each action promises. It evaluates no records itself.
type history struct {
	*world
	conv      event.Conv
	regions   []*region
	snapshots []*region
	devices   []*testDevice
	codes     map[string]string
	admitted  map[string]bool // whom any member has ever admitted
	removals  []*promise
	revokes   []*promise
	messages  []sentMessage
}

// promise is a removal or a revoke.
type promise struct {
	user     string
	device   *testDevice
	proof    []*record // it binds a sender who has all of these
	isLifted bool      // a member who knew of the removal has admitted the user again
}

type sentMessage struct {
	*event.Event
	sender     *testDevice
	recipients []string
	outsiders  []string
	revoked    []*testDevice
}

func newHistory(t *rapid.T) *history {
	h := &history{world: newWorld(t), codes: map[string]string{}, admitted: map[string]bool{"alice": true, "bob": true}}
	for _, name := range usernames {
		d := h.user(name)
		h.devices, h.codes[name] = append(h.devices, d), d.code
	}
	h.conv = h.devices[0].room("bob")
	h.devices = append(h.devices, h.devices[0].sibling(), h.devices[1].sibling())
	h.regions = []*region{h.home, newRegion().learn(h.home)}
	h.snapshots = []*region{newRegion().learn(h.home)}
	for i, d := range h.devices {
		d.region = h.regions[i/2%2]
	}
	return h
}

func pick[T any](t *rapid.T, label string, from []T) T {
	return from[rapid.IntRange(0, len(from)-1).Draw(t, label)]
}

// succeeded accepts only the failures of a device that is in no position to act.
func succeeded(t *rapid.T, err error) bool {
	if err != nil && !errors.Is(err, &wire.Error{Code: wire.CodeNotFound}) {
		require.Contains(t, []string{CodeNotReady, CodeNotAdmitted, CodeNoSuchDevice}, codeOf(err))
	}
	return err == nil
}

func (d *testDevice) stored(id setID) []*record { return must(d.local(id)).records }

func (d *testDevice) knows(p *promise) bool {
	return !slices.ContainsFunc(p.proof, func(r *record) bool { return must(d.local(r.set())).byJWS[r.jws] == nil })
}

func (h *history) send(t *rapid.T) { h.sendFrom(t, pick(t, "sender", h.devices)) }

func (h *history) sendFrom(t *rapid.T, d *testDevice) {
	_, skipped, err := d.Send(t.Context(), Draft{Conv: h.conv, Text: "secret"})
	if !succeeded(t, err) {
		return
	}
	m := sentMessage{Event: d.region.events[len(d.region.events)-1], sender: d}
	for _, user := range usernames {
		isRemoved := slices.ContainsFunc(h.removals, func(p *promise) bool {
			return p.user == user && !p.isLifted && d.knows(p)
		})
		if d.region.members[h.conv][user].isListed && !slices.Contains(skipped, user) {
			require.True(t, h.admitted[user] && !isRemoved, "%s is a recipient", user)
			m.recipients = append(m.recipients, user)
		} else {
			m.outsiders = append(m.outsiders, user)
		}
	}
	for _, p := range h.revokes {
		if d.knows(p) {
			m.revoked = append(m.revoked, p.device)
		}
	}
	h.messages = append(h.messages, m)
}

func (h *history) add(t *rapid.T) {
	h.addBy(t, pick(t, "adder", h.devices), pick(t, "user", usernames))
}

func (h *history) addBy(t *rapid.T, d *testDevice, user string) {
	if !succeeded(t, d.Add(t.Context(), h.conv, user)) {
		return
	}
	h.admitted[user] = true
	known := idsOf(d.stored(setID{conv: h.conv}))
	for _, p := range h.removals {
		p.isLifted = p.isLifted || p.user == user && slices.Contains(known, p.proof[0].id)
	}
}

func (h *history) remove(t *rapid.T) {
	d, user, start := pick(t, "remover", h.devices), pick(t, "user", usernames[1:]), h.clock
	if !d.region.members[h.conv][d.user].isListed || !succeeded(t, d.Remove(t.Context(), h.conv, user)) {
		return
	}
	room := d.stored(setID{conv: h.conv})
	proof := filter(room, func(r *record) bool { return r.TS > start && r.Member.User == user })
	if len(proof) == 0 {
		return
	}
	for _, r := range room { // what it takes to verify the removal
		proof = append(append(proof, r), ofType(d.stored(setID{user: r.User}), typeApprove)...)
	}
	h.removals = append(h.removals, &promise{user: user, proof: proof})
}

func (h *history) invite(t *rapid.T) {
	pick(t, "region", h.regions).setMember(h.conv, pick(t, "user", usernames), membership{true, h.now().UnixMilli()})
	h.wait(2 * replicationGrace)
}

func (h *history) approve(t *rapid.T) {
	approver := pick(t, "approver", h.devices)
	d := h.device(approver.user)
	d.region = approver.region
	if rapid.Bool().Draw(t, "with the recovery code") {
		require.NoError(t, d.Recover(t.Context(), h.codes[d.user]))
	} else {
		succeeded(t, approver.Approve(t.Context(), must(d.RequestApproval(t.Context()))))
	}
	h.devices = append(h.devices, d)
}

func (h *history) revoke(t *rapid.T) {
	d, start := pick(t, "revoker", h.devices), h.clock
	victim := pick(t, "victim", h.devicesOf(d.user))
	if succeeded(t, d.Revoke(t.Context(), victim.pair().id())) {
		proof := filter(d.stored(setID{user: d.user}), func(r *record) bool {
			return r.Type == typeApprove || r.Type == typeRevoke && r.TS > start
		})
		h.revokes = append(h.revokes, &promise{user: d.user, device: victim, proof: proof})
	}
}

func (h *history) devicesOf(user string) []*testDevice {
	return slices.DeleteFunc(slices.Clone(h.devices), func(d *testDevice) bool { return d.user != user })
}

func (h *history) roam(t *rapid.T) {
	pick(t, "device", h.devices).region = pick(t, "region", h.regions)
}

func (h *history) replicate(t *rapid.T) {
	to := pick(t, "to", h.regions)
	h.snapshots = append(h.snapshots, newRegion().learn(to.learn(h.regions[0]).learn(h.regions[1])))
}

func (h *history) rollBack(t *rapid.T) {
	*pick(t, "region", h.regions) = *newRegion().learn(pick(t, "snapshot", h.snapshots))
}

// converge heals the partition, brings all devices online, and lets a remaining member admit everybody.
func (h *history) converge(t *rapid.T) {
	h.home.learn(h.regions[1])
	h.list(h.conv, usernames...)
	syncAll := func() {
		for _, d := range h.devices {
			d.region = h.home
			must(d.sync(t.Context()))
			must(d.roomRecords(t.Context(), always, h.conv))
		}
	}
	syncAll()
	for _, user := range usernames { // only a revoked device may have had a generation
		if slices.ContainsFunc(h.revokes, func(p *promise) bool { return p.user == user }) {
			d := h.device(user)
			require.NoError(t, d.Recover(t.Context(), h.codes[user]))
			h.devices = append(h.devices, d)
		}
	}
	syncAll()
	settled := newRegion().learn(h.home)
	syncAll()
	require.Equal(t, settled.sets, h.home.sets, "healing comes to an end")

	for _, d := range h.devices {
		if d.state() == Ready && d.states(h.conv)[d.user] == MemberAdmitted {
			for _, user := range usernames {
				h.addBy(t, d, user)
			}
			h.sendFrom(t, d)
			require.Equal(t, usernames, h.messages[len(h.messages)-1].recipients)
			return
		}
	}
}

func (h *history) check(t *rapid.T) {
	for _, d := range h.devices {
		d.isWatched = true // nothing changes anymore
		isReady := d.state() == Ready
		for _, m := range h.messages {
			if slices.Contains(m.outsiders, d.user) || slices.Contains(m.revoked, d) {
				require.False(t, d.canDecrypt(m.Event, h.home), "a device of %s decrypts message %d", d.user, m.Seq)
				continue
			}
			if !isReady {
				continue
			}
			opened, err := d.Open(t.Context(), m.Event)
			if err != nil && m.sender.state() != Ready { // it was revoked behind the partition
				require.Contains(t, []string{CodeRevokedDevice, CodeUnknownDevice}, codeOf(err))
				continue
			}
			require.NoError(t, err, "a device of %s opens message %d", d.user, m.Seq)
			require.Equal(t, "secret", opened.Event.Text)
		}
	}
}
