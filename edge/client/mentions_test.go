package client

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// The results are those of addressed in the web client's mentions.mjs, for a room whose members it does not know.
func TestMentionsMatchTheWebClient(t *testing.T) {
	for _, c := range []struct {
		text string
		want []string
	}{
		{"carol", nil},
		{"@bob, `@carol` and @dave. Or @room?", []string{"bob", "dave", "@room"}},
		{"@bob @bob: (@a:b@c) @... @", []string{"bob", "a:b@c"}},
		{"ann@example.net x@room", nil},
		{"@rooms @Room @Bob", []string{"rooms", "@room", "Bob"}},
		{"確認＠bobさん、＠room", []string{"bob", "@room"}},
		{"@here: look", []string{"@room"}},
		{"@Channel, @channels", []string{"@room", "channels"}},
		{"**@ann** _@bob_ __hi @cem__ ~~@dan~~ @e_f_", []string{"ann", "bob", "cem", "dan", "e_f_"}},
		{"https://example.net/@ann [@bob](https://example.net) [@cem](none)", []string{"cem"}},
		{"```go\n@ann\n\n@bob\n```\n@cem\n~~~\n@dan", []string{"cem"}},
		{"> ```\n> @ann\n> ```\n> @bob", []string{"bob"}},
		{"``a ` @ann`` ```@bob``` ` @cem\n\n`", []string{"cem"}},
		{"don`t ask @ann, it`s on www.example.net/@bob", []string{"ann"}},
		{"你好@bob", []string{"bob"}},
	} {
		require.Equal(t, c.want, Mentions(c.text), c.text)
	}
}

// The server would refuse a message with too many mentions, or with an invalid name.
func TestMentionsStayWithinTheLimits(t *testing.T) {
	var text strings.Builder
	for i := range 2 * event.MaxMentions {
		fmt.Fprintf(&text, "@%d%s ", i, strings.Repeat("a", event.MaxUser))
	}
	users := Mentions(text.String())
	require.Len(t, users, event.MaxMentions)
	for _, user := range users {
		require.NoError(t, event.CheckUser(user))
	}
}

func TestTypedHereMentionsActiveMembers(t *testing.T) {
	require.Equal(t, []string{event.MentionActive, event.MentionRoom, "bob"}, TypedMentions("@Here, @channel and @bob"))
}
