package scenarios

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/transfer/exporter"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

// The messages of an oldDump's room, with its newer and its older dump.
var (
	allTexts    = []string{"tea first", "tea by ann", "tea by amy", "last"}
	withTwoLost = []string{"tea first", event.KindLost, event.KindLost, "last"}
)

// oldDump is a room of ann and amy in aa, whose commit log has trimmed it. Of two dumps, the older lacks two messages.
type oldDump struct {
	*worldtest.World

	t            *testing.T
	server       *storetest.Server
	database     string
	older, newer string // databases with the dumps' contents
	aa, bb       *worldtest.Region
	home         *site // aa
	room         event.Conv
	first        event.ID
}

// withOldDump runs a test in virtual time. The region cc has no database. ben, of bb, has left the room before its
// second message.
func withOldDump(t *testing.T, test func(*testing.T, *oldDump)) {
	withOldDumpIn(t, worldtest.Config{}, test)
}

func withOldDumpIn(t *testing.T, cfg worldtest.Config, test func(*testing.T, *oldDump)) {
	server := storetest.ForVirtualTime(t)
	cfg.Database = server.Database(t)
	cfg.Configure = func(c *config.Config) {
		c.Log.Keep = 2 * time.Second
		if c.Region == "cc" {
			c.Store.URL = ""
		}
	}
	run(t, cfg, func(t *testing.T, w *world) {
		d := &oldDump{World: w.World, t: t, server: server, database: cfg.Database, aa: w.Region("aa"), bb: w.Region("bb")}
		d.home = w.aa
		ann, amy, ben := d.aa.SignIn("ann"), d.aa.SignIn("amy"), d.bb.SignIn("ben")
		d.room = amy.CreateRoom("tea", ann, ben)
		require.NoError(t, amy.Remove(t.Context(), d.room, "ben"))
		d.first = amy.Say(d.room, allTexts[0])
		d.waitForRows("aa", allTexts[0])
		d.older = server.Copy(t, d.database)

		ann.Say(d.room, allTexts[1])
		amy.Say(d.room, allTexts[2])
		amy.Say(d.room, allTexts[3])
		d.waitForRows("aa", allTexts...)
		d.newer = server.Copy(t, d.database)
		d.trim()
		test(t, d)
	})
}

func (d *oldDump) trim() { time.Sleep(3 * time.Second) } // virtual time

func (d *oldDump) restore(dump string) { d.server.Replace(d.t, d.database, dump) }

func (d *oldDump) query(ctx context.Context, statement string, args ...any) ([]string, error) {
	conn, err := pgx.Connect(ctx, d.database)
	if err != nil {
		return nil, err
	}
	defer conn.Close(ctx)

	rows, _ := conn.Query(ctx, statement, args...)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

func (d *oldDump) waitFor(what string, want []string, read func(context.Context) ([]string, error)) {
	d.t.Helper()
	d.WaitUntil(what, func(ctx context.Context) error {
		have, err := read(ctx)
		if err == nil && !slices.Equal(have, want) {
			return fmt.Errorf("have %q, want %q", have, want)
		}
		return err
	})
}

// waitForRows waits until a region's partition has messages with exactly these texts.
func (d *oldDump) waitForRows(region string, want ...string) {
	d.t.Helper()
	d.waitFor(region+"'s partition is right", want, func(ctx context.Context) ([]string, error) {
		return d.query(ctx, "SELECT text FROM events WHERE region = $1 AND conv = $2 AND kind = 'message' ORDER BY ts, n",
			region, d.room)
	})
}

func messagesAndLosses(events []*event.Event) (texts []string) {
	for _, e := range events {
		switch e.Kind {
		case event.KindMessage:
			texts = append(texts, e.Text)
		case event.KindLost:
			texts = append(texts, event.KindLost)
		}
	}
	return texts
}

// requireHistory checks the first history that a user gets without an error.
func (d *oldDump) requireHistory(u *worldtest.User, want ...string) {
	d.t.Helper()
	var events []*event.Event
	d.WaitUntil("the history is available", func(ctx context.Context) (err error) {
		events, err = u.ReadAll(ctx, d.room)
		return err
	})
	require.Equal(d.t, want, messagesAndLosses(events))
}

func (d *oldDump) waitForStatus(in *worldtest.Region, missing uint64) {
	d.t.Helper()
	d.waitFor("the status counts the missing events", []string{fmt.Sprint(missing)}, func(ctx context.Context) ([]string, error) {
		status, err := in.Admin().Status(ctx)
		if err != nil {
			return nil, err
		}
		backlog := status.Shards[d.room.Shard(len(status.Shards))].Backlog
		if backlog == nil {
			return nil, nil
		}
		return []string{fmt.Sprint(backlog.Missing)}, nil
	})
}

// acceptLoss restores the older dump, and gives up on what it lacks.
func (d *oldDump) acceptLoss() {
	d.t.Helper()
	d.restore(d.older)
	d.waitForStatus(d.aa, 2)
	_, err := d.query(d.t.Context(), "UPDATE older SET accepted = true WHERE missing > 0")
	require.NoError(d.t, err)
}

// moveBoth moves ann and amy, and waits until aa's partition has only the kept texts.
func (d *oldDump) moveBoth(to string, kept ...string) {
	d.t.Helper()
	for _, user := range []string{"ann", "amy"} {
		d.WaitUntil(user+" has moved", func(context.Context) error { return d.home.tryRehome(user, to) })
	}
	d.waitForRows("aa", kept...)
}

func TestOldDumpLosesOnlyWhatItLacks(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		d.restore(d.older)
		d.waitForStatus(d.aa, 2)
		amy := d.aa.SignIn("amy")
		d.requireHistory(amy, withTwoLost...)

		found, err := amy.Search(t.Context(), wire.Search{Query: "tea", Limit: 1})
		require.NoError(t, err)
		require.Len(t, found.Results, 1)
		require.Equal(t, "tea first", found.Results[0].Event.Text)

		returning := d.Connect("ann", client.Config{
			URLs:    d.aa.URLs(),
			Token:   client.StaticToken(d.Token("ann", "aa")),
			Cursors: map[event.Conv]event.Cursor{d.room: {{Origin: d.first.Origin, Seq: d.first.Seq}}},
		})
		returning.WaitFor(d.room, "last")
		require.Equal(t, withTwoLost[1:], messagesAndLosses(returning.Received()))

		d.Isolate("cc")
		_, err = amy.ReadAll(t.Context(), d.room)
		require.Error(t, err, "cc may have the content")
		d.Heal()

		d.aa.Restart()
		d.waitForStatus(d.aa, 2)
		_, err = d.query(t.Context(), "UPDATE older SET accepted = true WHERE missing > 0")
		require.NoError(t, err)
		d.waitForStatus(d.aa, 0)
	})
}

