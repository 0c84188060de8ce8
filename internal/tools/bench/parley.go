package bench

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/parley-chat/parley/edge/wire"
)

// Parley is a Parley service, in one region or several.
type Parley struct {
	URLs  []string                          // base URLs of nodes or regions: its endpoints
	Token func(user string) (string, error) // signs a user in
	// OnRefused is called for each message that the service refuses for now. Such messages are not repeated. If it is
	// nil, they end the run.
	OnRefused func()
	// Binary makes the connections use protobuf frames instead of JSON.
	Binary bool
	// TLS is for https URLs. If it is nil, clients trust the system's certificate authorities.
	TLS *tls.Config

	offersCompression bool // as browsers do, which then compress every frame
}

// answerWithin bounds the wait for the answer to a single request.
const answerWithin = time.Minute

// Connect signs a user in.
func (p *Parley) Connect(
	ctx context.Context, endpoint int, user string, receive func([]byte), failed func(error),
) (Conn, error) {
	c, err := p.dial(ctx, endpoint, user, receive, failed)
	if err != nil {
		return nil, err
	}
	if _, err := c.start(nil); err != nil {
		return nil, err
	}
	return c, nil
}

// dial opens a WebSocket that has not signed in.
func (p *Parley) dial(
	ctx context.Context, endpoint int, user string, receive func([]byte), failed func(error),
) (*parleyConn, error) {
	baseURL := p.URLs[endpoint%len(p.URLs)]
	url := "ws" + strings.TrimPrefix(baseURL, "http") + "/v1/ws"
	token, err := p.Token(user)
	if err != nil {
		return nil, err
	}

	d := websocket.Dialer{
		ReadBufferSize:    4 << 10,
		WriteBufferSize:   1 << 10,
		WriteBufferPool:   &writeBuffers,
		HandshakeTimeout:  answerWithin,
		TLSClientConfig:   p.TLS,
		EnableCompression: p.offersCompression,
	}
	if p.Binary {
		d.Subprotocols = []string{wire.SubprotocolProto}
	}

	ws, response, err := d.DialContext(ctx, url, nil)
	if response != nil && response.Body != nil {
		_ = response.Body.Close()
	}
	if err != nil {
		return nil, fmt.Errorf("connect %s to %s: %w", user, url, err)
	}

	// The default handler breaks the connection if this process pauses for a second.
	ws.SetPingHandler(func(data string) error {
		// After an error the next read fails.
		_ = ws.WriteControl(websocket.PongMessage, []byte(data), time.Now().Add(answerWithin))
		return nil
	})

	return &parleyConn{
		baseURL:   baseURL,
		user:      user,
		token:     token,
		ws:        ws,
		receive:   receive,
		failed:    failed,
		onRefused: p.OnRefused,
		composer:  newComposer(),
		answers:   make(chan wire.ServerFrame, maxAsked),
		ended:     make(chan struct{}),
	}, nil
}

var writeBuffers sync.Pool

// parleyConn parses only the necessary part of each frame, so that the load generator needs less processor time than
// the service.
type parleyConn struct {
	baseURL     string
	user, token string
	ws          *websocket.Conn
	receive     func([]byte)
	failed      func(error)
	onRefused   func() // may be nil
	isReading   bool   // start has succeeded
	closed      atomic.Bool
	answers     chan wire.ServerFrame // to a request other than a message

	// Optional, and set before the sign-in.
	hello          wire.Hello // its options
	isHidden       bool       // it belongs to a hidden page
	onEvent        func(position)
	onConversation func()
	onSent         func()

	composer // owned by the goroutine that sends

	// Owned by the goroutine that reads; last can be read by others once ended is closed.
	buffer   bytes.Buffer
	last     position
	wanted   uint64        // the seq at which caughtUp is closed
	caughtUp chan struct{} // nil if no goroutine waits for it
	// unknownStatuses has the watched users whose status has not arrived. statusesKnown is closed when it is empty.
	unknownStatuses map[string]struct{}
	statusesKnown   chan struct{}
	ended           chan struct{}
}

// composer numbers a client's messages.
type composer struct {
	frame []byte
	keys  string // the prefix of the idempotency keys
	sent  uint64
}

func newComposer() composer { return composer{keys: rand.Text()[:8]} }

// position is how far a connection has received its conversation. The origin is a copy.
type position struct {
	origin []byte
	seq    uint64
}

// start signs in, and starts to read frames. After an error, the connection is closed.
func (c *parleyConn) start(cursors []wire.ConvCursor) (*wire.Welcome, error) {
	welcome, err := c.signIn(cursors)
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	c.isReading = true
	go c.read()
	return welcome, nil
}

// signIn sends hello and returns the welcome. No other goroutine may read yet.
func (c *parleyConn) signIn(cursors []wire.ConvCursor) (*wire.Welcome, error) {
	hello := c.hello
	hello.ID, hello.Token, hello.Cursors = 1, c.token, cursors
	if err := c.write(wire.AppendClient(nil, &hello)); err != nil {
		return nil, err
	}

	msg, err := c.next()
	for err == nil && bytes.HasPrefix(msg, isProgress) {
		msg, err = c.next()
	}
	if err != nil {
		return nil, fmt.Errorf("sign in as %s: %w", c.user, err)
	}

	switch f, err := wire.DecodeServer(msg); f := f.(type) {
	case *wire.Welcome:
		return f, nil
	case *wire.Error:
		return nil, fmt.Errorf("sign in as %s: %w", c.user, f)
	default:
		return nil, fmt.Errorf("sign in as %s: unexpected response %s (%w)", c.user, msg, errors.Join(err, errAnswer))
	}
}

