package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

const testDay = 1_000_000

// see records on a day that a user is connected through a region.
func (s *testRegion) see(day int64, user, via string) {
	s.clock = day*testDay + 1
	x := &logpb.Seen{Users: []string{user}, DayLength: testDay}
	if via != s.region {
		x.Via = []string{via}
	}
	s.do(&logpb.Command{Seen: x})
}

// visits returns the visits of all users with a record.
func (s *testRegion) visits() map[string]string {
	page, err := s.Roamers(&logpb.RoamersQuery{Limit: 10})
	require.NoError(s.w.t, err)
	all := make(map[string]string)
	for _, x := range page {
		all[x.GetUser()] = ""
		for _, v := range x.GetRoaming().GetVisits() {
			all[x.GetUser()] += fmt.Sprint(v.GetRegion(), v.GetDay()/testDay, " ")
		}
	}
	return all
}

func newRoamingRegion(t *testing.T) *testRegion {
	t.Helper()
	rs := newTestRegions(t, "aa", "bb")
	t.Cleanup(rs.close)
	rs.at("aa").registerAll("ann", "ben")
	return rs.at("aa")
}

func TestVisitsAreRecordedOnceADayAfterAUserRoams(t *testing.T) {
	s := newRoamingRegion(t)
	s.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "guest", Home: "bb", NextHome: "aa", Moves: 1}})
	s.see(100, "ann", "aa")
	s.see(100, "guest", "cc") // served by their standby
	require.Empty(t, s.visits())
	for range 2 {
		s.see(101, "ann", "bb")
		s.see(101, "ann", "aa")
		s.see(101, "ben", "aa")
	}
	for _, via := range []string{Diverted + "bb", "bb", Diverted + "bb"} {
		s.see(102, "ann", via)
	}
	ann, err := s.roamer("ann")
	require.NoError(t, err)
	require.False(t, ann.GetRoaming().GetVisits()[2].GetIsDiverted())
	require.Equal(t, map[string]string{"ann": "bb101 aa101 bb102 "}, s.visits())
	s.see(110, "ann", "aa")
	require.Equal(t, map[string]string{"ann": "bb102 aa110 "}, s.visits())
	s.see(111, "ann", "aa")
	require.Empty(t, s.visits(), "she has stayed at home for a period")
}

func TestVisitsExpireAndDoNotOutlastAWrongClock(t *testing.T) {
	s := newRoamingRegion(t)
	s.see(100, "ann", "bb")
	s.see(101, "ben", "bb")
	s.clock = 109 * testDay
	s.do(&logpb.Command{ExpireRoaming: &logpb.ExpireRoaming{Users: []string{"ann", "ben"}, DayLength: testDay}})
	require.Equal(t, map[string]string{"ben": "bb101 "}, s.visits())
	ahead := &logpb.Roaming{Since: 90 * testDay, Visits: []*logpb.Visit{{Region: "bb", Day: 500 * testDay}}}
	require.True(t, HasExpired(&logpb.Roamer{Home: "aa", Roaming: ahead}, s.clock, testDay))
}

func TestErasureRemovesVisitsForGood(t *testing.T) {
	s := newRoamingRegion(t)
	s.see(100, "ann", "bb")
	s.do(&logpb.Command{PutAccount: &logpb.Account{User: "ann", Deactivated: 1}})
	s.do(&logpb.Command{Seen: &logpb.Seen{Users: []string{"ann"}, Forget: true}})
	require.EqualValues(t, len(s.log), s.meta.GetLastDeletion(), "a purge follows")
	s.see(100, "ann", "bb") // her last session ends
	require.Empty(t, s.visits())
}

func TestMoveDropsVisitsAndTheNewHomeRemembersIt(t *testing.T) {
	s := newRoamingRegion(t)
	s.see(100, "ann", "bb")
	s.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "ann", Home: "aa", NextHome: "bb", Moves: 1}})
	require.NotEmpty(t, s.visits(), "a standby, or a move that may still be canceled")
	s.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "ann", Home: "bb", Moves: 2}})
	s.w.replicateAll(true)
	require.Empty(t, s.visits())
	bb := s.w.at("bb")
	x, err := bb.roamer("ann")
	require.NoError(t, err)
	require.False(t, HasExpired(x, x.GetRoaming().GetArrived()+RestDays*testDay-1, testDay))
	require.True(t, HasExpired(x, x.GetRoaming().GetArrived()+RestDays*testDay, testDay))
	require.Positive(t, x.GetRoaming().GetArrived())
}

func TestEarlierEntriesRecordNoVisits(t *testing.T) {
	s := newRoamingRegion(t)
	s.version = versionRoaming - 1
	s.see(100, "ann", "bb")
	require.Empty(t, s.visits())
}

