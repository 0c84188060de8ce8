package state

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Voters of release 1.2.0 apply the same entries, and know nothing of people.
func TestOnlyEntriesOfVersion10RecordPeople(t *testing.T) {
	for version, wantCreator := range map[uint32]string{versionPeople - 1: "customer", versionPeople: ""} {
		rs := newTestRegions(t, "aa")
		aa := rs.at("aa")
		aa.version = version
		person := &logpb.Account{User: "customer:17", Personhood: logpb.Personhood_PERSON}
		require.Nil(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{{PutAccount: person}}})[0].Refusal)

		creator, err := aa.CreatorOf("customer:17")
		require.NoError(t, err)
		require.Equal(t, wantCreator, creator, version)
		mayCreate, err := aa.MayCreateBots("customer")
		require.NoError(t, err)
		require.Equal(t, wantCreator != "", mayCreate, version)
		rs.close()
	}
}

// A decision of a later version can reach a region that isn't finalized.
func TestOnlyEntriesOfVersion10HeedThePeopleInABasis(t *testing.T) {
	join := rightChange(logpb.Right_MEMBERSHIP, "customer:18", true)
	d := &logpb.Decision{Basis: &logpb.Basis{
		User: "customer:17", Rank: logpb.Basis_MEMBER, IsPerson: true, People: []string{"customer:18"},
	}}

	for version, restsOnPrefix := range map[uint32]bool{versionPeople - 1: true, versionPeople: false} {
		rights, _ := (&txn{version: version}).needsOf(d, join)
		for _, kind := range []logpb.Right{logpb.Right_ACTIVE_ACCOUNT, logpb.Right_MEMBERSHIP} {
			isNeeded := slices.Contains(rights, authority.Right{Kind: kind, User: "customer"})
			require.Equal(t, restsOnPrefix, isNeeded, "version %d, %s", version, kind)
		}
	}
}
