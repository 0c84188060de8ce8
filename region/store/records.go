package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/keyring"
)

// In this package, a record is a state.DatabaseCopy in the table records. A row of the log only says which record has
// changed: the writer reads its present state. So the table never goes back to an earlier state, even when a recovered
// log is read from its first row, and an erased profile replaces the former one like any other change.

// completeKey is the key of a row in the table that isn't a record. Its item is the origin of the log whose records
// were copied completely, so that later rows keep the table up to date.
var completeKey = []byte{0}

// startRecords makes the table complete. It first merges the table into the log unless wasRestored: an earlier
// version that has recovered the log may have left records out.
func (w *writer) startRecords(ctx context.Context, at position, wasRestored bool) error {
	bootstrap, err := w.shard.Bootstrap(ctx)
	if err != nil {
		return err
	}

	origin := []byte(bootstrap.GetOrigin())
	complete, err := w.readRecords(ctx, completeKey, completeKey)
	if err != nil {
		return err
	}
	if len(complete) > 0 {
		if stored, err := w.s.decryptRecord(complete[0]); err != nil || bytes.Equal(stored, origin) {
			return err
		}
	}

	defer w.beginTask("copying records to the database")()
	if !wasRestored {
		early, late := state.CopyPrefixes(bootstrap.GetInUse())
		if err := w.restoreRecords(ctx, logpb.RestoreStep_LATE_RECORDS, slices.Concat(early, late)...); err != nil {
			return err
		}
	}

	for start, more := []byte(nil), true; more; more = start != nil {
		var records []state.DatabaseCopy
		err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
			records, start, err = l.AllDatabaseCopies(start)
			return err
		})
		if err != nil {
			return err
		}

		c := newChanges(w.s.cfg.Region)
		if c.records, err = newRecordColumns(records); err != nil {
			return err
		}
		if start == nil {
			c.records.add(completeKey, origin, 0)
		}
		if err := w.s.encrypt(c); err != nil {
			return err
		}

		err = w.s.transact(ctx, func(b *pgx.Batch, queries map[string]string) {
			w.queuePosition(b, queries, at, at)
			w.queueRecords(b, queries, c.records)
		})
		if err != nil {
			return err
		}
	}

	return nil
}

// changedRecords returns the records that rows have changed.
func (w *writer) changedRecords(ctx context.Context, rows []*state.Row) (recordColumns, error) {
	sources := make(map[string]struct{})
	for _, row := range rows {
		for _, source := range state.CopySources(row) {
			sources[string(source)] = struct{}{}
		}
	}
	if len(sources) == 0 {
		return recordColumns{}, nil
	}

	var records []state.DatabaseCopy
	err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) error {
		records = nil // a query may run again
		for source := range sources {
			found, err := l.DatabaseCopies([]byte(source))
			if err != nil {
				return err
			}
			records = append(records, found...)
		}
		return nil
	})
	if err != nil {
		return recordColumns{}, err
	}

	return newRecordColumns(records)
}

// recordColumns has records as columns, and the keys of records to delete.
type recordColumns struct {
	keys, items [][]byte
	expires     []int64
	removed     [][]byte
	sealed      [][]byte // the items, if Store.encrypt has encrypted them
}

func newRecordColumns(records []state.DatabaseCopy) (c recordColumns, err error) {
	for _, r := range records {
		if r.Item == nil {
			c.removed = append(c.removed, r.Key)
			continue
		}

		item, err := r.Item.MarshalVT()
		if err != nil {
			return c, fmt.Errorf("encode record %q: %w", r.Key, err)
		}
		c.add(r.Key, item, r.Expires)
	}
	return c, nil
}

func (c *recordColumns) add(key, item []byte, expires int64) {
	c.keys = append(c.keys, key)
	c.items = append(c.items, item)
	c.expires = append(c.expires, expires)
}

// queueRecords adds the statements that write records. Like the state, it removes expired records when it adds a record
// that will expire.
func (w *writer) queueRecords(b *pgx.Batch, queries map[string]string, c recordColumns) {
	region := w.s.cfg.Region
	if len(c.removed) > 0 {
		b.Queue(queries["delete_records"], region, w.number, c.removed)
	}
	c.queueUpsert(b, queries, region, w.number)
	if slices.ContainsFunc(c.expires, func(at int64) bool { return at > 0 }) {
		b.Queue(queries["records_expired"], region, w.number, time.Now().UnixMilli(), len(c.keys)+restoreRows)
	}
}

