package scenarios

import (
	"context"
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
	url := storetest.ForVirtualTime(t).Database(t)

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
	url, link := linkToDatabase(t, storetest.ForVirtualTime(t).Database(t))

	testHungDatabase(t, url, func() func() {
		require.NoError(t, link.Cut("nodes", "database"))
		return link.ResetAll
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
