package scenarios

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// Cid has joined by a link of ben, whose region makes none of the decisions.
func TestEveryWayToExcludeSomeoneRevokesOrKeepsTheirLink(t *testing.T) {
	for name, c := range map[string]struct {
		exclude func(w *world, room event.Conv) error
		isKept  bool
	}{
		"remove": {exclude: func(w *world, room event.Conv) error { return w.aa.user("ann").Remove(w.ctx, room, "cid") }},
		"ban":    {exclude: func(w *world, room event.Conv) error { return w.aa.user("ann").Ban(w.ctx, room, "cid") }},
		"admin ban": {exclude: func(w *world, room event.Conv) error {
			_, err := w.aa.nodes.Admin().Ban(w.ctx, room.String(), "cid")
			return err
		}},
		"deactivate": {exclude: func(w *world, _ event.Conv) error {
			_, err := w.aa.nodes.Admin().Deactivate(w.ctx, "cid")
			return err
		}},
		"remove and keep": {isKept: true, exclude: func(w *world, room event.Conv) error {
			return w.aa.user("ann").RemoveWith(w.ctx, wire.Remove{Conv: room, Users: []string{"cid"}, KeepInvitations: true})
		}},
		"ban and keep": {isKept: true, exclude: func(w *world, room event.Conv) error {
			return w.aa.user("ann").BanWith(w.ctx, wire.Ban{Conv: room, User: "cid", KeepInvitations: true})
		}},
		"admin ban and keep": {isKept: true, exclude: func(w *world, room event.Conv) error {
			_, err := w.aa.nodes.Admin().BanKeepingInvitations(w.ctx, room.String(), "cid")
			return err
		}},
		"deactivate and keep": {isKept: true, exclude: func(w *world, _ event.Conv) error {
			_, err := w.aa.nodes.Admin().DeactivateKeepingInvitations(w.ctx, "cid")
			return err
		}},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, worldtest.Config{}, func(t *testing.T, w *world) {
				tea := w.open("ann")
				w.add(tea, "ann", "ben")
				ben := w.bb.user("ben")
				link, err := ben.Invite(w.ctx, wire.Invite{Conv: tea.id})
				require.NoError(t, err)
				_, err = w.cc.user("cid").Join(w.ctx, link.Token)
				require.NoError(t, err)
				w.aa.waitForRole(tea, "cid", event.RoleMember)

				require.NoError(t, c.exclude(w, tea.id))
				w.WaitLinked()

				_, err = w.cc.user("cem").Join(w.ctx, link.Token)
				if c.isKept {
					require.NoError(t, err)
					return
				}
				require.ErrorIs(t, err, &wire.Error{Code: wire.CodeNotFound})
				w.Eventually("ben learns that his link was revoked", func() bool {
					return slices.ContainsFunc(ben.Received(), func(e *event.Event) bool {
						return e.Kind == event.KindSetting && e.Text == event.RevokedSetting("ben", "cid")
					})
				})
			})
		})
	}
}
