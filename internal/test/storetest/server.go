package storetest

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/tools/pgserver"
)

// Server is a PostgreSQL server that a test can stop and start.
type Server struct {
	*pgserver.Server

	databaseCount atomic.Int64
	dumpCount     atomic.Int64
}

var shared struct {
	sync.Once
	server *Server
	err    error
}

// Run runs the tests of a package, and ends the server that they share. It is for TestMain.
func Run(m *testing.M) int {
	code := m.Run()
	if shared.server != nil {
		if err := shared.server.Remove(); err != nil {
			fmt.Fprintln(os.Stderr, "storetest:", err)
			return 1
		}
	}
	return code
}

// Database returns the URL of a new, empty database on the server that the tests share.
func Database(t testing.TB) string {
	t.Helper()
	return Shared(t).Database(t)
}

// Shared returns the server that the tests share, which they must not stop.
func Shared(t testing.TB) *Server {
	t.Helper()
	needPostgres(t)
	shared.Do(func() { shared.server, shared.err = start(context.Background()) })
	require.NoError(t, shared.err)
	return shared.server
}

var uncounted sync.Once

// ForVirtualTime is Shared for tests in virtual time. It stops the server's statistics for the whole package, because
// nodes take them as a sign of a running region, and PostgreSQL updates them in real time.
func ForVirtualTime(t testing.TB) *Server {
	t.Helper()
	s := Shared(t)
	uncounted.Do(func() { s.administer(t, "ALTER ROLE %s SET track_counts = off", pgserver.User) })
	return s
}

// New returns a server for one test alone.
func New(t testing.TB) *Server {
	t.Helper()
	needPostgres(t)
	s, err := start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Remove()) })
	return s
}

// Standby returns another server, which replicates this one until it is promoted.
func (s *Server) Standby(t testing.TB) *Server {
	t.Helper()
	standby, err := s.NewStandby(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, standby.Remove()) })
	return &Server{Server: standby}
}

// needPostgres skips a test if PostgreSQL is missing, or if the run is for CockroachDB.
func needPostgres(t testing.TB) {
	t.Helper()
	if *onCockroach {
		t.Skip("only for PostgreSQL")
	}
	programtest.Need(t, "initdb")
}

func start(ctx context.Context) (*Server, error) {
	s, err := pgserver.New(ctx)
	if err != nil {
		return nil, err
	}
	return &Server{Server: s}, nil
}

// Database returns the URL of a new, empty database.
func (s *Server) Database(t testing.TB) string {
	t.Helper()
	url, err := s.CreateDatabase(t.Context(), "test"+strconv.FormatInt(s.databaseCount.Add(1), 10))
	require.NoError(t, err)
	return url
}

// Run runs one of PostgreSQL's programs, in the server's folder, and expects it to succeed.
func (s *Server) Run(t testing.TB, name string, args ...string) {
	t.Helper()
	out, err := s.Command(name, args...).CombinedOutput()
	require.NoError(t, err, "%s", out)
}
