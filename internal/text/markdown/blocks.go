package markdown

import (
	"regexp"
	"slices"
	"strings"
)

// maxDepth is how deeply quotes and lists nest. Deeper markers are text.
const maxDepth = 8

var (
	fenceLine = regexp.MustCompile("^ {0,3}(?:(`{3,})(.*)|(~~~)([a-z]*))$")
	language  = regexp.MustCompile(`^[a-z][a-z0-9+#-]{0,15}$`)
	quoteLine = regexp.MustCompile(`^ {0,3}>(?: |$)`)
	itemLine  = regexp.MustCompile(`^( {0,3})([-*]|[1-9]?\d\.) +`)
	// noItem matches what follows the marker in a line that only looks like an item, such as a cron schedule.
	noItem = regexp.MustCompile(`^(?:[-*](?: |$)|\s*$)`)
)

// node is a piece of text, or an element with the name that it has in HTML.
type node struct {
	tag   string // empty for text
	text  string
	attr  string // the URL of a link, the marker of an item, or the language of a code block
	nodes []node
}

// parser has what applies to a whole message.
type parser struct {
	hasEscapes bool
	isDiff     bool // a line starts with "+ ", so "- " is no bullet
}

// parse returns the blocks of a message.
func parse(text, author string) []node {
	p := parser{
		hasEscapes: strings.LastIndexByte(author, ':') > 0, // as in the name of a bot
		isDiff:     strings.Contains("\n"+text, "\n+ "),
	}
	return p.blocks(strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n"), 0)
}

func isBlank(text string) bool { return strings.TrimSpace(text) == "" }

// blocks parses lines, which it may change.
func (p parser) blocks(lines []string, depth int) (blocks []node) {
	var paragraph []string
	isInCode := false // the paragraph has an open ```, which a later line may close
	endParagraph := func() {
		if len(paragraph) > 0 {
			blocks = append(blocks, node{tag: "p", nodes: p.inline(strings.Join(paragraph, "\n"), true)})
		}
		paragraph, isInCode = nil, false
	}
	for len(lines) > 0 {
		block, used := node{}, 1
		if !isInCode {
			block, used = p.block(lines, depth)
		}
		switch {
		case block.tag != "":
			endParagraph()
			if last := len(blocks) - 1; last >= 0 && blocks[last].tag == block.tag && block.nodes[0].tag == "li" {
				blocks[last].nodes = append(blocks[last].nodes, block.nodes...)
			} else {
				blocks = append(blocks, block)
			}
		case isBlank(lines[0]):
			endParagraph()
		default:
			paragraph = append(paragraph, lines[0])
			isInCode = isInCode != (strings.Count(lines[0], "```")%2 == 1)
		}
		lines = lines[used:]
	}
	endParagraph()
	return blocks
}

// block returns the block that lines start with and how many of them it has. For a line of text, the node is empty.
func (p parser) block(lines []string, depth int) (block node, used int) {
	if found := fenceLine.FindStringSubmatch(lines[0]); found != nil {
		return codeBlock(lines, found[1]+found[3], found[2]+found[4])
	}
	if depth == maxDepth {
		return node{}, 1
	}
	if marker := quoteLine.FindString(lines[0]); marker != "" && !isBlank(lines[0][len(marker):]) {
		var inner []string
		for ; used < len(lines) && quoteLine.MatchString(lines[used]); used++ {
			inner = append(inner, quoteLine.ReplaceAllString(lines[used], ""))
		}
		return node{tag: "blockquote", nodes: p.blocks(inner, depth+1)}, used
	}
	return p.item(lines, depth)
}

// item is block for a list of one item, which includes the indented lines below it.
func (p parser) item(lines []string, depth int) (list node, used int) {
	found := itemLine.FindStringSubmatch(lines[0])
	if found == nil || noItem.MatchString(lines[0][len(found[0]):]) || (p.isDiff && found[2] == "-") {
		return node{}, 1
	}
	width, marker := len(found[0]), found[2]
	inner := []string{lines[0][width:]}
	for _, line := range lines[1:] {
		indent := len(line) - len(strings.TrimLeft(line, " "))
		if indent < len(found[1])+2 {
			break
		}
		inner = append(inner, line[min(indent, width):])
	}
	list = node{tag: "ul", nodes: []node{{tag: "li", attr: marker, nodes: p.blocks(inner, depth+1)}}}
	if len(marker) > 1 {
		list.tag = "ol"
	}
	return list, len(inner)
}

// codeBlock is block for code. first is the text after the opening fence. Text after the closing fence stays in lines.
func codeBlock(lines []string, fence, first string) (block node, used int) {
	if strings.Contains(first, fence) {
		return node{}, 1
	}
	var code []string
	after := ""
	for used = 1; used < len(lines); used++ {
		line := strings.TrimRight(lines[used], " \t")
		if rest, ok := strings.CutPrefix(strings.TrimLeft(line, " \t"), fence+" "); ok {
			after = rest
			break
		}
		if last, ok := strings.CutSuffix(line, fence); ok {
			if !isBlank(last) {
				code = append(code, last)
			}
			used++
			break
		}
		code = append(code, lines[used])
	}
	block.tag = "pre"
	hasCode := !isBlank(strings.Join(code, ""))
	first = strings.TrimSpace(first)
	switch {
	case hasCode && language.MatchString(first):
		block.attr = first
	case first != "":
		code = slices.Insert(code, 0, first)
	case !hasCode:
		return node{}, 1
	}
	if after != "" {
		lines[used] = after
	}
	block.nodes = []node{{text: strings.Join(code, "\n")}}
	return block, used
}
