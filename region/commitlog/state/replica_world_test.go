package state

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// testRegions has several regions, each a State with its entries, which replicate each other's rows like links.
type testRegions struct {
	t     tester
	sites []*testRegion
	rooms []event.Conv                  // those that random steps use
	said  map[event.Conv][]*event.Event // all events that any region has accepted, in their original form
	lost  map[event.Conv][]*event.Event // those events in said that no region has any more
	reads map[event.Conv]reads          // the valid read marks
	pause func() (goes bool)            // runs between the steps of a reconciliation; false interrupts it

	losesLogs bool // random steps include the loss of a log
}

func goOn() bool { return true }

// tester is a *testing.T or a *rapid.T.
type tester interface {
	require.TestingT
	Helper()
	Logf(format string, args ...any)
}

// testRegion is one region in a test.
type testRegion struct {
	*State
	w       *testRegions
	region  string
	origin  string
	clock   int64
	ahead   int64 // error of its clock
	version uint32
	// keptHashes means that it has applied entries of a version whose deletions keep the hash of the content.
	keptHashes bool
	fs         *vfs.MemFS
	log        [][]byte // its entries; the first has index 1
	live       []*Row   // its rows as returned by Apply
	saved      int      // number of checkpoints
	copies     []backup
	founded    int
	parted     map[event.Conv]bool // conversations whose replica was dropped here

	untold map[event.Conv][]string // users whose leaves came while there was no replica, and so have no rows
}

func newTestRegions(t tester, regions ...string) *testRegions {
	return newTestRegionsAt(t, Version, regions...)
}

// newTestRegionsAt returns regions whose logs begin with an entry version.
func newTestRegionsAt(t tester, version uint32, regions ...string) *testRegions {
	rs := &testRegions{t: t, rooms: rooms, said: make(map[event.Conv][]*event.Event), lost: make(map[event.Conv][]*event.Event), reads: make(map[event.Conv]reads), pause: goOn}
	for _, region := range regions {
		s := &testRegion{w: rs, region: region, origin: region + ".1", founded: 1, clock: 1_000, version: version, fs: vfs.NewCrashableMem(), parted: make(map[event.Conv]bool)}
		s.open("state")
		s.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: s.origin, Shards: 1}})
		rs.sites = append(rs.sites, s)
	}
	for _, s := range rs.sites {
		for _, from := range rs.sites {
			if s != from {
				s.compare(from) // sets the initial position
			}
		}
	}
	return rs
}

func (rs *testRegions) close() {
	for _, s := range rs.sites {
		require.NoError(rs.t, s.Close())
	}
}

// at returns a region by name.
func (rs *testRegions) at(region string) *testRegion {
	i := slices.IndexFunc(rs.sites, func(s *testRegion) bool { return s.region == region })
	return rs.sites[i]
}

func (s *testRegion) open(dir string) {
	var err error
	s.State, err = Open(engine.Config{Dir: dir, Region: s.region, FS: s.fs, Logger: slog.New(slog.NewTextHandler(io.Discard, nil))})
	require.NoError(s.w.t, err)
}

// entries returns the decoded entries from an index on.
func (s *testRegion) entries(from int) []Entry {
	entries := make([]Entry, 0, len(s.log)-from+1)
	for i, data := range s.log[from-1:] {
		e := &logpb.Entry{}
		require.NoError(s.w.t, e.UnmarshalVT(data))
		entries = append(entries, Entry{Index: uint64(from + i), Decoded: e})
	}
	return entries
}

// apply adds an entry to the region's log and applies it.
func (s *testRegion) apply(e *logpb.Entry) []Result {
	s.w.t.Helper()
	e.Version, e.Now = s.version, s.clock+s.ahead
	s.keptHashes = s.keptHashes || s.version < versionForgottenHashes
	data, err := e.MarshalVT()
	require.NoError(s.w.t, err)
	s.log = append(s.log, data)
	s.recordUntold(e.GetReplicated())
	results, rows, err := s.Apply(s.entries(len(s.log)))
	require.NoError(s.w.t, err)
	s.live = append(s.live, rows...)
	for i, r := range s.live[len(s.live)-len(rows):] {
		require.Equal(s.w.t, uint64(len(s.live)-len(rows)+i+1), r.N, "rows are dense")
	}
	if e.GetReplicated() != nil {
		s.checkNothingPinnedIn(data)
		s.recordUnrequested(rows)
	}
	return results[0]
}

