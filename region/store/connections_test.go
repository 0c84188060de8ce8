package store

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
)

// shortTimeout is the Config.Timeout of tests that wait for it.
const shortTimeout = time.Second

// migratedDatabase returns the URL of a new database with tables.
func migratedDatabase(t *testing.T) string {
	t.Helper()
	url := storetest.Database(t)
	migrate(t, url)
	return url
}

// openReader returns the store of a node that leads no shard.
func openReader(t *testing.T, url string, timeout time.Duration) *Store {
	t.Helper()
	st, err := Open(Config{URL: url, Region: "us-east", Timeout: timeout, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	t.Cleanup(func() { st.Close() })
	return st
}

// beginWith returns a session that has run a statement in a transaction, which stays open.
func beginWith(t *testing.T, url, statement string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close(context.Background()) })

	_, err = conn.Exec(t.Context(), "BEGIN; "+statement)
	require.NoError(t, err)
	return conn
}

func TestOperationsHaveADeadline(t *testing.T) {
	t.Parallel()
	url := migratedDatabase(t)
	beginWith(t, url, "LOCK TABLE written")

	_, err := openReader(t, url, 50*time.Millisecond).position(t.Context(), 0)
	require.ErrorContains(t, err, "the database did not respond within 50ms")
}
