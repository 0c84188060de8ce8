package screen

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

func TestDirectMessagesWhileTheDatabaseIsStopped(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	server := storetest.New(t)
	database := server.Database(t)
	w := worldtest.New(t, worldtest.Config{
		Regions:   []string{"us-east"},
		Shards:    1,
		Database:  database,
		Configure: func(c *config.Config) { c.Log.Keep = time.Millisecond },
	})
	us := w.Region("us-east")
	us.SignIn("alice")
	bob := us.SignIn("bob")
	dm, err := bob.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"alice"}})
	require.NoError(t, err)

	// The log never trims a message that is still the last one when the database gets it.
	server.Refuse(t, database)
	old := bob.Say(dm.ID, "old")
	bob.Say(dm.ID, "kept")
	server.Accept(t, database)
	w.Eventually("only the database has the old message", func() bool {
		e, err := us.Node().Region().ShardOf(dm.ID).Event(t.Context(), dm.ID, old)
		return err == nil && e.Stored
	})

	require.NoError(t, server.Stop())
	bob.Say(dm.ID, "recent")
	alice := openTerminal(t, clientOf(w, "alice", "us-east"))
	alice.shows("Older messages are temporarily unavailable.*bob: kept .*recent")
	bob.Say(dm.ID, "live")
	alice.shows("recent .*live")

	// The unread messages have their own retries, and their own notice above the prompt.
	require.NoError(t, server.Start(t.Context()))
	screen := alice.shows(".*start of the conversation.*bob: old .*kept .*recent .*live >.*")
	require.NotContains(t, screen, "unavailable")
}
