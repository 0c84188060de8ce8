package storetest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

// onCockroach is a flag, so that a COCKROACH_URL in the environment doesn't change what the gate tests.
var onCockroach = flag.Bool("cockroach", false, "test the CockroachDB cluster in COCKROACH_URL instead of PostgreSQL")

const (
	// statementTimeout bounds each statement. A schema change waits for all regions.
	statementTimeout = 5 * time.Minute
	// abandonedAfter is the age at which a database counts as left behind. make test-cockroach ends after an hour.
	abandonedAfter = 2 * time.Hour
)

// temporaryName matches the name of a test's database. Its group is the time of creation, in Unix nanoseconds.
var temporaryName = regexp.MustCompile(`^parley_test_(\d{19})_\d+$`)

var databaseCount atomic.Int64

// Cockroach returns the URL of a new, empty database in the cluster that COCKROACH_URL names, and drops it after the
// test. The first of its Regions is the region of the node at that URL. Without -cockroach, it skips the test.
func Cockroach(t *testing.T) string {
	t.Helper()
	if !*onCockroach {
		t.Skip("needs a CockroachDB cluster: run make test-cockroach")
	}
	server := os.Getenv("COCKROACH_URL")
	require.NotEmpty(t, server, "set COCKROACH_URL, such as postgres://root@localhost:26257/defaultdb")
	regions, err := queryStrings(server,
		"SELECT region FROM [SHOW REGIONS FROM CLUSTER] ORDER BY region <> gateway_region(), region")
	require.NoError(t, err, "COCKROACH_URL")
	require.GreaterOrEqual(t, len(regions), 2, "COCKROACH_URL: want nodes in two regions, from --locality=region=...")
	database := temporaryDatabase(t, server)
	regionsByURL.Store(database, regions)
	return database
}

// temporaryDatabase returns the URL of a database that lasts as long as a test. It first drops the databases that
// interrupted runs have left behind.
func temporaryDatabase(t *testing.T, server string) string {
	t.Helper()
	u, err := url.Parse(server)
	require.True(t, err == nil && u.Scheme != "", "COCKROACH_URL: want a URL") // the error would show the password

	drop := func(name string) {
		_, err := queryStrings(server, "DROP DATABASE IF EXISTS "+name)
		require.NoError(t, err)
	}

	existing, err := queryStrings(server, "SELECT datname::text FROM pg_catalog.pg_database")
	require.NoError(t, err)
	for _, name := range existing {
		if match := temporaryName.FindStringSubmatch(name); match != nil {
			created, err := strconv.ParseInt(match[1], 10, 64)
			if err == nil && time.Since(time.Unix(0, created)) > abandonedAfter {
				drop(name)
			}
		}
	}

	name := fmt.Sprintf("parley_test_%d_%d", time.Now().UnixNano(), databaseCount.Add(1))
	t.Cleanup(func() { drop(name) })
	_, err = queryStrings(server, "CREATE DATABASE "+name)
	require.NoError(t, err)

	u.Path = "/" + name
	if u.RawQuery != "" {
		u.RawQuery += "&"
	}
	u.RawQuery += fmt.Sprint("connect_timeout=30&statement_timeout=", statementTimeout.Milliseconds())
	return u.String()
}

// queryStrings runs a statement on a connection of its own. It also works after the test's context has ended.
func queryStrings(server, statement string) (found []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), statementTimeout)
	defer cancel()
	conn, err := pgx.Connect(ctx, server)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()
	rows, err := conn.Query(ctx, statement)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}
