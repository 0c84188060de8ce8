package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

const testIssuer = "https://accounts.example.net"

// bindingTo returns the binding of an account to a subject, or to nobody if that is "".
func bindingTo(user, subject string) *logpb.Binding {
	if subject == "" {
		return &logpb.Binding{User: user}
	}
	return &logpb.Binding{User: user, Issuer: testIssuer, Subject: HashSubject(testIssuer, subject)}
}

func (s *testRegion) bindingCode(cmd *logpb.Command) coded.Code {
	if refusal := s.apply(&logpb.Entry{Commands: []*logpb.Command{cmd}})[0].Refusal; refusal != nil {
		return refusal.Code
	}
	return ""
}

func (s *testRegion) claim(user, subject string) coded.Code {
	return s.bindingCode(&logpb.Command{ClaimAccount: bindingTo(user, subject)})
}

func (s *testRegion) bind(user, subject string) coded.Code {
	return s.bindingCode(&logpb.Command{SetBinding: bindingTo(user, subject)})
}

func (s *testRegion) usersOf(q *logpb.BindingsQuery) (users []string) {
	found, err := s.Bindings(q)
	require.NoError(s.w.t, err)
	for _, b := range found {
		users = append(users, b.GetUser())
	}
	return users
}

func (s *testRegion) accountsOf(subject string) []string {
	return s.usersOf(&logpb.BindingsQuery{Subject: HashSubject(testIssuer, subject)})
}

func TestOnlyAnOperatorChangesABinding(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	require.Empty(t, aa.claim("ann", "1"))
	require.Empty(t, aa.claim("ann", "1"))
	aa.clock -= 500 // an earlier time takes precedence only between regions
	require.Equal(t, coded.Conflict, aa.claim("ann", "2"))
	require.Empty(t, aa.bind("ann", ""))
	require.Empty(t, aa.claim("ann", "2"))
	require.Empty(t, aa.bind("ann", "2"))
	require.Zero(t, aa.upto("ann"))
	aa.clock = 7_000
	require.Empty(t, aa.bind("ann", "3"))
	require.EqualValues(t, 7, aa.upto("ann"), "the previous person is signed out")
	require.Empty(t, aa.accountsOf("2"))
	require.Equal(t, []string{"ann"}, aa.accountsOf("3"))

	require.Equal(t, coded.BadRequest, aa.claim("ben", ""))
	require.Equal(t, coded.BadRequest, aa.claim("ann:bot", "4"))
	require.Equal(t, coded.BadRequest, aa.bind("a b", "4"))
}

// Another sign-out in a region that hears of it late would end what the new owner has set up meanwhile.
func TestRebindingSignsOutOnce(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa := rs.at("aa")
	aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "aa"}})
	require.Empty(t, aa.claim("ann", "1"))
	aa.do(newBot("ann:former"))
	rs.replicateAll(true)

	require.Empty(t, aa.bind("ann", "2"))
	aa.addBotInGeneration("ann:new")
	rs.replicateAll(true)
	for _, s := range rs.sites {
		require.Equal(t, []string{"ann:new"}, s.activeBots(), s.region)
	}
}

func TestFirstBindingWinsAfterAPartition(t *testing.T) {
	for _, live := range []bool{true, false} {
		rs := newTestRegions(t, "aa", "bb", "cc")
		aa, bb := rs.at("aa"), rs.at("bb")
		aa.clock, bb.clock = 5_000, 2_000
		require.Empty(t, bb.claim("ann", "first"))
		require.Empty(t, aa.claim("ann", "second"))
		aa.clock = 9_000
		rs.replicateAll(live)
		for _, s := range rs.sites {
			require.Equal(t, []string{"ann"}, s.accountsOf("first"), s.region)
			require.Empty(t, s.accountsOf("second"), s.region)
			require.EqualValues(t, 9, s.upto("ann"), "%s refuses the sessions that aa gave the second person", s.region)
		}
		rs.close()
	}
}

func TestSupersededMarkReachesAllRegionsAndTakesNoAccount(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	aa.clock, bb.clock = 5_000, 2_000
	require.Empty(t, aa.claim("ann", "1"))
	require.Empty(t, aa.claim("cid", "3"))
	rs.replicateAll(true)
	require.Empty(t, bb.claim("ben", "2"))
	aa.clock = 60_000
	require.Empty(t, aa.claim("ben", "1"))
	for _, user := range []string{"ann", "ben", "cid"} {
		mark := bindingTo(user, "1")
		mark.Superseded = true
		require.Empty(t, aa.bindingCode(&logpb.Command{SetBinding: mark}))
	}
	rs.replicateAll(true)
	for _, s := range rs.sites {
		for user, subject := range map[string]string{"ann": "1", "ben": "2", "cid": "3"} {
			b, err := s.binding(user)
			require.NoError(t, err)
			require.Equal(t, HashSubject(testIssuer, subject), b.GetSubject(), "%s in %s", user, s.region)
			require.Equal(t, user == "ann", b.GetSuperseded(), "%s in %s", user, s.region)
		}
	}
}

func TestAccountsAreFoundInAnyCase(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	for _, user := range []string{"Ann.1", "aNN.1", "Ann.12", "ann", "Ann-1"} {
		aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: user, Home: "aa"}})
	}
	aa.claim("ANN.1", "1") // bound, and not registered yet
	rs.replicateAll(true)
	for _, s := range []*testRegion{aa, bb} {
		require.Equal(t, []string{"ANN.1", "Ann.1", "aNN.1"}, s.usersOf(&logpb.BindingsQuery{Name: "ann.1"}), s.region)
		require.Empty(t, s.usersOf(&logpb.BindingsQuery{Name: "ann."}))
	}
}

func TestBindingsOfAnIssuerComeInPages(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	commands := []*logpb.Command{{ClaimAccount: &logpb.Binding{User: "z", Issuer: "other", Subject: HashSubject("", "")}}}
	for i := range bindingsPage + 1 {
		commands = append(commands, &logpb.Command{ClaimAccount: bindingTo(fmt.Sprintf("u%03d", i), fmt.Sprint(i))})
	}
	aa.apply(&logpb.Entry{Commands: commands})
	page := aa.usersOf(&logpb.BindingsQuery{Issuer: testIssuer})
	require.Len(t, page, bindingsPage)
	require.Equal(t, []string{"u500"}, aa.usersOf(&logpb.BindingsQuery{Issuer: testIssuer, After: page[len(page)-1]}))
}
