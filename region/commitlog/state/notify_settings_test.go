package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The settings reach the region that becomes the user's standby or next home, and no other.
func TestSettingsForNotificationsFollowTheirUser(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb", "cc")
	defer rs.close()
	aa := rs.at("aa")
	subscribe := func(endpoint string) {
		x := &logpb.NotificationChange{User: "a0", Subscribe: &logpb.PushSubscription{Endpoint: endpoint}}
		require.Nil(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{{ChangeNotifications: x}}})[0].Refusal)
	}
	known := func(region string) int {
		found, err := rs.at(region).Notifications([]string{"a0", "b0"})
		require.NoError(t, err)
		if len(found) == 0 {
			return 0
		}
		return len(found[0].GetSubscriptions())
	}
	aa.apply(&logpb.Entry{Commands: []*logpb.Command{{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}}}})
	subscribe("https://a")
	rs.replicateAll(true)
	require.Zero(t, known("bb"))
	aa.apply(&logpb.Entry{Commands: []*logpb.Command{{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: "bb", Moves: 1}}}})
	rs.replicateAll(true)
	require.Equal(t, 1, known("bb"))
	subscribe("https://b")
	subscribe("https://a") // replaces the first
	rs.replicateAll(false)
	require.Equal(t, 2, known("bb"))
	require.Zero(t, known("cc"))
	room := aa.room("a0", "c0")
	for _, x := range []*logpb.NotificationChange{{Favourite: new(true), MarkedUnread: new(true)}, {Level: NotifyNone, MarkedUnread: new(false)}} {
		x.User, x.Conv = "a0", room[:]
		require.Nil(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{{ChangeNotifications: x}}})[0].Refusal)
	}
	rs.replicateAll(true)
	found, err := rs.at("bb").Notifications([]string{"a0"})
	require.NoError(t, err)
	require.Equal(t, [][]byte{room[:], nil, room[:]}, [][]byte{found[0].GetFavourites(), found[0].GetMarkedUnread(), found[0].GetNone()})
	for i := range MaxSubscriptions {
		subscribe(fmt.Sprint("https://", i))
	}
	require.Equal(t, MaxSubscriptions, known("aa"))
}

// The revocation removes the subscriptions in each copy, whichever of the two arrives first.
func TestRevocationRemovesSubscriptionsInAllRegions(t *testing.T) {
	for _, live := range []bool{true, false} {
		rs := newTestRegions(t, "aa", "bb", "cc")
		aa := rs.at("aa")
		change := func(x *logpb.NotificationChange) {
			x.User = "a0"
			require.Nil(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{{ChangeNotifications: x}}})[0].Refusal)
		}
		aa.apply(&logpb.Entry{Commands: []*logpb.Command{{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}}}})
		aa.apply(&logpb.Entry{Commands: []*logpb.Command{{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: "bb", Moves: 1}}}})
		for i := range int64(3) {
			change(&logpb.NotificationChange{Subscribe: &logpb.PushSubscription{Endpoint: fmt.Sprint("https://", i), Issued: 10 * i}})
		}
		rs.replicateAll(live)
		rs.at("cc").revoke(&logpb.Revocation{User: "a0", Upto: 10})
		change(&logpb.NotificationChange{Level: NotifyNone})
		rs.replicateAll(live)
		change(&logpb.NotificationChange{Subscribe: &logpb.PushSubscription{Endpoint: "https://late", Issued: 10}})
		rs.replicateAll(live)
		for _, region := range []string{"aa", "bb"} {
			found, err := rs.at(region).Notifications([]string{"a0"})
			require.NoError(t, err)
			require.Equal(t, NotifyNone, found[0].GetLevel())
			require.Len(t, found[0].GetSubscriptions(), 1)
			require.Equal(t, "https://2", found[0].GetSubscriptions()[0].GetEndpoint())
		}
		rs.close()
	}
}

func anyNotice(string, []byte) bool { return true }

