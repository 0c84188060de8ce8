package e2e

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
)

// State says whether a device can take part in encrypted conversations.
type State string

// The states of a device.
const (
	NotSetUp   State = "none"       // the user has no keys: call SetUp
	Unapproved State = "unapproved" // call RequestApproval, Recover or Reset
	Waiting    State = "waiting"    // for another device to approve it
	Ready      State = "ready"
	Revoked    State = "revoked" // it was removed, or the user's key was reset elsewhere: as for Unapproved
)

// DeviceInfo describes one of the user's devices.
type DeviceInfo struct {
	ID               string
	Name             string // as the device gave it: print it as text
	State            State
	Added            time.Time // by the device's own clock
	VerificationCode string    // 30 digits in groups of five
}

// Status describes this device. Until it has requested approval, only State is set.
func (d *Device) Status(ctx context.Context) (DeviceInfo, error) {
	s, err := d.look(ctx, ifChanged)
	if err != nil {
		return DeviceInfo{}, err
	}
	if r := s.account.current(); s.keyPair != nil && r != nil && r.requests[s.id()] != nil {
		return r.describe(s.id()), nil
	}
	return DeviceInfo{State: s.state()}, nil
}

// Devices returns all of the user's devices, the oldest first. It includes revoked ones, and those that wait.
func (d *Device) Devices(ctx context.Context) (devices []DeviceInfo, err error) {
	s, err := d.look(ctx, always)
	r := s.account.current()
	if err != nil || r == nil {
		return nil, err
	}
	ids := maps.Clone(r.valid)
	for id := range r.requests {
		ids[id] = true
	}
	for _, id := range slices.Sorted(maps.Keys(ids)) {
		devices = append(devices, r.describe(id))
	}
	slices.SortStableFunc(devices, func(a, b DeviceInfo) int { return a.Added.Compare(b.Added) })
	return devices, nil
}

func (r *root) describe(device string) DeviceInfo {
	info := DeviceInfo{ID: device, State: r.stateOf(device), VerificationCode: verificationCode(r.principal, device)}
	if request := r.requests[device]; request != nil {
		info.Name, info.Added = request.Name, time.UnixMilli(request.TS)
	}
	return info
}

// SetUp creates the keys of a user who has none, with this as their first device. It returns the recovery code, which
// isn't stored anywhere: show it to the user.
func (d *Device) SetUp(ctx context.Context) (recoveryCode string, err error) {
	s, err := d.sync(ctx)
	if err != nil {
		return "", err
	}
	if s.state() != NotSetUp {
		return "", fail(CodeAlreadySetUp)
	}
	return d.startRoot(ctx, s)
}

// Reset replaces the user's keys, and returns a new recovery code. All other devices lose their approval, other users
// are warned, and a member of each room must admit the user again. Only the messages that this device can read now
// stay readable.
func (d *Device) Reset(ctx context.Context) (recoveryCode string, err error) {
	s, err := d.sync(ctx)
	if err != nil {
		return "", err
	}
	return d.startRoot(ctx, s)
}

func (d *Device) startRoot(ctx context.Context, old self) (string, error) {
	n, ts := int64(1), d.ts()
	if current := old.account.current(); current != nil {
		n = current.N + 1
	}
	rootKeys, key, code := newRoot(d.user, n, ts)
	device := newKeyPair(key.principal)
	records := []*record{key, d.request(device), rootKeys.record(typeApprove, ts, record{Device: device.id()})}
	r := evaluateRoot(key, nil, true).with(records...)
	records = append(records, r.heal(device.signer, ts, d.unwrap(old).keyring)...)
	// Stored records are uploaded sooner or later, and nobody would have this root's code after a failure.
	if err := d.uploadNew(ctx, records); err != nil {
		return "", err
	}
	if _, err := d.save(key.set(), records); err != nil {
		return "", err
	}
	return code, d.adopt(device, append(slices.Clip(old.account), r))
}

func (d *Device) request(device *keyPair) *record {
	return device.record(typeRequest, d.ts(), record{Recipient: device.recipient(), Name: d.name})
}

// adopt makes keys those of this device, and accepts the user's root keys.
func (d *Device) adopt(keys *keyPair, a account) error {
	defer d.notice(&wire.RecordsChanged{User: d.user})
	if err := d.accept(a); err != nil {
		return err
	}
	return d.store.saveKeys(keys)
}

// RequestApproval asks the user's other devices to approve this one. It returns the verification code for Approve.
// Config.Changed is called when that has happened.
func (d *Device) RequestApproval(ctx context.Context) (code string, err error) {
	s, err := d.sync(ctx)
	switch {
	case err != nil:
		return "", err
	case s.state() == NotSetUp:
		return "", fail(CodeNotSetUp)
	case s.state() == Ready:
		return "", fail(CodeAlreadySetUp)
	}
	request, err := d.enroll(&s)
	if err != nil {
		return "", err
	}
	return verificationCode(s.principal, s.id()), d.publish(ctx, request)
}

// enroll gives s new keys under the current root key, unless it has usable ones. It returns their request.
func (d *Device) enroll(s *self) (*record, error) {
	r := s.account.current()
	if s.keyPair != nil && r.requests[s.id()] != nil && s.state() != Revoked {
		return r.requests[s.id()], nil
	}
	s.keyPair = newKeyPair(r.principal)
	return d.request(s.keyPair), d.adopt(s.keyPair, s.account)
}

// Recover approves this device with the recovery code. Case, spaces and hyphens don't matter. On an approved device it
// restores keys that only lost devices had.
func (d *Device) Recover(ctx context.Context, recoveryCode string) error {
	s, err := d.sync(ctx)
	if err != nil {
		return err
	}
	r := s.account.current()
	if r == nil {
		return fail(CodeNotSetUp)
	}
	rootKeys, err := openVault(r.record, recoveryCode)
	if err != nil {
		return err
	}
	request, err := d.enroll(&s)
	if err != nil {
		return err
	}
	approve := rootKeys.record(typeApprove, d.ts(), record{Device: s.id()})
	return d.change(ctx, s, []*record{request, approve}, rootKeys.identity)
}

// Approve approves the waiting device that shows a verification code. It can then read the whole history. The user must
// take the code from that device's screen, or compare it there: the server can make up requests.
func (d *Device) Approve(ctx context.Context, code string) error {
	s, err := d.ready(ctx)
	if err != nil {
		return err
	}
	compact := func(code string) string { return strings.Join(strings.Fields(code), "") }
	for _, id := range s.account.current().devices(Waiting) {
		if compact(verificationCode(s.principal, id)) == compact(code) {
			return d.change(ctx, s, []*record{s.record(typeApprove, d.ts(), record{Device: id})})
		}
	}
	return fail(CodeWrongVerificationCode)
}

// Revoke removes another device for good, or rejects its request. Devices that it has approved stay approved, so check
// them too. It doesn't sign the device out of the server.
func (d *Device) Revoke(ctx context.Context, id string) error {
	s, err := d.ready(ctx)
	if err != nil {
		return err
	}
	r := s.account.current()
	if id == s.id() || id == r.Root || r.stateOf(id) == Unapproved {
		return fail(CodeNoSuchDevice)
	}
	return d.change(ctx, s, []*record{s.record(typeRevoke, d.ts(), r.revocation(id))})
}

// change publishes records of the user together with the generation that they call for.
func (d *Device) change(ctx context.Context, s self, records []*record, openers ...identity) error {
	r := s.account.current().with(records...)
	held := r.held(append(openers, s.identity)...)
	return d.publish(ctx, append(records, r.heal(s.signer, d.ts(), held)...)...)
}
