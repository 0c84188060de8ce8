package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// useReserve uploads records of ann that may use her reserve, with a token that was issued just now.
func (s *testRegion) useReserve(texts ...string) coded.Code {
	return s.useReserveWith(&logpb.Warrant{Issued: s.clock / 1000}, texts...)
}

func (s *testRegion) useReserveWith(token *logpb.Warrant, texts ...string) coded.Code {
	command := upload("ann", nil, texts...)
	command.AddRecords.Reserve = token
	return s.try(command)
}

// fillSet uses up ann's quota and her first reserve, and returns the records.
func (s *testRegion) fillSet() []string {
	s.clock = 5_000
	all := largest((userQuota.bytes + userReserve.bytes) / event.MaxRecord)
	s.do(upload("ann", nil, all[:userQuota.bytes/event.MaxRecord]...))
	require.Equal(s.w.t, coded.TooLarge, s.try(upload("ann", nil, "more")))
	require.Empty(s.w.t, s.useReserve(all...))
	require.Equal(s.w.t, coded.TooLarge, s.useReserve("more"))
	return all
}

func TestReserveDropsNothingAndIsRenewedInEveryRegion(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	all := aa.fillSet()
	released := upload("ann", nil, "more")
	released.AddRecords.Replace = true
	require.Equal(t, coded.TooLarge, aa.try(released))

	cc.revoke(&logpb.Revocation{User: "ann", Upto: 5})
	aa.w.replicateAll(false)
	bb.clock = 6_000
	require.Equal(t, coded.Forbidden, bb.useReserveWith(&logpb.Warrant{Issued: 5}, "in-flight"))
	require.Equal(t, coded.TooLarge, bb.try(upload("ann", nil, "restored")))
	require.Empty(t, bb.useReserve("revoke"))
	bb.do(released)
	aa.w.replicateAll(false)
	requireSet(t, &logpb.SignedSet{User: "ann"}, append(all, "revoke", "more"), aa, bb, cc)
}

func TestOnlyASignOutThatKeepsNoDeviceRenewsTheReserve(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	aa.registerAnn()
	aa.addDevice("stolen")
	aa.fillSet()
	aa.changeAnn(&logpb.LoginChange{SignsOut: true, KeepsDevice: FieldDevice + "stolen"})
	require.Equal(t, coded.TooLarge, aa.useReserve("more"))

	aa.changeAnn(&logpb.LoginChange{SignsOut: true, Set: password("reset")})
	aa.clock += 1_000
	require.Equal(t, coded.Forbidden, aa.useReserveWith(&logpb.Warrant{TokenId: FieldDevice + "stolen"}, "in-flight"))
	require.Empty(t, aa.useReserve("revoke"))
}

func TestRenewalsEndAtTheCeiling(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa, each := rs.at("aa"), userReserve.bytes/event.MaxRecord
	renew := func() {
		aa.revoke(&logpb.Revocation{User: "ann", Upto: aa.clock / 1000})
		aa.clock += 1_000
	}
	rest := largest(userCeiling.bytes / event.MaxRecord)[len(aa.fillSet()):]
	for ; len(rest) > 0; rest = rest[each:] {
		renew()
		require.Empty(t, aa.useReserve(rest[:each]...))
		require.Equal(t, coded.TooLarge, aa.useReserve("more"))
	}
	renew()
	require.Equal(t, coded.TooLarge, aa.useReserve("more"))
}
