package state

import (
	"errors"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A sign-out wins over the sign-ins that a partitioned region accepts without knowing of it, whatever the clocks say.
//
// A sign-out of one device spares the devices that it has approved, but only if its region knew of them. The revocation
// lists them, and two revocations of a device spare only what both list. Each device names its whole chain of
// approvers, so it also ends if a device in the middle is gone. A device that expires, or that the limit evicts,
// doesn't sign out any other device.
//
// A sign-out of all devices, which is part of a new password and of every revocation of the user, leaves its stamp in a
// field of the log that wrote it. These stamps only grow, so if a device records a lower sum of stamps than its login
// does, it was added by a region that had missed a sign-out. LoginField.generation, which earlier versions rely on,
// holds only the latest stamp. One-time links end in the same way as devices, and account_generations.go lists what
// else ends.
//
// A region may revoke or deactivate a user before it learns of their registration, or of the user at all. It then signs
// out the name. Such a sign-out doesn't reserve the name, and applies to whichever account turns out to have it.

const (
	// maxApprovers bounds a device's chain of approvers.
	maxApprovers = 8

	fieldSignOutIn = "sign-out:" // followed by the origin of a log
	// fieldSignOutByName takes the place of fieldSignOutIn in a login without a claim. It extends that prefix, so all
	// versions count it as a sign-out.
	fieldSignOutByName = fieldSignOutIn + "name:"
	// fieldFullSignOut holds the stamp of the latest sign-out that kept no device: see e2e_signed_records_reserve.go.
	fieldFullSignOut = "full-sign-out"
)

// sumOfSignOuts returns the sum of the stamps of each log's latest sign-out of all devices. It leaves out erased
// sign-outs, which an older copy brings back for the duration of a merge.
func sumOfSignOuts(l *logpb.Login) (sum int64) {
	for _, f := range LoginFields(l, fieldSignOutIn) {
		if f.GetStamp() > l.GetErased() {
			sum += f.GetStamp()
		}
	}
	return sum
}

// approvalChain returns the IDs of a device's approvers followed by its own ID. Each device in the chain has approved
// the next.
func approvalChain(device *logpb.LoginField) []string {
	return append(slices.Clone(device.GetApprovers()), device.GetName())
}

// trackDevices completes a change that was applied to l with a stamp. It records a sign-out of all devices, and what
// the added links and the added or kept devices rest on.
func (t *txn) trackDevices(l *logpb.Login, c *logpb.LoginChange, stamp int64) (Result, error) {
	if t.version < versionSignOuts {
		return Result{}, nil
	}

	if c.GetSignsOut() {
		rows, err := t.readPositions()
		if err != nil {
			return Result{}, err
		}
		signOut := &logpb.LoginField{Name: fieldSignOutIn + t.origin(), Stamp: stamp, Rows: rows}
		if t.version >= versionSignOutsByName && !IsClaimed(l) {
			signOut.Name = fieldSignOutByName + t.origin()
		}
		if c.GetKeepsDevice() == "" {
			l.Fields = append(l.Fields, &logpb.LoginField{Name: fieldFullSignOut, Stamp: stamp})
		}
		l.Fields = latestLoginFields(append(l.Fields, signOut))
	}

	for _, f := range LoginFields(l, FieldLink) {
		if f.GetStamp() == stamp {
			f.SignOuts = new(sumOfSignOuts(l))
		}
	}

	for _, f := range LoginFields(l, FieldDevice) {
		if f.GetStamp() != stamp {
			continue
		}
		f.SignOuts = new(sumOfSignOuts(l))
		if approver := LoginField(l, c.GetApprover()); approver != nil {
			f.Approvers = approvalChain(approver)
		}
		if len(f.GetApprovers()) > maxApprovers {
			return refuseWith(coded.BadRequest, sentence.DeviceCannotApprove), nil
		}
	}
	return Result{}, nil
}

// signOutAll starts a new generation for a person whose tokens this region revokes, if this is their shard. user may be
// "".
func (t *txn) signOutAll(user string) error {
	if t.version < versionSignOuts || user == "" || !t.isShardOf(user) {
		return nil
	}
	if isBot, err := t.isBot(user); err != nil || isBot {
		return err
	}

	signOut := &logpb.LoginChange{User: user, Remove: []string{FieldLink}, SignsOut: true}
	if t.version < versionSignOutsByName {
		return t.signOutIfKnown(signOut)
	}

	l, err := t.currentLogin(user)
	if err != nil {
		return err
	}
	_, err = t.writeLoginChange(l, signOut)
	return err
}

// signOutIfKnown is signOutAll before versionSignOutsByName, when any login keeps its name from being registered.
func (t *txn) signOutIfKnown(signOut *logpb.LoginChange) error {
	isKnown, err := t.isNameTaken(signOut.GetUser(), t.version)
	bots, botsErr := t.Bots(signOut.GetUser())
	if err = errors.Join(err, botsErr); err != nil || (!isKnown && len(bots) == 0) {
		return err
	}
	_, err = t.changeLogin(signOut)
	return err
}

// isOnlySignedOut reports whether a login holds nothing but sign-outs of its name, which may belong to nobody.
func isOnlySignedOut(l *logpb.Login) bool {
	if IsClaimed(l) || l.GetErased() > 0 || !slices.ContainsFunc(l.GetFields(), isSignOutByName) {
		return false
	}
	return !slices.ContainsFunc(l.GetFields(), func(f *logpb.LoginField) bool {
		return !isSignOutByName(f) && f.GetName() != fieldSignOut && f.GetName() != fieldFullSignOut
	})
}

func isSignOutByName(f *logpb.LoginField) bool {
	return strings.HasPrefix(f.GetName(), fieldSignOutByName)
}

// inheritSignOuts copies a losing login's fieldSignOutByName fields to the login that has won the name. It reports
// whether there were any.
func (t *txn) inheritSignOuts(winner *logpb.Login, lost []*logpb.LoginField) bool {
	signOuts := LoginFields(&logpb.Login{Fields: lost}, fieldSignOutByName)
	if t.version < versionSignOutsByName || len(signOuts) == 0 {
		return false
	}

	latest := signOuts[len(signOuts)-1].GetStamp()
	for _, name := range []string{fieldSignOut, fieldFullSignOut} {
		signOuts = append(signOuts, &logpb.LoginField{Name: name, Stamp: latest})
	}
	winner.Fields = latestLoginFields(slices.Concat(winner.GetFields(), signOuts))
	return true
}

// endPastLinks removes the links of l whose region had missed a sign-out of all devices.
func (t *txn) endPastLinks(l *logpb.Login) {
	if t.version < versionSignOuts {
		return
	}

	sum := sumOfSignOuts(l)
	for i, f := range l.GetFields() {
		if strings.HasPrefix(f.GetName(), FieldLink) && f.SignOuts != nil && f.GetSignOuts() < sum {
			l.Fields[i] = endedLink(f)
		}
	}
}

// isShardOf reports whether this is the shard of a user or a token ID.
func (t *txn) isShardOf(name string) bool {
	b := t.s.meta.GetBootstrap()
	return event.UserShard(name, max(1, int(b.GetShards()))) == int(b.GetShard())
}

// approverTerm returns the term that finds the login in which a device has approved others.
func approverTerm(deviceID string) string { return "approver:" + deviceID }

// indexApprovers updates the index of approvers from an earlier copy of a login to a later copy. The two copies may be
// equal, because entries of an earlier version stored other regions' logins without indexing their approvers.
func (t *txn) indexApprovers(earlier, later *logpb.Login) (err error) {
	if t.version < versionSignOuts {
		return nil
	}

	for _, f := range earlier.GetFields() {
		for _, id := range f.GetApprovers() {
			err = errors.Join(err, t.delete(loginTermKey(approverTerm(id), earlier.GetUser())))
		}
	}
	for _, f := range later.GetFields() {
		for _, id := range f.GetApprovers() {
			err = errors.Join(err, t.set(loginTermKey(approverTerm(id), later.GetUser()), nil))
		}
	}
	return err
}

// loginApprovedBy returns the stored login that contains devices approved by the given device, or nil.
func (r Reader) loginApprovedBy(deviceID string) (*logpb.Login, error) {
	var user string
	prefix := loginTermKey(approverTerm(deviceID), "")
	err := r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		user = string(key[len(prefix):])
		return false, nil
	})
	if err != nil || user == "" {
		return nil, err
	}
	return r.storedLogin(user)
}

