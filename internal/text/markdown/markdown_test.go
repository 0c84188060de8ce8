package markdown

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// shown writes a tree in short: p(a strong(b)).
func shown(nodes []node) string {
	var out strings.Builder
	for _, n := range nodes {
		out.WriteString(n.text + n.tag)
		if n.attr != "" {
			out.WriteString("<" + n.attr + ">")
		}
		if n.tag != "" {
			out.WriteString("(" + shown(n.nodes) + ")")
		}
	}
	return out.String()
}

// The web client's markdown.test.mjs reads the same file.
func TestDialectMatchesTheWebClient(t *testing.T) {
	data, err := os.ReadFile("testdata/dialect.json")
	require.NoError(t, err)
	var cases struct {
		Formatted, Bot [][2]string
		Literal        []string
	}
	require.NoError(t, json.Unmarshal(data, &cases))
	for _, c := range cases.Formatted {
		assert.Equal(t, c[1], shown(parse(c[0], "alice")), c[0])
	}
	for _, c := range cases.Bot {
		assert.Equal(t, c[1], shown(parse(c[0], "alice:ci")), c[0])
	}
	for _, text := range cases.Literal {
		assert.Equal(t, "p("+text+")", shown(parse(text, "alice")))
	}
}

func TestPlainTextKeepsLinesAndMarkers(t *testing.T) {
	text := "**Disk** is [full](https://example.org/d)\n\nhttps://example.org/\n> a\n> b\n24. `c`\n31. d\n```sh\ndf\n```"
	rest := "\n\nhttps://example.org/\n> a\n> b\n24. c\n31. d\nsh\ndf"
	assert.Equal(t, "Disk is full"+rest, Plain(text, "alice"))
	assert.Equal(t, "Disk is full (https://example.org/d)"+rest, Readable(text, "alice"))
	assert.Equal(t, []string{"Disk", " is ", "a\nb", "d"}, Prose(text))
}

func TestPlainTextStillMarksStruckWords(t *testing.T) {
	assert.Equal(t, "will ~not~ ship ~today~", Plain("will ~not~ ship ~~**today**~~", "alice"))
}

func TestOnlyDelimitersDisappear(t *testing.T) {
	pieces := []string{
		"a", "js", "7", "24. ", "語", "🔥", " ", " ", "\n", "\n", "*", "**", "_", "__", "~~", "`", "```", "~~~", "> ",
		"- ", "+ ", `\`, ".", "/", "[", "]", "(", ")", "www.", "https://a.test/",
	}
	withoutDelimiters := strings.NewReplacer("*", "", "_", "", "~", "", "`", "", ">", "", " ", "", "\n", "").Replace
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var typed strings.Builder
		for range 1 + random.IntN(14) {
			typed.WriteString(pieces[random.IntN(len(pieces))])
		}
		if text := typed.String(); !strings.Contains(text, "](h") {
			require.Equal(t, withoutDelimiters(text), withoutDelimiters(Plain(text, "alice")), "%q", text)
		}
	}
}

// BenchmarkPlain reads messages of the greatest length that repeat one piece.
func BenchmarkPlain(b *testing.B) {
	for _, piece := range []string{
		"Some **bold** words. ", "*a_", "[", "[a](", `[\]`, "`a ", "> ", "- a\n  ", "www.", `\`,
	} {
		text := strings.Repeat(piece, 16<<10/len(piece))
		b.Run(piece, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				Plain(text, "alice:ci")
			}
		})
	}
}
