package slack

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/text/markdown"
	"github.com/parley-chat/parley/region/event"
)

var update = flag.Bool("update", false, "write the golden files")

func convert(t *testing.T, payload string) Message {
	t.Helper()
	m, err := Convert([]byte(payload))
	require.NoError(t, err, payload)
	return m
}

// withText returns a payload with only a text.
func withText(text string) string {
	payload, _ := json.Marshal(map[string]string{"text": text})
	return string(payload)
}

// The payloads have the shapes that these senders post, with made-up content.
func TestPayloadsOfRealSenders(t *testing.T) {
	for _, sender := range []string{"alertmanager", "grafana", "gitlab", "sentry", "uptime-kuma", "block-kit"} {
		t.Run(sender, func(t *testing.T) {
			path := filepath.Join("testdata", sender)
			payload, err := os.ReadFile(path + ".json")
			require.NoError(t, err)
			m := convert(t, string(payload))
			got := fmt.Sprintf("mentions: %v\ndata: %s\n\n%s\n", m.Mentions, m.Data, m.Text)
			if *update {
				require.NoError(t, os.WriteFile(path+".golden", []byte(got), 0o644))
			}
			want, err := os.ReadFile(path + ".golden")
			require.NoError(t, err)
			require.Equal(t, string(want), got)
		})
	}
}

func TestTextThatIsNotMarkupIsUnchanged(t *testing.T) {
	for _, text := range []string{
		"https://x.example/?org=1&region=eu&copy=2&not=3",
		"&reg; &#60; &quot;",
		"free < 5 and load > 90",
		"a<b and c>d",
		"got <nil> in <module> from vector<std::string>",
		"<!DOCTYPE html><!-- x --><b>",
		">= 5 failures",
		"snake_case_name in ~/a and ~/b",
		"10:100:5 job:x:rate5m fe80::a:b:1 :no_such_emoji:",
		"std::thread::spawn in std::sync::lock::Once",
		"https://x.example/_a_/*b*/:fire:/c_",
		"@bob and bob@x.example",
	} {
		assert.Equal(t, Message{Text: text}, convert(t, withText(text)))
	}
}

func TestEscapedTextIsShownAsItWasSent(t *testing.T) {
	for _, text := range []string{
		`C:\Users\dana\.ssh and \\server\share\*`,
		"pkg/__init__.py: 2*3*4, count(*) and /var/*/log/*",
		"- a\n+ b\n* c\n24. d\n1) e",
		"[a](b) and an open ` or ~~",
	} {
		assert.Equal(t, text, markdown.Plain(convert(t, withText(text)).Text, "ann:alerts"))
	}
}

func TestMarkupBecomesMarkdown(t *testing.T) {
	for text, want := range map[string]string{
		"a &lt;b&gt; &amp; c &amp;lt;":      "a <b> & c &lt;",
		"*bold* _it_ ~old~ `*code*`":        "**bold** _it_ ~~old~~ `*code*`",
		"*_both_* (*a*), **b**: ~~c~~":      "**_both_** (**a**), **b**: ~~c~~",
		"*a _b* c_":                         `**a \_b** c\_`,
		"*a\nb*":                            "\\*a\nb\\*",
		"2*3*4 __x__ count(*) or sum(*)":    `2\*3\*4 \_\_x\_\_ count(\*) or sum(\*)`,
		"/var/*/log/* *.go *.js":            `/var/\*/log/\* \*.go \*.js`,
		"- a\n1. c\n-5\n[x](y) c:\\d \\*":   "\\- a\n1\\. c\n-5\n[x]\\(y) c:\\\\d \\\\\\*",
		"*a* - b":                           "**a** - b",
		">a\r\n&gt; *b*\nc":                 "> a\n> **b**\nc",
		"a\n>>> b\nc":                       "a\n> b\n> c",
		"log: ```a &lt; *b*\n  c``` end":    "log:\n```\na < *b*\n  c\n```\nend",
		"```<https://x.example|x>```":       "```\nx (https://x.example)\n```",
		"``` open":                          "\\`\\`\\` open",
		":fire::+1::skin-tone-4: :flag-de:": "🔥👍🏽 🇩🇪",
		":robot_face: :large_green_circle:": "🤖 🟢",

		"<https://x.example/a_b_|the *log*>":   `[the \*log\*](https://x.example/a_b_)`,
		"*<https://x.example|[1] a>*":          "**[[1] a](https://x.example)**",
		"<https://x.example/a (b)|c]>":         `[c\]](https://x.example/a%20%28b%29)`,
		"<https://x.example?a=1&amp;b=2>.":     "https://x.example?a=1&b=2.",
		"<https://x.example/a_>":               "[https://x.example/a_](https://x.example/a_)",
		"see<https://x.example>now":            "see https://x.example now",
		"<mailto:a@x.example|a@x.example>":     "a@x.example",
		"<ssh://db-1|log in>":                  "log in (ssh://db-1)",
		"<#C123|ops> <!subteam^S1|@db>":        "#ops @db",
		"<!date^1798290000^{date}>":            "2026-12-26 13:00 UTC",
		"<!date^1^{date}^https://x.example|a>": "[a](https://x.example)",
	} {
		assert.Equal(t, Message{Text: want}, convert(t, withText(text)), text)
	}
}

