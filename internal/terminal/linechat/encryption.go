package linechat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/internal/terminal/stall"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/region/event"
)

// EncryptionCommand is what the user enters in a shell before a command of package chate2e.
const EncryptionCommand = "parley chat encryption"

// handleEvent prints an event. Events in encrypted conversations are queued, because a handler must not wait for keys.
func (c *Chat) handleEvent(e *event.Event) {
	if !e.Conv.IsEncrypted() {
		c.printEvent(e)
		return
	}
	c.sealed.Put(e)
	select {
	case c.hasSealed <- struct{}{}:
	default:
	}
}

// printSealed prints the events of encrypted conversations until ctx ends.
func (c *Chat) printSealed(ctx context.Context) {
	if c.cfg.Frames { // events are printed as they are
		return
	}

	c.encryption.Start(ctx)
	for {
		select {
		case <-c.hasSealed: // so a user without such conversations gets no directory for keys
		case <-ctx.Done():
			return
		}

		o, err := c.encryption.Receive(ctx, c.sealed)
		for ; err == nil; o, err = c.encryption.Receive(ctx, c.sealed) {
			c.printOpened(o)
		}
		if ctx.Err() == nil && c.client.Err() == nil {
			c.printOpened(chate2e.Opened{Err: err})
		}
	}
}

func (c *Chat) printOpened(o chate2e.Opened) {
	if o.IsDoubtful() || o.IsRepeated { // a script mustn't take it for a new message of that user
		c.printRemark(o.Quote())
		c.notePrinted(o.Event)
		return
	}

	if o.Remark != "" {
		c.printRemark("about the next line: " + o.Remark)
	}
	switch {
	case o.Err == nil:
		c.printEvent(o.Event)
	case o.Event == nil:
		c.printRemark("can't read an encrypted message: " + o.Err.Error())
	default:
		c.printRemark(fmt.Sprintf("can't read the %s from %s: %v", o.Event.Kind, o.Event.From, o.Err))
		c.notePrinted(o.Event)
	}
}

// printRemark prints a line that is no event, unless text is empty.
func (c *Chat) printRemark(text string) {
	if text != "" {
		c.print("-- %s\n", escape.Line(text))
	}
}

// seal returns the encrypted message for a line. The client resends exactly that until it is answered.
func (c *Chat) seal(ctx context.Context, line string, mentions []string) (wire.Send, error) {
	ctx, cancel := stall.WithTimeout(ctx, c.client, responseTimeout)
	defer cancel()

	draft := e2e.Draft{Conv: c.to, Text: line}
	draft.Mentions = append([]string{}, mentions...) // if nil, names in doubt would be taken from the text
	f, skipped, err := c.encryption.Seal(ctx, draft)
	if err != nil {
		return f, fmt.Errorf("not sent: %q: %w", clip(line), err)
	}
	if len(skipped) > 0 && !slices.Equal(skipped, c.skipped) && !c.cfg.Frames {
		c.printRemark(strings.Join(skipped, ", ") + " can't read your messages; to see why, use " + EncryptionCommand +
			" members")
	}
	c.skipped = skipped
	return f, nil
}

// checkNoPlainText fails for a send frame that would disclose text. The server refuses it only after seeing it.
func checkNoPlainText(frame []byte) error {
	var f struct{ Conv, Text string }
	_ = json.Unmarshal(frame, &f) // the server reports errors in the frame
	if conv, _ := event.ParseConv(f.Conv); conv.IsEncrypted() && f.Text != "" {
		return errors.New("frame not sent: text: the conversation is encrypted: want data, or a line with --with")
	}
	return nil
}