func TestDivertedConnectionCountsAgainOnlyWhereItsUserWasBefore(t *testing.T) {
	for name, c := range map[string]struct {
		before  []string // the regions of the day before
		isCalm  bool
		version uint32
		counts  bool
	}{
		"there before":       {[]string{"bb", Diverted + "cc"}, true, versionResumedVisits, true},
		"during the outage":  {[]string{"bb"}, false, versionResumedVisits, false},
		"at home before":     {[]string{"aa"}, true, versionResumedVisits, false},
		"in both before":     {[]string{"bb", "aa"}, true, versionResumedVisits, true},
		"diverted before":    {[]string{Diverted + "bb"}, true, versionResumedVisits, false},
		"an earlier version": {[]string{"bb"}, true, versionResumedVisits - 1, false},
	} {
		s := newRoamingRegion(t)
		s.version = c.version
		for _, via := range c.before {
			s.see(100, "ann", via)
		}
		s.clock += testDay
		x := &logpb.Seen{Users: []string{"ann"}, Via: []string{Diverted + "bb"}, DayLength: testDay, IsCalm: c.isCalm}
		s.do(&logpb.Command{Seen: x})
		ann, err := s.roamer("ann")
		require.NoError(t, err)
		visits := ann.GetRoaming().GetVisits()
		require.Equal(t, c.counts, !visits[len(visits)-1].GetIsDiverted(), name)
	}
}

func TestConnectionStaysDivertedIfItsUserWasElsewhereOnALaterDay(t *testing.T) {
	s := newRoamingRegion(t)
	s.see(100, "ann", "bb")
	s.see(101, "ann", "aa")
	x := &logpb.Seen{Users: []string{"ann"}, Via: []string{Diverted + "bb"}, DayLength: testDay, IsCalm: true}
	s.do(&logpb.Command{Seen: x})
	ann, err := s.roamer("ann")
	require.NoError(t, err)
	require.Len(t, ann.GetRoaming().GetVisits(), 3)
	require.True(t, ann.GetRoaming().GetVisits()[2].GetIsDiverted())
}

func TestNoVersionRecordsAConnectionThatIsNoVisit(t *testing.T) {
	s := newRoamingRegion(t)
	s.version = versionRoaming
	s.see(100, "ann", "bb")
	s.see(100, "ann", NoVisit)
	require.Equal(t, map[string]string{"ann": "bb100 "}, s.visits())
}

// followToBB moves ann as an automatic move does, and returns her new home. That writes entries of a version, and
// applies some commands during the move.
func followToBB(t *testing.T, version uint32, meanwhile ...*logpb.Command) *testRegion {
	t.Helper()
	aa := newRoamingRegion(t)
	bb := aa.w.at("bb")
	bb.version = version
	trail := &logpb.Trail{FormerHomes: []string{"aa"}}
	aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "ann", Home: "aa", NextHome: "bb", Moves: 1}})
	for _, c := range meanwhile {
		bb.do(c)
	}
	aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "ann", Home: "bb", Moves: 2, Trail: trail}})
	aa.w.replicateAll(true)
	return bb
}

func TestTrailOutlastsTheRestButNotAnErasure(t *testing.T) {
	bb := followToBB(t, versionTrails)
	bb.clock += 2 * RestDays * testDay
	bb.do(&logpb.Command{ExpireRoaming: &logpb.ExpireRoaming{Users: []string{"ann"}, DayLength: testDay}})
	x, err := bb.roamer("ann")
	require.NoError(t, err)
	require.Zero(t, x.GetRoaming().GetArrived())
	require.Equal(t, []string{"aa"}, x.GetRoaming().GetTrail().GetFormerHomes())
	require.False(t, HasExpired(x, bb.clock, testDay), "nothing is left to expire")

	bb.do(&logpb.Command{Seen: &logpb.Seen{Users: []string{"ann"}, Forget: true}})
	for _, s := range []*testRegion{bb, bb.w.at("aa")} {
		u, err := s.UserHome("ann")
		require.NoError(t, err)
		require.Nil(t, u.GetTrail())
		require.Empty(t, s.visits())
	}
}

func TestEarlierEntriesRecordNoTrail(t *testing.T) {
	x, err := followToBB(t, versionTrails-1).roamer("ann")
	require.NoError(t, err)
	require.Positive(t, x.GetRoaming().GetArrived())
	require.Nil(t, x.GetRoaming().GetTrail())
}

func TestMoveThatEndsAfterAnErasureLeavesNoTrail(t *testing.T) {
	bb := followToBB(t, versionTrails,
		&logpb.Command{PutAccount: &logpb.Account{User: "ann", Deactivated: 1}},
		&logpb.Command{Seen: &logpb.Seen{Users: []string{"ann"}, Forget: true}},
	)
	x, err := bb.roamer("ann")
	require.NoError(t, err)
	require.Equal(t, "bb", x.GetHome())
	require.Nil(t, x.GetRoaming().GetTrail())
}
