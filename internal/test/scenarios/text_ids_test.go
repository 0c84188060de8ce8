package scenarios

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/text/sentence"
)

// The link is in bb, whose log refuses cid. His client is in cc, and must be able to translate that.
func TestRefusalOfAnotherRegionKeepsItsTextID(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea := w.open("ann")
		w.add(tea, "ann", "ben")
		w.add(tea, "ann", "cid")
		link, err := w.bb.user("ben").Invite(w.ctx, wire.Invite{Conv: tea.id})
		require.NoError(t, err)
		require.NoError(t, w.aa.user("ann").Ban(w.ctx, tea.id, "cid"))
		w.bb.waitForRole(tea, "cid", "")

		_, err = w.cc.user("cid").Join(w.ctx, link.Token)
		refusal, isRefusal := errors.AsType[*wire.Error](err)
		require.True(t, isRefusal, err)
		require.Equal(t, wire.CodeForbidden, refusal.Code)
		require.Equal(t, sentence.YouAreBanned.TextID, refusal.TextID)
	})
}