// bb's former replica fetches the events over its link, and cc reads them from aa.
func TestMissingContentHoldsUpNoNewMember(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		d.restore(d.older)
		amy, ben, cat := d.aa.SignIn("amy"), d.bb.SignIn("ben"), d.Region("cc").SignIn("cat")
		require.NoError(t, amy.Add(t.Context(), d.room, "ben", "cat"))
		amy.Say(d.room, "live")
		for _, u := range []*worldtest.User{ben, cat} {
			u.WaitFor(d.room, "live")
			d.requireHistory(u, append(withTwoLost, "live")...)
		}
		d.waitForStatus(d.bb, 2)

		d.restore(d.newer)
		d.waitForRows("bb", append(allTexts, "live")...)
		d.waitForStatus(d.bb, 0)
	})
}

func TestBackfillWithoutADatabaseWaitsForContentThatMayStillExist(t *testing.T) {
	join := func(d *oldDump) (*site, *worldtest.User) {
		cc := d.home.w.cc
		cat := cc.nodes.SignIn("cat")
		d.restore(d.older)
		d.waitForStatus(d.aa, 2)
		require.NoError(d.t, d.aa.SignIn("amy").Add(d.t.Context(), d.room, "cat"))
		cc.waitForBackfillProblem("restore a newer dump, or accept the loss")
		return cc, cat
	}

	t.Run("in a newer dump", func(t *testing.T) {
		withOldDump(t, func(_ *testing.T, d *oldDump) {
			cc, cat := join(d)
			d.restore(d.newer)
			cc.waitForBackfills()
			d.Isolate("cc")
			d.requireHistory(cat, allTexts...)
		})
	})
	t.Run("for a standby", func(t *testing.T) {
		withOldDump(t, func(_ *testing.T, d *oldDump) {
			d.restore(d.older)
			d.Isolate("bb") // or its former replica may start cc's, and the link would bring the rest
			d.aa.Configure = func(c *config.Config) { c.Standby = "cc" }
			d.aa.Restart()
			d.home.w.cc.waitForBackfillProblem("ask other regions")
			d.Heal()
			d.home.w.cc.waitForBackfillProblem("restore a newer dump, or accept the loss")

			d.restore(d.newer)
			d.moveBoth("cc")
			d.requireHistory(d.Region("cc").SignIn("amy"), allTexts...)
		})
	})
	t.Run("in an unreachable region", func(t *testing.T) {
		withOldDump(t, func(t *testing.T, d *oldDump) {
			cc, cat := join(d)
			d.Cut("bb", "cc")
			_, err := d.query(t.Context(), "UPDATE older SET accepted = true WHERE missing > 0")
			require.NoError(t, err)
			cc.waitForBackfillProblem("ask other regions")

			d.Heal()
			cc.waitForBackfills()
			d.requireHistory(cat, withTwoLost...)
		})
	})
}

