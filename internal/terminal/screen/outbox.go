package screen

import (
	"cmp"
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/google/uuid"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/internal/text/markdown/emoji"
	"github.com/parley-chat/parley/region/event"
)

// post sends an event in the open conversation.
func (m *model) post(kind, text string, ref event.ID) error {
	return m.postWith(attachments{}, kind, text, ref)
}

// postWith is post with local files.
func (m *model) postWith(files attachments, kind, text string, ref event.ID) error {
	c := m.currentConversation()
	if c == nil {
		return errNoConversation
	}

	text = emoji.Replace(text)
	if err := cmp.Or(c.checkWritable(kind), m.tooLong(text)); err != nil {
		return err
	}

	o := &outgoing{
		Send: wire.Send{Conv: c.conv, Key: uuid.NewString(), Kind: kind, Text: text, Ref: ref},
		at:   time.Now(),
	}
	o.InThread = kind == event.KindMessage && !ref.IsZero() && m.target.inThread
	if kind == event.KindMessage || kind == event.KindEdit {
		o.Mentions, o.attachments = m.mentionsIn(c, text), files
	}

	if chate2e.NeedsSealing(c.conv, kind) {
		var err error
		if o.draft, err = c.draftOf(o); err != nil {
			return err
		}
	}

	if err := m.send(o); err != nil {
		return err
	}

	c.outgoing = append(c.outgoing, o)
	c.version++
	c.scroll = scroll{follow: true}
	return nil
}

// send passes an event to the client, which repeats it until it is answered. Its files are uploaded first.
func (m *model) send(o *outgoing) error {
	if len(o.Files) < len(o.files) {
		m.startUpload(o)
		return nil
	}
	f := o.Send
	if o.draft != nil {
		o.awaitsSeal = o.sealed == nil
		if o.awaitsSeal {
			return nil // sealNext takes it from here
		}
		f = *o.sealed
	}
	in, conv, key := m.inbox, o.Conv, o.Key
	return m.client.Post(f, func(_ *wire.Sent, err error) { in.put(outcomeMsg{conv, key, err}) })
}

// handleOutcome handles the answer to a sent event.
func (m *model) handleOutcome(o outcomeMsg) tea.Cmd {
	m.ending.lastAnswerAt = time.Now()

	c := m.conversations[o.conv]
	if c == nil { // the room was deleted
		return m.quitIfAnswered()
	}
	i := slices.IndexFunc(c.outgoing, func(x *outgoing) bool { return x.Key == o.key })
	if i < 0 {
		return m.quitIfAnswered() // the event was received before its answer
	}

	switch {
	case o.err == nil:
		c.outgoing[i].state = answered
	case !errors.Is(o.err, client.ErrClosed): // otherwise the result of Run names it as unanswered
		c.outgoing[i].state, c.outgoing[i].err = refused, o.err
		m.note = note{text: "Your message wasn't sent. Use /retry to resend it or /drop to discard it.", bad: true}
	}
	c.version++
	return m.quitIfAnswered()
}

// unanswered returns the number of sent events without an answer.
func (m *model) unanswered() int {
	n := 0
	for _, c := range m.conversations {
		for _, o := range c.outgoing {
			if o.state == unanswered {
				n++
			}
		}
	}
	return n
}

// retry sends refused events again. Their keys stay the same, so that none is accepted twice.
func (m *model) retry([]string) (tea.Cmd, error) {
	c := m.currentConversation()
	if c == nil {
		return nil, errNoConversation
	}

	n := 0
	for _, o := range c.outgoing {
		if o.state != refused {
			continue
		}
		if err := m.send(o); err != nil {
			return nil, err
		}
		o.state, o.err = unanswered, nil
		n++
	}

	c.version++
	m.showNote("Resending %s.", count(n, "message"))
	return nil, nil
}

// drop discards refused events.
func (m *model) drop([]string) (tea.Cmd, error) {
	c := m.currentConversation()
	if c == nil {
		return nil, errNoConversation
	}
	before := len(c.outgoing)
	c.outgoing = slices.DeleteFunc(c.outgoing, func(o *outgoing) bool { return o.state == refused })
	c.version++
	m.showNote("Discarded %s.", count(before-len(c.outgoing), "message"))
	return nil, nil
}
