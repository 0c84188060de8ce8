package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// backup is a copy of a region's state, with the matching test data.
type backup struct {
	dir       string
	log, rows int
}

// save makes a copy for lose.
func (s *testRegion) save() {
	s.saved++
	b := backup{dir: fmt.Sprint("backup-", s.saved), log: len(s.log), rows: len(s.live)}
	require.NoError(s.w.t, s.Checkpoint(b.dir))
	s.copies = append(s.copies, b)
}

// lose replaces the region's log with a new bootstrap on copy n or, without one, on an empty state.
func (s *testRegion) lose(n int) {
	rs := s.w
	rs.t.Helper()
	rs.t.Logf("%s loses its log, back to copy %d", s.region, n)
	require.NoError(rs.t, s.Close())
	if n < len(s.copies) {
		b := s.copies[n]
		require.NoError(rs.t, s.fs.RemoveAll("state"))
		require.NoError(rs.t, s.fs.MkdirAll("state", 0o750))
		names, err := s.fs.List(b.dir)
		require.NoError(rs.t, err)
		for _, name := range names {
			require.NoError(rs.t, vfs.Copy(s.fs, s.fs.PathJoin(b.dir, name), s.fs.PathJoin("state", name)))
		}
		s.log, s.live = s.log[:b.log:b.log], s.live[:b.rows:b.rows]
		s.copies = s.copies[:n+1]
	} else {
		s.fs, s.log, s.live, s.copies = vfs.NewCrashableMem(), nil, nil, nil
	}
	s.open("state")
	s.founded++
	s.origin = fmt.Sprint(s.region, ".", s.founded)
	s.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: s.origin, Shards: 1}})
	for conv, said := range rs.said {
		// The copy may have lost events, if the region has dropped its replica since it was made.
		said = slices.Clone(said)
		rs.lost[conv] = slices.DeleteFunc(rs.lost[conv], func(e *event.Event) bool {
			isBack := s.holds(e)
			if isBack {
				said = append(said, e)
			}
			return isBack
		})
		rs.said[conv] = slices.DeleteFunc(said, func(e *event.Event) bool {
			gone := !slices.ContainsFunc(rs.sites, func(s *testRegion) bool { return s.holds(e) })
			if gone {
				rs.t.Logf("%s of %x is lost", e.ID(), conv[:2])
				rs.lost[conv] = append(rs.lost[conv], e)
			}
			return gone
		})
	}
}

// No region has the message any more: its first home has dropped the replica, and its second has lost its log.
func TestLostEventReturnsWithABackupOfADroppedReplica(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0")
		id := aa.say(room, "a0", "one")
		aa.save()
		aa.w.move("a0", "aa", "bb")
		aa.partOne(room)
		bb.lose(0)
		require.Empty(t, aa.w.said[room])
		aa.w.replicateAll(true)
		aa.lose(0)
		aa.w.replicateAll(true)
		e, err := bb.Event(room, id)
		require.NoError(t, err)
		require.NotNil(t, e)
		require.Equal(t, "text of one", e.Text)
	})
}

func (s *testRegion) holds(e *event.Event) bool {
	held, err := s.Event(e.Conv, e.ID())
	require.NoError(s.w.t, err)
	return held != nil
}

// compare reconciles the region with another one, like a link without a position.
func (s *testRegion) compare(from *testRegion) { s.compareAs(from, from.origin) }

// compareAs is compare with a given origin for the new position.
func (s *testRegion) compareAs(from *testRegion, name string) {
	t := s.w.t
	t.Helper()
	positions, err := from.ReadPositions()
	require.NoError(t, err)
	taken := func(items ...*logpb.ReplicationItem) *logpb.ReplicationBatch {
		reconciliation := &logpb.Reconciliation{Positions: positions}
		return &logpb.ReplicationBatch{Origin: name, Items: items, Reconciliation: reconciliation}
	}
	write := func(batch *logpb.ReplicationBatch) bool {
		if r := s.apply(&logpb.Entry{Replicated: batch})[0]; r.Refusal != nil {
			require.Equal(t, coded.WrongPosition, r.Refusal.Code, r.Refusal.Message)
			return false
		}
		return s.w.pause()
	}
	t.Logf("%s compares with %s", s.region, from.region)
	from.apply(&logpb.Entry{Commands: []*logpb.Command{{ReaderPosition: &logpb.ReaderPosition{Region: s.region, Reconciles: true}}}})
	began, origin := uint64(len(from.live)), from.origin
	for place, more := []byte(nil), true; more; more = place != nil {
		var items []*logpb.ReplicationItem
		var err error
		items, place, err = from.Reconcile(s.region, place)
		require.NoError(t, err)
		for _, item := range items {
			require.False(t, item.GetEvent().GetStored(), "a link refuses what comes without what it says")
		}
		if !write(taken(items...)) {
			return
		}
		for _, item := range items {
			if item.GetSnapshot() == nil {
				continue
			}
			for _, lacking := range s.lacking(from, item.GetSnapshot()) {
				if from.origin != origin || !write(taken(lacking)) {
					return
				}
			}
		}
	}
	over := taken()
	over.Upto, over.Reconciliation.Done = began, true
	write(over)
}

