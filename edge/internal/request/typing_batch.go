package request

import (
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/event"
)

const (
	// typingTick is how long a node collects typing notices. The web client expects them within a second.
	typingTick = 250 * time.Millisecond
	// maxTypingBatch is the number of notices that are sent without waiting for the tick.
	maxTypingBatch = 64
)

// typingBatch collects the typing notices of a node, so that they share the messages to other nodes and regions. The
// first notice after a quiet tick doesn't wait. The zero value is ready for use.
type typingBatch struct {
	mu        sync.Mutex
	isTicking bool // a timer will call tick
	waiting   []typingNotice
	expected  []*typingNotice // their recipients are being looked up
}

// typingNotice is a notice that a user is typing.
type typingNotice struct {
	conv event.Conv
	from string
	send func() // doesn't block; nil until the sender and recipients have been checked
}

// expect returns a notice that cancel can drop from now on. The caller must pass it to add.
func (b *typingBatch) expect(conv event.Conv, from string) *typingNotice {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := &typingNotice{conv: conv, from: from}
	b.expected = append(b.expected, n)
	return n
}

// add sends an expected notice, at the next tick at the latest, unless it was canceled or has nothing to send.
func (b *typingBatch) add(n *typingNotice) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.Index(b.expected, n)
	if i < 0 {
		return
	}
	b.expected = slices.Delete(b.expected, i, i+1)
	if n.send == nil {
		return
	}
	b.waiting = append(b.waiting, *n)

	switch {
	case !b.isTicking:
		b.tickLocked()
	case len(b.waiting) >= maxTypingBatch:
		b.sendLocked()
	}
}

// cancel drops the waiting notices of a user who has sent their message, because they would arrive after it.
func (b *typingBatch) cancel(conv event.Conv, from string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting = slices.DeleteFunc(b.waiting, func(n typingNotice) bool { return n.conv == conv && n.from == from })
	b.expected = slices.DeleteFunc(b.expected, func(n *typingNotice) bool { return n.conv == conv && n.from == from })
}

func (b *typingBatch) tick() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.tickLocked()
}

// tickLocked sends the waiting notices. If there are none, the ticks stop.
func (b *typingBatch) tickLocked() {
	b.isTicking = len(b.waiting) > 0
	if b.isTicking {
		time.AfterFunc(clock.UntilSharedTick(typingTick), b.tick)
		b.sendLocked()
	}
}

func (b *typingBatch) sendLocked() {
	for _, n := range b.waiting {
		n.send()
	}
	b.waiting = nil
}