// recordUnrequested records the leaves, roles and undos that the region has written besides the results of commands.
func (s *testRegion) recordUnrequested(rows []*Row) {
	for _, r := range rows {
		e := r.Event()
		if e == nil || e.Origin != s.origin || e.Kind != event.KindLeave && e.Kind != event.KindRole && !isUndo(e) {
			continue
		}
		isSame := func(other *event.Event) bool { return other.ID() == e.ID() }
		if !slices.ContainsFunc(slices.Concat(s.w.said[e.Conv], s.w.lost[e.Conv]), isSame) {
			s.w.t.Logf("%s at %d: by itself, %s in %x: %s %q", s.region, s.clock, e.From, e.Conv[:2], e.Kind, e.Text)
			s.w.said[e.Conv] = append(s.w.said[e.Conv], e)
		}
	}
}

// append writes commands, and records accepted events.
func (s *testRegion) append(commands ...*logpb.Command) []Result {
	s.w.t.Helper()
	rows := len(s.live)
	results := s.apply(&logpb.Entry{Commands: commands})
	for _, r := range s.live[rows:] {
		if r.Event() == nil || !r.Event().IsRoomChange() {
			continue
		}
		is := func(e *event.Event) bool { return e.ID() == r.Event().ID() }
		if !slices.ContainsFunc(slices.Concat(s.w.said[r.Event().Conv], s.w.lost[r.Event().Conv]), is) { // not a backfilled event
			s.w.t.Logf("%s at %d: %s in %x: %s %q", s.region, s.clock, r.Event().From, r.Event().Conv[:2], r.Event().Kind, r.Event().Text)
			s.w.said[r.Event().Conv] = append(s.w.said[r.Event().Conv], r.Event())
		}
	}
	require.Len(s.w.t, results, len(commands))
	for i, r := range results {
		if r.Refusal == nil {
			s.w.t.Logf("%s at %d: %s -> %s %v", s.region, s.clock, describeCommand(commands[i]), r.ID, r.Stamp)
		}
		change := cmp.Or(commands[i].GetChangeRoom(), commands[i].GetConfigureRoom(), commands[i].GetAdministerRoom())
		if r.Refusal != nil || r.Dup || r.ID.IsZero() || change != nil {
			continue
		}
		if s.version >= 3 {
			require.LessOrEqual(s.w.t, r.Stamp.TS, s.clock+s.ahead+clockLeadIn(r.Stamp.Epoch)+1, "it is dated by the clock here, whatever clocks were wrong")
		}
		var e *event.Event
		if x := commands[i].GetPostEvent(); x != nil {
			var err error
			e, err = x.Event()
			require.NoError(s.w.t, err)
			e.Origin, e.Seq, e.Stamp = r.ID.Origin, r.ID.Seq, r.Stamp
			own, err := s.Event(e.Conv, r.ID)
			require.NoError(s.w.t, err)
			e.Thread = own.Thread
		} else {
			change := cmp.Or(commands[i].GetCreateConversation(), commands[i].GetCreatePinnedRoom(),
				commands[i].GetAddMembers(), commands[i].GetRemoveMembers())
			conv := event.Conv(slices.Concat( // one of them is set
				change.GetConv(), commands[i].GetInvitation().GetInvitation().GetConv(), commands[i].GetJoins().GetConv(),
				commands[i].GetJoinDefaultRoom().GetConv(),
			))
			e = s.live[slices.IndexFunc(s.live, func(row *Row) bool {
				return row.Event() != nil && row.Event().Conv == conv && row.Event().ID() == r.ID
			})].Event()
		}
		for _, known := range slices.Concat(s.w.said[e.Conv], s.w.lost[e.Conv]) {
			require.NotEqual(s.w.t, known.ID(), e.ID(), "a number is given twice")
		}
		s.w.said[e.Conv] = append(s.w.said[e.Conv], e)
		if i == len(commands)-1 {
			newest, _, err := s.Page(e.Conv, Query{Limit: 2})
			require.NoError(s.w.t, err)
			if last := newest[len(newest)-1]; !last.IsRoomChange() { // it shows who owns the room after a leave
				newest = newest[len(newest)-1:]
			}
			require.Equal(s.w.t, r.ID, newest[0].ID(), "it comes after all that was known here")
		}
	}
	s.recordUnrequested(s.live[rows:])
	return results
}

