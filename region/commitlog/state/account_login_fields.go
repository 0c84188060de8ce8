package state

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Regions merge a login field by field, so a device that a standby adds, or a link that a recovered region issues,
// never brings back an old password. A removed field stays as a tombstone. Devices need no tombstone: the name of a
// device is the ID of its token, and the revocation of that token represents its removal.

// The names of a login's fields, or their prefixes.
const (
	FieldPassword      = "password"
	FieldEmail         = "email"
	FieldAdministrator = "administrator"
	FieldPasskey       = "passkey:" // followed by the passkey's ID
	FieldPasskeyUse    = "used:"    // followed by the passkey's field name; separate because a standby writes it
	FieldLink          = "link:"    // followed by the link's purpose
	// FieldReset holds the warrant of the administrator's reset link from which the current credentials originate.
	FieldReset = "reset"
	// FieldDevice is followed by an ID that is chosen so that the whole name hashes to the user's shard. It marks the
	// tokens that a claimed name accepts, so no issuer should choose it by accident.
	FieldDevice = "parley-device:"
	// FieldImported is followed by the ID that the user has in a service whose history was imported.
	FieldImported = "imported:"
	// FieldImporting is set until an import has finished creating the user.
	FieldImporting = "importing"

	fieldSignOut = "sign-out" // its stamp ends the devices of earlier generations
)

const (
	// maxDevices bounds the devices of a user. Adding another device signs out the oldest.
	maxDevices = 50
	// maxRemovedPasskeys bounds the tombstones of a user's passkeys.
	maxRemovedPasskeys = 100
	// maxLoginFields bounds the fields of a login after a change.
	maxLoginFields = 500
	// maxLoginData and maxLoginText bound a field's data, and each of its strings, in bytes.
	maxLoginData, maxLoginText = 4 << 10, 320
	// deviceLeeway is how long a device's token may be accepted after it has expired, in milliseconds.
	deviceLeeway = 24 * 60 * 60 * 1000
)

// IsDeviceID reports whether a token ID belongs to a device that has signed in to a built-in account.
func IsDeviceID(tokenID string) bool { return strings.HasPrefix(tokenID, FieldDevice) }

// DeviceRevocation returns the revocation of a device that expires at the given time, in Unix milliseconds.
func DeviceRevocation(id string, expires int64) *logpb.Revocation {
	return &logpb.Revocation{TokenId: id, Expires: expires + deviceLeeway}
}

// LoginField returns the field of a login with a name, or nil if it is missing or removed.
func LoginField(l *logpb.Login, name string) *logpb.LoginField {
	i := slices.IndexFunc(l.GetFields(), func(f *logpb.LoginField) bool { return f.GetName() == name })
	if i < 0 || l.GetFields()[i].GetRemoved() {
		return nil
	}
	return l.GetFields()[i]
}

// LoginFields returns the fields of a login whose names start with prefix, oldest first. It omits removed fields.
func LoginFields(l *logpb.Login, prefix string) (found []*logpb.LoginField) {
	for _, f := range l.GetFields() {
		if !f.GetRemoved() && strings.HasPrefix(f.GetName(), prefix) {
			found = append(found, f)
		}
	}

	slices.SortStableFunc(found, func(a, b *logpb.LoginField) int {
		return cmp.Or(cmp.Compare(a.GetCreated(), b.GetCreated()), cmp.Compare(a.GetStamp(), b.GetStamp()))
	})
	return found
}

func checkLoginFields(fields []*logpb.LoginField) error {
	for _, f := range fields {
		switch {
		case f.GetName() == "" || len(f.GetName()) > maxTokenID:
			return fmt.Errorf("name of a field: want 1 to %d bytes", maxTokenID)
		case max(len(f.GetData()), len(f.GetId())) > maxLoginData:
			return fmt.Errorf("%s: want up to %d bytes", f.GetName(), maxLoginData)
		case max(len(f.GetLabel()), len(f.GetAddress())) > maxLoginText:
			return fmt.Errorf("label and address of %s: want up to %d bytes", f.GetName(), maxLoginText)
		case f.GetExpires() < 0 || (f.GetExpires() == 0 && IsDeviceID(f.GetName())):
			return errors.New("expires: want Unix milliseconds")
		}
	}
	return nil
}

// LatestLoginStamp returns the stamp of the latest change to a login.
func LatestLoginStamp(l *logpb.Login) int64 {
	latest := l.GetErased()
	for _, f := range l.GetFields() {
		latest = max(latest, f.GetStamp())
	}
	return latest
}

// deviceGeneration returns the generation that the devices of a login must have.
func deviceGeneration(l *logpb.Login) int64 {
	return max(l.GetErased(), LoginField(l, fieldSignOut).GetStamp())
}

