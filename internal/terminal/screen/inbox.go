package screen

import (
	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

const (
	// inboxSize is how many messages may wait before the client's handlers block.
	inboxSize = 512
	// batchSize is how many messages are processed between two screens.
	batchSize = 256
)

// inbox passes messages from the client to the model.
type inbox struct {
	ch   chan tea.Msg
	stop chan struct{} // closed when no more messages are processed
}

func newInbox() *inbox {
	return &inbox{ch: make(chan tea.Msg, inboxSize), stop: make(chan struct{})}
}

// put adds a message. It waits for room until stop is closed.
func (i *inbox) put(m tea.Msg) {
	select {
	case i.ch <- m:
	case <-i.stop:
	}
}

// batchMsg has the client's messages since the previous batch.
type batchMsg []tea.Msg

// next waits for a message, and returns it with all others that are waiting. It is a tea.Cmd.
func (i *inbox) next() tea.Msg {
	var batch batchMsg
	select {
	case m := <-i.ch:
		batch = append(batch, m)
	case <-i.stop:
		return nil
	}

	for len(batch) < batchSize {
		select {
		case m := <-i.ch:
			batch = append(batch, m)
		default:
			return batch
		}
	}
	return batch
}

// outcomeMsg is the answer to a sent message.
type outcomeMsg struct {
	conv event.Conv
	key  string
	err  error
}

// handlers returns handlers that put all their arguments into the inbox.
func (i *inbox) handlers() client.Handlers {
	return client.Handlers{
		Event:        func(e *event.Event) { i.put(e) },
		Early:        func(e *event.Event) { i.put(earlyMsg{e}) },
		Stalled:      func(conv event.Conv, isStalled bool) { i.put(stallMsg{conv, isStalled}) },
		Effect:       func(e *event.Event, x *wire.Effect) { i.put(&wire.Event{Event: e, Effect: x}) },
		State:        func(st client.State) { i.put(st) },
		Conversation: func(about *wire.Conversation) { i.put(about) },
		Violation:    func(v client.Violation) { i.put(v) },
		Notice:       func(f wire.ServerFrame) { i.put(f) },
	}
}
