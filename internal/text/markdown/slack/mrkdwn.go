package slack

import (
	"cmp"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/parley-chat/parley/internal/text/markdown/emoji"
)

// syntax says what is markup in a text, besides entities and emoji codes.
type syntax struct {
	hasMarks   bool // emphasis, code and quotes
	linksNames bool // a bare @name is a mention, whatever the payload's link_names is
	isPlain    bool // not even <…> is markup
	isInLink   bool // the text becomes the words of a link, which can't contain another
}

// decodeEntities decodes the only three entities that Slack has.
var decodeEntities = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">").Replace

var (
	// reference matches a link, user, channel or special mention in angle brackets. Its groups are the target and
	// the label. Anything else in angle brackets is text.
	reference = regexp.MustCompile(`<((?i:[a-z][a-z0-9+.-]*://|mailto:|tel:|www\.)[^<>|\n]+|[@#][^<>|\s]+ ?|` +
		`!(?:here|channel|everyone|group|(?:subteam|date)\^[^<>|\n]+) ?)(?:\|([^<>\n]*))?>`)
	// token matches what may be markup within a line. It also matches URLs, because nothing in them is.
	token = regexp.MustCompile("`[^`]+`|" + reference.String() + "|https?://[^\\s<>`]*[^\\s<>`*_~.,;:!?]|" +
		`(?::[a-z0-9_+-]+:)+|@[A-Za-z0-9](?:[A-Za-z0-9._:@-]*[A-Za-z0-9])?|\*+|_+|~+`)
	// quoteStart matches the mark that quotes a line or, tripled, the rest of the text.
	quoteStart = regexp.MustCompile(`^(?:(>>>|&gt;&gt;&gt;)|>|&gt;) ?`)
	// slackUserID matches the ID of a user in Slack, which means nothing here.
	slackUserID = regexp.MustCompile(`^[UW][A-Z0-9]{8,}$`)
)

// emphasis has the Markdown for each of Slack's marks. Some senders, such as Grafana, double them as in Markdown.
var emphasis = map[string]string{"*": "**", "**": "**", "_": "_", "~": "~~", "~~": "~~"}

// mrkdwn converts text in Slack's markup to Markdown.
func (c *converter) mrkdwn(text string, s syntax) string {
	const fence = "```"
	text = strings.ReplaceAll(text, "\r\n", "\n")
	var blocks []string
	for s.hasMarks {
		before, rest, _ := strings.Cut(text, fence)
		code, after, isClosed := strings.Cut(rest, fence)
		if !isClosed {
			break
		}
		blocks = append(blocks, c.lines(before, s), codeBlock(c.code(code)))
		text = after
	}
	var out strings.Builder
	for _, block := range append(blocks, c.lines(text, s)) {
		block = strings.TrimSpace(block)
		if block != "" {
			out.WriteString(block + "\n")
		}
	}
	return strings.TrimSuffix(out.String(), "\n")
}

// lines converts text without code blocks.
func (c *converter) lines(text string, s syntax) string {
	lines, isRestQuoted := strings.Split(text, "\n"), false
	for i, line := range lines {
		isQuoted := isRestQuoted
		if mark := quoteStart.FindStringSubmatch(line); s.hasMarks && mark != nil && !isRestQuoted {
			if rest := line[len(mark[0]):]; !strings.HasPrefix(rest, "=") { // >= is a comparison
				line, isQuoted, isRestQuoted = rest, true, mark[1] != ""
			}
		}
		lines[i] = escapeLines(c.inline(line, s))
		if isQuoted {
			lines[i] = "> " + lines[i]
		}
	}
	return strings.Join(lines, "\n")
}

// label converts a title or a name, which is one line without marks, and links it to a URL if there is one.
func (c *converter) label(text, url string) string {
	return escapeLines(link(c.inline(oneLine(text), syntax{isInLink: url != ""}), url))
}

// span is a range of a line that is markup, with its Markdown.
type span struct {
	from, to int
	markdown string // "" if it has turned out to be text
}

// inline converts one line.
func (c *converter) inline(line string, s syntax) string {
	var spans []span
	open := make(map[string]int) // by mark, the index of the span that may begin an emphasis
	for _, at := range token.FindAllStringIndex(line, -1) {
		found := span{from: at[0], to: at[1]}
		text, before, after := line[at[0]:at[1]], lastRune(line[:at[0]]), firstRune(line[at[1]:])
		opening, isOpen := open[text]
		switch {
		case !s.hasMarks || emphasis[text] == "":
			found.markdown = c.token(text, before, after, s)
		case isOpen && !unicode.IsSpace(before) && !isWord(after):
			spans[opening].markdown, found.markdown = emphasis[text], emphasis[text]
			for mark, i := range open {
				if i >= opening {
					delete(open, mark)
				}
			}
		case mayOpen(before) && !unicode.IsSpace(after) && !strings.ContainsRune(")]},;", after):
			open[text] = len(spans)
		}
		spans = append(spans, found)
	}

	var out strings.Builder
	from := 0
	for _, found := range spans {
		if found.markdown != "" {
			out.WriteString(escape(decodeEntities(line[from:found.from])) + found.markdown)
			from = found.to
		}
	}
	return out.String() + escape(decodeEntities(line[from:]))
}

