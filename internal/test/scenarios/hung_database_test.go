package scenarios

import (
	"context"
	"io"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// A node that waits for a real socket stops the virtual clock, so the simulation can't have these faults.

func TestChatContinuesWhileATableIsLocked(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	url := storetest.Database(t)

	testHungDatabase(t, url, func() func() {
		conn, err := pgx.Connect(t.Context(), url)
		require.NoError(t, err)
		_, err = conn.Exec(t.Context(), "BEGIN; LOCK TABLE events")
		require.NoError(t, err)
		return func() { conn.Close(context.Background()) }
	})
}

func TestChatContinuesWhileTheDatabaseIsSilent(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	var silence sync.RWMutex
	url := proxyDatabase(t, storetest.Database(t), &silence)

	testHungDatabase(t, url, func() func() {
		silence.Lock()
		return silence.Unlock
	})
}

// testHungDatabase checks that only older history fails while the database hangs, and that nothing is lost.
func testHungDatabase(t *testing.T, url string, hang func() (release func())) {
	w := worldtest.New(t, worldtest.Config{
		Regions:   []string{"aa"},
		Database:  url,
		Configure: func(c *config.Config) { c.Log.Keep = time.Millisecond },
	})
	aa := w.Region("aa")
	ann, ben := aa.SignIn("ann"), aa.SignIn("ben")
	room := ann.CreateRoom("tea", ben)
	isTrimmed := func(id event.ID) bool {
		e, err := aa.Node().Region().ShardOf(room).Event(t.Context(), room, id)
		return err == nil && e.Stored
	}

	// The log never trims a message that is still the last one when the database gets it.
	release := hang()
	before := ann.Say(room, "before")
	ann.Say(room, "between")
	release()
	w.Eventually("only the database has a message", func() bool { return isTrimmed(before) })

	release = sync.OnceFunc(hang())
	defer release()
	during := ann.Say(room, "during")
	ann.Say(room, "last")
	ben.WaitFor(room, "last")

	_, err := ben.ReadAll(t.Context(), room)
	var refusal *wire.Error
	require.ErrorAs(t, err, &refusal)
	require.Equal(t, wire.CodeUnavailable, refusal.Code)
	require.False(t, isTrimmed(during), "the log keeps what the database lacks")

	release()
	w.Eventually("the database has caught up", func() bool { return isTrimmed(during) })
	require.Equal(t, []string{"before", "between", "during", "last"}, ben.Messages(room))
}

// proxyDatabase returns the URL of a proxy for a database. It passes on no bytes while silence is locked.
func proxyDatabase(t *testing.T, url string, silence *sync.RWMutex) string {
	database, err := pgx.ParseConfig(url)
	require.NoError(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })

	pass := func(to, from net.Conn) {
		defer to.Close()
		io.Copy(silencedWriter{to, silence}, from)
	}
	go func() {
		for {
			node, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("unix", filepath.Join(database.Host, ".s.PGSQL.5432"))
			if err != nil {
				node.Close()
				continue
			}
			go pass(server, node)
			go pass(node, server)
		}
	}()
	return "postgres://" + database.User + "@" + listener.Addr().String() + "/" + database.Database + "?sslmode=disable"
}

// silencedWriter holds its writes while silence is locked.
type silencedWriter struct {
	to      io.Writer
	silence *sync.RWMutex
}

func (w silencedWriter) Write(p []byte) (int, error) {
	w.silence.RLock()
	defer w.silence.RUnlock()
	return w.to.Write(p)
}
