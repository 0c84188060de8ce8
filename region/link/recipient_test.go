package link

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/notify"
	"github.com/parley-chat/parley/region/querypb"
)

func TestUnsubscribeLinkWorksInAnyRegion(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := newNotifyingRegions(t, notify.Config{})
		subscribe := func(key string) {
			w.changeSettings(&logpb.NotificationChange{Email: new("ann@example.net"), UnsubscribeKey: key})
		}
		unsubscribe := func(at, user, key string) (isAccepted bool) {
			eventually(t, "a reply in "+at, func() bool {
				q := &querypb.RecipientRequest{User: user, Secret: key, Unsubscribe: true}
				reply, err := w.sites[at].Recipients.Serve(t.Context(), q)
				isAccepted = reply.GetAccepted()
				return err == nil
			})
			return isAccepted
		}
		addressIn := func(name string) string {
			settings, err := w.sites[name].Accounts.Notifications(t.Context(), []string{"ann"})
			require.NoError(t, err)
			return settings["ann"].GetEmail()
		}

		subscribe("first")
		require.False(t, unsubscribe("cc", "ann", "wrong"))
		require.False(t, unsubscribe("cc", "nobody", "first"))
		require.NotEmpty(t, addressIn("aa"))
		require.True(t, unsubscribe("cc", "ann", "first"))
		require.Empty(t, addressIn("aa"))

		subscribe("in a failover")
		w.loseHome()
		require.True(t, unsubscribe("cc", "ann", "in a failover"))
		require.Empty(t, addressIn("bb"))
		w.restoreHome()
		eventually(t, "the removal at home", func() bool { return addressIn("aa") == "" })

		subscribe("before a move")
		require.NoError(t, w.sites["aa"].Moves.MoveUser(t.Context(), "ann", "cc", func(homes.Stage) {}))
		require.NotEmpty(t, addressIn("cc"))
		require.True(t, unsubscribe("aa", "ann", "before a move"))
		require.Empty(t, addressIn("cc"))
	})
}
