package store

import (
	"context"
	"fmt"
	"io/fs"

	"github.com/pressly/goose/v3"
)

// PendingMigrations returns how many of this binary's migrations the database lacks. Some change only an index or a
// rare statement, so the writers may not notice. It bypasses the circuit breaker, which its caller's short deadline
// must not open.
func (s *Store) PendingMigrations(ctx context.Context) (pending int, err error) {
	conn, err := s.pool.Acquire(ctx)
	if err != nil {
		return 0, fmt.Errorf("store: %w", err)
	}
	defer conn.Release()

	kind, err := serverOf(ctx, conn.Conn())
	if err != nil {
		return 0, err
	}
	var applied int64
	if err := conn.QueryRow(ctx, "SELECT max(version_id) FROM "+goose.DefaultTablename).Scan(&applied); err != nil {
		return 0, fmt.Errorf("store: read the schema's version: %w", err)
	}

	files, err := fs.Glob(migrations, kind.migrations+"/*.sql")
	if err != nil {
		return 0, err
	}
	for _, file := range files {
		version, err := goose.NumericComponent(file)
		if err != nil {
			return 0, err
		}
		if version > applied {
			pending++
		}
	}
	return pending, nil
}
