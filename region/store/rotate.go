package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/cockroachdb/cockroach-go/v2/crdb"
	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/keyring"
)

// A rotation keeps no position: each row names its key, so another leader skips what is done. It rewrites a row only
// while it holds the row's lock, so it can't bring back what a deletion, an erasure or retention has removed. It skips
// rows that others have locked, so it can't deadlock with a writer; the next pass gets them.

const (
	// scanRows is how many rows are examined at a time.
	scanRows = 2000
	// rewriteRows and rewriteBytes bound one transaction, and so the time for which a writer may have to wait.
	rewriteRows, rewriteBytes = 500, 1 << 20
	// rotationRest is the pause after a step, as a multiple of the step's duration, so that a rotation yields to a busy
	// database.
	rotationRest = 2
)

// sealedTable is a table with encrypted content. Its statement scan_NAME returns, for the rows after a primary key:
// their primary key, the start of their ciphertext (empty for plaintext, NULL without content), and their size. Its
// statement lock_NAME locks and returns the rows between two primary keys.
type sealedTable struct {
	name  string
	start []any // below every primary key
	// read decrypts a locked row into r, if it needs rewriting. It returns only database errors.
	read func(r *rewrite, row pgx.CollectableRow) error
}

// sealedTables begins with the records, which checkEncryption depends on.
var sealedTables = []sealedTable{
	{"records", []any{-1, []byte{}}, (*rewrite).readRecord},
	{"conversations", []any{event.Conv{}}, (*rewrite).readConversation},
	{"events", []any{event.Conv{}, -1, 0, ""}, (*rewrite).readEvent},
}

// scannedRow is a row with content.
type scannedRow struct {
	at   []any // its primary key
	key  keyring.ID
	size int
}

// rotate is the keyring.Pass of the region's partitions. A row that can't be read stays as it is, and is reported
// once the others are done.
func (s *Store) rotate(ctx context.Context, primary keyring.ID, report func(keyring.Counts)) error {
	counts := keyring.Counts{}
	err := s.scanTables(ctx, func(_ sealedTable, page []scannedRow) error {
		for _, row := range page {
			counts[row.key]++
		}
		return nil
	})
	if err != nil {
		return err
	}
	report(counts)

	lost := s.cfg.Keyring.Lost()
	needsRewrite := func(key keyring.ID) bool { return key != primary && !slices.Contains(lost, key) }
	if !slices.ContainsFunc(slices.Collect(maps.Keys(counts)), needsRewrite) {
		return nil
	}

	var unreadable error
	err = s.scanTables(ctx, func(table sealedTable, page []scannedRow) error {
		for run, rest := nextRun(page, needsRewrite); len(run) > 0; run, rest = nextRun(rest, needsRewrite) {
			r := &rewrite{s: s, primary: primary, isNeeded: needsRewrite}
			if err := r.run(ctx, table, run[0].at, run[len(run)-1].at); err != nil {
				return err
			}

			for key, n := range r.done {
				counts[key] = max(0, counts[key]-n)
				counts[primary] = counts[primary] + n
			}
			unreadable = cmp.Or(unreadable, r.unreadable)
			report(counts)
		}
		return nil
	})
	return cmp.Or(err, unreadable)
}

// nextRun returns the rows for one transaction, from the first that needs rewriting, and the rows after them.
func nextRun(page []scannedRow, needsRewrite func(keyring.ID) bool) (run, rest []scannedRow) {
	first := slices.IndexFunc(page, func(row scannedRow) bool { return needsRewrite(row.key) })
	if first < 0 {
		return nil, nil
	}

	page = page[first:]
	n := 0
	for i, size := 0, 0; i < min(len(page), rewriteRows) && size < rewriteBytes; i++ {
		size += page[i].size
		if needsRewrite(page[i].key) {
			n = i + 1
		}
	}
	return page[:n], page[n:]
}

// scanTables calls visit with each page of the rows that have content.
func (s *Store) scanTables(ctx context.Context, visit func(sealedTable, []scannedRow) error) error {
	for _, table := range sealedTables {
		for after, more := table.start, true; more; {
			began := time.Now()
			values, err := queryPage(ctx, s, "scan_"+table.name, pgx.CollectableRow.Values,
				slices.Concat(after, []any{scanRows})...)
			if err != nil {
				return err
			}

			var page []scannedRow
			for _, v := range values {
				after = v[:len(after)]
				if prefix, isSet := v[len(after)].([]byte); isSet {
					size, _ := v[len(after)+1].(int64)
					page = append(page, scannedRow{at: after, key: keyring.KeyOf(prefix), size: int(size)})
				}
			}

			if err := pauseSince(ctx, began); err != nil {
				return err
			}
			if err := visit(table, page); err != nil {
				return err
			}
			more = len(values) == scanRows
		}
	}

	return nil
}

