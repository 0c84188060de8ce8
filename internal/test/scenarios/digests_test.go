package scenarios

import (
	"context"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/mailtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/notify"
	"github.com/parley-chat/parley/region/querypb"
)

var digestLine = regexp.MustCompile(`(?m)^    cid: (.*)$`)

// Each unread message is in one digest for ann, whichever region serves her when the digest is due.
func TestMessageIsInOneDigestWhicheverRegionServesTheUser(t *testing.T) {
	server := mailtest.New(t)
	useMail := func(c *config.Config) {
		c.Notifications.SMTP = config.SMTP{URL: server.URL, From: "chat@example.net", After: time.Hour}
	}
	runNotifying(t, useMail, func(t *testing.T, w *world, tea *room) {
		aa, bb, cc := w.aa, w.bb, w.cc
		w.changeSettings(&logpb.NotificationChange{Email: new("ann@example.net")})
		// noted waits until some regions know that a message is for the next digest.
		noted := func(id event.ID, in ...*site) {
			t.Helper()
			for _, s := range in {
				s.waitForNotice(func(n *logpb.Notice) bool { return logpb.ToCursor(n.GetNotified()).Covers(upTo(id)) })
				s.waitForNotice(func(n *logpb.Notice) bool { return len(n.GetConv()) == 0 })
			}
		}
		nextDigestHas := func(want ...string) {
			t.Helper()
			w.skipHour()
			w.Eventually("a digest with "+want[0]+" arrives", func() bool { return server.Received() > 0 })
			digest := server.Next()
			var texts []string
			for _, line := range digestLine.FindAllStringSubmatch(digest.Text, -1) {
				texts = append(texts, line[1])
			}
			require.Equal(t, "ann@example.net", digest.To)
			require.Equal(t, want, texts)
			time.Sleep(2 * notify.Delay) // virtual time, in which another region would repeat it
			require.Zero(t, server.Received(), "digests after the one with %s", want[0])
		}

		noted(cc.say(tea, "cid", "all linked"), aa, bb)
		nextDigestHas("all linked")

		// The home and the standby cannot reach each other. cc reaches both.
		noted(cc.say(tea, "cid", "before the cut"), aa, bb)
		w.Cut("aa", "bb")
		w.duringFailover(func() {
			noted(cc.say(tea, "cid", "during the cut"), bb)
			nextDigestHas("before the cut", "during the cut")
		})

		// The home is isolated when the digest is due. Then the standby is.
		for _, isolated := range []string{"aa", "bb"} {
			noted(cc.say(tea, "cid", isolated+" cut off"), aa, bb)
			w.Isolate(isolated)
			w.duringFailover(func() { nextDigestHas(isolated + " cut off") })
		}

		// Only the home has a message when the standby sends a digest. The message is in the next one.
		w.Cut("aa", "bb")
		w.duringFailover(func() {
			noted(aa.post(tea, "cid", "to the home alone"), aa)
			noted(cc.say(tea, "cid", "to both"), bb)
			nextDigestHas("to both")
		})
		nextDigestHas("to the home alone")

		// The home is lost, and returns after the standby has sent the digest.
		noted(cc.say(tea, "cid", "home lost"), aa, bb)
		w.loseHome()
		nextDigestHas("home lost")
		w.restoreHome()

		// ann reads a message in another region.
		read := cc.say(tea, "cid", "read")
		noted(read, aa, bb)
		cc.writeMark(tea, "ann", read)
		noted(cc.say(tea, "cid", "unread"), aa, bb)
		nextDigestHas("unread")

		// ann moves to cc before the digest is due.
		noted(cc.say(tea, "cid", "moved"), aa, bb)
		aa.rehome("ann", "cc")
		nextDigestHas("moved")
	})
}

func TestUnsubscribeLinkWorksInAnyRegion(t *testing.T) {
	runNotifying(t, func(*config.Config) {}, func(t *testing.T, w *world, _ *room) {
		aa, bb, cc := w.aa, w.bb, w.cc
		subscribe := func(key string) {
			w.changeSettings(&logpb.NotificationChange{Email: new("ann@example.net"), UnsubscribeKey: key})
		}
		unsubscribe := func(at *site, user, key string) (isAccepted bool) {
			q := &querypb.RecipientRequest{User: user, Secret: key, Unsubscribe: true}
			w.WaitUntil(at.Name()+" responds", func(ctx context.Context) error {
				reply, err := at.Recipients.Serve(ctx, q)
				isAccepted = reply.GetAccepted()
				return err
			})
			return isAccepted
		}

		subscribe("first")
		require.False(t, unsubscribe(cc, "ann", "wrong"))
		require.False(t, unsubscribe(cc, "nobody", "first"))
		require.NotEmpty(t, aa.settings().GetEmail())
		require.True(t, unsubscribe(cc, "ann", "first"))
		require.Empty(t, aa.settings().GetEmail())

		subscribe("in a failover")
		w.loseHome()
		require.True(t, unsubscribe(cc, "ann", "in a failover"))
		require.Empty(t, bb.settings().GetEmail())
		w.restoreHome()
		w.Eventually("the home removes the address", func() bool { return aa.settings().GetEmail() == "" })

		subscribe("before a move")
		aa.rehome("ann", "cc")
		require.NotEmpty(t, cc.settings().GetEmail())
		require.True(t, unsubscribe(aa, "ann", "before a move"))
		require.Empty(t, cc.settings().GetEmail())
	})
}
