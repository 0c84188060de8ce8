package store

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// A log that was recovered from a backup or from one voter may lack data that the database has. The writer copies
// that data back into the log, as a link does with the data of another region. This may be interrupted and start
// again, because the log skips what it has.

const (
	// restoreRows is how many users, conversations or events are read at a time. restoreItems is how many members or marks
	// one entry has at most.
	restoreRows, restoreItems = 500, 1_000
	// restoreBytes is the approximate size of one entry.
	restoreBytes = 256 << 10
)

// restoreLog writes the users, conversations, events and records of the shard that only the database has into the log,
// whose entries have this version. Nothing is written to the database meanwhile.
func (w *writer) restoreLog(ctx context.Context, version uint32) error {
	w.log.Info("the commit log was bootstrapped again: restoring missing events from the database")
	early, late := state.RecordPrefixes(version)
	if err := w.restoreRecords(ctx, early...); err != nil {
		return err
	}
	if err := w.restoreUsers(ctx); err != nil {
		return err
	}
	events := 0
	for after := (event.Conv{}); ; {
		all, err := queryPage(ctx, w.s, "restore_conversations", scanConversation, after, restoreRows)
		if err != nil {
			return err
		}
		if len(all) == 0 {
			break
		}
		after = all[len(all)-1].id
		all = slices.DeleteFunc(all, func(c storedConversation) bool { return c.id.Shard(len(w.region.Shards())) != w.number })
		heads, err := w.heads(ctx, all)
		if err != nil {
			return err
		}
		for _, c := range all {
			if err := w.s.decryptName(&c); err != nil {
				return err
			}
			n, err := w.restoreConversation(ctx, c, heads[c.id])
			if err != nil {
				return err
			}
			events += n
		}
	}
	if err := w.restoreRecords(ctx, late...); err != nil {
		return err
	}
	w.log.Info("restored the commit log from the database", "events", events)
	return nil
}

// queryPage runs a query whose first argument is the region, and collects its rows.
func queryPage[T any](ctx context.Context, s *Store, query string, scan pgx.RowToFunc[T], args ...any) (all []T, err error) {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	err = s.query(ctx, func(ctx context.Context, queries map[string]string) error {
		rows, err := s.pool.Query(ctx, queries[query], append([]any{s.cfg.Region}, args...)...)
		if err == nil {
			all, err = pgx.CollectRows(rows, scan)
		}
		return err
	})
	return all, err
}

// restoreUsers registers the users whose home was this region, if the log no longer knows them.
func (w *writer) restoreUsers(ctx context.Context) error {
	for after := ""; ; {
		names, err := queryPage(ctx, w.s, "restore_users", pgx.RowTo[string], after, restoreRows)
		if err != nil || len(names) == 0 {
			return err
		}
		after = names[len(names)-1]
		for _, name := range names {
			if event.UserShard(name, len(w.region.Shards())) != w.number {
				continue
			}
			home, err := w.shard.Home(ctx, name)
			if err == nil && home == "" {
				err = w.region.Homes.RegisterLocally(ctx, name)
			}
			if err != nil {
				return err
			}
		}
	}
}

// storedConversation is a conversation in the database.
type storedConversation struct {
	id         event.Conv
	kind, name string
	zone       *logpb.Zone // nil unless the room is pinned
	sealed     []byte      // the name, if it is encrypted
}

func scanConversation(row pgx.CollectableRow) (c storedConversation, err error) {
	var zone, regions string
	if err = row.Scan(&c.id, &c.kind, &c.name, &zone, &regions, &c.sealed); zone != "" {
		c.zone = &logpb.Zone{Name: zone, Regions: strings.Split(regions, ",")}
	}
	return c, err
}

