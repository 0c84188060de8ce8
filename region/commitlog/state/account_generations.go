package state

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Every way of regaining control of an account changes its login so that a new generation starts. A reset, a new
// password, a revocation of the user and a new binding sign out all devices, and a void reset link erases the login.
// Whatever gives access without a session records the generation in which it was set up, and ends with that generation:
//
//   - Devices and one-time links are part of the login: see account_sign_outs.go.
//   - Bots are suspended, and the digest address and push subscriptions removed. They are in the user's shard, which
//     judges them when it receives either these records or the login.
//   - Invitations are in the shards of their rooms, so package invitations judges them when they are used.
//   - An administrator's links are in other users' logins, and are judged likewise: see account_reset_links.go.
//
// A generation follows from what a region has seen, not from its clock. So access that is set up in a partitioned
// region ends too.

// GenerationOf returns the current generation of a login, which may be nil.
func GenerationOf(l *logpb.Login) *logpb.Generation {
	return &logpb.Generation{Claim: l.GetClaim(), Erased: l.GetErased(), SignOuts: sumOfSignOuts(l)}
}

// IsPastGeneration reports whether a generation has ended. nil stands for the first generation, since earlier versions
// recorded none.
func IsPastGeneration(e, current *logpb.Generation) bool {
	if e != nil && len(current.GetClaim()) > 0 && !bytes.Equal(e.GetClaim(), current.GetClaim()) {
		return true // the name has gone to someone else
	}
	return cmp.Or( // an erasure drops the sign-outs before it
		cmp.Compare(e.GetErased(), current.GetErased()), cmp.Compare(e.GetSignOuts(), current.GetSignOuts()),
	) < 0
}

// generation returns a user's current generation.
func (r Reader) generation(user string) (*logpb.Generation, error) {
	l, err := r.storedLogin(user)
	return GenerationOf(l), err
}

// hasGenerationEnded checks the generation of a record that is about to be stored. A record without a generation comes
// from a region on an earlier version. It may have been created after the last sign-out, so it ends only with the next
// sign-out.
func (t *txn) hasGenerationEnded(user string, e *logpb.Generation) (bool, error) {
	if e == nil || t.version < versionGenerations {
		return false, nil
	}
	current, err := t.generation(user)
	return IsPastGeneration(e, current), err
}

// endGeneration ends what the user of a login has set up in earlier generations, if the generation has changed between
// old and l.
func (t *txn) endGeneration(old, l *logpb.Login) error {
	current := GenerationOf(l)
	if t.version < versionGenerations || proto.Equal(GenerationOf(old), current) {
		return nil
	}

	bots, err := t.Bots(l.GetUser())
	for _, b := range bots {
		if isActive(b) && IsPastGeneration(b.GetWarrant().GetGeneration(), current) {
			err = errors.Join(err, t.suspendBot(b))
		}
	}
	return errors.Join(err, t.endPastDeliveries(l, current))
}

// endPastDeliveries removes the digest address of an earlier generation, and the push subscriptions of a built-in
// account whose devices are gone. Revocations don't cover those subscriptions, because an expired device gets none.
// Users without a built-in account lose their subscriptions when their tokens are revoked.
func (t *txn) endPastDeliveries(l *logpb.Login, current *logpb.Generation) error {
	x := &logpb.NotificationSettings{}
	if isKnown, err := t.get(notificationsKey(l.GetUser()), x); err != nil || !isKnown {
		return err
	}

	former := x.GetSubscriptions()
	x.Subscriptions = slices.DeleteFunc(slices.Clone(former), func(s *logpb.PushSubscription) bool {
		return IsClaimed(l) && LoginField(l, s.GetTokenId()) == nil
	})
	if x.GetEmail() != "" && IsPastGeneration(x.GetEmailGeneration(), current) {
		t.removeEmail(x)
	} else if len(x.GetSubscriptions()) == len(former) {
		return nil
	}

	t.recordDeletion()
	return t.storeWithoutRevoked(x, former)
}

// announceSignOut adds the row by which package notify learns that this region has ended a user's generation. The
// operator's webhook may deliver to devices of its own, which no revocation reaches.
func (t *txn) announceSignOut(user string, stamp int64) error {
	if t.version < versionAnnouncedSignOuts {
		return nil
	}
	return t.addRow(&RecordChanged{&logpb.Notices{SignedOut: &logpb.SignOut{User: user, Stamp: stamp}}}, t.s.region)
}
