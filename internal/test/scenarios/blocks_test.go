package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// ann blocks cid, who then tries groups, a room and his bot. Her home, its standby and her next home all stay silent.
func TestBlockedUserNotifiesNowhere(t *testing.T) {
	hook := newWebhook(t)
	cfg := worldtest.Config{Standbys: withStandby.Standbys, Configure: hook.configure}
	run(t, cfg, func(t *testing.T, w *world) {
		ctx := w.ctx
		ann, cid, cat := w.aa.user("ann"), w.cc.user("cid"), w.cc.user("cat")
		w.WaitLinked()
		tea := cid.CreateRoom("tea", ann, cat)
		direct, err := ann.Create(ctx, wire.Create{Kind: event.ConvDM, Members: []string{"cid"}})
		require.NoError(t, err)
		require.NoError(t, ann.Block(ctx, direct.ID))
		require.NoError(t, ann.Remove(ctx, direct.ID, "ann"))
		w.waitForStandbyOf("ann")
		w.WaitLinked()
		for u, want := range map[*worldtest.User][]string{ann: {"cid"}, cid: nil} {
			blocks, err := u.Blocks(ctx)
			require.NoError(t, err)
			require.ElementsMatch(t, want, blocks.Users)
		}
		w.aa.closeClients()

		_, err = cid.Send(ctx, wire.Send{Conv: direct.ID, Key: "direct", Kind: event.KindMessage, Text: "unwanted"})
		require.ErrorContains(t, err, wire.CodeForbidden)
		token := w.cc.postJSON(w.Token("cid", "cc"), "/v1/bots", map[string]any{"name": "bot"})["token"].(string)
		bot := w.Connect("cid:bot", client.Config{URLs: w.cc.nodes.URLs(), Token: client.StaticToken(token)})
		_, err = bot.Connected(ctx)
		require.NoError(t, err)
		group, err := cid.Create(ctx, groupWith("ann", "cid:bot"))
		require.NoError(t, err)

		mention := func(u *worldtest.User, conv event.Conv, text string) {
			t.Helper()
			key := event.NewRoom().String()
			_, err := u.Send(ctx, wire.Send{Conv: conv, Key: key, Text: text, Mentions: []string{"ann"}})
			require.NoError(t, err)
		}
		notifiesOnlyOf := func(text string) {
			t.Helper()
			mention(cat, tea, text)
			hook.waitFor(w, text)
			mention(cid, tea, "unwanted")
			cid.Say(group.ID, "unwanted")
			bot.Say(group.ID, "unwanted")
			time.Sleep(10 * time.Second) // virtual time, in which they would notify
			require.Equal(t, []int{1, 0}, []int{hook.count(text), hook.count("unwanted")}, text)
		}
		notifiesOnlyOf("at home")
		w.loseHome()
		notifiesOnlyOf("at the standby")
		w.restoreHome()
		w.aa.rehome("ann", "cc")
		notifiesOnlyOf("at the next home")

		ann = w.cc.user("ann")
		activity, err := ann.Activity(ctx, wire.ListActivity{Limit: wire.MaxPage})
		require.NoError(t, err)
		require.Len(t, activity.Items, 3, "only the mentions by cat")
		require.Len(t, ann.Messages(group.ID), 6, "she can still read what they write")
		require.NoError(t, ann.Unblock(ctx, direct.ID))
		ann.Close()
		bot.Say(group.ID, "forgiven")
		hook.waitFor(w, "forgiven")
	})
}

func TestWelcomeSaysIfTheUserBlocksNobody(t *testing.T) {
	run(t, worldtest.Config{Regions: []string{"aa"}, Voters: 3}, func(t *testing.T, w *world) {
		blocksNobody := func(user string) bool {
			welcome, err := w.Region("aa").SignIn(user).Connected(w.ctx)
			require.NoError(t, err)
			return welcome.NoBlocks
		}
		ann := w.aa.user("ann")
		ann.CreateRoom("tea", w.aa.user("abe"))
		direct, err := ann.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{"abe"}})
		require.NoError(t, err)
		require.True(t, blocksNobody("ann"))

		require.NoError(t, ann.Block(w.ctx, direct.ID))
		require.NoError(t, ann.Remove(w.ctx, direct.ID, "ann"))
		require.False(t, blocksNobody("ann"), "the conversation is hidden")
		require.True(t, blocksNobody("abe"), "he doesn't learn of her block")

		require.NoError(t, ann.Unblock(w.ctx, direct.ID))
		require.True(t, blocksNobody("ann"))
	})
}
