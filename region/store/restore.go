package store

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// A log that was recovered from a backup or from one voter may lack data that the database has. The writer copies
// that data back into the log, as a link does with the data of another region. This may be interrupted and start
// again, because the log skips what it has. What can't be restored is set aside: see unrestored.go.

const (
	// restoreRows is how many users, conversations or events are read at a time. restoreItems is how many members or
	// marks one entry has at most.
	restoreRows, restoreItems = 500, 1_000
	// restoreBytes is the approximate size of one entry.
	restoreBytes = 256 << 10
)

// IsRestoring implements history.Database. The writer moves the position to the new log only after the restore.
func (s *Store) IsRestoring(ctx context.Context, b *logpb.Bootstrap) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	at, err := s.position(ctx, int(b.GetShard()))
	return at.origin != "" && at.origin != b.GetOrigin(), err
}

// restoreLog writes the users, conversations, events and records of the shard that only the database has into the log,
// whose entries have this version. Nothing is written to the database meanwhile.
func (w *writer) restoreLog(ctx context.Context, version uint32) error {
	defer w.beginTask("restoring the commit log from the database")()
	w.log.Info("the commit log was bootstrapped again: restoring missing events from the database")

	early, late := state.CopyPrefixes(version)
	if err := w.restoreRecords(ctx, logpb.RestoreStep_EARLY_RECORDS, early...); err != nil {
		return err
	}
	if err := w.confirmRecords(ctx); err != nil {
		return err
	}

	if err := w.restoreUsers(ctx); err != nil {
		return err
	}
	events, err := w.restoreConversations(ctx)
	if err != nil {
		return err
	}
	if err := w.restoreRecords(ctx, logpb.RestoreStep_LATE_RECORDS, late...); err != nil {
		return err
	}

	unrestored, _ := w.unrestored.describe()
	w.log.Info("restored the commit log from the database", "events", events, "unrestored", unrestored)
	return nil
}

// restoreConversations restores the shard's conversations. It returns the number of events written.
func (w *writer) restoreConversations(ctx context.Context) (events int, err error) {
	for after := (event.Conv{}); ; {
		all, err := queryPage(ctx, w.s, "restore_conversations", scanConversation, after, restoreRows)
		if err != nil || len(all) == 0 {
			return events, err
		}

		after = all[len(all)-1].id
		all = slices.DeleteFunc(all, func(c storedConversation) bool {
			return c.id.Shard(len(w.region.Shards())) != w.number
		})
		heads, err := w.heads(ctx, all)
		if err != nil {
			return events, err
		}

		for _, c := range all {
			n, err := w.restoreConversation(ctx, c, heads[c.id])
			if err := w.recordOutcome(ctx, subject{kindConversation, string(c.id[:])}, err); err != nil {
				return events, err
			}
			events += n
		}
	}
}

// restoreAgain restores a conversation that was set aside, if the database still has it, and then its late records.
func (w *writer) restoreAgain(ctx context.Context, conv event.Conv) error {
	found, err := queryPage(ctx, w.s, "restore_conversation", scanConversation, conv)
	if err != nil || len(found) == 0 {
		return err
	}
	heads, err := w.heads(ctx, found)
	if err != nil {
		return err
	}

	if _, err := w.restoreConversation(ctx, found[0], heads[conv]); err != nil {
		return err
	}
	return w.restoreRecords(ctx, logpb.RestoreStep_LATE_RECORDS, state.ConversationCopyPrefixes(conv)...)
}

// queryPage runs a query whose first argument is the region, and collects its rows.
func queryPage[T any](
	ctx context.Context, s *Store, query string, scan pgx.RowToFunc[T], args ...any,
) (all []T, err error) {
	err = s.read(ctx, func(b *pgx.Batch, queries map[string]string) {
		if isPaged(queries[query]) && queries["region_type"] == postgres.region {
			b.Queue(queries["custom_plans"])
		}
		b.Queue(queries[query], append([]any{s.cfg.Region}, args...)...).Query(func(rows pgx.Rows) (err error) {
			all, err = pgx.CollectRows(rows, scan)
			return err
		})
	})
	return all, err
}

// isPaged reports whether a query returns only the first rows of a range, so that it must not sort the range.
func isPaged(query string) bool { return strings.Contains(query, "LIMIT") }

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
			if err := w.recordOutcome(ctx, subject{kindUser, name}, w.restoreUser(ctx, name)); err != nil {
				return err
			}
		}
	}
}

func (w *writer) restoreUser(ctx context.Context, name string) error {
	home, err := w.shard.Home(ctx, name)
	if err == nil && home == "" {
		err = w.region.Homes.RegisterLocally(ctx, name)
	}
	if errors.Is(err, shard.ErrNameReserved) || errors.As(err, new(*coded.Error)) {
		return badDataError{err}
	}
	return err
}

// storedConversation is a conversation in the database.
type storedConversation struct {
	id         event.Conv
	kind, name string
	zone       *logpb.Zone // nil unless the room is pinned
	sealed     []byte      // the name, if it is encrypted
}

// snapshot returns a snapshot without members and events.
func (c storedConversation) snapshot() *logpb.ConversationSnapshot {
	return &logpb.ConversationSnapshot{Conv: c.id[:], Kind: c.kind, Name: c.name, Zone: c.zone}
}

func scanConversation(row pgx.CollectableRow) (c storedConversation, err error) {
	var zone, regions string
	err = row.Scan(&c.id, &c.kind, &c.name, &zone, &regions, &c.sealed)
	if zone != "" {
		c.zone = &logpb.Zone{Name: zone, Regions: strings.Split(regions, ",")}
	}
	return c, err
}

