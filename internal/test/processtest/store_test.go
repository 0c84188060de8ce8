package processtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/region/event"
)

// Each region's partition has the whole history of its users, including messages from before they joined.
func TestEachRegionHasItsUsersWholeHistory(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	d := startDev(t, "--regions", "us-east,eu-west", "--nodes", "1", "--wan", "false", "--store", url)
	ada := d.connect(0, "ada")
	d.connect(1, "ben").Close() // so that his home is that region
	room, err := ada.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "late"})
	require.NoError(t, err)
	for i := range 20 {
		ada.say(room.ID, fmt.Sprint("before ", i))
	}
	require.NoError(t, ada.Add(t.Context(), room.ID, "ben"))
	ada.say(room.ID, "after")

	history := func(region string) []string {
		return history(t, url, "SELECT seq || ' ' || kind || ' ' || text FROM events WHERE region = $1 AND conv = $2 ORDER BY ts, n, origin", region, room.ID)
	}
	until(t, func() string {
		if here, there := history("us-east"), history("eu-west"); len(here) != 23 || len(there) != 23 {
			return fmt.Sprintf("us-east has %q, eu-west has %q", here, there)
		}
		return ""
	})
	require.Equal(t, history("us-east"), history("eu-west"))

	where := parley(t, "admin", "where", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "ada")
	require.Regexp(t, `(?m)^eu-west +23 +1\nus-east +23 +1$`, where.Out, where.Errors)

	d.connect(1, "cem").Close() // in no conversation, but each region has his profile
	until(t, func() string {
		out := parley(t, "admin", "where", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "cem", "--all").Out
		if !strings.Contains(out, "partition us-east: 0 events, account records") {
			return "the places of cem: " + out
		}
		return ""
	})
}

// history returns the result of a query in the database.
func history(t testing.TB, url, query string, args ...any) []string {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(t.Context())) }()
	rows, err := conn.Query(t.Context(), query, args...)
	require.NoError(t, err)
	all, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(t, err)
	return all
}

// written checks that the database receives all messages, once in each region's partition.
func (c *crowd) written(t *testing.T, url string, regions []*dev.Region) {
	t.Helper()
	for i, room := range c.rooms {
		var want []string
		for _, e := range c.in[i][0].waitFor(room, 0) {
			want = append(want, e.ID().String())
		}
		slices.Sort(want)
		for _, r := range regions {
			require.EventuallyWithT(t, func(t *assert.CollectT) {
				got := history(c.in[i][0].t, url, "SELECT origin || '/' || seq FROM events WHERE region = $1 AND conv = $2", r.Name, room)
				slices.Sort(got)
				require.Equal(t, want, got)
			}, time.Minute, 100*time.Millisecond)
		}
	}
}
