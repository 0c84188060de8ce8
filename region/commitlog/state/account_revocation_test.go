package state

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func (s *testRegion) revoke(x *logpb.Revocation) {
	s.w.t.Helper()
	require.Nil(s.w.t, s.apply(&logpb.Entry{Commands: []*logpb.Command{{RevokeTokens: x}}})[0].Refusal)
}

// upto returns the second up to which a user's tokens are revoked, or 0.
func (s *testRegion) upto(user string) int64 {
	s.w.t.Helper()
	x, err := s.Revocation(&logpb.Revocation{User: user})
	require.NoError(s.w.t, err)
	return x.GetUpto()
}

// A revocation is kept until its last token has expired, and forever if it has no expiry.
func TestRevocationExpiresWithItsTokens(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.sites[0]
	aa.revoke(&logpb.Revocation{User: "ann", Upto: 1, Expires: 5_000})
	aa.revoke(&logpb.Revocation{User: "ben", Upto: 1})
	aa.revoke(&logpb.Revocation{User: "ann", Upto: 2, Expires: 7_000})
	aa.clock = 6_000
	aa.revoke(&logpb.Revocation{User: "cid", Upto: 6})
	require.Equal(t, int64(2), aa.upto("ann"))
	aa.clock = 7_001
	aa.revoke(&logpb.Revocation{User: "cid", Upto: 7})
	require.Zero(t, aa.upto("ann"))
	require.Equal(t, int64(1), aa.upto("ben"))
	require.Equal(t, int64(7), aa.upto("cid"))
}

func TestInvalidRevocationsAreRefused(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	for want, x := range map[string]*logpb.Revocation{
		"want the second":         {User: "ann"},
		"invalid user":            {User: "an n", Upto: 1},
		"not both":                {User: "ann", TokenId: "t1", Upto: 1},
		"256 bytes: want 1 to 25": {TokenId: strings.Repeat("x", 256)},
		"negative":                {User: "ann", Upto: 1, Expires: -1},
	} {
		r := rs.sites[0].apply(&logpb.Entry{Commands: []*logpb.Command{{RevokeTokens: x}}})[0]
		require.Equal(t, coded.BadRequest, r.Refusal.Code)
		require.Contains(t, r.Refusal.Message, want)
	}
}
