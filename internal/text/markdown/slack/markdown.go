package slack

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	address = regexp.MustCompile(`https?://[^\s<>]+`)
	// webURL matches the URLs that clients accept in a link.
	webURL = regexp.MustCompile(`(?i)^https?://[^/?#]`)
	// bareURL matches the URLs that clients find in text without losing their end.
	bareURL = regexp.MustCompile(`^https?://[\w./:?&=%#+~@,;-]*[A-Za-z0-9/=]$`)
	// lineStart matches what begins a quote or an item of a list.
	lineStart = regexp.MustCompile(`(?m)^([ \t]*\d{0,9})([>+.)-](?:[ \t]|$)|>>)`)
	// escapedLineStart matches the same at the start of a text, after escapeLines.
	escapedLineStart = regexp.MustCompile(`^([ \t]*\d{0,9})\\([>+.)-])`)
	// pairedBrackets matches the words of a link whose brackets need no escapes, such as "[FIRING:1] DiskFull".
	pairedBrackets = regexp.MustCompile(`^(?:[^\[\]]|\[[^\[\]]*\])*$`)
	backticks      = regexp.MustCompile("`+")

	encodeURL = strings.NewReplacer(
		" ", "%20", "\t", "%09", "\r", "%0D", "\n", "%0A", "(", "%28", ")", "%29", "<", "%3C", ">", "%3E",
		`\`, "%5C", "`", "%60", `"`, "%22",
	).Replace
	escapeBrackets = strings.NewReplacer("[", `\[`, "]", `\]`).Replace
)

// escape escapes a text so that clients show it unchanged within a line. Clients recognize URLs first, so it does not
// escape these.
func escape(text string) string {
	var out strings.Builder
	from := 0
	for _, at := range append(address.FindAllStringIndex(text, -1), []int{len(text), len(text)}) {
		var before rune // unknown
		for i, r := range text[from:at[0]] {
			if isMark(before, r, firstRune(text[from+i+utf8.RuneLen(r):])) {
				out.WriteByte('\\')
			}
			out.WriteRune(r)
			before = r
		}
		out.WriteString(text[at[0]:at[1]])
		from = at[1]
	}
	return out.String()
}

// escapeLines escapes what is markup only at the start of a line.
func escapeLines(text string) string { return lineStart.ReplaceAllString(text, `$1\$2`) }

// isMark reports whether a character may be markup between two others.
func isMark(before, r, after rune) bool {
	switch r {
	case '*', '`', '\\':
		return true
	case '_':
		return !isWord(before) || !isWord(after)
	case '~':
		mayOpen, mayClose := !isWord(before) && unicode.IsLetter(after), !unicode.IsSpace(before) && !isWord(after)
		return before == '~' || after == '~' || mayOpen || (mayClose && after != '/')
	case '(':
		return before == ']'
	}
	return false
}

// link returns a link. Its words are Markdown, and may be empty. A URL that clients don't open follows them as text.
func link(words, url string) string {
	url = strings.TrimSpace(url)
	if words == url {
		words = ""
	}
	switch {
	case url == "" || (words != "" && (url == "mailto:"+words || url == "tel:"+words)):
		return words
	case !webURL.MatchString(url) && words == "":
		return escape(oneLine(url))
	case !webURL.MatchString(url):
		return words + " (" + escape(oneLine(url)) + ")"
	case words == "" && bareURL.MatchString(url):
		return url
	}
	words = cmp.Or(words, escape(oneLine(url)))
	if !pairedBrackets.MatchString(words) {
		words = escapeBrackets(words)
	}
	return "[" + words + "](" + encodeURL(url) + ")"
}

// image returns a link to an image. Clients load no remote images, which would tell the host who reads a message.
func image(description, url string) string {
	description = escape(oneLine(description))
	if !webURL.MatchString(url) {
		return escapeLines(description)
	}
	if description == "" {
		return link("View image", url)
	}
	return link("Image: "+description, url)
}

// bold emphasizes one line of Markdown.
func bold(text string) string {
	if text == "" {
		return ""
	}
	return "**" + escapedLineStart.ReplaceAllString(text, "$1$2") + "**"
}

func quote(text string) string {
	text = strings.TrimSpace(text)
	if text == "" {
		return ""
	}
	return "> " + strings.ReplaceAll(text, "\n", "\n> ")
}

func codeSpan(code string) string {
	if strings.TrimSpace(code) == "" {
		return code
	}
	mark := backticksFor(code, 1)
	if strings.HasPrefix(code, "`") || strings.HasSuffix(code, "`") {
		code = " " + code + " "
	}
	return mark + code + mark
}

func codeBlock(code string) string {
	code = strings.Trim(code, "\n")
	if strings.TrimSpace(code) == "" {
		return ""
	}
	fence := backticksFor(code, 3)
	return fence + "\n" + code + "\n" + fence
}

// backticksFor returns at least n backticks, and more than the code has in a row.
func backticksFor(code string, n int) string {
	for _, run := range backticks.FindAllString(code, -1) {
		n = max(n, len(run)+1)
	}
	return strings.Repeat("`", n)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// mayOpen reports whether an emphasis or a mention may begin after a character. None does in a path or an expression.
func mayOpen(before rune) bool {
	return unicode.IsSpace(before) || strings.ContainsRune(`([{"'*_~:;,>-`, before) ||
		(before > unicode.MaxASCII && !isWord(before))
}

func isWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func isASCIIWord(r rune) bool { return r <= unicode.MaxASCII && isWord(r) }

// firstRune returns the first character of a text, or a space if there is none.
func firstRune(text string) rune {
	r, _ := utf8.DecodeRuneInString(cmp.Or(text, " "))
	return r
}

// lastRune returns the last character of a text, or a space if there is none.
func lastRune(text string) rune {
	r, _ := utf8.DecodeLastRuneInString(cmp.Or(text, " "))
	return r
}
