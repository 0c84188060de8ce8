package processtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/pushtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// Ann writes from eu-west to bob in us-east, whose leader is killed each time before it can notify him. Meanwhile cem
// is cut off in ap-south, and his message notifies bob once the link is restored.
func TestPushArrivesOnceAlthoughItsSenderIsKilled(t *testing.T) {
	slowtest.Mark(t, "check-notifications")
	service, file := pushtest.New(t), filepath.Join(t.TempDir(), "push.key")
	require.Zero(t, parley(t, "push-key", "--out", file).Code)
	t.Setenv("PARLEY_NOTIFICATIONS_PUSH_KEY_FILE", file)
	t.Setenv("PARLEY_NOTIFICATIONS_CONTACT", "ops@example.net")
	t.Setenv("PARLEY_NOTIFICATIONS_PUSH_HOSTS", service.Host())
	r := startProcesses(t, 3)
	t.Cleanup(func() {
		for i, log := range r.logs {
			if t.Failed() && log != nil {
				t.Logf("node %d:\n%s", i, log)
			}
		}
	})
	ann, bob, cem := r.connect("ann", "eu-west", votersOf[1]...), r.connect("bob", "us-east", 1, 2, 0), r.connect("cem", "ap-south", votersOf[2]...)
	dan := r.connect("dan", "us-east", votersOf[0]...) // sees when us-east has a message
	chat, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "drill", Members: []string{"bob", "cem", "dan"}})
	require.NoError(t, err)
	for _, p := range []*testUser{bob, cem, dan} {
		p.waitFor(chat.ID, 1)
	}
	bob.Close()
	phone := service.Subscribe()
	token, err := auth.Issue(auth.Key{Secret: r.secret}, "bob", "us-east", time.Now().Add(time.Hour))
	require.NoError(t, err)
	body, err := json.Marshal(map[string]any{"subscription": map[string]any{"endpoint": phone.Endpoint, "keys": map[string]any{"p256dh": phone.P256DH, "auth": phone.Auth}}})
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, fmt.Sprint("http://127.0.0.1:", r.port, "/v1/notifications/subscriptions"), bytes.NewReader(body))
	require.NoError(t, err)
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusNoContent, response.StatusCode)

	mention := func(from *testUser, text string) {
		_, err := from.Send(t.Context(), wire.Send{Conv: chat.ID, Key: text, Kind: event.KindMessage, Text: text, Mentions: []string{"bob"}})
		require.NoError(t, err)
	}
	r.cable.setCut(true)
	for i := range 3 {
		text := fmt.Sprint("message ", i)
		mention(ann, text)
		dan.waitFor(chat.ID, 2+i)
		leader := r.leader(chat.ID.Shard(2))
		r.kill(leader) // it would notify bob in some seconds
		sentAt := time.Now()
		p := phone.Next()
		require.Equal(t, text, p.Content["text"], "each message once")
		require.EqualValues(t, i+1, p.Content["count"])
		t.Logf("%s: killed us-east-%d, and the push arrived after %v", text, leader+1, time.Since(sentAt).Round(100*time.Millisecond))
		r.start(leader)
	}
	mention(cem, "from behind the cut")
	require.Len(t, cem.waitFor(chat.ID, 2), 2, "ap-south has none of ann's messages")
	r.cable.setCut(false)
	cem.waitFor(chat.ID, 5)
	p := phone.Next()
	require.Equal(t, "from behind the cut", p.Content["text"])
	require.EqualValues(t, 4, p.Content["count"])
	require.Zero(t, phone.Received())
}

// leader returns the node of us-east that leads a shard.
func (r *serveProcesses) leader(shard int) int {
	r.t.Helper()
	leader := 0
	until(r.t, func() string {
		for i := range 3 {
			asked := parley(r.t, "status", "--json", "--admin", r.admin(i))
			var s admin.Status
			if asked.Code == 0 && json.Unmarshal([]byte(asked.Out), &s) == nil && s.Shards[shard].Leader != "" {
				number, err := strconv.Atoi(strings.TrimPrefix(s.Shards[shard].Leader, "us-east-"))
				require.NoError(r.t, err)
				leader = number - 1
				return ""
			}
		}
		return "no leader"
	})
	return leader
}