// pauseSince paces the rotation after a step.
func pauseSince(ctx context.Context, began time.Time) error {
	retry.Sleep(ctx, rotationRest*time.Since(began))
	return ctx.Err()
}

// rewrite is a transaction that encrypts a range of rows with the primary key.
type rewrite struct {
	s        *Store
	primary  keyring.ID
	isNeeded func(keyring.ID) bool

	changes    map[int]*changes // by the shard of their records
	done       keyring.Counts   // rows by their former key
	unreadable error            // of the first row that is damaged or can't be decrypted
}

func (r *rewrite) run(ctx context.Context, table sealedTable, first, last []any) error {
	began := time.Now()
	err := r.s.query(ctx, func(ctx context.Context, queries map[string]string) error {
		return crdb.ExecuteCtx(ctx, func(ctx context.Context, _ ...any) error {
			// Start afresh, because a transaction may run again.
			r.changes = map[int]*changes{}
			r.done = keyring.Counts{}
			r.unreadable = nil

			return r.s.inTransaction(ctx, func(tx pgx.Tx) error {
				b := r.s.newBatch(ctx, queries)
				b.Queue(queries["custom_plans"])
				if err := tx.SendBatch(ctx, b).Close(); err != nil {
					return err
				}

				args := slices.Concat([]any{r.s.cfg.Region}, first, last, []any{scanRows})
				rows, err := tx.Query(ctx, queries["lock_"+table.name], args...)
				if err != nil {
					return err
				}
				defer rows.Close()

				for rows.Next() && err == nil {
					err = table.read(r, rows)
				}
				if err = errors.Join(err, rows.Err()); err != nil {
					return err
				}
				return r.write(ctx, tx, queries)
			})
		})
	})
	if err != nil {
		return fmt.Errorf("rewrite %s: %w", table.name, err)
	}

	return pauseSince(ctx, began)
}

// write uses the writer's statements. They insert nothing, because the rows are locked.
func (r *rewrite) write(ctx context.Context, tx pgx.Tx, queries map[string]string) error {
	b := &pgx.Batch{}
	for shard, c := range r.changes {
		if err := r.s.encryptWith(r.primary, c); err != nil {
			return err
		}
		c.queue(b, queries, shard)
		c.records.queueUpsert(b, queries, c.region, shard)
	}
	return tx.SendBatch(ctx, b).Close()
}

// accept returns the changes to add a row to, or nil if it needs no rewriting or decrypt fails.
func (r *rewrite) accept(shard int, key keyring.ID, decrypt func() error) *changes {
	if !r.isNeeded(key) {
		return nil
	}
	if !r.s.cfg.Keyring.Keys().Has(key) { // even if the key was just declared lost: its rows must not be emptied
		r.unreadable = cmp.Or[error](r.unreadable, &keyring.MissingKeyError{ID: key})
		return nil
	}
	if err := decrypt(); err != nil {
		r.unreadable = cmp.Or(r.unreadable, err)
		return nil
	}

	r.done[key]++
	if r.changes[shard] == nil {
		r.changes[shard] = newChanges(r.s.cfg.Region)
	}
	return r.changes[shard]
}

func (r *rewrite) readEvent(row pgx.CollectableRow) error {
	e, err := scanEvent(row)
	if err != nil || (e.sealed == nil && e.damage == nil && e.IsBare()) {
		return err
	}

	c := r.accept(0, keyring.KeyOf(e.sealed), func() error {
		if e.damage != nil { // rewriting the row would drop what can't be read
			return fmt.Errorf("event %s of conversation %s: %w", e.ID(), e.Conv, e.damage)
		}
		return r.s.decryptEvent(e.Event, e.sealed)
	})
	if c != nil {
		c.events[eventID{e.Conv, e.ID()}] = e.Event
	}
	return nil
}

func (r *rewrite) readConversation(row pgx.CollectableRow) error {
	conv, err := scanConversation(row)
	if err != nil || (conv.sealed == nil && conv.name == "") {
		return err
	}
	if c := r.accept(0, keyring.KeyOf(conv.sealed), func() error { return r.s.decryptName(&conv) }); c != nil {
		c.convs[conv.id] = conversationName{kind: conv.kind, name: conv.name, zone: conv.zone}
	}
	return nil
}

func (r *rewrite) readRecord(row pgx.CollectableRow) error {
	var (
		record  storedRecord
		shard   int
		expires int64
	)
	if err := row.Scan(&shard, &record.key, &record.item, &expires); err != nil {
		return err
	}

	c := r.accept(shard, keyring.KeyOf(record.item), func() (err error) {
		record.item, err = r.s.decryptRecord(record)
		return err
	})
	if c != nil {
		c.records.add(record.key, record.item, expires)
	}
	return nil
}