func TestMoveSaysWhyItsBackfillWaits(t *testing.T) {
	withOldDumpIn(t, worldtest.Config{Voters: 2}, func(t *testing.T, d *oldDump) {
		d.restore(d.older)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		const want = "restore a newer dump, or accept the loss"
		err := d.home.Moves.MoveUser(ctx, "amy", "cc", func(s homes.Stage) {
			if s.IsWaiting() && strings.Contains(string(s), want) {
				cancel()
			}
		})
		require.Error(t, err)
		require.ErrorIs(t, ctx.Err(), context.Canceled)

		for _, n := range d.Region("cc").Nodes {
			p, err := n.Running().Region().Moves.Progress(t.Context(), &logpb.UserHome{User: "amy"}, nil)
			require.NoError(t, err)
			require.Contains(t, p.Obstacle, want, "whichever node leads")
		}
	})
}

// Only the leader of the room's shard meets the error, but every node reports it.
func TestStatusNamesTheErrorOfAStuckLink(t *testing.T) {
	withOldDumpIn(t, worldtest.Config{Voters: 2}, func(t *testing.T, d *oldDump) {
		d.bb.Configure = func(c *config.Config) { c.Store.URL = "" } // so it can't look for content later
		d.bb.Restart()
		d.aa.Configure = worldtest.WithoutDatabase // so it can't serve the trimmed messages that bb lacks
		d.aa.Restart()

		amy, ben := d.aa.SignIn("amy"), d.bb.SignIn("ben")
		require.NoError(t, amy.Add(t.Context(), d.room, "ben"))
		amy.Say(d.room, "live")
		for _, n := range d.bb.Nodes {
			d.WaitUntil("only the link to aa is stuck", func(ctx context.Context) error {
				s, err := n.Admin().Status(ctx)
				if err != nil {
					return err
				}
				aa, cc := s.Links[0], s.Links[1]
				isStuck := aa.IsDown() && strings.Contains(aa.Why, "fetch missing events") && aa.LagRows != nil
				if !isStuck || cc.IsDown() {
					return fmt.Errorf("links: %+v", s.Links)
				}
				return nil
			})
		}

		d.aa.Configure = nil
		d.aa.Restart()
		ben.WaitFor(d.room, "live")
		s, err := d.bb.Admin().Status(t.Context())
		require.NoError(t, err)
		require.Empty(t, s.Links[0].Why)
	})
}

func TestNewerDumpHealsAfterAMoveButNotAfterAnErasure(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		d.restore(d.older)
		d.moveBoth("bb")
		amy := d.bb.SignIn("amy")
		d.requireHistory(amy, withTwoLost...)
		d.waitForStatus(d.bb, 2)

		amy.Say(d.room, "moved")
		result, err := d.bb.Admin().Erase(t.Context(), admin.EraseRequest{User: "ann"})
		require.NoError(t, err)
		require.Empty(t, result.Error)
		d.trim()

		d.restore(d.newer) // only aa's partition has the room
		want := []string{"tea first", "", "tea by amy", "last", "moved"}
		d.requireHistory(amy, want...)
		d.waitForRows("bb", want...)
		d.waitForRows("aa")
		d.waitForStatus(d.bb, 0)
	})
}

func TestNewerDumpHealsWhatMovedAsMissingToARegionWithoutADatabase(t *testing.T) {
	withOldDump(t, func(_ *testing.T, d *oldDump) {
		d.acceptLoss()
		d.moveBoth("cc", "tea first", "last")
		amy := d.Region("cc").SignIn("amy")
		d.requireHistory(amy, withTwoLost...)

		d.restore(d.newer)
		d.requireHistory(amy, allTexts...)
	})
}

func TestMoveKeepsContentThatTheNewHomeReceivedAsMissing(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		d.acceptLoss()
		d.WaitUntil("ann has moved", func(context.Context) error { return d.home.tryRehome("ann", "cc") })
		d.restore(d.newer)
		ann := d.Region("cc").SignIn("ann")
		d.requireHistory(ann, allTexts...)

		var stages []homes.Stage
		d.WaitUntil("amy has moved", func(ctx context.Context) error {
			return d.home.Moves.MoveUser(ctx, "amy", "cc", func(s homes.Stage) { stages = append(stages, s) })
		})
		require.Contains(t, fmt.Sprint(stages), "warning: aa keeps its copy of "+d.room.String())
		v, err := d.aa.Node().Region().ShardOf(d.room).Conversation(t.Context(), d.room)
		require.NoError(t, err)
		require.Empty(t, v.HistoryStart, "aa has the only copy")
		d.requireHistory(ann, allTexts...)

		_, err = d.Region("cc").Admin().Erase(t.Context(), admin.EraseRequest{User: "ann"})
		require.NoError(t, err)
		d.waitForRows("aa", "tea first", "", "tea by amy", "last")
	})
}

