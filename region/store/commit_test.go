package store

import (
	"bytes"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// No message is lost because its COMMIT failed, whether the server has committed it or not, also after the log has
// trimmed the text.
func TestFailedCommitLosesNoText(t *testing.T) {
	t.Parallel()
	for name, when := range map[string]moment{"not committed": beforeCommit, "committed without an answer": afterCommit} {
		t.Run(name, func(t *testing.T) {
			url := storetest.Database(t)
			migrate(t, url)
			cutter := newCutter(t, url)
			newTestRegion(t, "us-east", cutter.url).writeWithoutLoss(t, func() { cutter.next <- when })
			require.Empty(t, cutter.next)
		})
	}
}

// A transaction that PostgreSQL refuses at COMMIT because of a conflict is repeated.
func TestSerializationFailureAtCommitIsRetried(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	newTestRegion(t, "us-east", url).writeWithoutLoss(t, func() {
		for _, statement := range []string{
			"CREATE SEQUENCE commits",
			`CREATE FUNCTION conflict() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
				IF nextval('commits') = 1 THEN RAISE EXCEPTION 'conflict' USING ERRCODE = 'serialization_failure'; END IF;
				RETURN NULL;
			END $$`,
			`CREATE CONSTRAINT TRIGGER conflict AFTER UPDATE ON "written_us-east" DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION conflict()`,
		} {
			rows(t, url, statement)
		}
	})
}

// writeWithoutLoss makes the next COMMIT fail, which writes some messages. It waits until the log has trimmed their
// texts, and checks that all are in the database.
func (s *testRegion) writeWithoutLoss(t *testing.T, fail func()) {
	t.Helper()
	s.cfg.KeepContent = time.Millisecond
	st := s.open()
	room := s.room("ann")
	s.written(st)
	require.NoError(t, st.Close())
	var want []string
	var ids []event.ID
	for i := range 10 {
		want = append(want, fmt.Sprint("message ", i))
		ids = append(ids, s.say(room, "ann", want[i]))
	}
	fail()
	st = s.open()
	for released := false; !released; { // all but the last one, which lists show
		e, err := s.ShardOf(room).Event(t.Context(), room, ids[8])
		require.NoError(t, err)
		released = e.Stored
	}
	require.NoError(t, st.Close())
	s.restart() // so that no rows are cached
	st = s.open()
	defer func() { require.NoError(t, st.Close()) }()
	s.History.SetDatabase(st)
	want = append(want, "the last")
	s.say(room, "ann", "the last")
	s.written(st)
	require.Equal(t, want, rows(t, s.cfg.URL, "SELECT text FROM events WHERE kind = 'message' ORDER BY seq"))
	page, err := s.History.Page(t.Context(), room, history.Query{Limit: len(want)})
	require.NoError(t, err)
	var texts []string
	for _, e := range page.Events {
		texts = append(texts, e.Text)
	}
	require.Equal(t, want, texts)
}

// moment is the time at which a cutter cuts a connection.
type moment int

const (
	beforeCommit moment = iota // the server does not receive the COMMIT
	afterCommit                // the server has committed, and its answer is lost
)

// cutter is a proxy for a PostgreSQL server that can cut a connection at COMMIT.
type cutter struct {
	url    string
	server string      // its socket
	next   chan moment // has the cut for the next COMMIT
}

// newCutter listens until the test ends. Its clients must have closed their connections by then.
func newCutter(t *testing.T, server string) *cutter {
	t.Helper()
	const socket = ".s.PGSQL.5432"
	u, err := url.Parse(server)
	require.NoError(t, err)
	dir := t.TempDir()
	c := &cutter{server: filepath.Join(u.Query().Get("host"), socket), next: make(chan moment, 1)}
	u.RawQuery = url.Values{"host": {dir}}.Encode()
	c.url = u.String()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "unix", filepath.Join(dir, socket))
	require.NoError(t, err)
	var running sync.WaitGroup
	t.Cleanup(func() {
		require.NoError(t, l.Close())
		running.Wait()
	})
	running.Go(func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			running.Go(func() { c.pass(client) })
		}
	})
	return c
}

// pass serves one connection until either side closes it or it is cut.
func (c *cutter) pass(client net.Conn) {
	defer client.Close()
	server, err := net.Dial("unix", c.server)
	if err != nil {
		return
	}
	var lost atomic.Bool // the server's answers are dropped from now on
	var answers sync.WaitGroup
	answers.Go(func() {
		defer client.Close()
		relay(client, server, func([]byte) bool { return !lost.Load() })
	})
	relay(server, client, func(data []byte) bool {
		if !bytes.Contains(data, []byte("commit\x00")) {
			return true
		}
		select {
		case when := <-c.next:
			lost.Store(true)
			return when == afterCommit
		default:
			return true
		}
	})
	_ = server.Close()
	answers.Wait()
}

// relay copies from one connection to the other while pass returns true.
func relay(to, from net.Conn, pass func(data []byte) bool) {
	buf := make([]byte, 64<<10)
	for {
		n, err := from.Read(buf)
		if err != nil || !pass(buf[:n]) {
			return
		}
		if _, err := to.Write(buf[:n]); err != nil {
			return
		}
	}
}

// A dump of a new installation has no position. Behind a pooler, the writer may see no error when it is restored.
func TestWriteFailsIfTheDatabaseHasLostItsPosition(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	st, err := Open(Config{URL: url, Region: "us-east"})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()

	move := func(at, next position) error {
		return st.transact(t.Context(), func(b *pgx.Batch, queries map[string]string) {
			(&writer{s: st}).queuePosition(b, queries, at, next)
		})
	}
	first, second := position{origin: origin, row: 1}, position{origin: origin, row: 2}
	require.ErrorIs(t, move(first, second), errPositionMoved)
	require.NoError(t, move(position{}, first))
	require.NoError(t, move(first, second))
}
