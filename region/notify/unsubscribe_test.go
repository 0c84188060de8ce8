package notify

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/mailtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

func TestDigestsLinkUnsubscribesUntilTheAddressChanges(t *testing.T) {
	t.Parallel()
	r, server := newTestRegion(t), mailtest.New(t)
	r.cfg.Push, r.cfg.URL = nil, "https://chat.example.net"
	r.cfg.Mail = &Mail{URL: server.URL, From: "chat@example.net", After: time.Hour, Insecure: true}
	conv := r.conversation(event.ConvDM, "ann", "bob")
	r.startFirst()
	r.change(&logpb.NotificationChange{User: "bob", Email: new("bob@example.net")})
	r.say(conv, "hello")
	r.waitForNotice(conv, "bob", func(n *logpb.Notice) bool { return len(n.GetNotified()) > 0 })
	r.ahead.Store(int64(time.Hour + time.Second))
	m := server.Next()
	require.Equal(t, "List-Unsubscribe=One-Click", m.Header.Get("List-Unsubscribe-Post"))
	require.Regexp(t, `^<https://chat\.example\.net/v1/unsubscribe\?key=\w{26}&user=bob>$`,
		m.Header.Get("List-Unsubscribe"))
	link, err := url.Parse(strings.Trim(m.Header.Get("List-Unsubscribe"), "<>"))
	require.NoError(t, err)
	require.Contains(t, m.Text, "Unsubscribe: "+link.String()+"\n")

	unsubscribe := func() (isAccepted bool, address string) {
		q := &querypb.RecipientRequest{User: "bob", Secret: link.Query().Get("key"), Unsubscribe: true}
		reply, err := r.Recipients.Serve(t.Context(), q)
		require.NoError(t, err)
		settings, err := r.Accounts.Notifications(t.Context(), []string{"bob"})
		require.NoError(t, err)
		return reply.GetAccepted(), settings["bob"].GetEmail()
	}
	r.change(&logpb.NotificationChange{User: "bob", UnsubscribeKey: "from a former leader"})
	for range 2 {
		isAccepted, address := unsubscribe()
		require.True(t, isAccepted)
		require.Empty(t, address)
	}
	r.change(&logpb.NotificationChange{User: "bob", Email: new("robert@example.net")})
	isAccepted, address := unsubscribe()
	require.False(t, isAccepted)
	require.Equal(t, "robert@example.net", address)
}

func TestOneClickUnsubscribeNeedsHTTPS(t *testing.T) {
	t.Parallel()
	server := mailtest.New(t)
	m := &Mail{URL: server.URL, From: "chat@example.net", Insecure: true}
	require.NoError(t, m.sendDigest(t.Context(), digest{to: "bob@example.net", unsubscribe: "http://chat/x"}, ""))
	header := server.Next().Header
	require.Equal(t, "<http://chat/x>", header.Get("List-Unsubscribe"))
	require.NotContains(t, header, "List-Unsubscribe-Post")
}
