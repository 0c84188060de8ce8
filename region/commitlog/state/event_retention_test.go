package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

const (
	hourMillis = dayMillis / 24
	yearMillis = 365 * dayMillis
)

// newRetentionRegions returns regions whose clocks are far enough from 1970 to be set back.
func newRetentionRegions(t *testing.T, regions ...string) *testRegions {
	rs := newTestRegions(t, regions...)
	t.Cleanup(rs.close)
	for _, s := range rs.sites {
		s.clock = 50 * yearMillis
	}
	return rs
}

// keep sets the period of a room, or of the installation if conv is nil.
func (s *testRegion) keep(conv []byte, days uint32) {
	s.do(&logpb.Command{SetRetention: &logpb.Retention{Conv: conv, Days: days}})
}

// wait lets time pass, and then expires all that is due.
func (s *testRegion) wait(millis int64) {
	s.clock += millis
	s.do(&logpb.Command{AdvanceRetention: millis})
	found, _, err := s.ExpiringConversations(event.Conv{}, 100)
	require.NoError(s.w.t, err)
	for _, x := range found {
		for isDone := !x.IsDue; !isDone; {
			isDone = s.append(&logpb.Command{ExpireEvents: [][]byte{x.Conv[:]}})[0].Progress == 1
		}
	}
}

// requireKept checks the keys of the events that users have sent and that still have their content.
func (s *testRegion) requireKept(conv event.Conv, want ...string) {
	s.w.t.Helper()
	events, _, err := s.Page(conv, Query{Limit: 1000})
	require.NoError(s.w.t, err)
	var kept []string
	for _, e := range events {
		if !e.ServerMade() && !e.IsRoomChange() && e.HasContent() {
			kept = append(kept, e.Key)
		}
	}
	require.Equal(s.w.t, want, kept, s.region)
}

func TestExpiryRemovesAMessageWithAllThatBelongsToIt(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0")
	old := aa.do(&logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "a0", Key: "old", Kind: event.KindMessage, Text: "secret",
		Files: logpb.FromFiles([]event.File{{ID: "aa.1", Name: "secret.txt", Type: "text/plain", Size: 1}}),
	}})
	aa.do(pin(room, "a0", event.KindPin, old))
	aa.changeTopic(room, "a0", "tea")
	aa.refer(room, "a0", event.KindReaction, "reaction", old)
	aa.refer(room, "a0", "poll", "custom", event.ID{})
	aa.refer(room, "a0", event.KindMessage, "old reply", old)
	aa.keep(nil, 30)
	aa.wait(29 * dayMillis)
	aa.refer(room, "a0", event.KindEdit, "edit", old)
	aa.refer(room, "a0", event.KindMessage, "new reply", old)
	aa.requireKept(room, "old", "reaction", "custom", "old reply", "edit", "new reply")

	require.True(t, aa.recordsDeletion(func() { aa.wait(2 * dayMillis) }), "a purge follows")
	aa.requireKept(room, "new reply")
	require.False(t, aa.stores("secret"))
	aa.requirePins(room)
	_, replies := aa.thread(room, Query{Thread: old, Limit: 10})
	require.EqualValues(t, 1, replies)
	files, err := aa.DeletedFiles(10)
	require.NoError(t, err)
	require.Equal(t, []string{"aa.1"}, files)
	v, err := aa.View(room, "a0")
	require.NoError(t, err)
	require.Equal(t, "tea", v.Topic)
	require.EqualValues(t, 30, v.RetentionDays)
	require.Equal(t, aa.clock-30*dayMillis, v.ExpiredBefore)
	require.False(t, aa.recordsDeletion(func() { aa.wait(dayMillis) }), "nothing more has expired")
}

func TestAChangeOfRetentionCanBeUndoneForADay(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0")
	aa.say(room, "a0", "old")
	aa.clock += 100 * dayMillis
	for _, conv := range [][]byte{nil, room[:]} {
		aa.keep(conv, 3) // meant to be 365
		aa.wait(23 * hourMillis)
		aa.keep(conv, 365)
		aa.wait(2 * dayMillis)
		aa.requireKept(room, "old")
	}
	aa.keep(nil, 3)
	aa.wait(2 * dayMillis)
	inherit := &logpb.Command{SetRetention: &logpb.Retention{Conv: room[:], Inherits: true}}
	aa.do(inherit)
	aa.wait(23 * hourMillis)
	aa.requireKept(room, "old")
	aa.do(inherit) // a script that repeats itself doesn't extend the hold
	aa.keep(nil, 3)
	aa.wait(2 * hourMillis)
	aa.requireKept(room)
}

