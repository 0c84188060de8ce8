package store

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
)

func TestPgBouncerInTransactionMode(t *testing.T) {
	t.Parallel()
	const option = "&default_query_exec_mode=cache_describe"
	server := storetest.Shared(t)

	t.Run("migrates and writes", func(t *testing.T) {
		testWrite(t, server.PgBouncer(t, server.Database(t))+option)
	})
	t.Run("reads trimmed content", func(t *testing.T) {
		newTestRegion(t, "us-east", server.PgBouncer(t, migratedDatabase(t))+option).writeWithoutLoss(t, func() {})
	})
	t.Run("outlasts a dead leader", func(t *testing.T) {
		testDeadLeader(t, server.PgBouncer(t, migratedDatabase(t)), option, "last words")
	})
	t.Run("gives way to a dump", func(t *testing.T) {
		t.Parallel()
		url := migratedDatabase(t)
		testBlockedMigration(t, url, server.PgBouncer(t, url)+option)
	})
	t.Run("names the missing option", func(t *testing.T) {
		url := server.PgBouncer(t, server.Database(t))
		_, err := Migrate(t.Context(), url, Regions{})
		require.ErrorContains(t, err, option[1:])

		_, err = openReader(t, url, 0).position(t.Context(), 0)
		require.ErrorContains(t, err, option[1:])
	})
}
