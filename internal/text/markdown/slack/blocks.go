package slack

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/text/markdown/emoji"
)

// blocks adds a list of Block Kit blocks.
func (c *converter) blocks(list *value) {
	for _, b := range list.objects() {
		c.block(b)
	}
}

// block adds a block, or an element that stands on its own. Of an unknown type, it adds the text that it finds.
func (c *converter) block(b *value) {
	switch b.get("type").optional() {
	case "header":
		c.add(part{Role: roleTitle}, bold(c.label(rawText(b), "")))
	case "divider":
		c.addPart(part{Role: roleDivider})
	case "button":
		c.add(part{Role: roleButton}, c.element(b))
	case "context":
		c.add(part{Role: roleFooter}, joinLine(b.get("elements").objects(), " ", c.element))
	case "markdown":
		c.add(part{}, b.get("text").text())
	case "rich_text_section":
		c.add(part{}, c.richText(b))
	case "rich_text_quote":
		c.add(part{}, quote(c.richText(b)))
	case "rich_text_preformatted":
		var code strings.Builder
		for _, e := range b.get("elements").objects() {
			code.WriteString(c.codeElement(e))
		}
		c.add(part{}, codeBlock(code.String()))
	case "rich_text_list":
		c.addList(b)
	case "table":
		for _, row := range b.get("rows").items() {
			c.add(part{}, joinLine(row.objects(), " | ", c.cell))
		}
	default:
		c.add(part{}, c.element(b))
		for _, f := range b.get("fields").objects() {
			c.add(part{Role: roleField, IsShort: true}, c.element(f))
			c.blocks(f.get("fields"))
		}
		c.blocks(b.get("elements"))
		if accessory := b.get("accessory"); accessory.isObject() {
			c.block(accessory)
		}
	}
}

// element returns a text object or an inline element as Markdown.
func (c *converter) element(e *value) string {
	optional := func(key string) string { return e.get(key).optional() }
	switch optional("type") {
	case "mrkdwn":
		return c.mrkdwn(rawText(e), syntax{hasMarks: true, linksNames: !e.get("verbatim").isOn()})
	case "plain_text":
		if e.get("emoji").isOff() {
			return escapeLines(escape(decodeEntities(rawText(e))))
		}
		return c.mrkdwn(rawText(e), syntax{isPlain: true})
	case "button":
		return c.label(rawText(e), optional("url"))
	case "link", "message_mention", "attachment_mention", "canvas":
		if c.workspace != nil { // exports have entities in some URLs
			return link(escape(oneLine(decodeEntities(rawText(e)))), decodeEntities(optional("url")))
		}
		return link(escape(oneLine(rawText(e))), optional("url"))
	case "image":
		return image(cmp.Or(rawText(e.get("title")), optional("alt_text")), optional("image_url"))
	case "video":
		return c.label(rawText(e.get("title")), cmp.Or(optional("title_url"), optional("video_url")))
	case "emoji":
		code := ":" + optional("name") + ":"
		if tone := optional("skin_tone"); tone > "1" {
			code += ":skin-tone-" + tone + ":"
		}
		return emoji.Expand(code, escape)
	case "color":
		return escape(optional("value"))
	case "user":
		if c.workspace != nil {
			return escape(c.member(optional("user_id"), c.labels[optional("user_id")]))
		}
		return escape(c.mention(optional("user_id")))
	case "broadcast":
		return c.mention("room")
	case "usergroup":
		return escape("@" + cmp.Or(c.labels[optional("usergroup_id")], optional("usergroup_id")))
	case "channel":
		words, url := c.workspace.channel(optional("channel_id"), c.labels[optional("channel_id")])
		return link(escape(words), url)
	case "date":
		return escape(cmp.Or(optional("fallback"), formatDate(optional("timestamp"))))
	case "text":
		return escape(rawText(e))
	}

	if text := e.get("text"); text.isObject() {
		return c.element(text)
	}
	if url := optional("url"); url != "" && c.workspace != nil { // such as a workflow, or an item of a list
		return link(escape(oneLine(decodeEntities(rawText(e)))), decodeEntities(url))
	}
	return escapeLines(escape(rawText(e)))
}

