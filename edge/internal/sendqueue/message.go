package sendqueue

import (
	"bytes"
	"compress/flate"
	"sync"
	"time"

	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Message is a message for one or several clients: an event, another frame, or the text of a frame. The first client
// that writes it encodes it for all. Its fields must not change once it is queued.
type Message struct {
	Event   *event.Event
	Effect  *wire.Effect // of a live Event; may be nil
	Frame   wire.ServerFrame
	IsPaced bool // it belongs to a large room: the pacer writes it

	// These measure the delivery of a live event.
	Deliveries *latency.DeliveryTimes // of the shard; nil if they are not measured
	Row        uint64
	QueuedAt   time.Time         // when the hub queued it
	Waits      *limits.WaitTimes // where the time since QueuedAt is counted
	delivery   delivery

	isReplayed   bool
	checkpoint   *checkpoint // follows the message, unless it is nil
	closeAfter   *closing    // set instead of a content: the message closes the connection
	responseSize int         // see NewResponse; 0 for other messages

	onceText sync.Once
	text     []byte

	// The binary form, for clients that use it.
	onceBinary sync.Once
	binary     []byte // nil for a frame that this version does not know

	compressed [2]compressedForm // of text and of binary
}

// closing is a close code of the protocol with its reason.
type closing struct {
	code   int
	reason string
}

// compressedForm is the form of a message for clients that use compression.
type compressedForm struct {
	once sync.Once
	data []byte
}

// Encoded returns the message for a frame that is JSON already.
func Encoded(text []byte) *Message { return &Message{text: text} }

// NewResponse returns the message for the response to a request. A response can be large, so it is encoded at once to
// measure its size.
func NewResponse(f wire.ServerFrame) *Message {
	m := &Message{Frame: f}
	if _, isPage := f.(*wire.Page); !isPage { // its events tell its size
		m.responseSize = 2 * len(m.Text()) // the frame takes about as much as its text
	}
	return m
}

// NewWelcome returns the message for a welcome, which counts toward the budget with its actual size. It encodes the
// frame, so the caller should hold no lock. It then removes the frame's conversations, to free their memory.
func NewWelcome(f *wire.Welcome) *Message {
	m := NewResponse(f)
	f.Conversations = nil
	return m
}

// smallFrameBytes is enough for the text of the most frequent frames, such as sent.
const smallFrameBytes = 160

// Text returns the message as JSON.
func (m *Message) Text() []byte {
	m.onceText.Do(func() {
		switch {
		case m.Effect != nil:
			m.text = wire.AppendServer(nil, &wire.Event{Event: m.Event, Effect: m.Effect})
		case m.Frame != nil:
			m.text = wire.AppendServer(make([]byte, 0, smallFrameBytes), m.Frame)
		case m.Event != nil:
			m.text = wire.AppendEvent(make([]byte, 0, m.Event.Size()), m.Event)
		}
	})
	return m.text
}

// Binary returns the message as protobuf, or nil for a frame that this version does not know.
func (m *Message) Binary() []byte {
	m.onceBinary.Do(func() {
		m.binary, _ = wire.ServerBinary(m.Text()) // clients ignore frames that they do not know
	})
	return m.binary
}

// Compressed returns the result of Text or Binary as a payload of RFC 7692, without context takeover.
func (m *Message) Compressed(isBinary bool) []byte {
	c := &m.compressed[0]
	plain := m.Text()
	if isBinary {
		c = &m.compressed[1]
		plain = m.Binary()
	}
	c.once.Do(func() { c.data = deflate(plain) })
	return c.data
}

// deflaters are reused, as each has large tables.
var deflaters = sync.Pool{New: func() any {
	w, _ := flate.NewWriter(nil, flate.BestSpeed) // the level is valid
	return w
}}

func deflate(plain []byte) []byte {
	const emptyBlock = 4 // bytes that end a flush, and that the receiver adds again
	var out bytes.Buffer
	w, _ := deflaters.Get().(*flate.Writer)
	defer deflaters.Put(w)
	w.Reset(&out)
	_, _ = w.Write(plain) // a bytes.Buffer does not fail
	_ = w.Flush()
	return out.Bytes()[:out.Len()-emptyBlock]
}

// size returns the approximate memory of the message in a queue, in bytes.
func (m *Message) size() int {
	if m.Event != nil {
		return m.Event.Size()
	}

	const frameBytes, itemBytes = 256, 64
	if m.responseSize > 0 {
		return max(m.responseSize, frameBytes)
	}

	switch f := m.Frame.(type) {
	case *wire.Page:
		return sizeOfEvents(f.Events...)
	case *wire.SignalNotice:
		return frameBytes + 2*len(f.Payload) // the frame and its text
	case *wire.Conversation:
		return frameBytes + len(f.Name) + len(f.Topic) + itemBytes*len(f.Members) + sizeOfEvents(f.Last, f.LastInRoom)
	case *wire.Outage:
		return frameBytes + itemBytes*len(f.Convs)
	}
	return frameBytes
}

// sizeOfEvents adds up the sizes of the events that are not nil.
func sizeOfEvents(events ...*event.Event) (size int) {
	for _, e := range events {
		if e != nil {
			size += e.Size()
		}
	}
	return size
}

// isPermitted reports whether the message may be sent to a client whose token has a scope.
func (m *Message) isPermitted(scope *policy.Scope) bool {
	if scope == nil {
		return true
	}

	var conv event.Conv
	switch f := m.Frame.(type) {
	case nil:
		if m.Event == nil {
			return true // closes the connection
		}
		conv = m.Event.Conv
	case *wire.Conversation:
		if f.Re != 0 {
			return true
		}
		conv = f.ID
	case *wire.Gap:
		conv = f.Conv
	case *wire.MarkNotice:
		conv = f.Conv
	case *wire.ThreadMark:
		conv = f.Conv
	case *wire.TypingNotice:
		conv = f.Conv
	default:
		return true
	}

	return scope.CanRead() && scope.HasConv(conv)
}
