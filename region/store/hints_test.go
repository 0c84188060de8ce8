package store

import (
	"context"
	"log/slog"
	"regexp"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// disguise makes a PostgreSQL database with Parley's tables pass for CockroachDB with the region us-east.
func disguise(t *testing.T, url string) {
	t.Helper()
	for _, statement := range []string{
		"CREATE FUNCTION public.version() RETURNS text LANGUAGE sql AS $$ SELECT 'CockroachDB CCL v26.2.0' $$",
		"ALTER DATABASE " + rows(t, url, "SELECT current_database()::text")[0] + " SET search_path = public, pg_catalog",
		"CREATE DOMAIN crdb_internal_region AS text",
		"CREATE SCHEMA regions",
		"CREATE TYPE regions.crdb_internal_region AS ENUM ('us-east')",
	} {
		rows(t, url, statement)
	}
}

// Both servers give an index the same name.
func TestStatementsOnTablesWithoutStatisticsNameAnIndex(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	hinted, err := cockroach.queries()
	require.NoError(t, err)
	for table := range contentColumns {
		indexes := rows(t, url, "SELECT indexname::text FROM pg_indexes WHERE tablename = $1", table)
		use := regexp.MustCompile(`(?:FROM|JOIN|UPDATE|INTO) ` + table + `\b(?:@\{FORCE_INDEX=(\w+),NO_FULL_SCAN\})?`)
		for name, statement := range hinted {
			for _, match := range use.FindAllStringSubmatch(statement, -1) {
				require.Contains(t, indexes, match[1], name)
			}
		}
	}
	plain, err := postgres.queries()
	require.NoError(t, err)
	for name, statement := range plain {
		require.NotRegexp(t, "@|LOOKUP|crdb", statement, name)
	}
}

// PostgreSQL rejects each kind of hint, and runs the conditions that are only for CockroachDB.
func TestHistoryIsWrittenAndReadIfHintsAreRejected(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	disguise(t, url)
	us := newTestRegion(t, "us-east", url)
	room := us.room("ann")
	kept, gone := us.say(room, "ann", "kept"), us.say(room, "ann", "gone")
	us.do(room, &logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "ann", Key: "delete", Kind: event.KindDelete, RefOrigin: gone.Origin, RefSeq: gone.Seq,
	}})
	writer := us.idleStore(nil)
	writer.Follow(us.Region, us.log.Leads)
	us.written(writer)
	us.holds(url, room)

	reader := us.idleStore(nil)
	found, err := reader.Contents(t.Context(), room, []event.ID{kept, gone})
	require.NoError(t, err, "the first request doesn't fail")
	require.Equal(t, []string{"kept", ""}, []string{found[kept].Stored.Text, found[gone].Stored.Text})
	require.Equal(t, []string{"LOOKUP", "@"}, reader.rejectedHints)
	require.Nil(t, reader.lastFailure.Load())

	regions, err := us.idleStore(nil).LocateRecords(t.Context(), "nobody")
	require.NoError(t, err)
	require.Empty(t, regions)
	require.NoError(t, reader.deleteOldMeasurements(t.Context()))
}

func TestOnlyTheRejectedHintIsDropped(t *testing.T) {
	t.Parallel()
	const (
		index    = "events_region_conv_origin_seq_key"
		lookup   = "INNER LOOKUP JOIN events"
		allFlags = "@{FORCE_INDEX=" + index + ",NO_FULL_SCAN} AS e"
	)
	url := likeCockroach(t, "us-east")
	for message, want := range map[string]string{
		"could not produce a query plan conforming to the LOOKUP JOIN hint":  "  JOIN events" + allFlags,
		`at or near "lookup": syntax error`:                                  "  JOIN events" + allFlags,
		"could not produce a query plan conforming to the NO_FULL_SCAN hint": lookup + "@" + index + " AS e",
		`index "` + index + `" not found`:                                    lookup + " AS e",
		`at or near "@": syntax error`:                                       lookup + " AS e",
		`index "records_pkey" cannot be used for this query`:                 lookup + allFlags,
		`index "another" not found`:                                          "",
		`at or near "select": syntax error`:                                  "",
	} {
		st, err := Open(Config{URL: url, Region: "us-east", Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		var attempts []string
		err = st.query(t.Context(), func(_ context.Context, queries map[string]string) error {
			attempts = append(attempts, queries["read"])
			return &pgconn.PgError{Message: message}
		})
		require.ErrorContains(t, err, message, "an error that outlasts the hint is returned")
		require.Contains(t, attempts[0], lookup+allFlags)
		if want == "" {
			require.Len(t, attempts, 1, message)
		} else {
			require.Len(t, attempts, 2, message)
			require.Contains(t, attempts[1], want, message)
		}
		require.NoError(t, st.Close())
	}
}
