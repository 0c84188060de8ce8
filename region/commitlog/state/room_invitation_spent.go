package state

import (
	"crypto/sha256"
	"encoding/base64"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A log that is recovered from a backup has its invitations as they were at the time of the backup. So each use of an
// invitation, and its end, is also written as a revocation of the uses spent so far. Like all revocations, it is stored
// in every region and in the database, is merged by taking the maximum, and is removed after its expiry. It names the
// invitation by a hash, from which neither the secret nor the room can be derived.

// invitationIDPrefix is the prefix of the token ID in the revocation of an invitation.
const invitationIDPrefix = "invitation:"

// nodesOfRevocation returns all nodes, unless a revocation is for an invitation, and so concerns no session.
func nodesOfRevocation(x *logpb.Revocation) Audience {
	return Audience{IsAll: x.GetUpto() <= 0 || !strings.HasPrefix(x.GetTokenId(), invitationIDPrefix)}
}

// invitationID returns the hash that names an invitation outside the region that stores it.
func invitationID(x *logpb.Invitation) []byte {
	hash := sha256.Sum256(invitationKey(event.Conv(x.GetConv()), x.GetSecret()))
	return hash[:]
}

// invitationRevocation returns a revocation that marks the given number of an invitation's uses as spent.
func invitationRevocation(x *logpb.Invitation, uses uint32) *logpb.Revocation {
	return &logpb.Revocation{
		TokenId: invitationIDPrefix + base64.RawURLEncoding.EncodeToString(invitationID(x)),
		Upto:    int64(uses),
		Expires: x.GetExpires(),
	}
}

// spendInvitation marks the given number of an invitation's uses as spent in all regions.
func (t *txn) spendInvitation(x *logpb.Invitation, uses uint32) error {
	if t.version < versionGrants || x.GetExpires() <= t.now || uses == 0 { // a moved invitation has no uses here
		return nil
	}
	return t.addRevocation(invitationRevocation(x, uses))
}

// deleteInvitation ends an invitation for good.
func (t *txn) deleteInvitation(x *logpb.Invitation) error {
	if err := t.spendInvitation(x, x.GetUses()); err != nil {
		return err
	}
	return t.delete(invitationKey(event.Conv(x.GetConv()), x.GetSecret()))
}

// countSpent raises an invitation's use count to the number of uses that its revocation marks as spent.
func (r Reader) countSpent(x *logpb.Invitation) error {
	revocation, err := r.Revocation(invitationRevocation(x, 0))
	if spent := min(revocation.GetUpto(), int64(x.GetUses())); spent > int64(x.GetUsed()) {
		x.Used = uint32(spent)
	}
	return err
}

// countSpent is Reader.countSpent for an entry. Earlier versions store these revocations without applying them.
func (t *txn) countSpent(x *logpb.Invitation) error {
	if t.version < versionGrants {
		return nil
	}
	return t.Reader.countSpent(x)
}
