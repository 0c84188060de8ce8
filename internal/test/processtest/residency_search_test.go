package processtest

import (
	"encoding/binary"
	"encoding/hex"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/purgetest"
)

// receiver is a webhook that keeps the bodies of its requests.
type receiver struct {
	nodeLog

	url string
}

func newReceiver(t *testing.T) *receiver {
	t.Helper()
	r := &receiver{}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) {
		body, _ := io.ReadAll(q.Body) // a node that is killed sends a part
		_, _ = r.Write(body)
	}))
	t.Cleanup(server.Close)
	r.url = server.URL
	return r
}

// findInDatabase returns the tables and partitions of a database with a text in any column, also in a binary one.
func findInDatabase(t *testing.T, url, text string) (tables []string) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(t.Context())) }()
	rows, err := conn.Query(t.Context(),
		"SELECT relname::text FROM pg_class WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace ORDER BY 1")
	require.NoError(t, err)
	all, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(t, err)
	for _, table := range all {
		query := "SELECT count(*) > 0 FROM " + pgx.Identifier{table}.Sanitize() + " AS r WHERE strpos(r::text, $1) > 0 OR strpos(r::text, $2) > 0"
		isFound := false
		require.NoError(t, conn.QueryRow(t.Context(), query, text, hex.EncodeToString([]byte(text))).Scan(&isFound))
		if isFound {
			tables = append(tables, table)
		}
	}
	return tables
}

// findInBackups returns the files with a text in the complete backups below dir. It unpacks the copy of each shard, whose
// tables are compressed.
func findInBackups(t *testing.T, dir, text string) (files []string) {
	t.Helper()
	shards, err := filepath.Glob(filepath.Join(dir, "*", "shard-*"))
	require.NoError(t, err)
	for _, shard := range shards {
		if _, err := os.Stat(filepath.Join(filepath.Dir(shard), "backup.json")); err != nil {
			continue
		}
		archive, err := os.ReadFile(shard)
		require.NoError(t, err)
		require.EqualValues(t, 1, archive[0], "the version of engine.Archive")
		unpacked := t.TempDir()
		for rest := archive[1:]; len(rest) > 0; {
			nameEnd := 1 + int(rest[0])
			end := nameEnd + 8 + int(binary.BigEndian.Uint64(rest[nameEnd:]))
			require.NoError(t, os.WriteFile(filepath.Join(unpacked, string(rest[1:nameEnd])), rest[nameEnd+8:end], 0o600))
			rest = rest[end:]
		}
		for _, name := range purgetest.Find(t, unpacked, text) {
			files = append(files, strings.TrimPrefix(shard, dir)+"/"+name)
		}
	}
	return append(files, purgetest.Find(t, dir, text)...)
}
