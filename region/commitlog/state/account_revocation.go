package state

import (
	"encoding/binary"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A revocation makes tokens invalid: one token by its ID, or all tokens of a user that were issued up to a given
// second. It also ends the pushes and digests that were set up with these tokens: see notify_deliveries.go. The state
// keeps a revocation until its tokens have expired. Every region stores all revocations; the region that writes a
// revocation sends it to the others.

const (
	// maxTokenID bounds token IDs, in bytes.
	maxTokenID = 255
	// maxPruned is how many expired revocations or reports are removed in one pruning pass.
	maxPruned = 100
)

// CheckTokenID returns an error if no token can have this ID.
func CheckTokenID(id string) error {
	if id == "" || len(id) > maxTokenID {
		return fmt.Errorf("token id of %d bytes: want 1 to %d", len(id), maxTokenID)
	}
	return nil
}

func checkRevocation(x *logpb.Revocation) error {
	switch {
	case x.GetExpires() < 0:
		return errors.New("revocation: expires is negative")
	case x.GetTokenId() != "" && x.GetUser() != "":
		return errors.New("revocation: want a token id or a user, not both")
	case x.GetTokenId() != "":
		return CheckTokenID(x.GetTokenId())
	case x.GetUpto() <= 0:
		return errors.New("revocation: want the second up to which tokens were issued")
	}
	return event.CheckUser(x.GetUser())
}

// Revocation returns the stored revocation for the user or the token ID in x, or nil.
func (r Reader) Revocation(x *logpb.Revocation) (*logpb.Revocation, error) {
	found := &logpb.Revocation{}
	known, err := r.get(revocationKey(x), found)
	if err != nil || !known {
		return nil, err
	}
	return found, nil
}

// revoke writes a revocation that was requested in this region. Result.Dup reports that the user or the token ID
// already had a revocation.
func (t *txn) revoke(x *logpb.Revocation) (Result, error) {
	if err := checkRevocation(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	old, err := t.Revocation(x)
	if err != nil {
		return Result{}, err
	}

	if x, err = t.withSpared(x); err != nil {
		return Result{}, err
	}
	if x, err = t.withRows(x); err != nil {
		return Result{}, err
	}

	if err := t.addRevocation(x); err != nil {
		return Result{}, err
	}
	return Result{Dup: old != nil && t.version >= versionGrants}, t.signOutAll(x.GetUser())
}

// addRevocation merges a revocation into the stored ones. If that changes something, it writes a row for the
// destinations, or for all regions if there are none.
func (t *txn) addRevocation(x *logpb.Revocation, destinations ...string) error {
	if err := errors.Join(t.pruneRevocations(), t.endVoidGrants(x)); err != nil {
		return err
	}

	old, err := t.Revocation(x)
	if err != nil {
		return err
	}
	if old != nil {
		x = t.mergeRevocations(x, old)
		if proto.Equal(x, old) {
			return nil
		}
		if err := t.delete(expiryKey(old)); err != nil {
			return err
		}
	}

	if err := t.put(revocationKey(x), x); err != nil {
		return err
	}
	if x.GetExpires() > 0 {
		if err := t.set(expiryKey(x), nil); err != nil {
			return err
		}
	}

	if err := t.endDeliveries(x); err != nil {
		return err
	}
	if err := t.endApprovedDevices(old, x); err != nil {
		return err
	}
	return t.addRow(&RecordChanged{x}, destinations...)
}

// mergeRevocations combines two revocations of the same user or token: the result covers all tokens that either
// covers.
func (t *txn) mergeRevocations(a, b *logpb.Revocation) *logpb.Revocation {
	expires := max(a.GetExpires(), b.GetExpires())
	if a.GetExpires() == 0 || b.GetExpires() == 0 {
		expires = 0 // never
	}

	var rows []*logpb.Pos
	for _, x := range []*logpb.Revocation{a, b} { // an older revocation says nothing about later tokens' grants
		if t.version >= versionDecisions && x.GetUpto() == max(a.GetUpto(), b.GetUpto()) {
			rows = lowestRows(rows, x.GetRows())
		}
	}

	return &logpb.Revocation{
		Rows:    rows,
		User:    a.GetUser(),
		TokenId: a.GetTokenId(),
		Upto:    max(a.GetUpto(), b.GetUpto()),
		Expires: expires,
		Spared:  t.sparedByBoth(a.GetSpared(), b.GetSpared()),
	}
}

// pruneRevocations removes revocations whose tokens have all expired.
func (t *txn) pruneRevocations() error {
	var keys [][]byte
	err := t.scan([]byte{tableExpiry}, expiryKey(&logpb.Revocation{Expires: t.now}), func(key, _ []byte) (bool, error) {
		keys = append(keys, append([]byte{tableRevocation}, key[1+8:]...), append([]byte(nil), key...))
		return len(keys) < 2*maxPruned, nil
	})

	for _, key := range keys {
		err = errors.Join(err, t.delete(key))
	}
	return err
}

// revocationKey is the key of a revocation. expiryKey is the key of its index entry by expiry.
func revocationKey(x *logpb.Revocation) []byte {
	if x.GetTokenId() != "" {
		return append([]byte{tableRevocation, 't'}, x.GetTokenId()...)
	}
	return append([]byte{tableRevocation, 'u'}, x.GetUser()...)
}

func expiryKey(x *logpb.Revocation) []byte {
	key := binary.BigEndian.AppendUint64([]byte{tableExpiry}, uint64(x.GetExpires()))
	return append(key, revocationKey(x)[1:]...)
}