// lacking returns the events of a conversation that another region has and this one lacks.
func (s *testRegion) lacking(from *testRegion, snapshot *logpb.ConversationSnapshot) []*logpb.ReplicationItem {
	conv := event.Conv(snapshot.GetConv())
	own, err := s.ConversationSnapshot(conv)
	require.NoError(s.w.t, err)
	if own == nil {
		return nil
	}
	items := s.missing(from, conv, logpb.ToCursor(own.GetHeads()), logpb.ToCursor(snapshot.GetHeads()))
	for _, g := range own.GetGaps() {
		after, upto := event.Cursor{{Origin: g.GetOrigin(), Seq: g.GetAfter()}}, event.Cursor{{Origin: g.GetOrigin(), Seq: g.GetUpto()}}
		for _, e := range from.between(conv, after, upto, s.region) {
			items = append(items, &logpb.ReplicationItem{Event: logpb.FromEvent(e)})
		}
	}
	return items
}

// missing returns another region's events between two cursors, and marks lost ones.
func (s *testRegion) missing(from *testRegion, conv event.Conv, have, want event.Cursor) []*logpb.ReplicationItem {
	if have.Covers(want) {
		return nil
	}
	lost := func(heads event.Cursor) *logpb.ReplicationItem {
		return &logpb.ReplicationItem{Lost: &logpb.LostEvents{Conv: conv[:], Heads: logpb.FromCursor(heads)}}
	}
	var items []*logpb.ReplicationItem
	for _, e := range from.between(conv, have, want, s.region) {
		if before := (event.Cursor{{Origin: e.Origin, Seq: e.Seq - 1}}); have.Get(e.Origin) < e.Seq-1 {
			items = append(items, lost(before))
		}
		have = have.With(e.Origin, e.Seq)
		items = append(items, &logpb.ReplicationItem{Event: logpb.FromEvent(e)})
	}
	if !have.Covers(want) {
		items = append(items, lost(want))
	}
	return items
}

// remainingEvents returns what is left of lost events: joins and leaves that some region still knows.
func (rs *testRegions) remainingEvents(conv event.Conv) []*event.Event {
	var told []*event.Event
	for _, e := range rs.lost[conv] {
		left := *e
		left.Members = slices.DeleteFunc(slices.Clone(e.Members), func(m event.Member) bool {
			return !slices.ContainsFunc(rs.sites, func(s *testRegion) bool {
				membership, err := s.membership(conv, m.User)
				require.NoError(rs.t, err)
				role, err := s.role(conv, m.User)
				require.NoError(rs.t, err)
				return e.Kind != event.KindRole && membership != nil && membershipPlace(membership) == e.Place() || role != nil && rolePlace(role) == e.Place()
			})
		})
		if e.IsRoomChange() && e.Kind != event.KindRole && !slices.ContainsFunc(rs.sites, func(s *testRegion) bool {
			c, err := s.conversation(conv)
			require.NoError(rs.t, err)
			pins, err := s.allPins(conv)
			require.NoError(rs.t, err)
			isSetBy := func(x *logpb.RoomSetting) bool {
				// The first snapshot has the setting of a room's second event. It counts once the room has had a member.
				isOfOrigin := x.GetOrigin() == e.Origin || x.GetOrigin() == "" // version 5 leaves it empty
				isInitial := x.GetTs() == 0 && isOfOrigin && e.Seq == 2 && x.GetText() == e.Text
				return settingPlace(x) == e.Place() || isInitial && len(c.replicas) > 0
			}
			if c != nil && slices.ContainsFunc(c.settings.GetLatest(), isSetBy) {
				return true
			}
			return c != nil && (c.namedAt == e.Place() || topicPlace(c.topic) == e.Place()) || slices.ContainsFunc(pins, func(p *logpb.Pin) bool { return pinPlace(p) == e.Place() })
		}) {
			continue
		}
		told = append(told, &left)
	}
	return told
}
