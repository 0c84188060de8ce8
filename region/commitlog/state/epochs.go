package state

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Every way of taking an account back changes its login so that a new epoch starts. A reset, a new password, a
// revocation of the user and a new binding sign out all devices, and a void reset link erases the login. Whatever gives
// access without a session records the epoch in which it was set up, and ends with that epoch:
//
//   - Devices and one-time links are part of the login: see sign_outs.go.
//   - Bots are suspended, and the digest address and push subscriptions removed. They are in the user's shard, which
//     judges them when it gets them or the login.
//   - Invitations are in the shards of their rooms, so package invitations judges them when they are used.
//
// An epoch follows from what a region has seen, not from its clock. So what a cut-off region sets up ends too.

// EpochOf returns the current epoch of a login, which may be nil.
func EpochOf(l *logpb.Login) *logpb.AccessEpoch {
	return &logpb.AccessEpoch{Claim: l.GetClaim(), Erased: l.GetErased(), SignOuts: sumOfSignOuts(l)}
}

// IsPastEpoch reports whether an epoch has ended. nil stands for the first one, since earlier versions recorded none.
func IsPastEpoch(e, current *logpb.AccessEpoch) bool {
	if e != nil && len(current.GetClaim()) > 0 && !bytes.Equal(e.GetClaim(), current.GetClaim()) {
		return true // the name has gone to someone else
	}
	return cmp.Or( // an erasure drops the sign-outs before it
		cmp.Compare(e.GetErased(), current.GetErased()), cmp.Compare(e.GetSignOuts(), current.GetSignOuts()),
	) < 0
}

// epoch returns a user's current epoch.
func (r Reader) epoch(user string) (*logpb.AccessEpoch, error) {
	l, err := r.storedLogin(user)
	return EpochOf(l), err
}

// hasEpochEnded judges the epoch of a record that is about to be stored. One without an epoch is from a region of an
// earlier version, and may be later than the last sign-out, so it ends only with the next one.
func (t *txn) hasEpochEnded(user string, e *logpb.AccessEpoch) (bool, error) {
	if e == nil || t.version < VersionEpochs {
		return false, nil
	}
	current, err := t.epoch(user)
	return IsPastEpoch(e, current), err
}

// endEpoch ends what the user of a login has set up in earlier epochs, if its epoch differs from that of its old form.
func (t *txn) endEpoch(old, l *logpb.Login) error {
	current := EpochOf(l)
	if t.version < VersionEpochs || proto.Equal(EpochOf(old), current) {
		return nil
	}
	bots, err := t.Bots(l.GetUser())
	for _, b := range bots {
		if isActive(b) && IsPastEpoch(b.GetWarrant().GetEpoch(), current) {
			err = errors.Join(err, t.suspendBot(b))
		}
	}
	return errors.Join(err, t.endPastDeliveries(l, current))
}

// endPastDeliveries removes the digest address of an earlier epoch, and the push subscriptions of a built-in account
// whose devices are gone. No revocation names a device that had expired. Other users have their tokens revoked.
func (t *txn) endPastDeliveries(l *logpb.Login, current *logpb.AccessEpoch) error {
	x := &logpb.NotificationSettings{}
	if isKnown, err := t.get(notificationsKey(l.GetUser()), x); err != nil || !isKnown {
		return err
	}
	former := x.GetSubscriptions()
	x.Subscriptions = slices.DeleteFunc(slices.Clone(former), func(s *logpb.PushSubscription) bool {
		return IsClaimed(l) && LoginField(l, s.GetTokenId()) == nil
	})
	if x.GetEmail() != "" && IsPastEpoch(x.GetEmailEpoch(), current) {
		t.removeEmail(x)
	} else if len(x.GetSubscriptions()) == len(former) {
		return nil
	}
	t.recordDeletion()
	return t.storeWithoutRevoked(x, former)
}
