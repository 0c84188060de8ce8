package scenarios

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/exporter"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// stores reports whether the region's commit log has the content of a message, even if it no longer serves it.
func (s *site) stores(r *room, id event.ID) bool {
	s.t.Helper()
	e, err := s.ShardOf(r.id).Event(s.w.ctx, r.id, id)
	require.NoError(s.t, err)
	return e != nil && e.HasContent()
}

// erase runs parley admin erase, and returns the regions that have yet to finish.
func (s *site) erase(user string) []admin.PendingRegion {
	s.t.Helper()
	result, err := s.nodes.Admin().Erase(s.w.ctx, admin.EraseRequest{User: user})
	require.NoError(s.t, err)
	require.Empty(s.t, result.Error)
	return result.Pending
}

// waitForErasures waits until no running region knows of an unfinished erasure.
func (w *world) waitForErasures() {
	w.t.Helper()
	for _, s := range w.running() {
		w.Eventually(s.Name()+" lists no erasure", func() bool { return len(s.status().Erasures) == 0 })
	}
}

// Only bb has ben's note.
func TestRegionThatMissesAnErasureCompletesItByItself(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		notes := w.open("ben")
		file, note := bb.sendFile(notes, "ben", "a secret")
		w.waitUntilReplicated()
		bb.stop()

		require.Equal(t, []string{"bb"}, pendingRegions(aa.erase("ben")))
		require.Contains(t, aa.problems(), "bb has yet to erase 1 of the erased users")
		w.Eventually("cc knows what is left", func() bool { return cc.status().Erasures["bb"] == 1 })

		aa.stop() // cc has the record too
		bb.start()
		w.Eventually("bb has erased the note", func() bool { return !bb.stores(notes, note) })
		w.waitUntilStoredIn(file)
		aa.start()
		w.waitForErasures()
	})
}

func TestLateErasureSparesWhatFollowsAReactivation(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		tea, notes := w.open("ann", "ben"), w.open("ann", "ben")
		before := aa.say(notes, "ann", "a secret")
		bb.waitFor(notes)
		aa.remove(notes, "ann", "ann")
		w.waitUntilReplicated()
		bb.stop()

		require.Equal(t, []string{"bb"}, pendingRegions(aa.erase("ann")))
		_, err := aa.nodes.Admin().Reactivate(w.ctx, "ann")
		require.NoError(t, err)
		aa.closeClients()
		time.Sleep(2 * time.Second) // virtual time, so that her new token is from a later second
		after := aa.say(tea, "ann", "hello again")

		bb.start()
		bb.waitFor(tea)
		w.waitForErasures()
		for _, s := range w.sites {
			require.False(t, s.stores(notes, before), s.Name())
			require.True(t, s.stores(tea, after), s.Name())
		}
	})
}

// readings returns all that a user's requests and an operator's export show of a room.
func (s *site) readings(r *room, user string, thread event.ID) string {
	s.t.Helper()
	room := "/v1/conversations/" + r.id.String()
	var all strings.Builder
	for _, path := range []string{
		"/v1/conversations", room, room + "/messages", room + "/messages?current=true",
		room + "/messages?thread=" + thread.String(), "/v1/threads", "/v1/activity", "/v1/search?query=plans",
	} {
		response := s.overHTTP(user, http.MethodGet, path, nil)
		require.Regexp(s.t, "^200 ", response, path)
		fmt.Fprintln(&all, path, response)
	}
	for name, content := range s.startExport(exporter.Request{Room: r.id.String()})() {
		fmt.Fprintln(&all, name, string(content))
	}
	return all.String()
}

// passDays stops all regions for three days, and then lets retention catch up in the shard of a room.
func (w *world) passDays(r *room) {
	const days = 3 * 24 * time.Hour
	for _, s := range w.sites {
		s.stop()
	}
	time.Sleep(days) // virtual time, which passes quickly without nodes
	w.ctx = w.t.Context()
	for _, s := range w.sites {
		s.start()
		s.execute(r, &logpb.Command{AdvanceRetention: days.Milliseconds()})
	}
}

// The test records what is gone by itself, and reads before the next pass of the job that deletes it.
func TestRegionServesNothingThatAwaitsItsDeletion(t *testing.T) {
	causes := map[string]func(*site, *room){
		"erasure": func(s *site, r *room) {
			x := &logpb.Erasure{User: "ann", Ts: time.Now().UnixMilli(), Regions: []string{"aa"}}
			s.execute(r, &logpb.Command{PutErasure: x})
		},
		"expiry": func(s *site, r *room) {
			s.execute(r, &logpb.Command{SetRetention: &logpb.Retention{Days: 1}})
			s.w.passDays(r)
		},
	}

	for name, cause := range causes {
		t.Run(name, func(t *testing.T) {
			run(t, worldtest.Config{Regions: []string{"aa"}, Shards: 1}, func(t *testing.T, w *world) {
				aa, tea := w.aa, w.open("ann", "amy")
				file, first := aa.sendFile(tea, "ann", "secret plans")
				aa.send(tea, "amy", wire.Send{Text: "why?", Ref: first, Thread: first})
				aa.send(tea, "ann", wire.Send{Text: "secret reasons", Ref: first, Thread: first})
				last := aa.send(tea, "ann", wire.Send{Text: "@amy, it's secret", Mentions: []string{"amy"}}).ID
				aa.send(tea, "ann", wire.Send{Kind: event.KindEdit, Ref: last, Text: "still secret"})
				w.Eventually("search finds the message", func() bool {
					return strings.Contains(aa.overHTTP("amy", http.MethodGet, "/v1/search?query=plans", nil), "secret")
				})
				require.Contains(t, aa.readings(tea, "amy", first), "still secret")

				cause(aa, tea)
				require.NotContains(t, aa.readings(tea, "amy", first), "secret")
				path := fmt.Sprintf("/v1/conversations/%s/files/%s", tea.id, file)
				require.Regexp(t, "^404 ", aa.overHTTP("amy", http.MethodGet, path, nil))
				require.True(t, aa.stores(tea, first), "no job has come by")
			})
		})
	}
}

