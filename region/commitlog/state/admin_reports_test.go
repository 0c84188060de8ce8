package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// reportOf returns the command by which a user reports a message of a0.
func reportOf(conv event.Conv, by string, id event.ID) *logpb.Command {
	x := &logpb.Report{Conv: conv[:], Message: id.String(), Author: "a0", Reporter: by, Reason: event.ReasonSpam}
	return &logpb.Command{ReportMessage: x}
}

func dismiss(conv event.Conv, id event.ID) *logpb.Command {
	return &logpb.Command{ResolveReports: &logpb.Report{Conv: conv[:], Message: id.String(), Outcome: "dismissed"}}
}

func deletion(conv event.Conv, id event.ID) *logpb.Command {
	return &logpb.Command{DeleteMessage: &logpb.ConversationChange{
		Conv: conv[:], Event: &logpb.Pos{Origin: id.Origin, Seq: id.Seq},
	}}
}

func (s *testRegion) reporters(kind logpb.ListQuery_Kind) (users []string) {
	for _, item := range s.list(kind, 2) {
		users = append(users, item.GetReport().GetReporter())
	}
	return users
}

// reportedTexts returns what the open reports show: "" for a deleted message, and "?" for one that is not here.
func (s *testRegion) reportedTexts() (texts []string) {
	for _, item := range s.list(logpb.ListQuery_OPEN_REPORTS, 2) {
		events, err := s.Reported(item.GetReport())
		require.NoError(s.w.t, err)
		if texts = append(texts, "?"); len(events) > 0 {
			texts[len(texts)-1] = events[len(events)-1].Text
		}
	}
	return texts
}

func TestReportShowsTheMessageAsItWasUntilItIsDeleted(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	room := aa.room("a0", "a1")
	id := aa.say(room, "a0", "first")
	aa.do(reportOf(room, "a1", id))
	aa.do(reportOf(room, "a1", id))
	aa.w.tick()
	aa.refer(room, "a0", event.KindEdit, "second", id)
	aa.do(reportOf(room, "a1", id))
	aa.refer(room, "a0", event.KindEdit, "third", id)
	aa.add(room, "a0", "b0")
	aa.w.replicateAll(true)
	aa.w.tick()
	bb.do(reportOf(room, "b0", id)) // below its history start
	aa.refer(room, "a0", event.KindEdit, "fourth", id)
	aa.w.replicateAll(true)
	require.Equal(t, []string{"text of third", "text of second", "text of first"}, aa.reportedTexts())
	require.Equal(t, []string{"?", "?", "?"}, cc.reportedTexts())
	require.False(t, cc.stores("text of"))

	bb.apply(&logpb.Entry{Commands: []*logpb.Command{deletion(room, id)}})
	aa.w.replicateAll(true)
	require.Equal(t, []string{"", "", ""}, aa.reportedTexts())
	require.False(t, aa.stores("text of"))
	require.Equal(t, coded.NotFound, aa.try(reportOf(room, "a1", id)))
	require.Zero(t, aa.do(deletion(room, id)))
}

func TestOnlyMembersReportAndOnlyMessages(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.room("a0", "a1", "a2")
	id, leave := aa.say(room, "a0", "hello"), aa.remove(room, "a0", "a2")
	future := event.ID{Origin: id.Origin, Seq: 99}
	for _, command := range []*logpb.Command{
		reportOf(room, "a2", id), reportOf(room, "a3", id), reportOf(room, "a1", leave), reportOf(room, "a1", future),
		deletion(room, leave), deletion(room, future), deletion(room, event.ID{}), deletion(event.NewRoom(), id),
	} {
		require.Equal(t, coded.NotFound, aa.try(command), "%v", command)
	}
	for i := range maxOpenReports {
		aa.do(reportOf(room, "a1", aa.say(room, "a0", fmt.Sprint(i))))
	}
	require.Equal(t, coded.Conflict, aa.try(reportOf(room, "a1", id)))
	aa.do(dismiss(room, event.ID{Origin: id.Origin, Seq: leave.Seq + 1}))
	aa.do(reportOf(room, "a1", id))

	own, err := aa.List(&logpb.ListQuery{Kind: logpb.ListQuery_OPEN_REPORTS, Limit: 10, Except: "a0"})
	require.NoError(t, err)
	require.Empty(t, own, "the author may be an administrator")
}

func TestReportsReachTheirZoneAndCloseEverywhere(t *testing.T) {
	const open, closed = logpb.ListQuery_OPEN_REPORTS, logpb.ListQuery_CLOSED_REPORTS
	aa, bb, cc := newRoomRegions(t)
	room, pinned := aa.room("a0", "a1", "a2"), pinnedRooms[0]
	aa.do(creation(pinned, "a0", "a3"))
	id := aa.say(room, "a0", "hello")
	for _, command := range []*logpb.Command{
		reportOf(room, "a1", id), reportOf(room, "a2", id), reportOf(pinned, "a3", aa.say(pinned, "a0", "hello")),
	} {
		aa.w.tick()
		aa.do(command)
	}
	aa.w.replicateAll(false)
	require.Equal(t, []string{"a3", "a2", "a1"}, bb.reporters(open))
	require.Equal(t, []string{"a2", "a1"}, cc.reporters(open))
	stale, _, err := aa.Reconcile("cc", nil)
	require.NoError(t, err)
	require.Len(t, stale, 2)

	cc.do(dismiss(room, id))
	cc.apply(&logpb.Entry{Replicated: &logpb.ReplicationBatch{Database: true, Items: stale}})
	aa.w.replicateAll(false)
	require.Empty(t, cc.reporters(open))
	require.Equal(t, []string{"a3"}, aa.reporters(open))

	aa.clock += closedReportAge.Milliseconds() + 1
	aa.do(reportOf(room, "a1", id))
	require.Empty(t, aa.reporters(closed))
	require.Equal(t, []string{"a1", "a3"}, aa.reporters(open))
}
