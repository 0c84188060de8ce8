package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/event"
)

// distantDatabase is a world in real time, in which aa reaches its database over an emulated link, and bb has none.
type distantDatabase struct {
	*world

	link *wan.WAN
	room *room
}

// withDistantDatabase returns a world whose link has no delay yet. Only the database has the first messages of ann's
// room, which all have one text.
func withDistantDatabase(t *testing.T, voters, messages int, text string) *distantDatabase {
	slowtest.Mark(t, "check-simulation")
	url := storetest.ForVirtualTime(t).Database(t)
	distantURL, link := linkToDatabase(t, url)
	w := newWorld(t, worldtest.Config{
		Regions:  []string{"aa", "bb"},
		VotersIn: map[string]int{"aa": voters},
		Database: url,
		Configure: func(c *config.Config) {
			c.Log.Keep = time.Millisecond
			c.Store.URL = map[string]string{"aa": distantURL}[c.Region]
		},
	})

	r := w.createRoom("ann")
	last := w.aa.postMany(r.id, messages, event.Event{Kind: event.KindMessage, Text: text})
	w.Eventually("only the database has the messages", func() bool {
		w.aa.postMany(r.id, 1, event.Event{Kind: event.KindMessage, Text: "recent"})
		e, err := w.aa.ShardOf(r.id).Event(w.ctx, r.id, last)
		return err == nil && e.Stored
	})
	return &distantDatabase{world: w, link: link, room: r}
}

func (x *distantDatabase) setRoundTrip(d time.Duration) {
	require.NoError(x.t, x.link.SetDelay("nodes", "database", d/2))
	require.NoError(x.t, x.link.SetDelay("database", "nodes", d/2))
}

func TestNewNodePutsOldMessagesFromADistantDatabaseOnFirstPages(t *testing.T) {
	x := withDistantDatabase(t, 3, 1, "old")
	x.setRoundTrip(320 * time.Millisecond)
	node := x.aa.nodes.Nodes[2]
	node.Stop()
	node.Start()

	started, attempts := time.Now(), 0
	ann := x.Connect("ann", client.Config{URLs: []string{node.URL()}, Token: client.StaticToken(x.Token("ann", "aa"))})
	x.Eventually("a first page has the old message", func() bool {
		attempts++
		page, err := ann.History(x.ctx, wire.History{Conv: x.room.id, Limit: wire.MaxPage})
		return err == nil && slices.ContainsFunc(page.Events, func(e *event.Event) bool { return e.Text == "old" })
	})
	t.Logf("it took %v and %d requests", time.Since(started), attempts)
}

func TestLargeMessagesMoveOutOfADistantDatabase(t *testing.T) {
	texts := slices.Repeat([]string{strings.Repeat("x", event.MaxText)}, 520)
	x := withDistantDatabase(t, 1, len(texts), texts[0])
	x.setRoundTrip(190 * time.Millisecond)
	require.NoError(t, x.link.SetBandwidth("nodes", "database", 10*wan.Mbit))

	started, before := time.Now(), x.link.SentBytes("database", "nodes")
	x.aa.rehome("ann", "bb")
	read := x.link.SentBytes("database", "nodes") - before
	t.Logf("the move took %v, and read %d bytes", time.Since(started), read)

	require.Equal(t, texts, x.bb.user("ann").Messages(x.room.id)[:len(texts)])
	require.Less(t, read, 2*len(texts)*event.MaxText)
}