// token returns the Markdown for a token between two characters, or "" if it is text.
func (c *converter) token(text string, before, after rune, s syntax) string {
	switch {
	case text[0] == ':' && (before != ':' || after != ':') && !isASCIIWord(after) &&
		(!isASCIIWord(before) || (c.workspace != nil && unicode.IsLetter(before))):
		// Not in 10:100:5, job:x:rate5m or std::thread::spawn. People do write "Released:tada:".
		if markdown := emoji.Expand(text, escape); markdown != escape(text) {
			return markdown
		}
	case s.isPlain:
	case text[0] == '`' && s.hasMarks:
		return codeSpan(c.code(text[1 : len(text)-1]))
	case text[0] == '`':
		return "\\`" + c.inline(text[1:len(text)-1], s) + "\\`"
	case text[0] == '@' && (c.linksNames || s.linksNames) && mayOpen(before):
		if name := text[1:]; name != "here" && name != "channel" && name != "everyone" {
			return c.mention(name)
		}
		return c.mention("room")
	case text[0] == '<':
		words, url := c.reference(text)
		words = c.inline(words, syntax{isPlain: true})
		if url == "" && text[1] != '#' && strings.HasPrefix(words, "@") {
			return setApart(words, before, after)
		}
		if url == "" || s.isInLink {
			return cmp.Or(words, escape(url))
		}
		return setApart(link(words, url), before, after)
	}
	return ""
}

// setApart adds the spaces that a mention or a link needs between two characters, or clients would miss its ends.
func setApart(markdown string, before, after rune) string {
	if strings.HasPrefix(markdown, "@") {
		if isASCIIWord(after) || after == '@' || after == '-' {
			markdown += " "
		}
		if isASCIIWord(before) || strings.ContainsRune(".:-", before) {
			return " " + markdown
		}
		return markdown
	}

	if webURL.MatchString(markdown) && !unicode.IsSpace(after) && !strings.ContainsRune(".,;:!?)*_~", after) {
		markdown += " " // or a bare URL would include what follows
	}
	if isWord(before) {
		return " " + markdown // no link begins within a word
	}
	return markdown
}

// code returns the text of code, in which only references and entities are markup.
func (c *converter) code(text string) string {
	return decodeEntities(reference.ReplaceAllStringFunc(text, func(found string) string {
		words, url := c.reference(found)
		if strings.HasPrefix(found, "<#") {
			return words
		}
		if words == "" || url == "" {
			return words + url
		}
		return words + " (" + url + ")"
	}))
}

// reference returns the words of a reference, which still have their entities, and its URL. It records mentions.
func (c *converter) reference(text string) (words, url string) {
	target, label, _ := strings.Cut(text[1:len(text)-1], "|")
	target, label = strings.TrimSpace(target), strings.TrimSpace(label)
	name, arguments, _ := strings.Cut(target[1:], "^")

	switch {
	case target[0] == '@' && c.workspace != nil:
		return c.member(name, strings.TrimPrefix(label, "@")), ""
	case target[0] == '@':
		if slackUserID.MatchString(name) && label != "" {
			name = strings.TrimPrefix(label, "@")
		}
		return c.mention(name), ""
	case target[0] == '#':
		return c.workspace.channel(name, strings.TrimPrefix(label, "#"))
	case target[0] != '!':
		if strings.HasPrefix(target, "www.") {
			target = "https://" + target
		}
		return label, decodeEntities(target)
	case name == "subteam":
		return "@" + cmp.Or(strings.TrimPrefix(label, "@"), arguments), ""
	case name == "date": // seconds^format^link
		seconds, rest, _ := strings.Cut(arguments, "^")
		_, url, _ = strings.Cut(rest, "^")
		return cmp.Or(label, formatDate(seconds)), decodeEntities(url)
	}
	return c.mention("room"), ""
}

// formatDate formats Unix seconds for a date that has no fallback text.
func formatDate(seconds string) string {
	if millis := millisOf(seconds); millis != 0 {
		return time.UnixMilli(millis).UTC().Format("2006-01-02 15:04 MST")
	}
	return seconds
}