func TestARoomsPeriodOverridesThatOfTheInstallation(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	short, usual, forever := aa.room("a0"), aa.room("a1"), aa.room("a2")
	for i, room := range []event.Conv{short, usual, forever} {
		aa.say(room, fmt.Sprint("a", i), "old")
	}
	aa.keep(short[:], 7)
	aa.keep(forever[:], 0)
	aa.wait(8 * dayMillis)
	aa.requireKept(short)
	aa.requireKept(usual, "old")
	for conv, want := range map[string]uint64{"": 1, string(forever[:]): 1, string(short[:]): 0} {
		reply, err := aa.Retention(&logpb.RetentionQuery{Conv: []byte(conv), CountBefore: aa.clock})
		require.NoError(t, err)
		require.Equal(t, want, reply.GetMessages())
	}
	aa.keep(nil, 30)
	aa.wait(yearMillis)
	aa.requireKept(usual)
	aa.requireKept(forever, "old")
}

func TestAWrongClockDoesNotWipeHistory(t *testing.T) {
	for _, ahead := range []int64{10 * yearMillis, -10 * yearMillis} {
		aa := newRetentionRegions(t, "aa").at("aa")
		room := aa.room("a0")
		aa.keep(nil, 30)
		aa.say(room, "a0", "before")
		aa.wait(2 * dayMillis)
		aa.ahead = ahead
		aa.say(room, "a0", "misdated")
		aa.wait(dayMillis)
		aa.ahead = 0
		aa.say(room, "a0", "after")
		aa.wait(26 * dayMillis)
		aa.requireKept(room, "before", "misdated", "after")
		aa.wait(5 * dayMillis)
		aa.requireKept(room) // a date in the future holds up nothing
	}
}

func TestSettingThePolicyAgainCorrectsTheRetentionClock(t *testing.T) {
	for _, ahead := range []int64{10 * yearMillis, -10 * yearMillis} {
		aa := newRetentionRegions(t, "aa").at("aa")
		room := aa.room("a0")
		aa.say(room, "a0", "old")
		aa.ahead = ahead
		aa.keep(nil, 30)
		aa.wait(hourMillis)
		aa.ahead = 0
		aa.wait(40 * dayMillis)
		aa.requireKept(room, "old")
		aa.keep(nil, 30)
		aa.wait(25 * hourMillis)
		aa.requireKept(room)
	}
}

func TestRegionsExpireMessagesWhileTheyAreCutOff(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "b0")
	aa.say(room, "a0", "shared")
	aa.keep(nil, 7)
	rs.replicateAll(true)
	bb.say(room, "b0", "late")
	bb.wait(5 * dayMillis)
	bb.say(room, "b0", "recent")
	aa.wait(8 * dayMillis)
	require.True(t, aa.pull(bb, 100, false))
	bb.wait(3 * dayMillis)
	aa.wait(hourMillis)
	aa.requireKept(room, "recent")
	bb.requireKept(room, "recent")
}

func TestRegionsAgreeOnTheLatestPolicy(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb", "cc")
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	room, pinned := aa.room("a0"), pinnedRooms[0]
	aa.keep(nil, 7)
	bb.keep(nil, 90) // at the same time: the longer one counts
	aa.keep(room[:], 0)
	cc.clock++
	cc.keep(room[:], 3)
	inZone := &logpb.Command{SetRetention: &logpb.Retention{Conv: pinned[:], Days: 5, Zone: zones[pinned]}}
	aa.do(inZone)
	rs.replicateAll(false)
	bb.lose(0)
	cc.lose(0)
	rs.replicateAll(false)
	cc.checkZones()
	require.Equal(t, coded.Forbidden, cc.try(inZone))
	for s, want := range map[*testRegion][]uint32{aa: {90, 3, 5}, bb: {90, 3, 5}, cc: {90, 3, 0}} {
		for i, conv := range [][]byte{nil, room[:], pinned[:]} {
			x, err := s.retention(conv)
			require.NoError(t, err)
			require.Equal(t, want[i], x.GetDays(), "%s, policy %d", s.region, i)
		}
	}
}

