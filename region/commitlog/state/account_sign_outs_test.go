package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func approval(approver, id string, now int64) *logpb.LoginChange {
	device := &logpb.LoginField{Name: FieldDevice + id, Created: now, Expires: 100_000}
	return &logpb.LoginChange{User: "ann", Approver: FieldDevice + approver, Set: []*logpb.LoginField{device}}
}

func (s *testRegion) approve(approver, id string) { s.changeAnn(approval(approver, id, s.clock)) }

func (s *testRegion) signOut(id string) { s.revoke(DeviceRevocation(FieldDevice+id, 100_000)) }

// regionsWithPhone returns three regions in which ann's phone has approved the terminal "known". bb's clock is ahead.
func regionsWithPhone(t *testing.T, version uint32) (rs *testRegions, aa, bb *testRegion) {
	rs = newTestRegions(t, "aa", "bb", "cc")
	t.Cleanup(rs.close)
	for _, s := range rs.sites {
		s.version = version
	}
	aa, bb = rs.at("aa"), rs.at("bb")
	aa.registerAnn()
	aa.addDevice("phone")
	aa.approve("phone", "known")
	rs.replicateAll(true)
	bb.clock = 9_000
	return rs, aa, bb
}

func TestSignOutWinsOverConcurrentSignIns(t *testing.T) {
	revokeAnn := func(s *testRegion) { s.revoke(&logpb.Revocation{User: "ann", Upto: s.clock / 1000}) }
	for name, test := range map[string]struct {
		partition func(aa, bb *testRegion)
		want      map[string]bool
	}{
		"terminals of the device": {func(aa, bb *testRegion) {
			aa.signOut("phone")
			bb.approve("phone", "first")
			bb.approve("first", "second")
			bb.approve("known", "innocent")
			bb.addDevice("laptop")
		}, map[string]bool{"known": true, "innocent": true, "laptop": true, "first": false, "second": false}},
		"the approvers are signed out there too": {func(aa, bb *testRegion) {
			aa.signOut("phone")
			bb.approve("phone", "first")
			bb.approve("first", "second")
			bb.signOut("first")
			bb.signOut("phone")
		}, map[string]bool{"known": true, "second": false}},
		"the user is revoked": {func(aa, bb *testRegion) {
			revokeAnn(aa)
			bb.approve("phone", "first")
			bb.addDevice("laptop")
		}, map[string]bool{"phone": false, "known": false, "first": false, "laptop": false}},
		"a later sign-out of all hides nothing": {func(aa, bb *testRegion) {
			revokeAnn(aa)
			revokeAnn(bb)
			bb.clock += 1_000
			bb.addDevice("laptop")
		}, map[string]bool{"laptop": false}},
	} {
		for _, order := range []string{"live", "stored", "reconciled"} {
			t.Run(name+"/"+order, func(t *testing.T) {
				rs, aa, bb := regionsWithPhone(t, Version)
				test.partition(aa, bb)
				if order == "reconciled" {
					bb.compare(aa)
				}
				for bb.pull(aa, 100, order == "live") { // it needs no answer from aa
				}
				for id, want := range test.want {
					require.Equal(t, want, LoginField(bb.ann(), FieldDevice+id) != nil, id)
				}
				rs.replicateAll(order == "live")
				bb.clock += 1_000
				bb.addDevice("later")
				rs.replicateAll(order == "live")
				rs.requireAnn("aa", test.want)
				rs.requireAnn("aa", map[string]bool{"later": true})
			})
		}
	}
}

func TestSignOutReachesAnAccountThatItsRegionDoesNotKnow(t *testing.T) {
	for name, prepare := range map[string]func(aa, bb *testRegion){
		"the name is free": func(_, _ *testRegion) {},
		"the name is reserved": func(aa, _ *testRegion) {
			x := &logpb.Reservation{User: "ann", Claim: []byte("bb"), Region: "bb"}
			require.Empty(aa.w.t, aa.bindingCode(&logpb.Command{ReserveName: x}))
		},
		"the name has a role": func(aa, _ *testRegion) {
			aa.changeAnn(&logpb.LoginChange{Set: []*logpb.LoginField{{Name: FieldAdministrator}}})
		},
		"the home is at an earlier version": func(_, bb *testRegion) { bb.version = versionSignOutsByName - 1 },
	} {
		for _, order := range []string{"live", "stored", "reconciled"} {
			t.Run(name+"/"+order, func(t *testing.T) {
				rs := newTestRegions(t, "aa", "bb", "cc")
				defer rs.close()
				aa, bb := rs.at("aa"), rs.at("bb")
				prepare(aa, bb)
				aa.revoke(&logpb.Revocation{User: "ann", Upto: 1})
				bb.clock = 9_000
				bb.registerAnn()
				bb.changeAnn(&logpb.LoginChange{SignsOut: true}) // a later sign-out hides nothing
				bb.addDevice("concurrent")
				if order == "reconciled" {
					aa.compare(bb)
					bb.compare(aa)
				}
				rs.replicateAll(order == "live")
				bb.addDevice("later")
				rs.replicateAll(order == "live")
				rs.requireAnn("bb", map[string]bool{"concurrent": false, "later": true})
				require.Nil(t, LoginField(bb.ann(), FieldAdministrator))
			})
		}
	}
}

