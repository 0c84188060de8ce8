package e2e

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
)

// Person describes a user's keys.
type Person struct {
	User string
	// Key is their current root key, or "" if they haven't set up encryption.
	Key string
	// KeyChanged means that they have a key that this device hasn't accepted: they have reset their keys, or the server
	// has made one up. Nothing can be sent to them until AcceptKey is called.
	KeyChanged bool
	// SafetyNumber has 60 digits in groups of five, or is "" unless both users have keys. If the other user sees the
	// same number, both have the right keys.
	SafetyNumber string
}

// Person returns what this device knows about a user's keys.
func (d *Device) Person(ctx context.Context, user string) (Person, error) {
	accounts, err := d.accounts(ctx, always, d.user, user)
	if err != nil {
		return Person{}, err
	}
	keys, err := d.keys()
	p := Person{User: user, KeyChanged: accounts[user].hasChanged()}
	if current := accounts[user].current(); current != nil {
		p.Key = current.Root
		if keys != nil {
			p.SafetyNumber = safetyNumber(keys.principal, current.principal)
		}
	}
	return p, err
}

// AcceptKey accepts the key in p, on this device. It fails with CodeKeyChanged if there is an even newer one. In a
// room, the user is then pending until a member calls Admit.
func (d *Device) AcceptKey(p Person) error {
	s, err := d.local(setID{user: p.User})
	switch {
	case err != nil:
		return err
	case s.account.current() == nil:
		return fail(CodeNoKeys, p.User)
	case s.account.current().Root != p.Key:
		return fail(CodeKeyChanged, p.User)
	}
	defer d.notice(&wire.RecordsChanged{User: p.User})
	return d.accept(s.account)
}

// accept accepts all root keys of a user who has some.
func (d *Device) accept(a account) error {
	var keys []string
	for _, r := range a {
		keys = append(keys, r.Root)
	}
	_, err := d.save(a.current().set(), nil, keys...)
	return err
}