// withSpared completes a revocation that this region writes. If it revokes a device, it spares the devices that the
// revoked device is known to have approved.
func (t *txn) withSpared(x *logpb.Revocation) (*logpb.Revocation, error) {
	id := x.GetTokenId()
	if t.version < versionSignOuts || !IsDeviceID(id) || !t.isShardOf(id) {
		return x, nil
	}

	l, err := t.loginApprovedBy(id)
	var approved []string
	for _, f := range l.GetFields() {
		if i := slices.Index(f.GetApprovers(), id); i >= 0 {
			approved = append(approved, approvalChain(f)[i+1])
		}
	}
	slices.Sort(approved)

	x = proto.CloneOf(x)
	x.Spared = &logpb.Spared{Devices: slices.Compact(approved)}
	return x, err
}

// sparedByBoth returns the devices that two revocations of a device both spare. nil stands for all devices.
func (t *txn) sparedByBoth(a, b *logpb.Spared) *logpb.Spared {
	switch {
	case t.version < versionSignOuts:
		return nil
	case a == nil:
		return b
	case b == nil:
		return a
	}

	isOnlyInA := func(id string) bool { return !slices.Contains(b.GetDevices(), id) }
	return &logpb.Spared{Devices: slices.DeleteFunc(slices.Clone(a.GetDevices()), isOnlyInA)}
}