// heads returns the cursors up to which the database has the events of conversations.
func (w *writer) heads(ctx context.Context, all []storedConversation) (map[event.Conv]event.Cursor, error) {
	ids := make([]event.Conv, len(all))
	for i, c := range all {
		ids[i] = c.id
	}
	type head struct {
		conv event.Conv
		at   event.Pos
	}
	rows, err := queryPage(ctx, w.s, "restore_heads", func(row pgx.CollectableRow) (h head, err error) {
		return h, row.Scan(&h.conv, &h.at.Origin, &h.at.Seq)
	}, ids)
	heads := make(map[event.Conv]event.Cursor, len(all))
	for _, h := range rows {
		heads[h.conv] = heads[h.conv].With(h.at.Origin, h.at.Seq)
	}
	return heads, err
}

// restoreConversation copies a conversation into the log. It returns the number of events written.
func (w *writer) restoreConversation(ctx context.Context, c storedConversation, heads event.Cursor) (events int, err error) {
	own, err := w.shard.ConversationSnapshot(ctx, c.id)
	if err != nil {
		return 0, err
	}
	if own == nil {
		if err := w.restoreMembers(ctx, c); err != nil {
			return 0, err
		}
	}
	if c.kind == event.ConvDM { // also if the log has it: a user may have opened it since the first records were restored
		if err := w.restoreRecords(ctx, state.DirectRecordsPrefix(c.id)); err != nil {
			return 0, err
		}
	}
	have := logpb.ToCursor(own.GetHeads())
	if !have.Covers(heads) || len(own.GetGaps()) > 0 {
		if events, err = w.restoreEvents(ctx, c.id, own); err != nil {
			return events, err
		}
	}
	return events, w.restoreMarks(ctx, c, own)
}

