package edge

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/terminal/linechat"
	"github.com/parley-chat/parley/region/event"
)

func TestSenderLearnsThatTheRecipientIsDeactivated(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.signedIn("ann")
	n.signedIn("ben")
	n.signedIn("cid")
	room := ann.must("POST", "/v1/conversations", `{"members":["ben"]}`)["id"].(string)
	group := ann.must("POST", "/v1/conversations", `{"kind":"group","members":["ben","cid"]}`)["id"].(string)
	n.deactivate("ben")
	for _, c := range []struct {
		to            string
		isDeactivated bool
	}{
		{"@ben", true}, {"@Ben", true}, {event.Direct("ann", "ben").String(), true}, {"@cid", false}, {room, false},
		{group, false},
	} {
		sent := ann.must("POST", "/v1/conversations/"+c.to+"/messages", `{"text":"hello"}`)
		require.Equal(t, c.isDeactivated, sent["recipient_deactivated"] == true, c.to)

		var notes strings.Builder
		chat, err := linechat.New(linechat.Config{
			URL:   ann.url,
			Token: func(context.Context) (string, error) { return ann.token, nil },
			With:  strings.TrimPrefix(c.to, "@"),
			In:    strings.NewReader("hello\n"),
			Out:   io.Discard,
			Notes: &notes,
		})
		require.NoError(t, err)
		require.NoError(t, chat.Run(t.Context()))
		require.Equal(t, c.isDeactivated, strings.Contains(notes.String(), "ben is deactivated"), c.to)
	}
}
