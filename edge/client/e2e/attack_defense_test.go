package e2e

// What honest users do in a siege. They follow the advice in the threat model, and accept only keys that they have
// compared.

import (
	"context"
	"slices"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// try reports whether an action has succeeded. If bob's set is full, he signs out everywhere and repeats it.
func (s *siege) try(action func(context.Context) error) bool {
	err := action(s.t.Context())
	if codeOf(err) == CodeSetFull {
		s.signOut()
		err = action(s.t.Context())
		require.NotEqual(s.t, CodeSetFull, codeOf(err))
	}
	return s.mayFail(err)
}

func (s *siege) signOut() {
	s.isSignedOut = true
	s.home.signOutEverywhere("bob")
}

// catchUp gives a device all records. Its user accepts bob's key if it is the one that he has made.
func (s *siege) catchUp(d *actor) {
	clear(d.link.hidden)
	isGenuine := d.person("bob").Key == s.root
	if isGenuine {
		d.accept("bob")
	}
	if s.loot == lootMembership {
		for _, user := range conspirators {
			if d.person(user).KeyChanged {
				d.accept(user) // or they could stop the room
			}
		}
		d.admitted()
	}
	if s.isWithdrawn && (isGenuine || s.loot == lootMembership) {
		s.knows[d] = true
	}
}

// enroll approves one of bob's other devices again, if it needs that.
func (s *siege) enroll(d *actor) bool {
	if d.person("bob").Key != s.root {
		return false
	}
	d.accept("bob")
	var code string
	return d.status().State == Ready || s.try(func(ctx context.Context) (err error) {
		code, err = d.RequestApproval(ctx)
		return err
	}) && s.try(func(ctx context.Context) error { return s.bob.Approve(ctx, code) })
}

// admit lets alice and bob admit each other, after a reset or a hostile removal.
func (s *siege) admit() {
	s.try(func(ctx context.Context) error { return s.alice.Add(ctx, s.room, "bob") })
	s.try(func(ctx context.Context) error { return s.bob.Add(ctx, s.room, "alice") })
}

// reset replaces bob's keys. That withdraws a stolen device or code.
func (s *siege) reset() {
	require.True(s.t, s.try(func(ctx context.Context) (err error) {
		s.bob.code, err = s.bob.Reset(ctx)
		return err
	}), "bob can always reset")
	require.Equal(s.t, Ready, s.bob.status().State)
	s.codes, s.root = append(s.codes, s.bob.code), s.bob.principal().Root
	if s.loot == lootDevice || s.loot == lootCode {
		s.isWithdrawn, s.knows[s.bob] = true, true
	}
}

// regain makes bob's device ready, with the recovery code if his key is still his own.
func (s *siege) regain() {
	if s.bob.person("bob").Key != s.root {
		s.reset()
		return
	}
	s.bob.accept("bob")
	recoverDevice := func(ctx context.Context) error { return s.bob.Recover(ctx, s.codes[len(s.codes)-1]) }
	if s.bob.status().State != Ready && !s.try(recoverDevice) {
		require.Equal(s.t, lootCode, s.loot, "only the root key can spoil the recovery code")
		s.reset()
	}
}

// withdraw takes the loot away. The adversary moves before each step, and can make the attempt fail.
func (s *siege) withdraw() {
	switch {
	case s.isWithdrawn:
	case s.loot == lootMembership:
		s.removeConspirators()
	case s.loot == lootDevice:
		s.revokeStrangers()
	case s.loot == lootCode:
		s.reset()
	}
}

func (s *siege) removeConspirators() {
	shown := s.alice.admitted()
	s.alice.link.onRemove = s.interfere
	defer func() { s.alice.link.onRemove = func() {} }()
	for _, user := range conspirators {
		if user == "mallory" || slices.Contains(shown, user) {
			s.interfere()
			s.alice.remove(user)
		}
	}
	s.isWithdrawn, s.knows[s.alice] = true, true
}

func (s *siege) revokeStrangers() {
	if s.regain(); s.isWithdrawn {
		return
	}
	for _, d := range must(s.bob.Devices(s.t.Context())) {
		isOverlooked := d.SignedOut && d.ID != s.adversary.keys[0].id()
		if !s.adversary.holds(d.ID) || isOverlooked || d.State != Ready && d.State != Revoked {
			continue
		}
		s.interfere()
		if !s.try(func(ctx context.Context) error { return s.bob.Revoke(ctx, d.ID) }) {
			return
		}
	}
	s.isWithdrawn, s.knows[s.bob], s.revokedAt = true, true, s.now().UnixMilli()
}

// restore ends the attack, and checks that bob gets back to sending, with either his devices or his recovery codes.
func (s *siege) restore() {
	s.signOut()
	s.hasServer = false
	for _, d := range s.devices() {
		clear(d.link.hidden)
	}
	if s.loot != lootCode && rapid.Bool().Draw(s.t, "bob has lost all devices") {
		s.bob, s.siblings = s.newActor("bob"), nil
		for _, code := range slices.Backward(s.codes) {
			s.try(func(ctx context.Context) error { return s.bob.Recover(ctx, code) })
		}
	}
	s.regain()
	s.withdraw()
	for _, d := range s.siblings {
		require.True(s.t, s.enroll(d), "bob can approve his other devices")
	}
	for _, d := range slices.Backward(s.devices()) {
		require.True(s.t, s.try(d.refresh))
	}
	s.catchUp(s.alice)
	for _, pair := range [][2]*actor{{s.alice, s.bob}, {s.bob, s.alice}} {
		e := pair[0].say(s.direct, secretText)
		pair[1].sees(e, secretText, "")
		s.messages = append(s.messages, honestMessage{Event: e, isSecret: true})
	}
}