// The rows in a device's revocation decide which of its bots are void instead of suspended.
func TestInheritedSignOutDoesNotVoidTheGrantsOfLaterDevices(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	bb.revoke(&logpb.Revocation{TokenId: "other"}) // gives aa a position in bb's log
	rs.replicateAll(true)
	aa.revoke(&logpb.Revocation{User: "ann", Upto: 1})
	bb.clock = 9_000
	bb.registerAnn()
	rs.replicateAll(true)
	bb.addDevice("later")
	meta, err := bb.Meta()
	require.NoError(t, err)

	bb.changeAnn(&logpb.LoginChange{SignsOut: true})
	x, err := bb.Revocation(DeviceRevocation(FieldDevice+"later", 0))
	require.NoError(t, err)
	require.NotEmpty(t, x.GetRows())
	require.True(t, hadRead(x.GetRows(), meta.GetBootstrap().GetOrigin(), meta.GetRows()))
}

func TestSignOutOfAFreeNameDoesNotAffectALaterAccount(t *testing.T) {
	for _, version := range []uint32{versionSignOutsByName - 1, Version} {
		rs := newTestRegions(t, "aa", "bb")
		aa, bb := rs.at("aa"), rs.at("bb")
		aa.version = version
		aa.revoke(&logpb.Revocation{User: "ann", Upto: 1})
		aa.revoke(&logpb.Revocation{User: "Ann", Upto: 1})
		rs.replicateAll(true)
		bb.clock = 9_000
		bb.registerAnn()
		bb.addDevice("first")
		rs.replicateAll(true)
		rs.requireAnn("bb", map[string]bool{"first": true})
		rs.close()
	}
}

func TestRestoreEndsAVoidTerminalInEitherOrder(t *testing.T) {
	for _, isReversed := range []bool{false, true} {
		rs, aa, bb := regionsWithPhone(t, Version)
		aa.signOut("phone")
		bb.approve("phone", "void")
		x, err := aa.Revocation(DeviceRevocation(FieldDevice+"phone", 0))
		require.NoError(t, err)
		items := []*logpb.ReplicationItem{RecordItem(x), RecordItem(bb.ann())}
		if isReversed {
			slices.Reverse(items)
		}
		cc := rs.at("cc")
		require.Nil(t, cc.apply(&logpb.Entry{Replicated: &logpb.ReplicationBatch{Database: true, Items: items}})[0].Refusal)
		require.Nil(t, LoginField(cc.ann(), FieldDevice+"void"))
		require.NotNil(t, LoginField(cc.ann(), FieldDevice+"known"))
	}
}

func TestDeviceThatIsPushedOutTakesNoTerminalWithIt(t *testing.T) {
	rs, aa, bb := regionsWithPhone(t, Version)
	bb.approve("phone", "concurrent")
	aa.clock = 2_000
	for i := range maxDevices - 1 {
		aa.addDevice(fmt.Sprint(i))
	}
	rs.replicateAll(true)
	rs.requireAnn("aa", map[string]bool{"phone": false, "concurrent": true})
}

func TestChainOfApproversIsBounded(t *testing.T) {
	_, aa, _ := regionsWithPhone(t, Version)
	aa.addDevice("0")
	for i := range maxApprovers {
		aa.approve(fmt.Sprint(i), fmt.Sprint(i+1))
	}
	tooFar := approval(fmt.Sprint(maxApprovers), "last", aa.clock)
	require.Equal(t, coded.BadRequest, aa.bindingCode(&logpb.Command{ChangeLogin: tooFar}))
}

func TestEarlierEntriesTrackNoSignOuts(t *testing.T) {
	rs, aa, bb := regionsWithPhone(t, versionSignOuts-1)
	aa.signOut("phone")
	aa.revoke(&logpb.Revocation{User: "ann", Upto: 1})
	bb.approve("phone", "first")
	rs.replicateAll(true)
	first := LoginField(aa.ann(), FieldDevice+"first")
	require.NotNil(t, first)
	require.Empty(t, first.GetApprovers())
	require.Nil(t, first.SignOuts)
	require.Empty(t, LoginFields(aa.ann(), fieldSignOut))
	x, err := aa.Revocation(DeviceRevocation(FieldDevice+"phone", 0))
	require.NoError(t, err)
	require.Nil(t, x.GetSpared())
}

func TestOnlyTheRegionThatSignsAUserOutAnnouncesIt(t *testing.T) {
	announced := func(s *testRegion) (users []string) {
		rows, _ := s.read(0, 1000, false)
		for _, row := range rows {
			if x, ok := row.Record().(*logpb.Notices); ok {
				users = append(users, x.GetSignedOut().GetUser())
			}
		}
		return users
	}

	for version, want := range map[uint32][]string{versionAnnouncedSignOuts - 1: nil, versionAnnouncedSignOuts: {"ann"}} {
		rs, aa, bb := regionsWithPhone(t, version)
		bb.revoke(&logpb.Revocation{User: "ann", Upto: 1})
		rs.replicateAll(true)
		require.Equal(t, want, announced(bb))
		require.Empty(t, announced(aa))
	}
}
