package slack

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

const (
	// maxHistoryBytes bounds the text of a message in an export. Slack's own limit is 40,000 characters.
	maxHistoryBytes = 1 << 20
	// typedBackslash stands for a backslash that a person has typed, while the others in their message are escapes.
	typedBackslash = "\x1a"
)

// Workspace has the names that the IDs in an export stand for.
type Workspace struct {
	Users    map[string]string // usernames in Parley
	Bots     map[string]string // the names to show
	Channels map[string]string
	RoomURLs map[string]string // where the channels are in Parley
}

// Exported is the content of a message in an export.
type Exported struct {
	Text                string
	Blocks, Attachments json.RawMessage // may be nil
	Notes               []string        // lines in Slack's markup to add at the end
	// IsByBot selects the Markdown dialect for bots. The dialect for people has no escapes, so their text reads as if
	// they had typed it.
	IsByBot bool
	// Relink rewrites the links in the Markdown, before that is split. It may be nil.
	Relink func(markdown string) string
}

// Convert returns the messages for some content: none if it is empty, and several if it is too long for one. It leaves
// out the previews of links, and whatever has the wrong type.
func (w *Workspace) Convert(x Exported) []Message {
	c := w.body(&x)
	for _, a := range x.list(x.Attachments).objects() {
		if a.get("is_share").isOn() || a.get("from_url").optional()+a.get("original_url").optional() == "" {
			c.attachment(a)
		}
	}

	c.begin("")
	for _, note := range x.Notes {
		c.add(part{}, c.mrkdwn(x.protect(note), syntax{}))
	}

	text := c.text.String()
	if !x.IsByBot && strings.ContainsAny(text, `\`+typedBackslash) {
		text = unescape(text)
	}
	if x.Relink != nil {
		text = x.Relink(text)
	}

	if len(text) <= event.MaxText && text != "" {
		return []Message{{Text: text, Data: c.encode(), Mentions: c.mentions}}
	}

	var messages []Message
	for _, piece := range split(text) {
		messages = append(messages, Message{Text: piece, Mentions: c.mentions})
	}
	return messages
}

// body returns a converter with the blocks of a message. Its text takes the place of rich text that can't be read in
// full, so that a type which Slack adds later is not lost.
func (w *Workspace) body(x *Exported) *converter {
	var labels map[string]string
	if len(x.Blocks) > 0 {
		labels = labelsIn(x.protect(x.Text))
	}

	begin := func() *converter {
		c := &converter{workspace: w, labels: labels, layout: layout{extraBytes: maxHistoryBytes}}
		c.begin("")
		return c
	}

	c, blocks := begin(), x.list(x.Blocks).objects()
	for _, b := range blocks {
		before := c.added
		c.block(b)
		c.hasGap = c.hasGap || (c.added == before && b.get("type").optional() != "divider")
	}

	if c.added == 0 {
		c.add(part{}, c.mrkdwn(x.protect(x.Text), syntax{hasMarks: true}))
		return c
	}

	isRichText := func(b *value) bool { return b.get("type").optional() == "rich_text" }
	// A bot's text may be only a summary for notifications.
	if !c.hasGap || x.IsByBot || strings.TrimSpace(x.Text) == "" || !slices.ContainsFunc(blocks, isRichText) {
		return c
	}

	c = begin()
	c.add(part{}, c.mrkdwn(x.protect(x.Text), syntax{hasMarks: true}))
	for _, b := range slices.DeleteFunc(blocks, isRichText) {
		c.block(b)
	}
	return c
}

var unescape = strings.NewReplacer(`\`, "", typedBackslash, `\`).Replace

// protect keeps the backslashes in a person's text apart from the converter's escapes.
func (x *Exported) protect(text string) string {
	if x.IsByBot {
		return text
	}
	return strings.ReplaceAll(text, `\`, typedBackslash)
}

// list decodes blocks or attachments, and protects their backslashes.
func (x *Exported) list(encoded json.RawMessage) *value {
	v := &value{err: new(error)}
	if len(encoded) == 0 {
		return v
	}
	if !x.IsByBot {
		encoded = bytes.ReplaceAll(encoded, []byte(`\\`), []byte(`\u001a`))
	}
	decoder := json.NewDecoder(bytes.NewReader(encoded))
	decoder.UseNumber()
	_ = decoder.Decode(&v.raw) // otherwise there are none
	return v
}

// labelsIn returns the names that a message's text has for users, groups and channels, by ID. Its blocks lack them.
func labelsIn(text string) map[string]string {
	labels := make(map[string]string)
	for _, found := range reference.FindAllStringSubmatch(text, -1) {
		id := strings.TrimPrefix(strings.TrimLeft(found[1], "@#"), "!subteam^")
		labels[id] = decodeEntities(strings.TrimLeft(found[2], "@#"))
	}
	return labels
}

// member returns the text for a reference to a user of the workspace, and records a mention. label may be "".
func (c *converter) member(id, label string) string {
	if user := c.workspace.Users[id]; user != "" {
		return c.mention(user)
	}
	return "@" + cmp.Or(c.workspace.Bots[id], label, id)
}

// channel returns the text for a reference to a channel, and the URL of its room or "". w may be nil, and label "".
func (w *Workspace) channel(id, label string) (words, url string) {
	if w == nil {
		return "#" + cmp.Or(label, id), ""
	}
	return "#" + cmp.Or(w.Channels[id], label, id), w.RoomURLs[id]
}

// split cuts Markdown into pieces that fit into a message. A code block that is cut continues in the next piece.
func split(text string) (pieces []string) {
	const maxFence = 64
	for len(text) > event.MaxText {
		piece := cut(text, event.MaxText-maxFence-1)
		text = text[len(piece):]
		piece = strings.TrimSuffix(piece, "\n")
		if strings.TrimSpace(piece) == "" {
			continue
		}

		if fence := openFence(piece); fence != "" && len(fence) <= maxFence {
			piece, text = piece+"\n"+fence, fence+"\n"+text
		}
		pieces = append(pieces, piece)
	}

	if strings.TrimSpace(text) != "" {
		pieces = append(pieces, text)
	}
	return pieces
}

// openFence returns the fence of the code block in which a text ends, or "".
func openFence(text string) (open string) {
	for line := range strings.SplitSeq(text, "\n") {
		switch {
		case line == open:
			open = ""
		case open == "" && len(line) >= 3 && strings.Trim(line, "`") == "":
			open = line
		}
	}
	return open
}
