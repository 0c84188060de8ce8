package edge

import (
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// hookRoom creates a room of ann and ben with a webhook, and returns its URL and ben's connection.
func (n *node) hookRoom() (url string, ben *peer) {
	ben, _ = n.connect("ben")
	ann := n.signedIn("ann")
	room := ann.must("POST", "/v1/conversations", `{"members":["ben"]}`)["id"].(string)
	bot := ann.bot(`{"name":"alerts","access":"write","convs":["` + room + `"]}`)
	return n.http.URL + "/v1/hooks/" + room + "/" + bot.token, ben
}

// nextMessage skips all frames up to the next message.
func (p *peer) nextMessage() *event.Event {
	for {
		if e, ok := p.read().(*wire.Event); ok && e.Event.Kind == event.KindMessage {
			return e.Event
		}
	}
}

func TestWebhookRespondsOKAndMentions(t *testing.T) {
	t.Parallel()
	hook, ben := start(t, nil).hookRoom()
	post := func(payload string) (int, string) {
		r, err := http.Post(hook, "application/json", strings.NewReader(payload))
		require.NoError(t, err)
		body, err := io.ReadAll(r.Body)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		return r.StatusCode, string(body)
	}
	status, body := post(`{"attachments":[{"fields":[{"value":{}}]}]}`)
	require.Equal(t, http.StatusBadRequest, status)
	require.Contains(t, body, "attachments[0].fields[0].value: want a string")

	status, body = post(`{"attachments":[{"color":"#f00","text":"<@ben> <!here> *full*"}]}`)
	require.Equal(t, http.StatusOK, status)
	require.Equal(t, "ok", body)
	e := ben.nextMessage()
	require.Equal(t, "@ben @room **full**", e.Text)
	require.Equal(t, []string{"ben", event.MentionRoom}, e.Mentions)
	require.JSONEq(t, `{"layout":[{"color":"#f00","parts":[{"lines":1}]}]}`, string(e.Data))
}

// From 0.26 on, Alertmanager checks the response. After a failure it repeats the alert, and never resolves it.
func TestAlertmanagerFiresAndResolves(t *testing.T) {
	slowtest.Mark(t, "check-webhooks")
	binary := os.Getenv("ALERTMANAGER")
	if binary == "" {
		t.Skip("needs Alertmanager 0.26 or later: run make check-webhooks")
	}
	hook, ben := start(t, nil).hookRoom()
	setAlert := startAlertmanager(t, binary, hook)
	setAlert(time.Now().Add(time.Hour))
	firing := ben.nextMessage()
	require.Regexp(t, `^\*\*\[\[FIRING:1\] .*DiskFull.*\]\(http://.*\)\*\*\n@room free < 5 and load > 90$`, firing.Text)
	require.Equal(t, []string{event.MentionRoom}, firing.Mentions)
	require.Contains(t, string(firing.Data), "#d93025")

	setAlert(time.Now())
	resolved := ben.nextMessage()
	require.Contains(t, resolved.Text, "[RESOLVED]")
	require.Empty(t, resolved.Mentions)
	require.Contains(t, string(resolved.Data), "#2eb886")
}
