package scenarios

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestCommandsNeverCorrectAUsername(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.bb.nodes.SignIn("dana")
		w.bb.nodes.SignIn("Eve")
		w.aa.nodes.SignIn("eve")
		w.aa.addAdministrator("abe")
		api := w.aa.nodes.Admin()
		deactivate := func(typed string) bool {
			result, err := api.Deactivate(w.ctx, typed)
			require.NoError(t, err)
			return result.Unknown
		}
		isDeactivated := func(user string) bool {
			l, err := api.Locate(w.ctx, user)
			require.NoError(t, err)
			return l.Deactivated
		}
		_, err := api.Deactivate(w.ctx, "Dana")
		require.ErrorContains(t, err, "no user is named Dana: did you mean dana?")
		require.Contains(t, w.aa.administer("abe", "/erase", map[string]any{"user": "Dana"}), "did you mean dana?")
		literal := *api
		literal.IsExact = true
		result, err := literal.Deactivate(w.ctx, "Dana")
		require.NoError(t, err)
		require.True(t, result.Unknown, "a name can be deactivated before its first sign-in")
		require.False(t, isDeactivated("dana"))

		_, err = api.Deactivate(w.ctx, "EVE")
		require.ErrorContains(t, err, "want one of Eve, eve")
		require.False(t, deactivate("Eve"))
		require.True(t, isDeactivated("Eve"))
		require.False(t, isDeactivated("eve"), "the exact name wins, also from another region")
		require.True(t, deactivate("Newcomer"))

		w.aa.addAdministrator("a0")
		w.Cut("aa", "bb")
		w.waitUntilUnreachable(w.aa, "bb")
		_, err = api.Deactivate(w.ctx, "A0")
		require.ErrorContains(t, err, "did you mean a0?")
		require.False(t, isDeactivated("a0"))
		deactivate("Stranger")
		deactivate("a0")
		require.True(t, isDeactivated("a0"))
	})
}

func TestRoutesTakeAUsernameInAnyCase(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		ann, bob := w.aa.user("ann"), w.bb.user("bob")
		messages := func(method, name string, body map[string]any) string {
			return w.aa.overHTTP("ann", method, "/v1/conversations/@"+name+"/messages", body)
		}
		require.Regexp(t, "^404", messages(http.MethodGet, "Bob", nil))
		for _, text := range []string{"first", "second"} {
			require.Regexp(t, "^200", messages(http.MethodPost, "Bob", map[string]any{"text": text}))
			bob.WaitFor(event.Direct("ann", "bob"), text)
		}
		require.Contains(t, messages(http.MethodGet, "BOB", nil), "second")

		dana := w.aa.nodes.SignIn("Dana.Fox@Example.net")
		require.Regexp(t, "^200", messages(http.MethodPost, "dana.fox@example.net", map[string]any{"text": "hello"}))
		dana.WaitFor(event.Direct("ann", "Dana.Fox@Example.net"), "hello")

		room := ann.CreateRoom("tea", bob)
		require.NoError(t, ann.Role(w.ctx, room, event.RoleOwner, "Bob"))
		require.NoError(t, ann.Role(w.ctx, room, event.RoleMember, "Bob"))
		require.NoError(t, ann.Remove(w.ctx, room, "Bob"))
		require.NoError(t, ann.Ban(w.ctx, room, "Bob"))
		bans, err := ann.Bans(w.ctx, wire.ListBans{Conv: room})
		require.NoError(t, err)
		require.Equal(t, "bob", bans.Bans[0].User)
		require.NoError(t, ann.Unban(w.ctx, room, "BOB"))
		require.NoError(t, ann.Add(w.ctx, room, "bob"))

		other := w.bb.nodes.SignIn("Bob")
		require.Regexp(t, "^404", messages(http.MethodGet, "Bob", nil), "the exact name wins")
		require.Regexp(t, "^200", messages(http.MethodPost, "Bob", map[string]any{"text": "third"}))
		other.WaitFor(event.Direct("ann", "Bob"), "third")
		require.Error(t, ann.Remove(w.ctx, room, "Bob"))
	})
}