// queueUpsert adds the statements that insert or replace the records.
func (c *recordColumns) queueUpsert(b *pgx.Batch, queries map[string]string, region string, shard int) {
	items := c.items
	if c.sealed != nil {
		items = c.sealed
	}
	size := func(i int) int { return columnBytes + len(c.keys[i]) + len(items[i]) }
	queueRows(b, queries["records"], len(c.keys), size, func(i, j int) []any {
		return []any{region, shard, c.keys[i:j], items[i:j], c.expires[i:j]}
	})
}

// storedRecord is a row of the table. Its item may be encrypted.
type storedRecord struct{ key, item []byte }

// readRecords returns a page of the records whose keys begin with a prefix, from a key on.
func (w *writer) readRecords(ctx context.Context, prefix, from []byte) ([]storedRecord, error) {
	end := slices.Concat(prefix, bytes.Repeat([]byte{0xff}, len(event.Conv{})+1)) // above any conversation and name
	return queryPage(ctx, w.s, "restore_records", func(row pgx.CollectableRow) (r storedRecord, err error) {
		return r, row.Scan(&r.key, &r.item)
	}, w.number, from, end, restoreRows)
}

// restoreRecords merges the records whose keys begin with any of the prefixes into the log.
func (w *writer) restoreRecords(ctx context.Context, step logpb.RestoreStep, prefixes ...[]byte) error {
	for _, prefix := range prefixes {
		for from, more := prefix, true; more; {
			page, err := w.readRecords(ctx, prefix, from)
			if err != nil {
				return err
			}
			if err := w.appendPage(ctx, step, page); err != nil {
				return err
			}

			more = len(page) == restoreRows
			if more {
				from = slices.Concat(page[len(page)-1].key, []byte{0})
			}
		}
	}
	return nil
}

// appendPage is appendRecords, except that it sets bad records aside.
func (w *writer) appendPage(ctx context.Context, step logpb.RestoreStep, page []storedRecord) error {
	if err := w.appendRecords(ctx, step, page); !isBadData(err) {
		return err
	}

	for i, r := range page {
		err := w.appendRecords(ctx, step, page[i:i+1])
		if err := w.recordOutcome(ctx, subject{kindRecord, string(r.key)}, err); err != nil {
			return err
		}
	}
	return nil
}

// restoreRecord merges one record into the log, if the table still has it.
func (w *writer) restoreRecord(ctx context.Context, key []byte) error {
	page, err := w.readRecords(ctx, key, key)
	if err != nil || len(page) == 0 || !bytes.Equal(page[0].key, key) {
		return err
	}
	return w.appendRecords(ctx, logpb.RestoreStep_LATE_RECORDS, page[:1])
}

// appendRecords writes records into the log, in entries of about restoreBytes. A missing key doesn't make a record
// bad data: the writer has to wait for the key, or it would replace the record with the log's older version.
func (w *writer) appendRecords(ctx context.Context, step logpb.RestoreStep, records []storedRecord) error {
	var items []*logpb.ReplicationItem
	size := 0
	for i, r := range records {
		plain, err := w.s.decryptRecord(r)
		if errors.Is(err, keyring.ErrMissingKey) {
			return err
		}
		if plain != nil {
			items = append(items, &logpb.ReplicationItem{})
			err = items[len(items)-1].UnmarshalVT(plain)
		}
		if err != nil {
			return badDataError{err}
		}

		size += len(plain)
		if len(items) == 0 || (size < restoreBytes && i+1 < len(records)) {
			continue
		}
		if err := w.appendToLog(ctx, step, items...); err != nil {
			return err
		}
		items = nil
		size = 0
	}
	return nil
}

// confirmRecords tells the log that it has the early records of the database.
func (w *writer) confirmRecords(ctx context.Context) error {
	bootstrap, err := w.shard.Bootstrap(ctx)
	if err != nil || !bootstrap.GetAwaitsDatabase() {
		return err
	}
	return w.appendToLog(ctx, logpb.RestoreStep_EARLY_RECORDS_DONE)
}
