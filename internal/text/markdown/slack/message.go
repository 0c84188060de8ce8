package slack

import (
	"cmp"
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// Message is the content of a send frame.
type Message struct {
	Text     string   // Markdown, at most event.MaxText bytes
	Data     []byte   // the layout as JSON, or nil if the text needs none
	Mentions []string // at most event.MaxMentions
	Ref      event.ID // the message to which it replies, or zero
	InThread bool
}

// converter collects the content of a payload.
type converter struct {
	layout
	mentions   []string
	linksNames bool              // a bare @name is a mention
	workspace  *Workspace        // nil for a webhook
	labels     map[string]string // see labelsIn
	hasGap     bool              // an element of rich text has yielded nothing
}

// Convert returns the message for a payload in JSON. An error begins with the name of the field that is wrong.
func Convert(body []byte) (Message, error) {
	payload, err := decode(body)
	if err != nil {
		return Message{}, err
	}

	c := converter{linksNames: payload.get("link_names").isOn() || payload.get("parse").optional() == "full"}
	c.begin("")
	c.blocks(payload.get("blocks"))

	// Blocks replace the text, but its mentions still notify.
	text := c.mrkdwn(payload.get("text").text(), syntax{hasMarks: !payload.get("mrkdwn").isOff()})
	if c.added == 0 {
		c.add(part{}, text)
	}
	for _, a := range payload.get("attachments").objects() {
		c.attachment(a)
	}

	switch {
	case *payload.err != nil:
		return Message{}, *payload.err
	case c.added == 0:
		return Message{}, errors.New("text: missing, and no block or attachment contains text")
	}

	m := Message{Text: c.text.String(), Data: c.encode(), Mentions: c.mentions}
	if ref, err := event.ParseID(payload.get("thread_ts").optional()); err == nil { // Slack's own IDs mean nothing here
		m.Ref, m.InThread = ref, !payload.get("reply_broadcast").isOn()
	}
	return m, nil
}

// attachment adds an attachment, in the order in which Slack shows its parts.
func (c *converter) attachment(a *value) {
	before := c.added
	c.begin("")
	c.add(part{}, c.mrkdwn(a.get("pretext").text(), syntax{hasMarks: true}))

	c.begin(colorOf(a.get("color").optional()))
	c.add(part{Role: roleAuthor}, c.label(a.get("author_name").optional(), a.get("author_link").optional()))
	c.add(part{Role: roleTitle}, bold(c.label(a.get("title").text(), a.get("title_link").optional())))
	c.add(part{}, c.mrkdwn(a.get("text").text(), syntax{hasMarks: true}))
	for _, f := range a.get("fields").objects() {
		c.field(f)
	}

	c.blocks(a.get("blocks"))
	if fallback := a.get("fallback").text(); c.added == before {
		c.add(part{}, c.mrkdwn(fallback, syntax{}))
	}

	c.add(part{}, image("", cmp.Or(a.get("image_url").optional(), a.get("thumb_url").optional())))
	for _, action := range a.get("actions").items() {
		if url := action.get("url").optional(); url != "" { // other actions need a Slack app
			c.add(part{Role: roleButton}, c.label(action.get("text").optional(), url))
		}
	}
	c.add(part{Role: roleFooter, TS: millisOf(a.get("ts").optional())}, c.label(a.get("footer").optional(), ""))
}

// field adds a field of an attachment as "**Title:** value".
func (c *converter) field(f *value) {
	title := c.label(f.get("title").text(), "")
	text := c.mrkdwn(f.get("value").text(), syntax{hasMarks: true})
	if title != "" {
		separator := " "
		if strings.Contains(text, "\n") || strings.HasPrefix(text, ">") {
			separator = "\n"
		} else {
			text = escapedLineStart.ReplaceAllString(text, "$1$2") // it doesn't start the line
		}
		text = bold(strings.TrimSuffix(title, ":")+":") + separator + text
	}
	c.add(part{Role: roleField, IsShort: f.get("short").isOn()}, text)
}

// mention notifies a user or event.MentionRoom, and returns the text that shows it.
func (c *converter) mention(user string) string {
	if user == "room" {
		user = event.MentionRoom
	}
	switch {
	case event.CheckUser(user) != nil:
		return "@" + user
	case slices.Contains(c.mentions, user):
	case len(c.mentions) < event.MaxMentions:
		c.mentions = append(c.mentions, user)
	case user == event.MentionRoom: // it includes the user whom it replaces
		c.mentions[0] = user
	}
	return "@" + strings.TrimPrefix(user, "@")
}

var hexColor = regexp.MustCompile(`^#?([0-9a-f]{3}|[0-9a-f]{6})$`)

// colorOf returns the color of an attachment's bar in hexadecimal. It is gray by default.
func colorOf(color string) string {
	color = strings.ToLower(strings.TrimSpace(color))
	switch {
	case color == "good":
		return "#2eb886"
	case color == "warning":
		return "#daa038"
	case color == "danger":
		return "#d93025"
	case hexColor.MatchString(color):
		return "#" + strings.TrimPrefix(color, "#")
	}
	return "#8d949e"
}

// millisOf converts Unix seconds, which may have a fraction, to milliseconds. It returns 0 for anything else.
func millisOf(seconds string) int64 {
	if s, err := strconv.ParseFloat(seconds, 64); err == nil && s > 0 && s <= math.MaxUint32 {
		return int64(s * 1000)
	}
	return 0
}
