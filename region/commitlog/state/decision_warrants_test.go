package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func botOfToken(user, tokenID string) *logpb.Command {
	c := newBot(user)
	c.PutBot.Warrant = &logpb.Warrant{TokenId: tokenID, Issued: 1 << 32}
	return c
}

func TestBotEndsOnlyWithASignOutThatHadNotSeenIt(t *testing.T) {
	for version, want := range map[uint32][]string{
		4:                {"ann:approved", "ann:known", "ann:phone", "ann:spared"},
		versionDecisions: {"ann:known", "ann:spared"},
	} {
		rs, aa, bb := regionsWithPhone(t, version)
		bb.do(botOfToken("ann:known", FieldDevice+"phone"))
		rs.replicateAll(true)
		aa.signOut("phone")
		bb.approve("phone", "approved")
		for _, device := range []string{"phone", "approved"} {
			bb.do(botOfToken("ann:"+device, FieldDevice+device))
		}
		bb.do(botOfToken("ann:spared", FieldDevice+"known"))
		rs.replicateAll(true)
		for _, s := range rs.sites {
			require.Equal(t, want, s.validBots("ann"), "%s at version %d", s.region, version)
		}
	}
}

func TestRetentionPolicyOfADemotedAdministratorYieldsToThePreviousOne(t *testing.T) {
	interleave(t, "demoted", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		aa.setRole("", "b0", true)
		aa.keep(nil, 30)
		aa.w.replicateAll(true)
		aa.setRole("", "b0", false)
		warrant := &logpb.Warrant{Basis: &logpb.Basis{User: "b0"}}
		bb.do(&logpb.Command{SetRetention: &logpb.Retention{Days: 1, Warrant: warrant}})
		aa.w.replicateAll(true)
		for _, s := range []*testRegion{aa, bb, cc} {
			policy, err := s.retention(nil)
			require.NoError(t, err)
			require.EqualValues(t, 30, policy.GetDays(), s.region)
		}
	})
}

// A login can arrive ahead of the demotion that has erased it, as in a reconciliation or when a node has looked it up.
func TestPasswordAfterAVoidResetEndsInAnyOrder(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		aa.registerAnn()
		aa.setRole("", "a0", true)
		aa.w.replicateAll(true)
		bb.setRole("", "a0", false)
		aa.changeAnn(&logpb.LoginChange{Administrator: "a0", Set: []*logpb.LoginField{{Name: FieldLink + "reset"}}})
		reset := &logpb.LoginField{Name: FieldReset, Warrant: LoginField(aa.ann(), FieldLink+"reset").GetWarrant()}
		aa.changeAnn(&logpb.LoginChange{Remove: []string{FieldLink}, Set: append(password("taken"), reset)})
		bb.pull(aa, all, true)
		aa.changeAnn(&logpb.LoginChange{Set: password("again")})
		aa.mergeRecords(bb.ann())
		aa.w.replicateAll(true)
		aa.w.requireAnn("", nil)
	})
}