// applyLoginChange applies a change to l, with a stamp that is later than all of l's.
func applyLoginChange(l *logpb.Login, c *logpb.LoginChange, stamp int64) {
	changed := make(map[string]*logpb.LoginField)
	for _, prefix := range c.GetRemove() {
		for _, f := range LoginFields(l, prefix) {
			changed[f.GetName()] = &logpb.LoginField{Name: f.GetName(), Removed: true, Expires: f.GetExpires()}
		}
	}
	for _, f := range c.GetSet() {
		changed[f.GetName()] = proto.CloneOf(f)
	}

	generation := deviceGeneration(l)
	if c.GetSignsOut() {
		generation = stamp
		changed[fieldSignOut] = &logpb.LoginField{Name: fieldSignOut}
		if kept := LoginField(l, c.GetKeepsDevice()); IsDeviceID(kept.GetName()) {
			changed[kept.GetName()] = proto.CloneOf(kept)
		}
	}

	for name, f := range changed {
		f.Stamp = stamp
		if IsDeviceID(name) {
			f.Generation = generation
		}
		l.Fields = append(l.Fields, f)
	}

	l.Fields = latestLoginFields(l.Fields)
	if c.GetErases() {
		l.Erased = stamp
	}
}

// latestLoginFields returns the newest field for each name, sorted by name. A removal wins a tie.
func latestLoginFields(fields []*logpb.LoginField) []*logpb.LoginField {
	slices.SortFunc(fields, func(a, b *logpb.LoginField) int {
		order := cmp.Or(strings.Compare(a.GetName(), b.GetName()), cmp.Compare(b.GetStamp(), a.GetStamp()))
		switch {
		case order != 0:
			return order
		case a.GetRemoved() && !b.GetRemoved():
			return -1
		case b.GetRemoved() && !a.GetRemoved():
			return 1
		}

		first, _ := a.MarshalVT() // it never fails
		second, _ := b.MarshalVT()
		return bytes.Compare(first, second)
	})
	return slices.CompactFunc(fields, func(a, b *logpb.LoginField) bool { return a.GetName() == b.GetName() })
}

// isGrant reports whether deactivating the account invalidates a field. Credentials survive a deactivation.
func isGrant(f *logpb.LoginField) bool {
	name := f.GetName()
	return !f.GetRemoved() && (name == FieldAdministrator || strings.HasPrefix(name, FieldLink) || IsDeviceID(name))
}

// dropEndedFields removes the fields of l that an erasure, a deactivation, a sign-out, a revocation or a limit has
// ended, and returns them.
func (r Reader) dropEndedFields(l *logpb.Login, account *logpb.Account) (ended []*logpb.LoginField, err error) {
	drop := func(hasEnded func(*logpb.LoginField) bool) {
		l.Fields = slices.DeleteFunc(slices.Clone(l.Fields), func(f *logpb.LoginField) bool {
			if !hasEnded(f) {
				return false
			}
			ended = append(ended, f)
			return true
		})
	}

	ofUser, err := r.Revocation(&logpb.Revocation{User: l.GetUser()})
	drop(func(f *logpb.LoginField) bool {
		name := f.GetName()
		switch passkey, isUse := strings.CutPrefix(name, FieldPasskeyUse); {
		case strings.HasPrefix(name, FieldImported): // otherwise a repeated import would undo an erasure
			return false
		case f.GetStamp() <= l.GetErased(), isGrant(f) && f.GetStamp() <= account.GetDeactivated():
			return true
		case isGrant(f) && strings.HasPrefix(name, FieldLink):
			return f.GetDeactivations() < countDeactivations(account)
		case isUse:
			return LoginField(l, passkey) == nil
		case !IsDeviceID(name):
			return false
		case f.GetRemoved():
			return true
		}

		ofToken, readErr := r.Revocation(&logpb.Revocation{TokenId: name})
		err = errors.Join(err, readErr)
		return ofToken != nil || f.GetGeneration() < deviceGeneration(l) || f.GetCreated()/1000 <= ofUser.GetUpto()
	})

	devices := LoginFields(l, FieldDevice)
	removed := slices.DeleteFunc(slices.Clone(l.GetFields()), func(f *logpb.LoginField) bool {
		return !f.GetRemoved() || !strings.HasPrefix(f.GetName(), FieldPasskey)
	})
	slices.SortStableFunc(removed, func(a, b *logpb.LoginField) int { return cmp.Compare(a.GetStamp(), b.GetStamp()) })
	excess := slices.Concat(
		devices[:max(0, len(devices)-maxDevices)],
		removed[:max(0, len(removed)-maxRemovedPasskeys)],
	)
	drop(func(f *logpb.LoginField) bool { return slices.Contains(excess, f) })
	return ended, err
}

// hasLostSecrets reports whether a password, passkey or email address in the earlier copy of a login has been erased,
// removed or replaced in the later copy.
func hasLostSecrets(earlier, later *logpb.Login) bool {
	return slices.ContainsFunc(earlier.GetFields(), func(f *logpb.LoginField) bool {
		name := f.GetName()
		isSecret := name == FieldPassword || name == FieldEmail || strings.HasPrefix(name, FieldPasskey)
		isReplaced := isSecret && !f.GetRemoved() && LoginField(later, name).GetStamp() != f.GetStamp()
		return isReplaced || f.GetStamp() <= later.GetErased()
	})
}