func TestBackfilledMessagesExpire(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0")
	aa.do(pin(room, "a0", event.KindPin, aa.say(room, "a0", "older")))
	aa.add(room, "a0", "b0")
	aa.say(room, "a0", "old")
	aa.keep(nil, 7)
	rs.replicateAll(true)
	bb.wait(8 * dayMillis)
	bb.requirePins(room)
	rs.move("a0", "aa", "bb")
	rs.replicateAll(true)
	bb.requireKept(room, "older")
	bb.wait(hourMillis)
	bb.requireKept(room)
}

func TestARecoveredLogHoldsItsOutdatedPolicy(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0")
	aa.keep(nil, 7)
	aa.say(room, "a0", "old")
	aa.wait(6 * dayMillis)
	aa.save()
	aa.keep(nil, 0)
	aa.wait(yearMillis)
	aa.lose(0)
	aa.wait(23 * hourMillis)
	aa.requireKept(room, "old")
	aa.wait(2 * hourMillis)
	aa.requireKept(room)
}

func TestOneCommandExpiresABoundedNumberOfEvents(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	small, large := aa.room("a0"), aa.room("a1")
	var posts []*logpb.Command
	for i := range maxExpired {
		posts = append(posts, &logpb.Command{PostEvent: &logpb.Event{
			Conv: large[:], From: "a1", Key: fmt.Sprint(i), Kind: event.KindMessage, Text: "hello",
		}})
	}
	aa.apply(&logpb.Entry{Commands: posts})
	aa.keep(nil, 1)
	aa.clock += 2 * dayMillis
	aa.do(&logpb.Command{AdvanceRetention: dayMillis})
	expire := &logpb.Command{ExpireEvents: [][]byte{small[:], large[:]}}
	require.EqualValues(t, 1, aa.append(expire)[0].Progress)
	aa.requireKept(large, fmt.Sprint(maxExpired-2), fmt.Sprint(maxExpired-1)) // the two joins count too
	require.EqualValues(t, 2, aa.append(expire)[0].Progress)
	aa.requireKept(large)

	found, next, err := aa.ExpiringConversations(event.Conv{}, 1)
	require.NoError(t, err)
	rest, end, err := aa.ExpiringConversations(next, 2)
	require.NoError(t, err)
	require.Equal(t, []int{1, 1}, []int{len(found), len(rest)})
	require.ElementsMatch(t, []event.Conv{small, large}, []event.Conv{found[0].Conv, rest[0].Conv})
	require.Zero(t, end)
}

func TestInvalidPoliciesAreRefused(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	for _, x := range []*logpb.Retention{
		{Days: MaxRetentionDays + 1}, {Inherits: true}, {Conv: []byte("short")}, {Ts: -1}, {Conv: pinnedRooms[0][:]},
	} {
		require.Equal(t, coded.BadRequest, aa.try(&logpb.Command{SetRetention: x}), x.String())
	}
}

func TestRestoreDeletesATrimmedMessageThatExpiredInTheDatabase(t *testing.T) {
	for _, version := range []uint32{versionRestoredExpiries - 1, versionRestoredExpiries} {
		aa := newRetentionRegions(t, "aa").at("aa")
		aa.version, aa.meta.Version = version, version
		room := aa.room("a0")
		id := aa.say(room, "a0", "old")
		aa.say(room, "a0", "last")
		trim := &logpb.TrimContent{Upto: uint64(len(aa.live)), Before: event.MaxTS}
		aa.apply(&logpb.Entry{Commands: []*logpb.Command{{TrimContent: trim}}})
		e, err := aa.Event(room, id)
		require.NoError(t, err)

		items := []*logpb.ReplicationItem{{Event: logpb.FromEvent(e.Emptied())}}
		aa.apply(&logpb.Entry{Replicated: &logpb.ReplicationBatch{Database: true, Items: items}})
		e, err = aa.Event(room, id)
		require.NoError(t, err)
		require.Equal(t, version >= versionRestoredExpiries, e.IsDeleted(), version)
	}
}

// aa has enforced a period that bb ended during a partition.
func TestAdministratorsDeletionOfAnExpiredMessageReachesOtherRegions(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "b0")
	old := aa.refer(room, "a0", event.KindMessage, "old", event.ID{})
	rs.replicateAll(true)
	aa.keep(nil, 1)
	aa.wait(2 * dayMillis)
	aa.requireKept(room)
	bb.requireKept(room, "old")

	aa.apply(&logpb.Entry{Commands: []*logpb.Command{deletion(room, old)}})
	rs.replicateAll(true)
	bb.requireKept(room)
}
