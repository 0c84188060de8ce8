package state

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Someone with a stolen token can fill a user's signed set, and the user must still be able to revoke a device or reset
// their keys. Dropping signed records to make room would let the thief drop the recovery vault. So an upload may ask
// for a reserve beyond the quota. The thief can use that up too, but it is renewed whenever all of the user's tokens
// end, which ends the thief's token as well. A sign-out that keeps a device, as a new password did up to 1.3.0, renews
// nothing.
//
// Nothing stores what is left of the reserve. It follows from the times of the signed records and of the sign-out,
// which all regions have, so it survives a move, a failover and a recovery. If the revocation has expired, or a
// partitioned region has accepted more of the thief's signed records, the user signs out everywhere again.

var (
	userReserve = quota{records: 512, bytes: 256 << 10}
	// userCeiling bounds a signed set, however often its reserve is renewed.
	userCeiling = quota{records: 16384, bytes: 8 << 20}
)

// checkReserve returns a refusal unless the reserve has room for signed records that exceed the user's quota.
func (t *txn) checkReserve(m *logpb.AddRecords, stored, added []*logpb.SignedRecord) (Result, error) {
	user := m.GetUser()
	if !userCeiling.allows(user, stored, added) {
		return refuse(coded.TooLarge, "records: the set is full, and its reserve can't be renewed again: "+
			"want at most %d records with %d bytes", userCeiling.records, userCeiling.bytes), nil
	}

	renewed, renewalErr := t.reserveRenewal(user)
	isRevoked, err := t.isTokenRevoked(user, m.GetReserve()) // a request may have been in flight during the renewal
	if err = cmp.Or(err, renewalErr); err != nil || isRevoked {
		return refuse(coded.Forbidden, "token: revoked"), err
	}

	first := quota{records: userQuota.records + userReserve.records, bytes: userQuota.bytes + userReserve.bytes}
	recent := slices.DeleteFunc(slices.Clone(stored), func(x *logpb.SignedRecord) bool { return x.GetTs() < renewed })
	if first.allows(user, stored, added) || userReserve.allows(user, recent, added) {
		return Result{}, nil
	}
	return refuse(coded.TooLarge, "records: the set is full, and so is its reserve of %d records with %d bytes: "+
		"sign out everywhere to renew it", userReserve.records, userReserve.bytes), nil
}

// reserveRenewal returns the first millisecond after the last time that all of a user's tokens were ended.
func (r Reader) reserveRenewal(user string) (int64, error) {
	x, revocationErr := r.Revocation(&logpb.Revocation{User: user})
	l, err := r.storedLogin(user)
	return max((x.GetUpto()+1)*1000, LoginField(l, fieldFullSignOut).GetStamp()+1), cmp.Or(err, revocationErr)
}

// isTokenRevoked reports whether this shard has a revocation of a user's token, which may be nil.
func (r Reader) isTokenRevoked(user string, token *logpb.Warrant) (bool, error) {
	if token == nil {
		return false, nil
	}

	x, err := r.Revocation(&logpb.Revocation{User: user})
	if isRevoked := x != nil && token.GetIssued() <= x.GetUpto(); err != nil || isRevoked || token.GetTokenId() == "" {
		return isRevoked, err
	}

	x, err = r.Revocation(&logpb.Revocation{TokenId: token.GetTokenId()})
	return x != nil, err
}