// endApprovedDevices ends the stored devices that a revocation no longer spares. old is its earlier form, or nil.
//
// The revocations that mergeLogin writes spare all devices, so they never cause a recursive call to mergeLogin.
func (t *txn) endApprovedDevices(old, x *logpb.Revocation) error {
	if t.version < versionSignOuts || proto.Equal(old.GetSpared(), x.GetSpared()) {
		return nil
	}
	l, err := t.loginApprovedBy(x.GetTokenId())
	if err != nil || l == nil {
		return err
	}
	return t.mergeLogin(l)
}

// endVoidDevices removes and revokes the devices of l that a concurrent sign-out overrides. Each revocation records how
// far the sign-out's region had read the other logs.
func (t *txn) endVoidDevices(l *logpb.Login) error {
	if t.version < versionSignOuts {
		return nil
	}

	sum := sumOfSignOuts(l)
	for _, f := range LoginFields(l, FieldDevice) {
		cause, err := t.lostApproval(f)
		if err != nil {
			return err
		}
		if cause == nil && (f.SignOuts == nil || f.GetSignOuts() >= sum) {
			continue
		}

		x := DeviceRevocation(f.GetName(), f.GetExpires())
		x.Rows = cause.GetRows()
		for _, signOut := range LoginFields(l, fieldSignOutIn) {
			if signOut.GetStamp() > f.GetGeneration() {
				x.Rows = lowestRows(x.GetRows(), signOut.GetRows())
			}
		}

		if err := t.addRevocation(x); err != nil {
			return err
		}
		l.Fields = slices.DeleteFunc(l.Fields, func(other *logpb.LoginField) bool { return other == f })
	}
	return nil
}

// lostApproval returns the revocation of one of a device's approvers that doesn't spare the next device in the chain,
// or nil.
func (r Reader) lostApproval(device *logpb.LoginField) (*logpb.Revocation, error) {
	chain := approvalChain(device)
	for i, id := range device.GetApprovers() {
		x, err := r.Revocation(&logpb.Revocation{TokenId: id})
		if spared := x.GetSpared(); err != nil || (spared != nil && !slices.Contains(spared.GetDevices(), chain[i+1])) {
			return x, err
		}
	}
	return nil, nil
}