func TestAttachmentsAndBlocksBecomeText(t *testing.T) {
	rich := func(kind, elements string) string {
		inner := `{"type":"rich_text_` + kind + `","elements":[` + elements + `]}`
		return `{"blocks":[{"type":"rich_text","elements":[` + inner + `]}]}`
	}
	for _, c := range [][2]string{
		{`{"text":"*a* <https://x.example|b>","mrkdwn":false}`, `\*a\* [b](https://x.example)`},
		{`{"text":"short","blocks":[{"type":"section","text":{"type":"plain_text","text":"*long*"}}]}`, `\*long\*`},
		{`{"text":"~a~ ~https://x.example~ ~5 ~/a","mrkdwn":false}`, `\~a\~ \~https://x.example~ ~5 ~/a`},
		{`{"text":"short","blocks":[{"type":"divider"}]}`, "short"},
		{`{"blocks":[{"type":"markdown","text":"**a**\n- b"}]}`, "**a**\n- b"},
		{`{"blocks":[{"type":"table","rows":[[{"type":"raw_text","text":"a"},{"text":"-"}]]}]}`, "a | -"},
		{
			rich("section", `{"type":"link","url":"https://x.example"},{"type":"text","text":" "},`+
				`{"type":"emoji","name":"tada"}`),
			"https://x.example 🎉",
		},
		{rich("section", `{"type":"text","text":"un"},{"type":"text","text":"do","style":{"bold":true}}`), "undo"},
		{rich("quote", `{"type":"text","text":"a\n- b"}`), "> a\n> \\- b"},
		{rich("preformatted", "{\"type\":\"text\",\"text\":\"```*a*\"}"), "````\n```*a*\n````"},
		{`{"attachments":[{"fallback":"only this"}]}`, "only this"},
		{`{"attachments":[{"title_link":"https://x.example"}]}`, "**https://x.example**"},
		{`{"attachments":[{"title":"t","title_link":"javascript:x"}]}`, "**t (javascript:x)**"},
		{
			`{"attachments":[{"fields":[{"title":"a:","value":"- 1"},{"value":"v"},{"title":"b","value":"1\n2"}]}]}`,
			"**a:** - 1\nv\n**b:**\n1\n2",
		},
	} {
		assert.Equal(t, c[1], convert(t, c[0]).Text, c[0])
	}
}

func TestMentionsNotify(t *testing.T) {
	section := func(text string) string { return `{"blocks":[{"type":"section","text":` + text + `}]}` }
	for _, c := range []struct{ payload, text, mentions string }{
		{withText("<!channel> <!here|here> <!everyone>"), "@room @room @room", "@room"},
		{withText("<@bob>, *<@a_b|Ann>*, <@bob>"), "@bob, **@a_b**, @bob", "bob a_b"},
		{withText("<@U024BE7LH|bob>"), "@bob", "bob"},
		{withText("<@bö*> &lt;!channel&gt; @here"), `@bö\* <!channel> @here`, ""},
		{`{"text":"@here @bob. a@x.example","link_names":1}`, "@room @bob. a@x.example", "@room bob"},
		{`{"attachments":[{"title":"<!here>","fields":[{"value":"<@bob>"}]}]}`, "**@room**\n@bob", "@room bob"},
		{section(`{"type":"mrkdwn","text":"@bob"}`), "@bob", "bob"},
		{section(`{"type":"mrkdwn","text":"@bob","verbatim":true}`), "@bob", ""},
		{section(`{"type":"plain_text","text":"<!here>"}`), "<!here>", ""},
		{`{"blocks":[{"elements":[{"type":"broadcast","range":"here"}]}]}`, "@room", "@room"},
	} {
		m := convert(t, c.payload)
		assert.Equal(t, c.text, m.Text, c.payload)
		assert.Equal(t, c.mentions, strings.Join(m.Mentions, " "), c.payload)
	}
}

func TestRoomIsMentionedAfterTooManyUsers(t *testing.T) {
	var text strings.Builder
	for i := range event.MaxMentions + 5 {
		fmt.Fprintf(&text, "<@user%d> ", i)
	}
	mentions := convert(t, withText(text.String()+"<!channel>")).Mentions
	require.Len(t, mentions, event.MaxMentions)
	require.Contains(t, mentions, event.MentionRoom)
}

