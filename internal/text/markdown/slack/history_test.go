package slack

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

var workspace = &Workspace{
	Users:    map[string]string{"U1": "ada_l"},
	Bots:     map[string]string{"U2": "Builds"},
	Channels: map[string]string{"C1": "general", "C2": "plans"},
	RoomURLs: map[string]string{"C2": "https://chat.example.net/#conv=2"},
}

// typed returns a message with one section of rich text.
func typed(text, elements string) Exported {
	const blocks = `[{"type": "rich_text", "elements": [{"type": "rich_text_section", "elements": [%s]}]}]`
	return Exported{Text: text, Blocks: fmt.Appendf(nil, blocks, elements)}
}

func TestExportedMessageReadsAsItDidInSlack(t *testing.T) {
	const unfurl, share = `[{"from_url": "https://example.net", "title": "Page"}]`, `[{"is_share": true, "text": "a\\b"}]`
	for _, c := range []struct {
		x        Exported
		want     string
		mentions []string
	}{
		{Exported{Text: "<@U1>, <@U2>, <@U3|zoe> in <#C1>"}, "@ada_l, @Builds, @zoe in #general", []string{"ada_l"}},
		{Exported{Text: "<@U1>thanks, released:tada:"}, "@ada_l thanks, released🎉", []string{"ada_l"}},
		{Exported{Text: "<#C2|old> `<#C2>`"}, "[#plans](https://chat.example.net/#conv=2) `#plans`", nil},
		{typed("", `{"type": "user", "user_id": "U1"}, {"type": "text", "text": "thanks"}`), "@ada_l thanks", []string{"ada_l"}},
		{typed("", `{"type": "text", "text": "v2"}, {"type": "emoji", "name": "v", "skin_tone": 2}`), "v2✌🏻", nil},
		{typed("", `{"type": "text", "text": "a\nb!", "style": {"bold": true}},
			{"type": "emoji", "name": "tada", "style": {"bold": true}}`), "**a**\n**b!🎉**", nil},
		{typed("", `{"type": "link", "url": "https://example.net/?a&amp;b"}`), "https://example.net/?a&b", nil},
		{typed("<!subteam^S1|@ops>", `{"type": "usergroup", "usergroup_id": "S1"}`), "@ops", nil},
		{typed("", `{"type": "channel", "channel_id": "C2"}`), "[#plans](https://chat.example.net/#conv=2)", nil},
		{Exported{Text: "<!here> <!subteam^S1|@ops>"}, "@room @ops", []string{event.MentionRoom}},
		{Exported{Text: `C:\temp\*.txt, 2*3 and *bold*`}, `C:\temp\*.txt, 2*3 and **bold**`, nil},
		{Exported{Text: "```a\\n*b*```"}, "```\na\\n*b*\n```", nil},
		{Exported{Text: `2*3 \o/`, IsByBot: true}, `2\*3 \\o/`, nil},
		{Exported{Text: "<https://example.net>", Attachments: []byte(unfurl)}, "https://example.net", nil},
		{Exported{Text: "Look", Attachments: []byte(share)}, "Look\na\\b", nil},
		{Exported{Text: "Still here", Blocks: []byte(`7`), Attachments: []byte(`[[]]`)}, "Still here", nil},
	} {
		messages := workspace.Convert(c.x)
		require.Len(t, messages, 1, c.want)
		require.Equal(t, c.want, messages[0].Text)
		require.Equal(t, c.mentions, messages[0].Mentions)
	}
	require.Empty(t, workspace.Convert(Exported{Text: " \n"}))
}

func TestExportedMessageKeepsWhatItsBlocksDoNotExplain(t *testing.T) {
	const see = `{"type": "text", "text": "See "}, `
	const mixed = `[{"type": "rich_text", "elements": [{"type": "rich_text_section", "elements": [
		{"type": "text", "text": "Join"}]}]}, {"type": "call"}, {"type": "section", "text": "Agenda"}]`
	for want, x := range map[string]Exported{
		"See the plan":                  typed("See the plan", see+`{"type": "new", "id": "X1"}`),
		"See F1":                        typed("See F1", see+`{"type": "canvas", "file_id": "F1"}`),
		"See [it](https://example.net)": typed("", see+`{"type": "new", "text": "it", "url": "https://example.net"}`),
		"Join call 7\nAgenda":           {Text: "Join call 7", Blocks: []byte(mixed)},
	} {
		assert.Equal(t, want, workspace.Convert(x)[0].Text)
	}
}

func TestExportedCodeAndQuotedListsKeepTheirContent(t *testing.T) {
	const code = `{"type": "rich_text_preformatted", "elements": [%s]}`
	const item = `{"type": "rich_text_section", "elements": [{"type": "text", "text": "a"}]}`
	const list = `{"type": "rich_text_list", "border": 1, "indent": %d, "elements": [` + item + `, ` + item + `]}`
	for want, elements := range map[string]string{
		"```\n#plans\n```":            fmt.Sprintf(code, `{"type": "channel", "channel_id": "C2"}`),
		"```\nit (http://a.net)\n```": fmt.Sprintf(code, `{"type": "link", "text": "it", "url": "http://a.net"}`),
		"```\na.net\n```":             fmt.Sprintf(code, `{"type": "link", "text": "a.net", "url": "http://a.net"}`),
		"```\nhttp://a.net?a&b\n```":  fmt.Sprintf(code, `{"type": "link", "url": "http://a.net?a&amp;b"}`),

		"> - a\n> - a\n>    - a\n>    - a": fmt.Sprintf(list+", "+list, 0, 1),
	} {
		x := Exported{Blocks: fmt.Appendf(nil, `[{"type": "rich_text", "elements": [%s]}]`, elements)}
		assert.Equal(t, want, workspace.Convert(x)[0].Text)
	}
}

func TestLongExportedMessageIsSplitAndLosesNothing(t *testing.T) {
	for _, text := range []string{strings.Repeat("語", 40_000), "```" + strings.Repeat("語語語\n", 10_000) + "```"} {
		letters := 0
		for _, m := range workspace.Convert(Exported{Text: text}) {
			require.LessOrEqual(t, len(m.Text), event.MaxText)
			require.Equal(t, strings.Count(text, "```"), strings.Count(m.Text, "```"), "each piece closes its code block")
			letters += strings.Count(m.Text, "語")
		}
		require.Equal(t, strings.Count(text, "語"), letters)
	}
}

func BenchmarkConvertExported(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		workspace.Convert(Exported{Text: "Thanks <@U1>! The *new* plan is in <#C1>, see <https://example.net/plan|here> :tada:"})
	}
}
