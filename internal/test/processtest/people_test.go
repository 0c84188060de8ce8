package processtest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// A roaming user's status is visible in a third region, where an operator can also locate and disconnect them.
func testRoamingUserIsFoundFromAThirdRegion(t *testing.T, d *devProcess) {
	d.connect(1, "pim").Close() // so that his home is that region
	ava, pim := d.connect(0, "ava"), d.connect(2, "pim")
	direct, err := pim.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"ava"}}) // so that she may see his status
	require.NoError(t, err)
	ava.waitFor(direct.ID, 1)

	require.NoError(t, ava.Watch(t.Context(), "pim"))
	ava.sees("pim", wire.Online)
	pim.typesTo(direct.ID, ava)

	admin := []string{"--admin", d.Regions[2].Nodes[0].Admin, "--user"}
	found := parley(t, append([]string{"admin", "locate"}, append(admin, "pim")...)...)
	require.Regexp(t, `^pim: home region eu-west, online since \d.* UTC, with sessions on eu-west-\d\n$`, found.Out, found.Errors)
	closed := parley(t, append([]string{"admin", "disconnect"}, append(admin, "pim")...)...)
	require.Equal(t, "sessions closed: 1\n", closed.Out, closed.Errors)
	awaitClosed(t, pim.Done(), "pim is disconnected")
	require.ErrorContains(t, pim.Err(), "4005")
	nobody := parley(t, append([]string{"admin", "locate"}, append(admin, "nobody")...)...)
	require.Equal(t, exitFailed, nobody.Code)
	require.Contains(t, nobody.Errors, "user nobody is not registered")
}

// A user whose node dies continues on another one, and watchers do not notice.
func TestUsersOfADeadNodeAreOffline(t *testing.T) {
	t.Parallel()
	r := startProcesses(t, 1)
	ben, ada := r.connect("ben", "us-east", 1, 2), r.connect("ada", "us-east", 0)
	direct, err := ben.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"ada"}}) // so that she may see his status
	require.NoError(t, err)
	ada.waitFor(direct.ID, 1)
	require.NoError(t, ada.Watch(t.Context(), "ben"))
	ada.sees("ben", wire.Online)
	ben.typesTo(direct.ID, ada)

	r.kill(1)
	until(t, func() string {
		found := parley(t, "admin", "locate", "--admin", r.admin(0), "--user", "ben")
		if strings.HasSuffix(found.Out, "sessions on us-east-3\n") {
			return ""
		}
		return found.Out + found.Errors
	})
	for _, f := range ben.typesTo(direct.ID, ada) {
		if is, ok := f.(*wire.Presence); ok {
			require.NotEqual(t, wire.Offline, is.Status)
		}
	}
}