// describeCommand describes a command.
func describeCommand(cmd *logpb.Command) string {
	if x := cmd.GetPostEvent(); x != nil {
		return fmt.Sprintf("%s says in %x: %s %s %s/%d", x.GetFrom(), x.GetConv()[:2], x.GetKind(), x.GetKey(), x.GetRefOrigin(), x.GetRefSeq())
	}
	m := cmp.Or(cmd.GetCreateConversation(), cmd.GetAddMembers(), cmd.GetRemoveMembers())
	if m == nil {
		return "a draft that makes no event"
	}
	what := map[*logpb.ConversationChange]string{cmd.GetCreateConversation(): "creates", cmd.GetAddMembers(): "adds to", cmd.GetRemoveMembers(): "removes from"}[m]
	names := ""
	for _, member := range m.GetMembers() {
		names += " " + member.GetUser()
	}
	return fmt.Sprintf("%s %s %x:%s", m.GetBy(), what, m.GetConv()[:2], names)
}

// reopen closes the state and opens it again.
func (s *testRegion) reopen() {
	require.NoError(s.w.t, s.Close())
	s.open("state")
}

// crash discards what was not on disk, and applies the log again.
func (s *testRegion) crash() {
	fs := s.fs.CrashClone(vfs.CrashCloneCfg{})
	require.NoError(s.w.t, s.Close())
	s.fs = fs
	s.open("state")
	s.replay()
}

// restore replaces the state with a copy of itself.
func (s *testRegion) restore() {
	s.saved++
	dir := fmt.Sprint("copy-", s.saved)
	require.NoError(s.w.t, s.Checkpoint(dir))
	require.NoError(s.w.t, s.Close())
	require.NoError(s.w.t, s.fs.RemoveAll("state"))
	require.NoError(s.w.t, s.fs.Rename(dir, "state"))
	s.open("state")
	s.replay()
}

// replay applies the whole log; the state skips applied entries.
func (s *testRegion) replay() {
	_, _, err := s.Apply(s.entries(1))
	require.NoError(s.w.t, err)
}

// pull replicates at most limit rows from another region's log. Without a position it reconciles the two. It reports
// whether there was anything to do.
func (s *testRegion) pull(from *testRegion, limit int, live bool) bool {
	s.w.t.Helper()
	p, err := s.LinkPosition(from.region)
	require.NoError(s.w.t, err)
	if !SameLog(p.GetOrigin(), from.origin) {
		s.compare(from)
		return true
	}
	after := p.GetRow()
	rows, there := from.read(after, limit, live)
	if !there {
		s.compareAs(from, Alias(from.origin, time.Unix(60*int64(len(s.log)), 0)))
		return true
	}
	if len(rows) == 0 {
		return false
	}
	batch := &logpb.ReplicationBatch{Origin: p.GetOrigin(), After: after, Upto: rows[len(rows)-1].N}
	for _, r := range rows {
		if !r.IsFor(s.region) {
			continue
		}
		switch c := r.Change.(type) {
		case *ReadMarksRaised:
			for _, m := range c.Marks {
				batch.Items = append(batch.Items, &logpb.ReplicationItem{ReadMark: m, Destinations: r.Destinations})
			}
		case *RecordChanged:
			batch.Items = append(batch.Items, RecordItem(c.Record))
		case *ReconciliationRequested:
			batch.Items = append(batch.Items, &logpb.ReplicationItem{Reconcile: true})
		case *SnapshotSent:
			batch.Items = append(batch.Items, &logpb.ReplicationItem{Snapshot: c.Snapshot})
		case *EventAdded, *EventReplaced:
			e := logpb.FromEvent(s.w.whole(r.Event()))
			batch.Items = append(batch.Items, &logpb.ReplicationItem{Event: e, Destinations: r.Destinations})
		}
	}
	s.w.t.Logf("%s takes rows %d to %d of %s", s.region, after+1, batch.GetUpto(), from.region)
	s.take(from, batch)
	return true
}