func TestSloppyPayloadsAreAccepted(t *testing.T) {
	for payload, want := range map[string]string{
		"{\"text\":\"a\r\n\tb\"}":                                      "a\n\tb",
		`{"text":"C:\data\users \""}`:                                  `C:\\data\\users "`,
		"\ufeff{\"Text\":\"a\"}\n":                                     "a",
		"{\"text\":\"caf\xe9\"}":                                       "caf\ufffd",
		`{"text":12345678901234567890,"attachments":"","blocks":null}`: "12345678901234567890",
		`{"attachments":{"text":"a","fields":{}}}`:                     "a",
		`{"attachments":[null,{"text":"a","color":7,"ts":"now","footer":{},"actions":3}]}`: "a",
	} {
		assert.Equal(t, want, convert(t, payload).Text, payload)
	}
}

func TestRefusalNamesTheField(t *testing.T) {
	for payload, want := range map[string]string{
		``:                      "body: invalid JSON",
		`{"text":"a" "b"}`:      `body: invalid JSON (invalid character '"' after object key:value pair)`,
		`["a"]`:                 "body: want a message",
		`{"text":"a"}}`:         "body: want a message",
		`{"text":" "}`:          "text: missing",
		`{"text":{}}`:           "text: want a string or a number",
		`{"blocks":"[{}]"}`:     "blocks: want a list of objects",
		`{"attachments":["a"]}`: "attachments[0]: want an object",
		`{"attachments":[{"fields":[{},{"value":[1]}]}]}`: "attachments[0].fields[1].value: want a string or a number",
	} {
		_, err := Convert([]byte(payload))
		assert.ErrorContains(t, err, want, payload)
	}
}

func TestLongMessageIsTruncated(t *testing.T) {
	m := convert(t, withText(strings.Repeat("ä", event.MaxText)+" <!here>"))
	require.LessOrEqual(t, len(m.Text), event.MaxText)
	require.True(t, strings.HasSuffix(m.Text, "ä…"))
	require.Equal(t, []string{event.MentionRoom}, m.Mentions)

	m = convert(t, withText(strings.Repeat("<https://x.example|a>\n", 1000)))
	require.True(t, strings.HasSuffix(m.Text, "\n[a](https://x.example)\n…"), "between two lines")

	m = convert(t, `{"attachments":[`+strings.Repeat(`{"text":"a"},`, maxParts)+`{"text":"a"}]}`)
	require.Nil(t, m.Data)
}

func TestDeeplyNestedPayloadIsRefused(t *testing.T) {
	for _, level := range []struct {
		open, close string
		depth       int
	}{
		{`{"type":"section","text":`, `}`, 1},
		{`{"alt_text":"\"]}","elements":[`, `]}`, 2}, // brackets in a string close nothing
		{`{"fields":[`, `]}`, 2},
	} {
		nested := func(depth int) string {
			n := (depth - 3) / level.depth
			inner := strings.Repeat(level.open, n) + `{"text":"[[{{"}` + strings.Repeat(level.close, n)
			return `{"blocks":[` + inner + `]}`
		}
		require.Equal(t, "[[{{", convert(t, nested(maxDepth)).Text)
		for _, depth := range []int{maxDepth + 1, 9000} {
			_, err := Convert([]byte(nested(depth)))
			require.ErrorContains(t, err, "want at most 32 levels", level.open)
		}
	}
}

// Any payload that is accepted becomes a valid event, whose layout covers exactly its lines.
func FuzzConvert(f *testing.F) {
	paths, err := filepath.Glob("testdata/*.json")
	require.NoError(f, err)
	for _, path := range paths {
		payload, err := os.ReadFile(path)
		require.NoError(f, err)
		f.Add(payload)
	}
	f.Add([]byte(`{"attachments":[{"text":"` + strings.Repeat(`a\n`, event.MaxText/2) + `","footer":"b"}]}`))
	f.Fuzz(func(t *testing.T, payload []byte) {
		m, err := Convert(payload)
		if err != nil {
			return
		}
		require.True(t, m.Text != "" && len(m.Text) <= event.MaxText && utf8.ValidString(m.Text))
		require.LessOrEqual(t, len(m.Data), event.MaxData)
		for _, user := range m.Mentions {
			require.NoError(t, event.CheckUser(user))
		}
		if m.Data == nil {
			return
		}
		var data struct{ Layout []section }
		require.NoError(t, json.Unmarshal(m.Data, &data))
		lines := 0
		for _, s := range data.Layout {
			for _, p := range s.Parts {
				lines += p.Lines
			}
		}
		require.Equal(t, strings.Count(m.Text, "\n")+1, lines)
	})
}

func BenchmarkConvert(b *testing.B) {
	payload, err := os.ReadFile("testdata/alertmanager.json")
	require.NoError(b, err)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := Convert(payload); err != nil {
			b.Fatal(err)
		}
	}
}