// A deletion right after the move is an event in aa's log, which makes the restored rows a former replica.
func TestRepeatedMoveDeletesACopyThatADumpBroughtBack(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		d.moveBoth("bb")
		_, err := d.bb.Admin().Erase(t.Context(), admin.EraseRequest{User: "ann"})
		require.NoError(t, err)
		d.trim()

		d.restore(d.newer)
		want := []string{"tea first", "", "tea by amy", "last"}
		d.waitForRows("aa", want...)
		d.moveBoth("bb")
		d.requireHistory(d.bb.SignIn("amy"), want...)
	})
}

func TestExportLeavesOutOnlyTheMissingContent(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		d.restore(d.older)
		d.waitForStatus(d.aa, 2)
		body, err := d.aa.Admin().Export(t.Context(), exporter.Request{Room: d.room.String()})
		require.NoError(t, err)
		content, err := io.ReadAll(body)
		require.NoError(t, err)
		require.NoError(t, body.Close())

		z, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
		require.NoError(t, err)
		m, err := archive.ReadManifest(z)
		require.NoError(t, err)
		page, err := fs.ReadFile(z, m.Conversations[0].Pages[0])
		require.NoError(t, err)
		require.Contains(t, string(page), "tea first")
		require.NotContains(t, string(page), "tea by")
		require.Contains(t, fmt.Sprint(m.Omissions), "no region or database has them")
	})
}

func TestMissingContentHoldsUpNoStandby(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		d.restore(d.older)
		d.aa.Configure = func(c *config.Config) { c.Standby = "bb" }
		d.aa.Restart()
		d.waitForRows("bb", "tea first", "last")
		d.waitForStatus(d.bb, 2)
		v, err := d.bb.Node().Region().ShardOf(d.room).Conversation(t.Context(), d.room)
		require.NoError(t, err)
		require.True(t, v.NeedsReplica && len(v.HistoryStart) == 0 && !v.NeedsBackfill)

		d.restore(d.newer)
		d.waitForRows("bb", allTexts...)
	})
}

func TestMoveKeepsContentThatCameBackAfterTheNewHomeLookedForIt(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		rows, err := d.query(t.Context(),
			"SELECT json_agg(e)::text FROM events e WHERE region = 'aa' AND text LIKE 'tea by%'")
		require.NoError(t, err)
		d.restore(d.older)
		d.WaitUntil("ann has moved", func(context.Context) error { return d.home.tryRehome("ann", "bb") })
		d.waitForStatus(d.bb, 2)

		// Only aa's rows come back, as if it had a database of its own.
		_, err = d.query(t.Context(), "INSERT INTO events SELECT * FROM json_populate_recordset(NULL::events, $1)", rows[0])
		require.NoError(t, err)
		d.WaitUntil("amy has moved", func(context.Context) error { return d.home.tryRehome("amy", "bb") })
		d.trim()

		d.bb.Restart() // ends the pause between its searches
		d.waitForRows("bb", allTexts...)
		d.waitForRows("aa")
	})
}

func TestRegionWithTheLastCopyOfContentIsNotRemoved(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		remove := func(context.Context) error {
			_, err := d.home.removeRegion(admin.RemovalRequest{Region: "aa", To: "cc"})
			return err
		}
		d.acceptLoss()
		d.moveBoth("cc", "tea first", "last")
		require.NoError(t, remove(t.Context()), "content that nobody has is no obstacle")

		d.restore(d.newer)
		require.ErrorContains(t, remove(t.Context()), "aa has the only copy of messages in "+d.room.String())

		require.NoError(t, d.Region("cc").Node().Region().Moves.MoveUser(t.Context(), "amy", "bb", func(homes.Stage) {}))
		d.WaitUntil("aa can be removed", remove)
		d.waitForRows("bb", allTexts...)
	})
}

// countMessages returns a function for waitFor that counts a room's messages in a region's partition.
func (d *oldDump) countMessages(region string, r *room) func(context.Context) ([]string, error) {
	return func(ctx context.Context) ([]string, error) {
		return d.query(ctx, "SELECT count(*)::text FROM events WHERE region = $1 AND conv = $2 AND kind = 'message'",
			region, r.id)
	}
}
