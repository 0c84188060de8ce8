package scenarios

import (
	"archive/zip"
	"bytes"
	"io"
	"io/fs"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/transfer/exporter"
)

// inEachOutage runs a test while bb can't reach a room's old messages, and with a region cc that has none of the room.
// end ends the outage, and waits until ben can read everything.
func inEachOutage(t *testing.T, test func(t *testing.T, w *world, r *agedRoom, end func())) {
	during := func(t *testing.T, w *world, r *agedRoom, end func()) {
		r.writeFresh()
		require.True(t, r.read(wire.History{}).OlderUnavailable)
		test(t, w, r, func() {
			end()
			w.WaitLinked()
			w.Eventually("the outage is over", func() bool { return !r.read(wire.History{}).More })
		})
	}

	t.Run("partition", func(t *testing.T) {
		run(t, withPartialReplicas(worldtest.Config{}), func(t *testing.T, w *world) {
			r := newAgedRoom(t, w.World)
			w.Isolate("aa")
			during(t, w, r, w.Heal)
		})
	})
	t.Run("database", func(t *testing.T) {
		server := storetest.ForVirtualTime(t)
		cfg := withShortKeep(server.Database(t))
		cfg.Regions = append(cfg.Regions, "cc")
		run(t, cfg, func(t *testing.T, w *world) {
			r := newAgedRoom(t, w.World)
			r.waitUntilTrimmed()
			w.Eventually("aa has trimmed the old message too", func() bool {
				e, err := w.aa.ShardOf(r.id).Event(w.ctx, r.id, r.old)
				return err == nil && e.Stored
			})
			server.Refuse(t, cfg.Database)
			during(t, w, r, func() { server.Accept(t, cfg.Database) })
		})
	})
}

// export returns the pages of an archive from bb, and whether its manifest calls it complete.
func (r *agedRoom) export(request exporter.Request) (pages string, isComplete bool) {
	t := r.t
	body, err := r.Region("bb").Admin().Export(t.Context(), request)
	require.NoError(t, err)
	defer body.Close()
	content, err := io.ReadAll(body)
	require.NoError(t, err)

	exported, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	require.NoError(t, err)
	manifest, err := archive.ReadManifest(exported)
	require.NoError(t, err)

	for _, c := range manifest.Conversations {
		for _, name := range c.Pages {
			page, err := fs.ReadFile(exported, name)
			require.NoError(t, err)
			pages += string(page)
		}
	}
	return pages, manifest.Complete
}

func TestExportInAnOutageSaysThatItIsIncomplete(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	inEachOutage(t, func(t *testing.T, _ *world, r *agedRoom, end func()) {
		want := map[exporter.Request][]string{
			{Room: r.id.String()}: slices.Concat(oldTexts, freshTexts),
			{User: "ben"}:         freshTexts,
		}
		for request := range want {
			_, isComplete := r.export(request)
			require.False(t, isComplete, "%+v", request)
		}

		end()
		for request, texts := range want {
			pages, isComplete := r.export(request)
			require.True(t, isComplete, "%+v", request)
			for _, text := range texts {
				require.Contains(t, pages, `"text": "`+text+`"`)
			}
		}
	})
}

func TestMoveInAnOutageWaitsForTheWholeHistory(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	inEachOutage(t, func(t *testing.T, w *world, r *agedRoom, end func()) {
		moved := make(chan error, 1)
		go func() { moved <- w.bb.tryRehome("ben", "cc") }()
		select {
		case err := <-moved:
			require.FailNow(t, "the move didn't wait", "error: %v", err)
		case <-time.After(20 * time.Second): // in virtual time, and longer than a page may take
		}
		require.NotEmpty(t, w.cc.view(r.id).HistoryStart, "the backfill is unfinished")

		end()
		require.NoError(t, <-moved)
		w.aa.stop()
		w.bb.stop()

		events, err := w.cc.user("ben").ReadAll(w.ctx, r.id)
		require.NoError(t, err)
		require.Equal(t, slices.Concat(oldTexts, freshTexts), shownTexts(&wire.Page{Events: events}))
	})
}

func TestErasureInAnOutageIsPendingUntilItEnds(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	inEachOutage(t, func(t *testing.T, w *world, r *agedRoom, end func()) {
		result, err := w.bb.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "ann"})
		require.NoError(t, err)
		require.NotEmpty(t, result.Pending, "%+v", result)

		end()
		w.waitForErasures()
		w.WaitLinked()
		require.Equal(t, freshTexts, shownTexts(r.read(wire.History{})))
	})
}
