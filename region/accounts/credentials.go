package accounts

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// maxPasskeys bounds the passkeys of a user.
const maxPasskeys = 20

// Passkey is a WebAuthn credential.
type Passkey struct {
	ID   []byte
	Name string
	// Data is what the caller needs to verify it. It may have up to 4 KiB.
	Data []byte
	// Created and LastUsed are set by Logins. LastUsed is zero until the first sign-in.
	Created, LastUsed time.Time
	SignCount         uint32
}

// passkeyFieldName returns the name of a passkey's field. It has a hash, because an ID may have 1,023 bytes.
func passkeyFieldName(id []byte) string {
	hash := sha256.Sum256(id)
	return state.FieldPasskey + base64.RawURLEncoding.EncodeToString(hash[:16])
}

func passkeyField(p Passkey, created time.Time) *logpb.LoginField {
	return &logpb.LoginField{
		Name:    passkeyFieldName(p.ID),
		Id:      p.ID,
		Data:    p.Data,
		Label:   p.Name,
		Count:   p.SignCount,
		Created: created.UnixMilli(),
	}
}

func passkeysOf(record *logpb.Login) (all []Passkey) {
	for _, f := range state.LoginFields(record, state.FieldPasskey) {
		p := Passkey{
			ID:        f.GetId(),
			Name:      f.GetLabel(),
			Data:      f.GetData(),
			Created:   time.UnixMilli(f.GetCreated()),
			SignCount: f.GetCount(),
		}
		if use := state.LoginField(record, state.FieldPasskeyUse+f.GetName()); use != nil {
			p.LastUsed = time.UnixMilli(use.GetCreated())
			p.SignCount = use.GetCount()
		}
		all = append(all, p)
	}
	return all
}

// FindPasskey returns the passkey with an ID, or nil.
func (l *Login) FindPasskey(id []byte) *Passkey {
	if i := slices.IndexFunc(l.Passkeys, func(p Passkey) bool { return slices.Equal(p.ID, id) }); i >= 0 {
		return &l.Passkeys[i]
	}
	return nil
}

func passwordField(hash string) *logpb.LoginField {
	return &logpb.LoginField{Name: state.FieldPassword, Data: []byte(hash), Removed: hash == ""}
}

// credentialFields returns the fields for a password's hash, which may be "", and a passkey, which may be nil.
func credentialFields(hash string, p *Passkey) ([]*logpb.LoginField, error) {
	switch {
	case p != nil:
		return []*logpb.LoginField{passwordField(hash), passkeyField(*p, time.Now())}, nil
	case hash == "":
		return nil, ErrLastCredential
	}
	return []*logpb.LoginField{passwordField(hash)}, nil
}

// changeAtHome applies a change in the user's home region, provided that the credentials in l still stand.
func (ls *Logins) changeAtHome(ctx context.Context, l *Login, c *logpb.LoginChange) error {
	c.AtHome = true
	c.Expect = append(c.Expect, expect(l.record, state.FieldPassword)...)
	for _, p := range l.Passkeys {
		c.Expect = append(c.Expect, expect(l.record, passkeyFieldName(p.ID))...)
	}
	_, err := ls.change(ctx, l, c)
	return err
}

// SetPassword sets the hash of a user's password, or removes it if hash is "". It ends the user's links, and signs out
// all devices, including those that an unreachable standby signs in with the old password. The caller's own device is
// no exception, because its token may have been copied. It may return ErrPending.
func (ls *Logins) SetPassword(ctx context.Context, l *Login, hash string) error {
	if hash == "" && len(l.Passkeys) == 0 {
		return ErrLastCredential
	}

	err := ls.changeAtHome(ctx, l, &logpb.LoginChange{
		Set:      []*logpb.LoginField{passwordField(hash)},
		Remove:   []string{state.FieldLink},
		SignsOut: true,
	})
	if err != nil {
		return err
	}

	return ls.copySignOuts(ctx, l.Devices)
}

// Secure is SetPassword after a theft. It also removes the e-mail address, and all passkeys but the one with which the
// user has proved who they are. That is nil if they have used their password.
//
// It returns ErrStale only if that credential has changed, so an intruder can't hold it up by changing the others.
func (ls *Logins) Secure(ctx context.Context, l *Login, hash string, proved *Passkey) error {
	c := &logpb.LoginChange{
		Expect:   expect(l.record, state.FieldPassword),
		Remove:   []string{state.FieldLink, state.FieldPasskey, state.FieldEmail},
		Set:      []*logpb.LoginField{passwordField(hash)},
		SignsOut: true,
		AtHome:   true,
	}
	if proved != nil {
		c.Expect = expect(l.record, passkeyFieldName(proved.ID))
		c.Set = append(c.Set, passkeyField(*proved, proved.Created))
	} else if hash == "" {
		return ErrLastCredential
	}

	if _, err := ls.change(ctx, l, c); err != nil {
		return err
	}
	return ls.copySignOuts(ctx, l.Devices)
}

// AddPasskey adds a passkey to an account.
func (ls *Logins) AddPasskey(ctx context.Context, l *Login, p Passkey) error {
	if len(l.Passkeys) >= maxPasskeys {
		return ErrTooMany
	}
	return ls.changeAtHome(ctx, l, &logpb.LoginChange{Set: []*logpb.LoginField{passkeyField(p, time.Now())}})
}

// RenamePasskey changes the name of a passkey.
func (ls *Logins) RenamePasskey(ctx context.Context, l *Login, id []byte, name string) error {
	p := l.FindPasskey(id)
	if p == nil {
		return ErrNotFound
	}
	f := passkeyField(*p, p.Created)
	f.Label = name
	return ls.changeAtHome(ctx, l, &logpb.LoginChange{Set: []*logpb.LoginField{f}})
}

// RemovePasskey removes a passkey. The devices that have signed in with it stay signed in.
func (ls *Logins) RemovePasskey(ctx context.Context, l *Login, id []byte) error {
	switch {
	case state.LoginField(l.record, passkeyFieldName(id)) == nil:
		return ErrNotFound
	case len(l.Passkeys) == 1 && l.PasswordHash == "":
		return ErrLastCredential
	}
	return ls.changeAtHome(ctx, l, &logpb.LoginChange{Remove: []string{passkeyFieldName(id)}})
}

// RemoveEmail removes a user's e-mail address, and ends the links that were sent to any address.
func (ls *Logins) RemoveEmail(ctx context.Context, l *Login) error {
	remove := []string{state.FieldEmail, ResetByEmail.field(), ConfirmEmail.field()}
	return ls.changeAtHome(ctx, l, &logpb.LoginChange{Remove: remove})
}