// codeElement returns an inline element as the text of a code block, which has no links.
func (c *converter) codeElement(e *value) string {
	text, url := rawText(e), e.get("url").optional()
	if c.workspace != nil && url != "" {
		text, url = decodeEntities(text), decodeEntities(url)
		if text != "" && !strings.HasSuffix(strings.TrimSuffix(url, "/"), strings.TrimSuffix(text, "/")) {
			return text + " (" + url + ")"
		}
	}

	if id := e.get("channel_id").optional(); e.get("type").optional() == "channel" {
		text, _ = c.workspace.channel(id, c.labels[id])
	}

	text = cmp.Or(text, url)
	if text == "" {
		text = strings.ReplaceAll(c.element(e), `\`, "")
	}
	c.hasGap = c.hasGap || (text == "" && e.get("type").optional() != "text")
	return text
}

// rawText returns the text of an element, which is a string or a text object.
func rawText(e *value) string {
	text := e.get("text")
	if text.isObject() {
		return rawText(text)
	}
	return text.optional()
}

// richText returns the elements of a rich text section as Markdown, which can style only whole words.
func (c *converter) richText(section *value) string {
	elements := section.get("elements").objects()
	texts := make([]string, len(elements)+1)
	for i, e := range elements {
		texts[i] = c.element(e)
		c.hasGap = c.hasGap || (texts[i] == "" && e.get("type").optional() != "text")
	}

	var out bytes.Buffer
	var closing []string // the marks with which out ends, the outermost first
	for i, e := range elements {
		text, style := texts[i], e.get("style")
		switch e.get("type").optional() {
		case "text":
			if style.get("code").isOn() {
				text = codeSpan(rawText(e))
			}
		case "user", "usergroup", "broadcast", "link", "message_mention":
			text = setApart(text, lastOf(&out), firstRune(texts[i+1]))
		}

		for line := range strings.Lines(text) {
			words := strings.TrimSpace(line)
			before, after, _ := strings.Cut(line, words)
			out.WriteString(before)
			if before != "" || words == "" {
				closing = nil
			}

			var marks []string
			if words != "" && mayOpen(lastOf(&out)) && !isWord(firstRune(cmp.Or(after, texts[i+1]))) {
				marks = marksOf(style)
			}
			shared := 0 // "**a****b**" would be no emphasis, so it becomes "**ab**"
			for ; shared < min(len(marks), len(closing)) && marks[shared] == closing[shared]; shared++ {
				out.Truncate(out.Len() - len(marks[shared]))
			}

			out.WriteString(strings.Join(marks[shared:], "") + words)
			for _, mark := range slices.Backward(marks) {
				out.WriteString(mark)
			}
			out.WriteString(after)

			if after == "" {
				closing = marks
			} else {
				closing = nil
			}
		}
	}

	return escapeLines(out.String())
}

// marksOf returns the marks for the style of an element, the outermost first.
func marksOf(style *value) (marks []string) {
	for _, s := range [][2]string{{"strike", "~~"}, {"bold", "**"}, {"italic", "_"}} {
		if style.get(s[0]).isOn() {
			marks = append(marks, s[1])
		}
	}
	return marks
}

// lastOf is lastRune for a buffer.
func lastOf(b *bytes.Buffer) rune { return lastRune(string(b.Bytes()[max(0, b.Len()-utf8.UTFMax):])) }

// addList adds a rich text list. Slack sends a nested one as a block of its own, after the item that it belongs to.
func (c *converter) addList(list *value) {
	text := strings.TrimSpace(c.list(list))
	if depth, _ := strconv.ParseUint(list.get("indent").optional(), 10, 3); depth > 0 && c.text.Len() > 0 {
		indent := strings.Repeat("   ", int(depth))
		text = indent + strings.ReplaceAll(text, "\n", "\n"+indent)
	}
	if list.get("border").isOn() && strings.TrimSpace(text) != "" {
		text = "> " + strings.ReplaceAll(text, "\n", "\n> ") // quote would trim the first item's indent
	}
	c.addIndented(part{}, text)
}

// list returns a rich text list as Markdown.
func (c *converter) list(list *value) string {
	var out strings.Builder
	isOrdered := list.get("style").optional() == "ordered"
	offset, _ := strconv.ParseUint(list.get("offset").optional(), 10, 16) // a list continues after a nested one
	for i, item := range list.get("elements").objects() {
		marker := "- "
		if isOrdered {
			marker = fmt.Sprintf("%d. ", int(offset)+i+1)
		}
		indent := "\n" + strings.Repeat(" ", len(marker))
		out.WriteString(marker + strings.ReplaceAll(c.richText(item), "\n", indent) + "\n")
	}
	return out.String()
}

// cell returns the cell of a table as Markdown.
func (c *converter) cell(cell *value) string {
	return c.element(cell) + joinLine(cell.get("elements").objects(), " ", c.richText)
}

// joinLine converts values to Markdown, and joins them so that each continues the line of the one before.
func joinLine(values []*value, separator string, convert func(*value) string) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = convert(v)
		if i > 0 {
			texts[i] = escapedLineStart.ReplaceAllString(texts[i], "$1$2")
		}
	}
	return strings.Join(texts, separator)
}
