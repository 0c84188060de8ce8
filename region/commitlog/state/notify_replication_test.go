package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The home region and the standby have the same notices. If both have changed one while they could not reach each other, no
// planned notification is lost, and none remains of a message of which one of them has notified the user.
func TestNoticesFollowTheirUser(t *testing.T) {
	for _, live := range []bool{true, false} {
		rs := newTestRegions(t, "aa", "bb", "cc")
		conv := event.NewRoom()
		apply := func(region string, cmd *logpb.Command) {
			t.Helper()
			require.Nil(t, rs.at(region).apply(&logpb.Entry{Commands: []*logpb.Command{cmd}})[0].Refusal)
		}
		held := false
		put := func(region string, due int64, notified, latest uint64) {
			t.Helper()
			n := &logpb.Notice{User: "a0", Conv: conv[:], Due: due, Latest: &logpb.Pos{Origin: "aa.1", Seq: latest}, Held: held}
			if notified > 0 {
				n.Notified = []*logpb.Pos{{Origin: "aa.1", Seq: notified}}
			}
			apply(region, &logpb.Command{Notices: &logpb.Notices{Put: []*logpb.Notice{n}}})
		}
		expect := func(due int64, notified uint64, regions ...string) {
			t.Helper()
			rs.replicateAll(live)
			for _, region := range regions {
				n, err := rs.at(region).Notice("a0", conv)
				require.NoError(t, err)
				require.Equal(t, due, n.GetDue(), region)
				require.Equal(t, notified, logpb.ToCursor(n.GetNotified()).Get("aa.1"), region)
			}
		}
		apply("aa", &logpb.Command{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}})
		put("aa", 100, 0, 1)
		apply("aa", &logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: "bb", Moves: 1}})
		expect(100, 0, "aa", "bb")

		put("bb", 0, 1, 1)
		put("aa", 200, 0, 2)
		expect(200, 1, "aa", "bb")
		put("aa", 0, 2, 2)
		put("bb", 300, 1, 2)
		expect(0, 2, "aa", "bb")

		held = true
		put("aa", 300, 1, 2) // the standby has sent it
		expect(0, 2, "aa", "bb")
		put("aa", 300, 2, 3)
		expect(300, 2, "aa")
		expect(0, 2, "bb")
		held = false
		put("bb", 0, 3, 3)
		expect(0, 3, "aa", "bb")

		put("aa", 400, 3, 4)
		apply("aa", &logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "bb", Moves: 2}})
		expect(400, 3, "bb")
		due, err := rs.at("bb").DueNotices("bb", false, 500, 10, anyNotice)
		require.NoError(t, err)
		require.Len(t, due, 1)
		put("aa", 0, 4, 4) // it was being sent during the move
		expect(0, 4, "bb")
		for _, region := range []string{"aa", "cc"} {
			n, err := rs.at(region).Notice("a0", conv)
			require.NoError(t, err)
			require.Nil(t, n, region)
		}
		rs.close()
	}
}

func TestNoticesRecordWhatIsShownFromVersion9(t *testing.T) {
	for version, isStored := range map[uint32]bool{versionCorrections - 1: false, versionCorrections: true} {
		rs := newTestRegions(t, "aa")
		aa, conv := rs.at("aa"), event.NewRoom()
		aa.version = version
		x := &logpb.Notices{
			Put:    []*logpb.Notice{{User: "a0", Conv: conv[:], Shown: &logpb.Shown{Count: 1}}},
			Review: []string{"a0"},
		}
		aa.apply(&logpb.Entry{Commands: []*logpb.Command{{Notices: x}}})

		n, err := aa.Notice("a0", conv)
		require.NoError(t, err)
		require.Equal(t, isStored, n.GetShown() != nil)
		require.Equal(t, isStored, len(aa.requestedReviews()) > 0)
		rs.close()
	}
}

// requestedReviews returns the users for whom rows request a review.
func (s *testRegion) requestedReviews() (users []string) {
	rows, err := s.Rows(0, 1000)
	require.NoError(s.w.t, err)
	for _, row := range rows {
		if x, ok := row.Record().(*logpb.Notices); ok {
			users = append(users, x.GetReview()...)
		}
	}
	return users
}

func TestWhatIsShownIsInDoubtIfTwoRegionsHaveSentSomething(t *testing.T) {
	conv := event.NewRoom()
	notice := func(notified uint64, count, revision uint32) []*logpb.Notice {
		upto := &logpb.Pos{Origin: "aa.1", Seq: notified}
		shown := &logpb.Shown{Count: count, Revision: revision}
		return []*logpb.Notice{{User: "a0", Conv: conv[:], Notified: []*logpb.Pos{upto}, Latest: upto, Shown: shown}}
	}
	for name, c := range map[string]struct {
		standby   *logpb.Notices
		isInDoubt bool
	}{
		"later notification":   {&logpb.Notices{Put: notice(6, 3, 0)}, false},
		"later correction":     {&logpb.Notices{Put: notice(5, 1, 2)}, false},
		"other correction":     {&logpb.Notices{Put: notice(5, 1, 1)}, true},
		"earlier notification": {&logpb.Notices{Put: notice(4, 1, 7)}, true},
		"earlier withdrawal":   {&logpb.Notices{Remove: notice(4, 0, 0)}, true},
	} {
		rs := newTestRegions(t, "aa", "bb")
		aa := rs.at("aa")
		aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}})
		aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: "bb", Moves: 1}})
		rs.replicateAll(true)
		aa.do(&logpb.Command{Notices: &logpb.Notices{Put: notice(5, 2, 1)}})
		rs.at("bb").do(&logpb.Command{Notices: c.standby})
		rs.replicateAll(true)

		n, err := aa.Notice("a0", conv)
		require.NoError(t, err)
		require.Equal(t, c.isInDoubt, n.GetShown().GetInDoubt(), name)
		require.Equal(t, []string{"a0"}, aa.requestedReviews(), name)
		rs.close()
	}
}
