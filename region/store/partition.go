package store

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// claim is a partition's row in the table claims. A partition without one has the zero claim.
type claim struct {
	ID     string // of the partition; random, and kept by a log that takes the partition over
	Log    string // the first origin of the commit log that writes there
	Shards int
}

// partition is what tells whose a region's partition is, and whether it is in use.
type partition struct {
	claim

	renewals  int64
	positions []shardPosition // by shard
	// reads counts how often writers have read the positions, which they do every second. That is the only sign of an
	// idle region that runs 1.2.0 or earlier, because it renews no claim. Only PostgreSQL counts them.
	reads       int64
	countsReads bool
	hasRecords  bool // false if it predates entry version 4
}

type shardPosition struct {
	Shard  int
	Origin string // "" until the shard has written a row
	Row    int64
}

// errClaimChanged means that the partition has another claim than when it was last checked.
var errClaimChanged = errors.New("the database has changed its commit log")

// origins returns the origins of the partition's positions. Without any, it has no history.
func (p partition) origins() (origins []string) {
	for _, at := range p.positions {
		if at.Origin != "" {
			origins = append(origins, at.Origin)
		}
	}
	return origins
}

// isEmpty reports whether no log has used the partition.
func (p partition) isEmpty() bool { return p.ID == "" && len(p.origins()) == 0 }

// isUnchanged reports whether no writer has used the partition since an earlier look at it.
func (p partition) isUnchanged(earlier partition) bool {
	return p.claim == earlier.claim && p.renewals == earlier.renewals && p.reads == earlier.reads &&
		slices.Equal(p.positions, earlier.positions)
}

// mayHideItsWriter reports whether an idle region could be using the partition without changing it. The first release
// doesn't even read its positions while it is idle, and its partitions look like those of all versions without records.
func (p partition) mayHideItsWriter() bool {
	return p.ID == "" && !p.isEmpty() && (!p.countsReads || !p.hasRecords)
}

// String names the partition and its log for operators.
func (p partition) String() string {
	switch {
	case p.ID != "":
		return describePartition(p.ID, p.Log)
	case p.isEmpty():
		return "no history"
	}
	return "the history of commit log " + p.origins()[0]
}

func describePartition(id, log string) string {
	return fmt.Sprintf("partition %s of commit log %s", id, log)
}

// queueClaim adds the statement that reads the partition's claim, and passes that to visit.
func (s *Store) queueClaim(b *pgx.Batch, queries map[string]string, visit func(claim) error) {
	b.Queue(queries["claim"], s.cfg.Region).QueryRow(func(row pgx.Row) error {
		var c claim
		if err := row.Scan(&c.ID, &c.Log, &c.Shards); err != nil && !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
		return visit(c)
	})
}

// The methods below work on any partition, so they bypass Store.query.

// readClaim returns the partition's claim.
func (s *Store) readClaim(ctx context.Context, queries map[string]string) (c claim, err error) {
	b := &pgx.Batch{}
	s.queueClaim(b, queries, func(found claim) error {
		c = found
		return nil
	})

	err = s.pool.SendBatch(ctx, b).Close()
	return c, err
}

// readPartition returns the partition's claim, positions and signs of use. It isn't such a sign itself.
func (s *Store) readPartition(ctx context.Context, queries map[string]string) (p partition, err error) {
	b := &pgx.Batch{}
	s.queueClaim(b, queries, func(c claim) error {
		p.claim = c
		return nil
	})
	b.Queue(queries["claim_renewals"], s.cfg.Region).Query(func(rows pgx.Rows) error {
		_, err := pgx.ForEachRow(rows, []any{&p.renewals}, func() error { return nil })
		return err
	})
	b.Queue(queries["positions"], s.cfg.Region).Query(func(rows pgx.Rows) (err error) {
		p.positions, err = pgx.CollectRows(rows, pgx.RowToStructByPos[shardPosition])
		return err
	})
	b.Queue(queries["restore_records"], s.cfg.Region, 0, completeKey, []byte{0xff}, 1).Query(func(rows pgx.Rows) error {
		p.hasRecords = rows.Next()
		return rows.Err()
	})
	if query, ok := queries["position_reads"]; ok {
		p.countsReads = true
		b.Queue(query, s.cfg.Region).QueryRow(func(row pgx.Row) error { return row.Scan(&p.reads) })
	}

	err = s.pool.SendBatch(ctx, b).Close()
	return p, err
}

// writeClaim replaces a partition's claim. It returns errClaimChanged if the claim was replaced or renewed meanwhile.
func (s *Store) writeClaim(ctx context.Context, queries map[string]string, p partition, next claim) error {
	if err := s.createPartitions(ctx, queries); err != nil {
		return err
	}

	tag, err := s.pool.Exec(ctx, queries["claim_write"], s.cfg.Region, next.ID, next.Log, next.Shards,
		p.ID, p.Log, p.renewals)
	if err == nil && tag.RowsAffected() == 0 {
		return errClaimChanged
	}
	return err
}

// createPartitions gives the region a partition of each table. It is an operationFunc.
func (s *Store) createPartitions(ctx context.Context, queries map[string]string) error {
	if queries["region_type"] == cockroach.region {
		return nil // an administrator adds its regions
	}
	return s.pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
		return explainBlocked(ctx, conn.Conn(), addRegion(ctx, conn.Conn(), s.cfg.Region))
	})
}