// read returns rows like a feed: the latest as they were written, and others in their current form. It returns false
// if rows were removed.
func (s *testRegion) read(after uint64, limit int, live bool) (rows []*Row, there bool) {
	if live {
		return s.live[after:min(int(after)+limit, len(s.live))], true
	}
	rows, err := s.Rows(after, limit)
	if errors.Is(err, ErrCompacted) {
		return nil, false
	}
	require.NoError(s.w.t, err)
	return rows, true
}

// infoOf returns the conversation whose members a row changes, and what it says about them. For other rows both are
// empty.
func infoOf(r *Row) (event.Conv, *ConversationInfo) {
	switch c := r.Change.(type) {
	case *EventAdded:
		if c.Info != nil {
			return c.Event.Conv, c.Info
		}
	case *MembersChanged:
		return c.Conv(), c.Info
	}
	return event.Conv{}, &ConversationInfo{}
}

// take writes a replication batch, preceded by events that turn out to be missing.
func (s *testRegion) take(from *testRegion, batch *logpb.ReplicationBatch) {
	s.w.t.Helper()
	for range 50 {
		r := s.apply(&logpb.Entry{Replicated: batch})[0]
		if r.Refusal == nil {
			return
		}
		require.Equal(s.w.t, coded.MissingEvents, r.Refusal.Code, r.Refusal.Message)
		m, _ := errors.AsType[*Missing](r.Refusal)
		s.w.t.Logf("%s lacks %s to %s of %s (unknown: %v)", s.region, m.Have, m.Want, m.Conv, m.UnknownConversation)
		var before []*logpb.ReplicationItem
		if m.UnknownConversation {
			snapshot, err := from.ConversationSnapshot(m.Conv)
			require.NoError(s.w.t, err)
			before = append(before, &logpb.ReplicationItem{Snapshot: snapshot})
		} else {
			before = s.missing(from, m.Conv, m.Have, m.Want)
		}
		if len(s.log)%2 == 0 {
			batch.Items = append(before, batch.Items...)
			continue
		}
		r = s.apply(&logpb.Entry{Replicated: &logpb.ReplicationBatch{Origin: batch.GetOrigin(), After: batch.GetAfter(), Upto: batch.GetAfter(), Items: before}})[0]
		require.Nil(s.w.t, r.Refusal, "%v", before)
	}
	require.Fail(s.w.t, "something is still missing after 50 attempts", "%s from %s: %v", s.region, from.region, batch)
}

// between returns the events between two cursors. It reads those below the history start through the history region,
// unless that was asked already.
func (s *testRegion) between(conv event.Conv, after, upto event.Cursor, asked ...string) []*event.Event {
	c, err := s.Conversation(conv)
	require.NoError(s.w.t, err)
	if c == nil {
		return nil
	}
	var older []*event.Event
	if below := upto.Min(c.HistoryStart); !after.Covers(below) && !slices.Contains(asked, c.HistoryRegion) {
		older = s.w.at(c.HistoryRegion).between(conv, after, below, append(asked, s.region)...)
	}
	events, more, err := s.Page(conv, Query{Forward: true, After: after, Upto: upto, Limit: 10_000})
	require.NoError(s.w.t, err)
	require.False(s.w.t, more)
	for i, e := range events {
		events[i] = s.w.whole(e)
	}
	return append(older, events...)
}

// whole returns an event with its content from the database.
func (rs *testRegions) whole(e *event.Event) *event.Event {
	if !e.Stored {
		return e
	}
	all := slices.Concat(rs.said[e.Conv], rs.lost[e.Conv])
	i := slices.IndexFunc(all, func(said *event.Event) bool { return said.ID() == e.ID() })
	require.GreaterOrEqual(rs.t, i, 0, "no region has written %s of %x", e.ID(), e.Conv[:2])
	said := all[i]
	whole := *e
	whole.Text, whole.Data, whole.Files, whole.Said, whole.Stored = said.Text, said.Data, said.Files, 0, false
	return &whole
}

// replicateAll runs all links until there is nothing left to replicate.
func (rs *testRegions) replicateAll(live bool) {
	rs.t.Helper()
	for range 100 {
		moved := false
		for _, s := range rs.sites {
			for _, from := range rs.sites {
				if s != from && s.pull(from, 1_000, live) {
					moved = true
				}
			}
			for s.fillOne(1_000) {
				moved = true
			}
		}
		if !moved {
			return
		}
	}
	require.Fail(rs.t, "the links do not come to rest")
}