func TestRegionThatHasLeftAZoneStillGetsDeletions(t *testing.T) {
	run(t, zoneHeldBy("aa", "bb"), func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		pinned := w.pin("ann", "ben")
		first, second := aa.say(pinned, "ann", "one"), aa.say(pinned, "ann", "two")
		bb.waitFor(pinned)
		bb.Zones.Set(nil)
		bb.waitForHoldings()

		later := aa.say(pinned, "ann", "three")
		aa.send(pinned, "ann", wire.Send{Kind: event.KindDelete, Ref: first})
		w.Eventually("bb has deleted the message", func() bool { return !bb.stores(pinned, first) })
		require.True(t, bb.stores(pinned, second))
		require.False(t, bb.stores(pinned, later))
		w.cc.requireNoTrace(pinned)
	})
}

// bb has too little of the room to know of the forwarded copy, and aa can't say.
func TestFileOfAForwardSurvivesAMoveAndAnOutageOfTheFormerHome(t *testing.T) {
	cfg := twoRegions
	cfg.Configure = func(c *config.Config) { c.Log.PurgeWithin = time.Minute }
	run(t, withGrace(cfg), func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		tea := w.open("amy", "ann")
		file, original := aa.sendFile(tea, "ann", "north")
		forward := wire.Original{Conv: tea.id, Ref: original}
		_, err := aa.user("ann").Send(w.ctx, wire.Send{
			Conv: tea.id, Kind: event.KindMessage, Text: "north", Files: []string{file}, Forward: forward,
		})
		require.NoError(t, err)

		aa.rehome("ann", "bb")
		w.waitUntilStoredIn(file, "bb/files")
		bb.send(tea, "ann", wire.Send{Kind: event.KindDelete, Ref: original})
		bb.remove(tea, "ann", "ann")
		bb.waitForDrop(tea)

		aa.stop()
		aa.nodes.EvictFile(file)
		time.Sleep(2 * time.Minute) // virtual time
		aa.start()
		w.WaitLinked()
		aa.requireFile(tea, "amy", file, "north")
	})
}

// bb misses that the period was undone. It expires its own copy of the message, but the file belongs to aa's too.
func TestCutOffRegionDeletesNoFileForAnUndonePeriod(t *testing.T) {
	cfg := twoRegions
	cfg.Shards = 1
	cfg.Configure = func(c *config.Config) { c.Log.PurgeWithin = time.Minute }
	run(t, cfg, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		tea := w.open("ann", "ben")
		file, message := bb.sendFile(tea, "ben", "north")
		w.waitUntilStoredIn(file, "aa/copies", "bb/files")
		aa.execute(tea, &logpb.Command{SetRetention: &logpb.Retention{Days: 1}})
		w.waitUntilReplicated()

		w.Isolate("bb")
		aa.execute(tea, &logpb.Command{SetRetention: &logpb.Retention{}})
		w.passDays(tea)
		w.Eventually("the message expires in bb", func() bool { return !bb.stores(tea, message) })
		time.Sleep(2 * time.Minute) // virtual time

		w.Heal()
		w.WaitLinked()
		time.Sleep(2 * time.Minute) // virtual time
		aa.nodes.EvictFile(file)
		aa.requireFile(tea, "ann", file, "north")
	})
}

func TestPatchKeepsWhatItOmits(t *testing.T) {
	run(t, worldtest.Config{Regions: []string{"aa"}}, func(t *testing.T, w *world) {
		type object = map[string]any
		tea := w.open("ann", "amy")
		id := w.aa.send(tea, "ann", wire.Send{Text: "hello", Data: []byte("one"), Mentions: []string{"amy"}}).ID
		path := fmt.Sprintf("/v1/conversations/%s/messages/%s", tea.id, id)

		for _, step := range []struct {
			patch object
			want  string
		}{
			{object{"data": []byte("two")}, "hello two [amy]"},
			{object{"text": "bye"}, "bye two [amy]"},
			{object{"mentions": []string{}}, "bye two []"},
			{object{"text": ""}, " two []"},
			{object{"text": "back", "data": nil}, "back  []"},
		} {
			require.Regexp(t, "^20", w.aa.overHTTP("ann", http.MethodPatch, path, step.patch), step.patch)
			current, err := w.aa.History.Read(w.ctx, tea.id, history.Query{Messages: []event.ID{id}, Member: "amy"})
			require.NoError(t, err)
			e := current.Events[0]
			require.Equal(t, step.want, fmt.Sprintf("%s %s %v", e.Text, e.Data, e.Mentions), step.patch)
		}
		require.Regexp(t, "^403 ", w.aa.overHTTP("amy", http.MethodPatch, path, object{"data": []byte("mine")}))
	})
}
