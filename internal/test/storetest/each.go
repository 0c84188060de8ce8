package storetest

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

// Each runs a test with a new database on each kind of server. That is CockroachDB only where COCKROACH_URL leads to one, whose nodes
// have the localities region=us-east and region=eu-west; else it is reported as not run.
func Each(t *testing.T, do func(t *testing.T, url string)) {
	t.Helper()
	t.Run("PostgreSQL", func(t *testing.T) {
		do(t, Database(t))
	})
	t.Run("CockroachDB", func(t *testing.T) {
		server := os.Getenv("COCKROACH_URL")
		if server == "" {
			t.Skip("COCKROACH_URL is not set")
		}
		do(t, cockroach(t, server))
	})
}

var databaseCount atomic.Int64

func cockroach(t *testing.T, server string) string {
	t.Helper()
	u, err := url.Parse(server)
	require.NoError(t, err, "COCKROACH_URL")
	conn, err := pgx.Connect(t.Context(), server)
	require.NoError(t, err, "COCKROACH_URL")
	name := fmt.Sprintf("parley_test_%d_%d", time.Now().UnixNano(), databaseCount.Add(1))
	_, err = conn.Exec(t.Context(), "CREATE DATABASE "+name)
	require.NoError(t, errors.Join(err, conn.Close(t.Context())))
	u.Path = "/" + name
	return u.String()
}