var errAnswer = errors.New("want a welcome frame")

// read receives frames until the connection ends.
func (c *parleyConn) read() {
	defer close(c.ended)
	for {
		err := c.readFrame()
		if err == nil {
			continue
		}
		if !c.closed.Load() {
			c.failed(fmt.Errorf("connection of %s: %w", c.user, err))
		}
		return
	}
}

var (
	messageText = []byte(`"kind":"message","text":"`)
	eventOrigin = []byte(`"origin":"`)
	eventSeq    = []byte(`","seq":`)
	isEvent     = []byte(`{"t":"event",`)
	isSent      = []byte(`{"t":"sent",`)
	isMark      = []byte(`{"t":"mark",`)
	isTyping    = []byte(`{"t":"typing",`)
	isHeartbeat = []byte(`{"t":"heartbeat",`)
	isProgress  = []byte(`{"t":"progress"`)
	isPresence  = []byte(`{"t":"presence","user":"`)
	quote       = []byte(`"`)
	comma       = []byte(`,`)

	isFromAccount = []byte(lastWords) // in a replay: see memory
)

// write sends a frame, given as JSON, in the encoding of the connection.
func (c *parleyConn) write(text []byte) error {
	if c.ws.Subprotocol() != wire.SubprotocolProto {
		return c.ws.WriteMessage(websocket.TextMessage, text)
	}
	binary, err := wire.ClientBinary(text)
	if err != nil {
		return err
	}
	return c.ws.WriteMessage(websocket.BinaryMessage, binary)
}

// next returns the next frame as JSON, which is valid until the next call.
func (c *parleyConn) next() ([]byte, error) {
	kind, r, err := c.ws.NextReader()
	if err != nil {
		return nil, err
	}
	c.buffer.Reset()
	if _, err := c.buffer.ReadFrom(r); err != nil {
		return nil, err
	}
	if kind == websocket.BinaryMessage {
		return wire.ServerText(c.buffer.Bytes())
	}
	return c.buffer.Bytes(), nil
}

func (c *parleyConn) readFrame() error {
	msg, err := c.next()
	if err != nil {
		return err
	}
	switch {
	case bytes.HasPrefix(msg, isSent):
		if c.onSent != nil {
			c.onSent()
		}
		return nil
	case bytes.HasPrefix(msg, isMark), bytes.HasPrefix(msg, isTyping), bytes.HasPrefix(msg, isHeartbeat):
		return nil
	case bytes.HasPrefix(msg, isPresence):
		user, _, _ := bytes.Cut(msg[len(isPresence):], quote)
		c.noteStatus(user)
		return nil
	case bytes.HasPrefix(msg, isEvent) && bytes.Contains(msg, isFromAccount):
		return nil
	case bytes.HasPrefix(msg, isEvent):
		c.advance(msg)
		if _, text, ok := bytes.Cut(msg, messageText); ok { // other events, such as joins, do not count
			text, _, _ = bytes.Cut(text, quote)
			c.receive(text)
		}
		if c.onEvent != nil {
			c.onEvent(c.last)
		}
		c.checkCaughtUp()
		return nil
	}
	f, err := wire.DecodeServer(msg)
	if err != nil {
		return fmt.Errorf("%w: %s", err, msg)
	}
	if _, ok := f.(*wire.Conversation); ok && c.onConversation != nil {
		c.onConversation()
	}
	if re := f.Answers(); re != 0 && re < firstMessage {
		c.answers <- f
		return nil
	}

	switch f := f.(type) {
	case *wire.Error:
		if c.onRefused != nil && f.Retryable() {
			c.onRefused()
			return nil
		}
		return fmt.Errorf("the server returned %s: %s", f.Code, f.Message)
	case *wire.Gap:
		return errors.New(
			"the client is too far behind for the server to replay the missed events: lower --rate or --resumes")
	case *wire.Goaway:
		return fmt.Errorf("the server is disconnecting its clients: %s", f.Reason)
	}
	return nil
}

// advance records the position of an event.
func (c *parleyConn) advance(msg []byte) {
	_, rest, _ := bytes.Cut(msg, eventOrigin)
	origin, rest, _ := bytes.Cut(rest, eventSeq)
	digits, _, _ := bytes.Cut(rest, comma)
	if seq, err := strconv.ParseUint(string(digits), 10, 64); err == nil {
		c.last.origin, c.last.seq = append(c.last.origin[:0], origin...), seq
	}
}

// checkCaughtUp closes caughtUp once the connection has received all events from before its sign-in.
func (c *parleyConn) checkCaughtUp() {
	if c.caughtUp != nil && c.last.seq >= c.wanted {
		close(c.caughtUp)
		c.caughtUp = nil
	}
}

// Send sends a text, which must need no escapes in JSON.
func (c *parleyConn) Send(room string, text []byte) error { return c.write(c.sendFrame(room, text)) }

// sendFrame returns the frame of a new message, which is valid until the next call.
func (c *composer) sendFrame(room string, text []byte) []byte {
	c.sent++
	c.frame = fmt.Appendf(c.frame[:0], `{"t":"send","id":%d,"conv":"%s","key":"%s-%d","text":"%s"}`,
		c.sent+firstMessage, room, c.keys, c.sent, text)
	return c.frame
}

func (c *parleyConn) Close() error {
	c.closed.Store(true)
	return c.ws.Close()
}
