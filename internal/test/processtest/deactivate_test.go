package processtest

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
)

// An operator in one region lists the bots of a user whose home is a second one, and deactivates and reactivates them.
func testDeactivatedUserIsRefusedInAllRegions(t *testing.T, d *devProcess) {
	admin := func(action, user string) (out, errors string) {
		done := parley(t, "admin", action, "--admin", d.Regions[0].Nodes[0].Admin, "--user", user)
		return done.Out, done.Errors
	}
	newToken := func() string {
		token, err := auth.Issue(auth.Key{Secret: d.secret}, "dan", "", time.Now().Add(time.Hour))
		require.NoError(t, err)
		return token
	}
	expect := func(token string, want int) {
		t.Helper()
		for region := range d.Regions {
			until(t, func() string {
				if status, _ := d.api(region, token, "GET", "conversations", ""); status != want {
					return http.StatusText(status)
				}
				return ""
			})
		}
	}
	home := d.connect(1, "dan")
	old := newToken()
	status, bot := d.api(1, old, "POST", "bots", `{"name":"ci","access":"read"}`)
	require.Equal(t, http.StatusOK, status, bot)
	until(t, func() string {
		if out, errors := admin("bots", "dan"); out == "dan has no bots\n" {
			return out + errors
		}
		return ""
	})
	out, errors := admin("bots", "dan")
	require.Regexp(t, `^BOT +ACCESS +CREATED \(UTC\) +ROOMS\ndan:ci +read +\d[-\d :]+ any\n$`, out, errors)

	ended := d.effects(map[string]*testUser{d.Regions[1].Name: home, d.Regions[2].Name: d.connect(2, "dan")})
	out, errors = admin("deactivate", "dan")
	require.Equal(t, "deactivated: dan\n", out+errors)
	ended()
	expect(newToken(), http.StatusUnauthorized)
	out, errors = admin("locate", "dan")
	require.Contains(t, out, ", deactivated", errors)

	out, errors = admin("reactivate", "dan")
	require.Equal(t, "reactivated: dan\n", out+errors)
	expect(newToken(), http.StatusOK)
	expect(old, http.StatusUnauthorized)
	expect(bot["token"].(string), http.StatusUnauthorized)
	out, errors = admin("bots", "dan")
	require.Equal(t, "dan has no bots\n", out+errors)

	// Revoking suspends bots, and says so. Erasing ends everything that deactivating does.
	status, room := d.api(1, newToken(), "POST", "conversations", `{"members":[]}`)
	require.Equal(t, http.StatusOK, status, room)
	_, invitation := d.api(1, newToken(), "POST", "conversations/"+room["id"].(string)+"/invitations", `{}`)
	status, bot = d.api(1, newToken(), "POST", "bots", `{"name":"alerts"}`)
	require.Equal(t, http.StatusOK, status, bot)
	atHome := []string{"--admin", d.Regions[1].Nodes[0].Admin, "--user", "dan"}
	note := parley(t, append([]string{"admin", "revoke"}, atHome...)...).Errors
	require.Contains(t, note, "until dan gives them new tokens: dan:alerts")
	erased := parley(t, append([]string{"admin", "erase"}, atHome...)...)
	require.Equal(t, exitDone, erased.Code, erased.Errors)
	expect(bot["token"].(string), http.StatusUnauthorized)
	guest, err := auth.Issue(auth.Key{Secret: d.secret}, "dans-guest", d.Regions[1].Name, time.Now().Add(time.Hour))
	require.NoError(t, err)
	status, problem := d.api(1, guest, "POST", "invitations/"+invitation["token"].(string), "")
	require.Equal(t, http.StatusNotFound, status, problem)

	_, errors = admin("deactivate", "nobody")
	require.Contains(t, errors, "warning: user nobody has never signed in")
	_, errors = admin("deactivate", "no body")
	require.Contains(t, errors, "user: invalid user")
	_, errors = admin("bots", "nobody")
	require.Contains(t, errors, "user nobody is not registered")
}
