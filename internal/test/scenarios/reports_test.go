package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestAReportedTextOutlastsItsDeletionButNotAnErasure(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea := w.createRoom("ann", "ben")
		w.bb.waitFor(tea)
		reported := func() admin.MessageReport {
			w.waitUntilReplicated()
			page, err := w.cc.nodes.Admin().Reports(w.ctx, admin.ReportsRequest{})
			require.NoError(t, err)
			require.Len(t, page.Reports, 1)
			return page.Reports[0]
		}
		reportAndDelete := func(text string) {
			id := w.bb.say(tea, "ben", text)
			w.aa.waitFor(tea)
			require.NoError(t, w.aa.user("ann").Report(w.ctx, tea.id, id, "spam"))
			require.False(t, reported().Deleted)
			_, err := w.bb.user("ben").Send(w.ctx, wire.Send{Conv: tea.id, Kind: event.KindDelete, Ref: id, Key: text})
			require.NoError(t, err)
			require.Equal(t, text, reported().Text)
			require.True(t, reported().Deleted)
		}
		reportAndDelete("cheap watches")
		require.NoError(t, w.cc.nodes.Admin().Resolve(w.ctx, reported().ID, "deleted"))

		reportAndDelete("cheap pills")
		require.NoError(t, w.aa.user("ann").DeleteRoom(w.ctx, tea.id))
		w.aa.waitForSettings(tea, (*logpb.RoomSettings).IsDeleted)
		_, err := w.cc.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "ann"})
		require.NoError(t, err)
		require.Equal(t, "cheap pills", reported().Text, "it isn't the reporter's")
		_, err = w.cc.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "ben"})
		require.NoError(t, err)
		require.Equal(t, admin.ReportedMessage{RoomName: reported().RoomName, Content: "deleted"},
			reported().ReportedMessage)
	})
}