// restoreMembers creates a conversation that the log lacks, with the members in the database. Its events, which
// follow, have the exact memberships.
func (w *writer) restoreMembers(ctx context.Context, c storedConversation) error {
	members, err := queryPage(ctx, w.s, "restore_members", func(row pgx.CollectableRow) (m event.Member, err error) {
		return m, row.Scan(&m.User, &m.Home, &m.Role)
	}, c.id)
	if err != nil {
		return err
	}
	rankHome := func(m event.Member) int {
		if m.Home == w.s.cfg.Region {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(members, func(a, b event.Member) int { return rankHome(a) - rankHome(b) }) // the log creates a replica only if it has members whose home is here
	for some := range slices.Chunk(members, restoreItems) {
		snapshot := &logpb.ConversationSnapshot{Conv: c.id[:], Kind: c.kind, Name: c.name, Zone: c.zone}
		for _, m := range logpb.FromMembers(some) {
			snapshot.Memberships = append(snapshot.Memberships, &logpb.Membership{Member: m})
		}
		if err := w.appendToLog(ctx, &logpb.ReplicationItem{Snapshot: snapshot}); err != nil {
			return err
		}
	}
	return nil
}

// restoreMarks writes the read marks of members, if those in the log are lower.
func (w *writer) restoreMarks(ctx context.Context, c storedConversation, own *logpb.ConversationSnapshot) error {
	type mark struct {
		user string
		at   event.Pos
	}
	rows, err := queryPage(ctx, w.s, "restore_marks", func(row pgx.CollectableRow) (m mark, err error) {
		return m, row.Scan(&m.user, &m.at.Origin, &m.at.Seq)
	}, c.id)
	if err != nil {
		return err
	}
	known := make(map[string]event.Cursor)
	for _, m := range own.GetReadMarks() {
		known[m.GetUser()] = logpb.ToCursor(m.GetUpto())
	}
	var marks []*logpb.ReadMark
	for _, m := range rows {
		if known[m.user].Get(m.at.Origin) < m.at.Seq {
			marks = append(marks, &logpb.ReadMark{User: m.user, Upto: []*logpb.Pos{{Origin: m.at.Origin, Seq: m.at.Seq}}})
		}
	}
	for some := range slices.Chunk(marks, restoreItems) {
		if err := w.appendToLog(ctx, &logpb.ReplicationItem{Snapshot: &logpb.ConversationSnapshot{Conv: c.id[:], Kind: c.kind, Name: c.name, Zone: c.zone, ReadMarks: some}}); err != nil {
			return err
		}
	}
	return nil
}

// restoreEvents writes the events that the log lacks. own is the log's snapshot of the conversation.
func (w *writer) restoreEvents(ctx context.Context, conv event.Conv, own *logpb.ConversationSnapshot) (events int, err error) {
	heads := logpb.ToCursor(own.GetHeads())
	seen := slices.Clone(heads) // events up to here are in the log, or read from the database already
	for _, g := range own.GetGaps() {
		seen = seen.With(g.GetOrigin(), min(seen.Get(g.GetOrigin()), g.GetAfter()))
	}
	var origins []string
	var after []int64
	for _, p := range seen {
		origins, after = append(origins, p.Origin), append(after, int64(p.Seq)) //nolint:gosec // at most event.MaxSeq
	}
	var last event.Place
	for {
		page, err := queryPage(ctx, w.s, "restore_events", scanEvent, conv, last.Stamp.Packed(), int32(last.Stamp.N), last.Origin, origins, after, restoreRows)
		if err != nil || len(page) == 0 {
			return events, err
		}
		last = page[len(page)-1].Place()
		var items []*logpb.ReplicationItem
		size := 0
		for i, stored := range page {
			e := stored.Event
			if err := w.s.decryptEvent(e, stored.sealed); err != nil {
				return events, err
			}
			if e.Kind == event.KindJoin || e.ChangesRoom() && e.Key == e.ID().String() { // created by a server
				e.Before = slices.Clone(seen)
			}
			if e.Seq > max(heads.Get(e.Origin), seen.Get(e.Origin))+1 {
				items = append(items, &logpb.ReplicationItem{Lost: &logpb.LostEvents{Conv: conv[:], Heads: []*logpb.Pos{{Origin: e.Origin, Seq: e.Seq - 1}}}})
			}
			seen = seen.With(e.Origin, e.Seq)
			items = append(items, &logpb.ReplicationItem{Event: logpb.FromEvent(e)})
			if size += e.Size(); size < restoreBytes && i+1 < len(page) {
				continue
			}
			if err := w.appendToLog(ctx, items...); err != nil {
				return events, err
			}
			items, size = nil, 0
		}
		events += len(page)
	}
}

// storedEvent is an event in the database.
type storedEvent struct {
	*event.Event
	sealed []byte // its content, if that is encrypted
}

func scanEvent(row pgx.CollectableRow) (storedEvent, error) {
	var (
		e            = storedEvent{Event: &event.Event{}}
		ts           int64
		n            int32
		raw, details []byte
		mentions     []byte
		refOrigin    *string
		refSeq       *int64
	)
	err := row.Scan(&e.Conv, &ts, &n, &e.Origin, &e.Seq, &e.From, &e.Key, &e.Kind, &e.Text, &raw, &e.Data,
		&refOrigin, &refSeq, &details, &mentions, &e.sealed)
	if err != nil {
		return e, err
	}
	e.Stamp = logpb.ToStamp(ts, uint32(n)) //nolint:gosec // as it was written
	if raw != nil {
		e.Text = string(raw)
	}
	if refOrigin != nil && refSeq != nil {
		e.Ref = event.ID{Origin: *refOrigin, Seq: uint64(*refSeq)} //nolint:gosec // as it was written
	}
	members, other, err := decodeDetails(details)
	e.Members, e.Files, e.Forwarded = members, other.Files, other.Forwarded
	e.Thread, e.InThread = other.Thread, other.InThread
	if mentions != nil && err == nil {
		err = json.Unmarshal(mentions, &e.Mentions)
	}
	return e, err
}

// appendToLog writes items from the database into the log.
func (w *writer) appendToLog(ctx context.Context, items ...*logpb.ReplicationItem) error {
	r, err := w.shard.Replicate(ctx, &logpb.ReplicationBatch{Database: true, Items: items})
	if err == nil && r.Refusal != nil {
		return r.Refusal
	}
	return err
}
