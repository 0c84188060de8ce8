package store

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/internal/util/retry"
)

// In PostgreSQL, most schema changes need a table to themselves. While one waits for a long transaction, such as
// pg_dump's, all regions' reads and writes of that table queue behind it. So it soon gives up, and tries again later.
// CockroachDB changes its schema without such locks.

const (
	// lockTimeout is how long a schema change waits for a lock. It is above the default deadlock_timeout of one second,
	// after which autovacuum gives way, and well below readTimeout.
	lockTimeout = 1200 * time.Millisecond
	// firstLockPause and maxLockPause bound the time between two attempts.
	firstLockPause, maxLockPause = time.Second, 30 * time.Second
)

// withLockTimeout returns statements that run in one transaction, and wait at most lockTimeout for each lock. The
// setting is local to the transaction, because PgBouncer shares sessions between its clients.
func withLockTimeout(statements string) string {
	return fmt.Sprintf("SET LOCAL lock_timeout = '%dms';\n%s", lockTimeout.Milliseconds(), statements)
}

// isBlocked reports whether a transaction was rolled back because it didn't get a lock.
func isBlocked(err error) bool {
	return hasCode(err, lockNotAvailable) || hasCode(err, deadlockDetected)
}

// RetryFunc is told why a schema change has given way to another transaction, and when it will be tried again.
type RetryFunc func(why error, pause time.Duration)

// retryWhileBlocked repeats a schema change until it gets its locks, or ctx ends.
func retryWhileBlocked(ctx context.Context, conn *pgx.Conn, onRetry RetryFunc, change func() error) error {
	for delays := retry.New(firstLockPause, maxLockPause); ; {
		err := explainBlocked(ctx, conn, change())
		if !isBlocked(err) {
			return err
		}

		pause := delays.NextBackOff()
		onRetry(err, pause)
		if !retry.Sleep(ctx, pause) {
			return errors.Join(err, ctx.Err())
		}
	}
}

// lockHoldersSQL describes the sessions that have locked one of the tables in $1, or a partition, in a transaction that
// is older than $2 seconds. The age is hidden for the sessions of other roles, so they all count.
const lockHoldersSQL = `
SELECT format('%s ("%s")', pid, application_name) FROM pg_catalog.pg_stat_activity
WHERE datname = current_database() AND coalesce(xact_start < now() - make_interval(secs => $2), true) AND pid IN (
  SELECT pid FROM pg_catalog.pg_locks JOIN pg_catalog.pg_class AS c ON c.oid = relation
  WHERE granted AND split_part(relname, '_', 1) = ANY ($1::text[]))
ORDER BY xact_start, pid LIMIT 5`

// explainBlocked adds the sessions that may be in the way to the error of a blocked schema change.
func explainBlocked(ctx context.Context, conn *pgx.Conn, err error) error {
	if !isBlocked(err) {
		return err
	}

	rows, _ := conn.Query(ctx, lockHoldersSQL, append([]string{"speed"}, tables...), lockTimeout.Seconds())
	holders, queryErr := pgx.CollectRows(rows, pgx.RowTo[string]) // also returns the error of Query
	if queryErr != nil || len(holders) == 0 {
		return err
	}
	return fmt.Errorf("blocked by a lock of database process %s: %w", strings.Join(holders, " or "), err)
}
