package storetest

import (
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

// pgBouncerConfig takes the server's folder and a port, which only names a socket there. Resetting the session after
// each transaction makes anything that depends on a session fail every time.
const pgBouncerConfig = `[databases]
* = host=%[1]s user=parley

[pgbouncer]
unix_socket_dir = %[1]s
listen_port = %[2]d
auth_type = any
pool_mode = transaction
server_reset_query_always = 1
`

var pgBouncerCount atomic.Int32

// PgBouncer runs PgBouncer in transaction mode until the test ends. It returns the URL of a database through it.
func (s *Server) PgBouncer(t testing.TB, url string) string {
	t.Helper()
	program := programtest.Path(t, "pgbouncer")
	c, err := pgx.ParseConfig(url)
	require.NoError(t, err)

	port := 6432 + pgBouncerCount.Add(1)
	file := filepath.Join(c.Host, fmt.Sprintf("pgbouncer-%d.ini", port))
	//nolint:gosec // PgBouncer may run as another user
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, pgBouncerConfig, c.Host, port), 0o644))

	process := s.Command(program, file)
	process.Stderr = t.Output()
	require.NoError(t, process.Start())
	t.Cleanup(func() {
		require.NoError(t, process.Process.Kill())
		_ = process.Wait() // its exit code only says how it was ended
	})

	pooled := fmt.Sprintf("%s&port=%d", url, port)
	require.Eventually(t, func() bool {
		conn, err := pgx.Connect(t.Context(), pooled)
		return err == nil && conn.Close(t.Context()) == nil
	}, time.Minute, 10*time.Millisecond, "PgBouncer is not responding")
	return pooled
}