func TestNoticesAreDueInOrderAndOnlyOnce(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa, conv := rs.at("aa"), event.NewRoom()
	change := func(x *logpb.Notices) {
		require.Nil(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{{Notices: x}}})[0].Refusal)
	}
	due := func(before int64) (users []string) {
		all, err := aa.DueNotices("aa", false, before, 10, anyNotice)
		require.NoError(t, err)
		for _, n := range all {
			users = append(users, n.GetUser())
		}
		return users
	}
	heads := []*logpb.Pos{{Origin: "aa.1", Seq: 3}}
	change(&logpb.Notices{Put: []*logpb.Notice{{User: "a", Conv: conv[:], Due: 300}, {User: "b", Conv: conv[:], Due: 200, Others: []string{"c"}}}, Add: []*logpb.Notice{{User: "a", Due: 100}}})
	require.Equal(t, []string{"a", "b", "c", "a"}, due(301))
	require.Equal(t, []string{"a"}, due(200))
	change(&logpb.Notices{Add: []*logpb.Notice{{User: "a", Due: 50}}, Mailed: []*logpb.Notice{{User: "b", Conv: conv[:], Mailed: heads}}, Remove: []*logpb.Notice{{User: "c", Conv: conv[:]}}})
	require.Empty(t, due(100), "the first request for a digest counts")
	change(&logpb.Notices{Put: []*logpb.Notice{{User: "b", Conv: conv[:], Notified: heads}}})
	require.Equal(t, []string{"a", "a"}, due(1000))
	b, err := aa.Notice("b", conv)
	require.NoError(t, err)
	require.Len(t, b.GetMailed(), 1)
}

func TestDigestRequestedWhileOneIsSentIsDueLater(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	for _, x := range []*logpb.Notices{
		{Add: []*logpb.Notice{{User: "a", Due: 100}}}, {Add: []*logpb.Notice{{User: "a", Due: 200}}}, {Remove: []*logpb.Notice{{User: "a"}}},
	} {
		require.Nil(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{{Notices: x}}})[0].Refusal)
	}
	due, err := aa.DueNotices("aa", false, 1000, 10, anyNotice)
	require.NoError(t, err)
	require.Len(t, due, 1)
	require.Equal(t, int64(200), due[0].GetDue())
	require.Nil(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{{Notices: &logpb.Notices{Remove: []*logpb.Notice{{User: "a"}}}}}})[0].Refusal)
	due, err = aa.DueNotices("aa", false, 1000, 10, anyNotice)
	require.NoError(t, err)
	require.Empty(t, due)
}

func TestCodeForAnAddressEndsWithItsTimeAndAfterWrongOnes(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	change := func(x *logpb.NotificationChange) *coded.Error {
		x.User = "a"
		return aa.apply(&logpb.Entry{Commands: []*logpb.Command{{ChangeNotifications: x}}})[0].Refusal
	}
	request := func(life int64) {
		require.Nil(t, change(&logpb.NotificationChange{Email: new("a@example.net"), NewCode: &logpb.EmailCode{Code: "123456", Expires: aa.clock + life}}))
	}
	require.ErrorContains(t, change(&logpb.NotificationChange{Code: "123456"}), "Enter your email address first")
	request(-1)
	require.ErrorContains(t, change(&logpb.NotificationChange{Code: "123456"}), "has expired")
	request(1_000_000)
	for range maxCodeFailures {
		require.ErrorContains(t, change(&logpb.NotificationChange{Code: "654321"}), "the latest email")
	}
	require.ErrorContains(t, change(&logpb.NotificationChange{Code: "123456"}), "has expired")
	request(1_000_000)
	require.Nil(t, change(&logpb.NotificationChange{Code: "123456"}))
	found, err := aa.Notifications([]string{"a"})
	require.NoError(t, err)
	require.Equal(t, "a@example.net", ConfirmedEmail(found[0]))
}

func TestLimitOfEmailsHoldsForADay(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	count := func(subject string, now int64) *coded.Error {
		aa.clock = now
		return aa.apply(&logpb.Entry{Commands: []*logpb.Command{{MailQuota: &logpb.MailQuota{Subject: []byte(subject), Limit: 2}}}})[0].Refusal
	}
	const day = 24 * 60 * 60 * 1000
	for today := range int64(2) {
		now := (20_000 + today) * day
		require.Nil(t, count("a", now))
		require.Nil(t, count("a", now+day-1))
		require.ErrorContains(t, count("a", now+day-1), "Try again tomorrow")
		require.Nil(t, count("b", now+day-1))
	}
}
