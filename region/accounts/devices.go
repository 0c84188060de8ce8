package accounts

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Device is a browser or another client that is signed in to a built-in account.
type Device struct {
	// ID is the ID (jti) that its tokens must have.
	ID      string
	Name    string
	Address string
	// Its tokens must not be valid after Expires.
	Created, Expires time.Time
}

// SignIn describes a sign-in whose credential the caller has verified.
type SignIn struct {
	// Name, Address and Expires describe the new Device.
	Name, Address string
	Expires       time.Time
	// Passkey is the passkey that was used, with its new SignCount, or nil.
	Passkey *Passkey
	// Approver is the ID of the device that has approved this one in place of a credential, or "". The new device ends
	// if a region that doesn't know of it yet signs the approver out.
	Approver string
}

// IsDeviceID reports whether a token ID identifies a Device. Only such tokens are valid for a built-in account.
func IsDeviceID(tokenID string) bool { return state.IsDeviceID(tokenID) }

func (d Device) revocation() *logpb.Revocation {
	return state.DeviceRevocation(d.ID, d.Expires.UnixMilli())
}

func devicesOf(record *logpb.Login) (all []Device) {
	for _, f := range slices.Backward(state.LoginFields(record, state.FieldDevice)) {
		if !hasExpired(f) {
			all = append(all, Device{
				ID:      f.GetName(),
				Name:    f.GetLabel(),
				Address: f.GetAddress(),
				Created: time.UnixMilli(f.GetCreated()),
				Expires: time.UnixMilli(f.GetExpires()),
			})
		}
	}
	return all
}

// FindDevice returns the signed-in device with an ID.
func (l *Login) FindDevice(id string) (Device, bool) {
	if i := slices.IndexFunc(l.Devices, func(d Device) bool { return d.ID == id }); i >= 0 {
		return l.Devices[i], true
	}
	return Device{}, false
}

// newDeviceID returns a token ID whose revocation belongs to a user's shard. So the entry that changes a password can
// revoke the devices too.
func (ls *Logins) newDeviceID(user string, claim []byte) string {
	for {
		id := state.FieldDevice + rand.Text() + state.DeviceSuffix(claim)
		if event.UserShard(id, len(ls.shards)) == event.UserShard(user, len(ls.shards)) {
			return id
		}
	}
}

// AddDevice records a sign-in in the region that serves the user, which may be their standby. It returns ErrStale if
// the credential that the caller has verified against l is no longer valid.
func (ls *Logins) AddDevice(ctx context.Context, l *Login, s SignIn) (Device, error) {
	for range 2 {
		id := ls.newDeviceID(l.User, l.record.GetClaim())
		now := time.Now()
		c := &logpb.LoginChange{Expect: expect(l.record, state.FieldPassword), Set: []*logpb.LoginField{
			{Name: id, Label: s.Name, Address: s.Address, Created: now.UnixMilli(), Expires: s.Expires.UnixMilli()},
		}}
		if s.Approver != "" {
			if state.LoginField(l.record, s.Approver) == nil {
				return Device{}, ErrStale
			}
			c.Approver = s.Approver
			c.Expect = append(c.Expect, expect(l.record, s.Approver)...)
		}
		if s.Passkey != nil {
			name := passkeyFieldName(s.Passkey.ID)
			if state.LoginField(l.record, name) == nil {
				return Device{}, ErrStale
			}
			c.Expect = expect(l.record, name)
			c.Set = append(c.Set, &logpb.LoginField{
				Name: state.FieldPasskeyUse + name, Count: s.Passkey.SignCount, Created: now.UnixMilli(),
			})
		}

		changed, err := ls.change(ctx, l, c)
		if err != nil {
			return Device{}, err
		}
		if d, ok := changed.FindDevice(id); ok {
			return d, nil
		}

		// The user's tokens are revoked up to the end of this second.
		retry.Sleep(ctx, time.Until(now.Truncate(time.Second).Add(time.Second)))
	}

	return Device{}, fmt.Errorf("%w: new tokens of %s are revoked or expired", shard.ErrUnavailable, l.User)
}

// SignOut revokes the tokens of one of a user's devices. The devices that it has approved stay signed in if this region
// knows them. It may return ErrPending.
func (ls *Logins) SignOut(ctx context.Context, user, deviceID string) error {
	l, err := toLogin(readLogin(ctx, ls.shards.OfUser(user), user))
	if err != nil {
		return err
	}
	if _, ok := l.FindDevice(deviceID); !ok {
		if l, err = ls.Latest(ctx, user); err != nil {
			return err
		}
	}
	d, ok := l.FindDevice(deviceID)
	if !ok {
		return ErrNotFound
	}

	err = ls.accounts.RevokeTokenOf(ctx, user, d.revocation())
	if err != nil && !errors.Is(err, ErrPending) {
		return err
	}

	// The link carries the revocation too. This direct change makes the caller's next Latest show the sign-out, and
	// ends sessions sooner.
	ctx, cancel := context.WithTimeout(ctx, finishTimeout)
	defer cancel()
	_, _ = ls.change(ctx, l, &logpb.LoginChange{Remove: []string{d.ID}})
	return err
}

// copySignOuts follows a change that has signed out all devices, in the user's shard only. It writes their revocations
// to the other shards, as Accounts.Revoke does. Its only error is ErrPending.
func (ls *Logins) copySignOuts(ctx context.Context, devices []Device) error {
	var copying errgroup.Group
	for _, d := range devices {
		copying.Go(func() error { return ls.accounts.copyRevocation(ctx, d.revocation()) })
	}
	return pending(copying.Wait())
}
