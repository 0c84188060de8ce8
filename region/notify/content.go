package notify

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/text/markdown"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/event"
)

const (
	// maxContent bounds the JSON of a push. With encryption and padding, that is a body of 2,560 bytes. Firefox on
	// Android accepts less than the 4,096 of RFC 8030, because Mozilla passes the body on in base64.
	maxContent = 2400
	// maxPreview bounds the text of a message in a notification, in bytes.
	maxPreview = 1000
)

// content is what a device receives, as JSON. docs/reference/protocol.md describes it.
type content struct {
	Conv   string `json:"conv"`
	Title  string `json:"title,omitempty"`
	From   string `json:"from,omitempty"`   // the sender's display name
	Sender string `json:"sender,omitempty"` // and their username
	Text   string `json:"text,omitempty"`
	TextID string `json:"text_id,omitempty"` // of Text, if the server has worded it
	Event  string `json:"event,omitempty"`   // the latest message
	Thread string `json:"thread,omitempty"`  // the root, if Event stays in its thread
	// MessageKey is the same for all copies of Event, so devices recognize a repeated notification by it.
	MessageKey string `json:"message_key,omitempty"`
	Count      int    `json:"count,omitempty"`
	Silent     bool   `json:"silent,omitempty"` // it corrects the previous notification
	Read       bool   `json:"read,omitempty"`   // it withdraws the previous notification
	Call       string `json:"call,omitempty"`   // callRinging, callStopped or callMissed, if Event is a call
	Video      bool   `json:"video,omitempty"`  // of a call that rings
	// SignedOut tells the webhook to forget the user's devices: see sign_outs.go.
	SignedOut bool `json:"signed_out,omitempty"`

	subject string // distinguishes a correction or a withdrawal from an earlier one with the same content
	order   string // from orderOf; only browsers get it
}

// messageKeyOf returns a name for a message that is the same in every region to which a client has sent it. A pinned
// room's messages have none: whoever can guess an idempotency key could test which sender yields the hash.
func messageKeyOf(e *event.Event) string {
	if e.Conv.IsPinned() {
		return ""
	}

	hash := event.HashKey(e.Conv, e.From, e.Key)
	return hex.EncodeToString(hash[:])
}

// identity returns what a user's notification has in common with its repetitions. It leaves out names, which can change
// before a retry. It prefers the message key to the event ID, which differs if two regions have stored the message.
func (c content) identity(user string) []byte {
	return fmt.Appendf(nil, "%s %s %s %d %t %t %q %q %q",
		user, c.Conv, cmp.Or(c.MessageKey, c.Event), c.Count, c.Silent, c.Read, c.Call, c.Text, c.subject)
}

// contentOf returns the content for a user. names has the display names of senders and of the members of groups.
func (w *worker) contentOf(n *notification, names map[string]string) content {
	latest := n.latest()
	c := content{
		Conv:       n.chat.ID.String(),
		Event:      latest.ID().String(),
		MessageKey: messageKeyOf(latest),
		Count:      min(len(n.unread), MaxCount),
	}
	if latest.InThread {
		c.Thread = latest.Root().String()
	}
	if latest.IsCall() {
		c.Call = callMissed
	}
	if w.hidesContentOf(n.chat.ID) {
		return c
	}

	c.Sender = latest.From
	c.From = cmp.Or(names[latest.From], latest.From)
	c.Title = cmp.Or(titleOf(n.chat, n.settings.GetUser(), names), c.From)
	if call, ok := latest.Call(); ok {
		c.setSentence(callText(call))
	} else {
		c.Text = textOf(latest)
	}
	return c
}

// setSentence sets a text that the server has worded, with its ID. Such a text has no arguments.
func (c *content) setSentence(text sentence.Text) { c.Text, c.TextID = text.Message, text.TextID }

// hidesContentOf reports whether a conversation's notifications omit names and text. They always do for a pinned room:
// push services, mail servers and the webhook may store them outside its zone. The same goes for an encrypted
// conversation.
func (w *worker) hidesContentOf(conv event.Conv) bool {
	return w.cfg.HidesContent || conv.IsPinned() || conv.IsEncrypted()
}

// textOf returns the text of a message without its formatting, or the names of its files. It describes a call.
func textOf(e *event.Event) string {
	if call, ok := e.Call(); ok {
		return callText(call).Message
	}
	if e.Text != "" {
		return shorten(markdown.Plain(e.Text, cmp.Or(e.Forwarded, e.From)), maxPreview)
	}

	var files []string
	for i := range e.Files {
		if name := e.Files[i].Name; name != "" { // a trimmed message has no names
			files = append(files, name)
		}
	}
	return shorten(strings.Join(files, ", "), maxPreview)
}

// callText describes a call. Only a missed one notifies, so no other is translated.
func callText(call event.Call) sentence.Text {
	switch {
	case call.Kind != event.KindCallMissed:
		return sentence.Plain(call.Summary())
	case call.Video:
		return sentence.PushMissedVideoCall
	}
	return sentence.PushMissedVoiceCall
}

// ttl returns how long a push service keeps the notification for a device that is offline.
func (c content) ttl() time.Duration {
	if c.Call == callRinging {
		return ringTime
	}
	return maxAge
}

// shorten cuts a text to a number of bytes, between two characters.
func shorten(s string, limit int) string {
	if len(s) <= limit {
		return s
	}

	cut := limit - len("…")
	if cut <= 0 {
		return ""
	}
	for cut > 0 && !utf8.RuneStart(s[cut]) {
		cut--
	}
	return s[:cut] + "…"
}

// encode returns the JSON for a browser, with as much of the text as fits a push.
func (c content) encode() ([]byte, error) {
	for {
		text, err := json.Marshal(struct {
			content
			Order string `json:"order,omitempty"`
		}{c, c.order})
		if err != nil || len(text) <= maxContent || c.Text == "" {
			return text, err
		}
		c.Text = shorten(c.Text, len(c.Text)/2)
	}
}
