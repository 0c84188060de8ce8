package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// openGroup has the first of some users create their group.
func (w *world) openGroup(users ...string) *room {
	w.t.Helper()
	for _, user := range users {
		w.homeOf(user).user(user)
	}
	c, err := w.homeOf(users[0]).user(users[0]).Create(w.ctx, groupWith(users[1:]...))
	require.NoError(w.t, err)
	return &room{id: c.ID, members: users}
}

func TestGroupIsCreatedOverHTTPAndMaskedInTheAuditLog(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.addAdministrator("a0")
		w.aa.user("a2")
		w.aa.user("a3")
		id, body := event.Group("a1", "a2", "a3"), map[string]any{"kind": "group", "members": []string{"a3", "a2"}}
		for range 2 {
			response := w.aa.overHTTP("a1", "POST", "/v1/conversations", body)
			require.Contains(t, response, id.String())
			require.Contains(t, response, `"group":true`)
		}
		message := w.aa.user("a1").Say(id, "private")
		request := map[string]any{"room": id.String(), "message": message.String()}
		require.Equal(t, "404", w.aa.administer("a0", "/messages/delete", request)[:3])
		require.NoError(t, w.aa.nodes.Admin().DeleteMessage(w.ctx, id.String(), message.String()))
		audit := w.aa.administer("a0", "/audit", map[string]any{})
		require.Contains(t, audit, `\"room\":\"***\"`)
		require.NotContains(t, audit, id.String())
	})
}

func TestGroupNotifiesByDefaultAndIsReachedByAnErasure(t *testing.T) {
	service, usePush := newPushService(t)
	phone := service.Subscribe()
	run(t, worldtest.Config{Configure: usePush}, func(t *testing.T, w *world) {
		group := w.openGroup("ann", "ben", "cid")
		w.subscribe("ben", phone, "")
		w.aa.say(group, "ann", "a secret")
		push := w.nextPush(phone)
		require.Equal(t, []any{"ann, cid", "a secret"}, []any{push["title"], push["text"]})

		w.cc.waitFor(group)
		require.True(t, w.cc.showsSecret(group))
		n, err := w.cc.Eraser.Erase(w.ctx, "ann", false)
		require.NoError(t, err)
		require.Equal(t, 1, n)
		w.Eventually("all regions have the deletion", func() bool {
			return !w.aa.showsSecret(group) && !w.bb.showsSecret(group) && !w.cc.showsSecret(group)
		})
	})
}

func TestGroupIsRestoredFromTheDatabase(t *testing.T) {
	w := withDatabase(t, "aa")
	w.aa.register("a1", "a2", "a3")
	backup := w.aa.nodes.Backup()
	group := w.openGroup("a1", "a2", "a3")
	w.aa.say(group, "a1", "hello")
	require.NoError(t, w.aa.user("a3").Remove(w.ctx, group.id, "a3"))
	w.aa.waitUntilStored()
	w.aa.restoreWithoutDatabase(backup)
	w.aa.reconnectDatabase()

	require.Equal(t, []string{"hello"}, w.aa.user("a2").Messages(group.id))
	view, err := w.aa.ShardOf(group.id).View(w.ctx, group.id, "a3")
	require.NoError(t, err)
	require.Equal(t, []any{event.ConvDM, 3, true}, []any{view.Kind, len(view.DirectMembers), view.Hidden})
}
