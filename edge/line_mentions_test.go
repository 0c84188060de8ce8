package edge

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/terminal/linechat"
)

func TestFullNameInAPipedLineMentionsOnlyItsOwner(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.signedIn("ann")
	n.signedIn("alex").must("PATCH", "/v1/profile", `{"name":"Alex Weber"}`)
	n.signedIn("kim").must("PATCH", "/v1/profile", `{"name":"Alex Kim"}`)
	n.signedIn("Bob")

	for _, c := range []struct {
		members, line string
		want          any
	}{
		{`["alex","kim"]`, "@Alex Kim, please look", []any{"kim"}},
		{`["alex"]`, "@Alex Kim, please look", nil},
		{`["alex"]`, "@Alex Weber", []any{"alex"}},
		{`["alex"]`, "@Alex please look", []any{"alex"}},
		{`["alex","Bob"]`, "@Bob Build failed, @here", []any{"Bob", "@room"}},
	} {
		room := ann.must("POST", "/v1/conversations", `{"members":`+c.members+`}`)["id"].(string)
		chat, err := linechat.New(linechat.Config{
			URL:   ann.url,
			Token: client.StaticToken(ann.token),
			With:  room,
			In:    strings.NewReader(c.line),
			Out:   io.Discard,
		})
		require.NoError(t, err)
		require.NoError(t, chat.Run(t.Context()))

		sent := ann.must("GET", "/v1/conversations/"+room, "")["last"].(map[string]any)
		require.Equal(t, c.line, sent["text"])
		require.Equal(t, c.want, sent["mentions"], c.line)
	}
}
