package markdown

import (
	"maps"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	// special matches where something other than text may start.
	special = regexp.MustCompile("(?i)[\\\\`*_~\\[]|https?://|www\\.")
	escaped = regexp.MustCompile("^\\\\(?:[\\\\`*_~\\[\\]]|[>+.)-](?:[ \t\n]|$))")
	// link reads backslashes alike at both levels of brackets. Otherwise, each [ could be scanned to the line's end.
	link = regexp.MustCompile(`^\[((?:\\.|[^\[\]\n\\]|\[(?:\\.|[^\[\]\n\\])*\])*)\]` +
		`\(((?i:https?)://(?:[^\s()]|\([^\s()]*\))+)\)`)
	// withUser matches a URL with a user name, which only makes it look like another.
	withUser = regexp.MustCompile(`^(?:\w+://)?[\w.:%-]*@`)
)

// tags has the elements of each delimiter, from the inside out.
var tags = map[string][]string{
	"*": {"em"}, "_": {"em"}, "**": {"strong"}, "__": {"strong"}, "***": {"em", "strong"},
	"~": {"s"}, "~~": {"s"},
}

// opener is a delimiter that may still be closed.
type opener struct {
	node int // its index in scanner.nodes
	end  int // where its content starts in the text
}

// scanner parses the text of a paragraph, or of a link.
type scanner struct {
	parser
	text   string
	at     int
	before rune // the character before at, as far as word boundaries are concerned
	nodes  []node
	open   map[string]opener // the latest of each kind
}

// inline returns the nodes of a paragraph, or of a link's text if hasLinks is false.
func (p parser) inline(text string, hasLinks bool) []node {
	s := scanner{parser: p, text: text, before: ' ', open: make(map[string]opener)}
	for s.at < len(text) {
		rest := text[s.at:]
		switch found := special.FindStringIndex(rest); {
		case found == nil:
			s.literal(len(rest))
		case found[0] > 0:
			s.literal(found[0])
		case rest[0] == '\\':
			s.backslash()
		case rest[0] == '`':
			s.code()
		case rest[0] == '*' || rest[0] == '_' || rest[0] == '~':
			s.delimiter()
		case !hasLinks:
			s.literal(found[1])
		case rest[0] == '[':
			s.link()
		default:
			s.address(found[1])
		}
	}
	return joined(s.nodes)
}

// add appends a node for the next bytes of the text.
func (s *scanner) add(n node, length int) {
	s.nodes, s.at = append(s.nodes, n), s.at+length
	s.before, _ = utf8.DecodeLastRuneInString(s.text[:s.at])
}

func (s *scanner) literal(length int) { s.add(node{text: s.text[s.at : s.at+length]}, length) }

// run returns the characters at an offset that equal the first one.
func (s *scanner) run(at int) string {
	return s.text[at : len(s.text)-len(strings.TrimLeft(s.text[at:], s.text[at:at+1]))]
}

func (s *scanner) backslash() {
	rest := s.text[s.at:]
	isEscape := (escaped.MatchString(rest) && !strings.HasPrefix(rest, `\_(ツ)_`)) ||
		(strings.HasPrefix(rest, `\(`) && strings.HasSuffix(s.text[:s.at], "]"))
	if !s.hasEscapes || !isEscape {
		s.literal(1)
		return
	}
	s.add(node{text: rest[1:2]}, 2)
	s.before = '.'
}

func (s *scanner) code() {
	ticks := s.run(s.at)
	start := s.at + len(ticks)
	for end := start; s.canStart(); {
		next := strings.Index(s.text[end:], ticks)
		if next < 0 {
			break
		}
		end += next
		if run := s.run(end); run != ticks {
			end += len(run)
			continue
		}
		if isBlank(s.text[start:end]) {
			break
		}
		s.add(node{tag: "code", nodes: []node{{text: s.text[start:end]}}}, end+len(ticks)-s.at)
		return
	}
	s.literal(len(ticks))
}

func (s *scanner) link() {
	if s.canStart() {
		if found := link.FindStringSubmatch(s.text[s.at:]); found != nil && !withUser.MatchString(found[2]) {
			s.add(node{tag: "a", attr: found[2], nodes: s.inline(found[1], false)}, len(found[0]))
			return
		}
	}
	s.literal(1)
}