// heads returns the cursors up to which the database has the events of conversations. Each transaction finds one more
// origin of every conversation, and reads only that origin's last event.
func (w *writer) heads(ctx context.Context, all []storedConversation) (map[event.Conv]event.Cursor, error) {
	const aboveAllOrigins = "\x7f" // they are printable ASCII
	last := make(map[event.Conv]event.Pos, len(all))
	for _, c := range all {
		last[c.id] = event.Pos{Origin: aboveAllOrigins}
	}

	heads := make(map[event.Conv]event.Cursor, len(all))
	for len(last) > 0 {
		var found map[event.Conv]event.Pos
		err := w.s.runBatch(ctx, func(b *pgx.Batch, queries map[string]string) {
			found = map[event.Conv]event.Pos{} // a transaction may run again
			b.Queue(queries["custom_plans"])
			for conv, head := range last {
				b.Queue(queries["restore_heads"], w.s.cfg.Region, conv, head.Origin).Query(func(rows pgx.Rows) error {
					var next event.Pos
					_, err := pgx.ForEachRow(rows, []any{&next.Origin, &next.Seq}, func() error {
						found[conv] = next
						return nil
					})
					return err
				})
			}
		})
		if err != nil {
			return nil, err
		}

		for conv, head := range found {
			heads[conv] = heads[conv].With(head.Origin, head.Seq)
		}
		last = found
	}
	return heads, nil
}

// restoreConversation copies a conversation into the log. It returns the number of events written. After bad data, it
// has still restored what it could.
func (w *writer) restoreConversation(ctx context.Context, c storedConversation, heads event.Cursor) (int, error) {
	own, err := w.shard.ConversationSnapshot(ctx, c.id)
	if err == nil && own == nil {
		own, err = w.createConversation(ctx, c)
	}
	if err != nil || own.GetSettings().IsDeleted() {
		return 0, err
	}

	if c.kind == event.ConvDM { // even if the log has it: a user may have opened it since the early records
		if err := w.restoreRecords(ctx, logpb.RestoreStep_EARLY_RECORDS, state.DirectCopiesPrefix(c.id)); err != nil {
			return 0, err
		}
	}

	events := 0
	var bad error
	if !logpb.ToCursor(own.GetHeads()).Covers(heads) || len(own.GetGaps()) > 0 {
		if err := w.restoreLeaves(ctx, c.id, own, heads); err != nil {
			return 0, err
		}
		events, bad = w.restoreEvents(ctx, c.id, own, heads)
		if bad != nil && !isBadData(bad) {
			return events, bad
		}
	}

	isMember := func(m *logpb.Membership) bool { return !m.GetLeft() }
	isEmpty := !slices.ContainsFunc(own.GetMemberships(), isMember)
	if events > 0 || len(own.GetBans()) > 0 || isEmpty { // an interrupted attempt may have restored the events
		done := &logpb.ReplicationItem{Snapshot: c.snapshot()}
		if err := w.appendToLog(ctx, logpb.RestoreStep_CONVERSATION_DONE, done); err != nil {
			return events, err
		}
	}

	if err := w.restoreExpiries(ctx, c.id, own); err != nil {
		return events, err
	}

	err = w.restoreReturn(ctx, c.id, heads)
	if err != nil && !isBadData(err) {
		return events, err
	}
	return events, cmp.Or(w.restoreMarks(ctx, c, own), bad, err)
}

// createConversation creates a conversation that the log lacks, with the members in the database, and returns the log's
// snapshot of it. Its events, which follow, have the exact memberships.
func (w *writer) createConversation(ctx context.Context, c storedConversation) (*logpb.ConversationSnapshot, error) {
	if err := w.s.decryptName(&c); err != nil {
		return nil, badDataError{err}
	}

	members, err := queryPage(ctx, w.s, "restore_members", func(row pgx.CollectableRow) (m event.Member, err error) {
		return m, row.Scan(&m.User, &m.Home, &m.Role)
	}, c.id)
	if err != nil {
		return nil, err
	}

	for more := true; more; more = len(members) > 0 {
		n := min(len(members), restoreItems)
		snapshot := c.snapshot()
		for _, m := range logpb.FromMembers(members[:n]) {
			snapshot.Memberships = append(snapshot.Memberships, &logpb.Membership{Member: m})
		}
		item := &logpb.ReplicationItem{Snapshot: snapshot}
		if err := w.appendToLog(ctx, logpb.RestoreStep_CONVERSATION, item); err != nil {
			return nil, err
		}
		members = members[n:]
	}

	own, err := w.shard.ConversationSnapshot(ctx, c.id)
	if err == nil && own == nil {
		return nil, badDataError{errors.New("the commit log has not accepted it")}
	}
	return own, err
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
			marks = append(marks, &logpb.ReadMark{
				User: m.user,
				Upto: []*logpb.Pos{{Origin: m.at.Origin, Seq: m.at.Seq}},
			})
		}
	}

	for some := range slices.Chunk(marks, restoreItems) {
		item := &logpb.ReplicationItem{Snapshot: c.snapshot()}
		item.Snapshot.ReadMarks = some
		if err := w.appendToLog(ctx, logpb.RestoreStep_CONVERSATION, item); err != nil {
			return err
		}
	}
	return nil
}

// appendToLog writes items from the database into the log. If the log refuses them, the error is a badDataError.
func (w *writer) appendToLog(ctx context.Context, step logpb.RestoreStep, items ...*logpb.ReplicationItem) error {
	r, err := w.shard.Replicate(ctx, &logpb.ReplicationBatch{Database: true, RestoreStep: step, Items: items})
	if err == nil && r.Refusal != nil {
		return badDataError{r.Refusal}
	}
	return err
}
