package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

func TestSearchAndReportsContinueWhileTheDatabaseIsDown(t *testing.T) {
	server := storetest.ForVirtualTime(t)
	url := server.Database(t)
	w := worldtest.New(t, worldtest.Config{
		Regions:   []string{"aa"},
		Database:  url,
		Configure: func(c *config.Config) { c.Log.Keep = time.Millisecond },
	})
	aa := w.Region("aa")
	ann, ben := aa.SignIn("ann"), aa.SignIn("ben")
	room := ann.CreateRoom("tea", ben)

	change := func(kind string, ref event.ID, text string) event.ID {
		sent, err := ann.Send(t.Context(), wire.Send{Conv: room, Kind: kind, Ref: ref, Text: text})
		require.NoError(t, err)
		return sent.ID
	}
	waitUntilFound := func(query string, isIncomplete bool) {
		w.Eventually("ben finds "+query, func() bool {
			found, err := ben.Search(t.Context(), wire.Search{Query: query, Limit: 10})
			return err == nil && len(found.Results) == 1 && found.Incomplete == isIncomplete
		})
	}

	// The log never trims a message that is still the last one when the database gets it.
	server.Refuse(t, url)
	edited := ann.Say(room, "stale")
	reverted := ann.Say(room, "original")
	ann.Say(room, "last")
	edit := change(event.KindEdit, reverted, "stale")
	require.NoError(t, ben.Report(t.Context(), room, edited, "spam"))
	server.Accept(t, url)
	w.Eventually("only the database has the messages", func() bool {
		e, err := aa.Node().Region().ShardOf(room).Event(t.Context(), room, reverted)
		return err == nil && e.Stored
	})

	server.Refuse(t, url)
	change(event.KindEdit, edited, "corrected")
	change(event.KindDelete, edit, "")
	fresh := ann.Say(room, "fresh")
	waitUntilFound("fresh", true)

	require.NoError(t, ben.Report(t.Context(), room, fresh, "other"))
	page, err := aa.Admin().Reports(t.Context(), admin.ReportsRequest{})
	require.NoError(t, err)
	texts := make(map[string]string)
	for _, report := range page.Reports {
		texts[report.Reason] = report.Text
	}
	require.Equal(t, map[string]string{"spam": "stale", "other": "fresh"}, texts)

	server.Accept(t, url)
	waitUntilFound("original", false)
	waitUntilFound("corrected", false)
	found, err := ben.Search(t.Context(), wire.Search{Query: "stale", Limit: 10})
	require.NoError(t, err)
	require.Empty(t, found.Results)
}