// address takes a URL as it is written, after a prefix of some bytes. It only has to keep delimiters and mentions out
// of URLs, so it is less exact about their end than the web client.
func (s *scanner) address(prefix int) {
	rest, last := s.text[s.at:], ' '
	if end := strings.IndexFunc(rest, func(r rune) bool {
		isDelimiter := unicode.IsSpace(r) || unicode.Is(unicode.C, r) || strings.ContainsRune("<>\"`\\", r)
		isUnicodePunctuation := r > unicode.MaxASCII && unicode.IsPunct(r)
		changesScript := isUnspaced(r) && last <= unicode.MaxASCII && isWord(last)
		isEnd := isDelimiter || isUnicodePunctuation || changesScript
		last = r
		return isEnd
	}); end >= 0 {
		rest = rest[:end]
	}
	rest = strings.TrimRight(rest, ".,;:!?'*_~)]}")
	switch {
	case len(rest) <= prefix:
		s.literal(prefix)
	case isSpacedWord(s.before) || withUser.MatchString(rest):
		s.literal(len(rest))
	default:
		s.add(node{tag: "a", attr: rest, nodes: []node{{text: rest}}}, len(rest))
	}
}

func (s *scanner) delimiter() {
	mark := s.run(s.at)
	if _, isOpen := s.open[mark]; mark == "***" && !isOpen { // it may close two
		one, hasOne := s.open["*"]
		if two, hasTwo := s.open["**"]; hasOne && hasTwo {
			mark = "**"
			if one.node > two.node {
				mark = "*"
			}
		}
	}

	after := s.text[s.at+len(mark):]
	if o, isOpen := s.open[mark]; isOpen && canClose(mark, s.before, after) {
		delete(s.open, mark)
		if isEmphasis(mark, s.text[o.end:s.at]) {
			maps.DeleteFunc(s.open, func(_ string, inner opener) bool { return inner.node > o.node })
			nodes := joined(s.nodes[o.node+1:])
			for _, tag := range tags[mark] {
				nodes = []node{{tag: tag, nodes: nodes}}
			}
			s.nodes = s.nodes[:o.node]
			s.add(nodes[0], len(mark))
			return
		}
	}

	isOpener := tags[mark] != nil && canOpen(mark, s.before, after)
	s.literal(len(mark))
	if isOpener {
		s.open[mark], s.before = opener{node: len(s.nodes) - 1, end: s.at}, ' '
	}
}

// canStart reports whether code or a link can start here.
func (s *scanner) canStart() bool { return !isSpacedWord(s.before) && s.before != '\\' }

// isStrict reports whether a delimiter is common in code and paths, and so needs a clearer word boundary.
func isStrict(mark string) bool { return mark == "*" || mark == "~" || mark[0] == '_' }

func canOpen(mark string, before rune, after string) bool {
	if next, _ := utf8.DecodeRuneInString(after); after == "" || unicode.IsSpace(next) {
		return false
	}
	if isStrict(mark) {
		return !isWord(before) && (before > unicode.MaxASCII || strings.ContainsRune(" \t\n([{\"'", before))
	}
	return !isSpacedWord(before) && !strings.ContainsRune(`\)]`, before)
}

func canClose(mark string, before rune, after string) bool {
	if unicode.IsSpace(before) || before == '\\' {
		return false
	}
	next, size := utf8.DecodeRuneInString(after)
	if !isStrict(mark) {
		return !isSpacedWord(next)
	}
	second, _ := utf8.DecodeRuneInString(after[size:])
	continuesPath := strings.ContainsRune(`./\`, next) && isWord(second)
	return !isWord(next) && next != '(' && next != '[' && !continuesPath
}

// isEmphasis reports whether delimiters format their content. They don't in *_*, **/tmp/** and __init__.
func isEmphasis(mark, content string) bool {
	isGlob := strings.ContainsAny(content[:1], "./") && strings.ContainsAny(content[len(content)-1:], "./")
	hasWords := strings.ContainsFunc(content, func(r rune) bool { return isWord(r) || unicode.Is(unicode.So, r) })
	return hasWords && !isGlob && (mark != "__" || strings.Contains(content, " "))
}

func isWord(r rune) bool { return unicode.In(r, unicode.L, unicode.N, unicode.M) && r != '\ufe0f' }

// isUnspaced reports whether r is of a script in which a word can end without a space.
func isUnspaced(r rune) bool {
	return r == 'ー' || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai)
}

func isSpacedWord(r rune) bool { return isWord(r) && !isUnspaced(r) }

// joined returns a copy of nodes with adjacent texts as one.
func joined(nodes []node) (out []node) {
	for len(nodes) > 0 {
		if nodes[0].tag != "" {
			out, nodes = append(out, nodes[0]), nodes[1:]
			continue
		}
		var text strings.Builder
		for ; len(nodes) > 0 && nodes[0].tag == ""; nodes = nodes[1:] {
			text.WriteString(nodes[0].text)
		}
		out = append(out, node{text: text.String()})
	}
	return out
}
