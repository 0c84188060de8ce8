package api

import (
	"bytes"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
)

// stream sends the frames of a session as server-sent events.
type stream struct {
	conn    Conn
	netConn net.Conn
	holder  string // of the token
	session string
	// register makes the session accept frames from requests. It precedes the welcome.
	register func(*stream)
	conv     event.Conv // only frames of this conversation, if it is not zero
	opened   chan struct{}
	closed   chan struct{}
	code     int // set before closed is closed
	reason   string
	isEnding atomic.Bool // end was called
	// noteProgress restarts the wait for the welcome.
	noteProgress func()

	mu             sync.Mutex // held while writing
	w              http.ResponseWriter
	controller     *http.ResponseController
	stalledTimeout time.Duration // how long the client may read nothing
	cursor         event.Cursor  // of conv
	failure        *wire.Error   // why there is no session
	hasBegun       bool          // the status is written, with the welcome or a progress frame before it
	isOpen         bool
	isBlocked      bool // the next event of conv is unavailable
	isOver         bool // the handler has returned
	buf            []byte
}

// closeTryAgainLater is the standard close code with which a conversation's stream ends if its replay is blocked.
const closeTryAgainLater = 1013

// serveStream answers with all frames for a client. The body has the fields of a hello.
func (h *handler) serveStream(w http.ResponseWriter, r *http.Request) {
	fields, failure := bodyFields(r)
	if failure != nil {
		writeError(w, failure)
		return
	}
	h.stream(w, r, fields, &stream{})
}

// serveConversationStream answers with the events of a conversation that follow the cursor in Last-Event-ID or, without
// one, with new events.
func (h *handler) serveConversationStream(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := progress.WithTimeout(r.Context(), requestTimeout)
	defer cancel()

	fields := make(frameFields)
	session, failure := h.sessions.acquire(ctx, callOf(r).token)
	if failure == nil {
		failure = pathFields(r, fields, session.user)
		var info answer
		if failure == nil {
			info, failure = h.exchangeFrame(r.WithContext(ctx), session, wire.TypeInfo, fields)
		}
		h.sessions.release(session)
		if failure == nil {
			h.streamAfter(w, r, info)
			return
		}
	}

	writeError(w, failure)
}

// streamAfter streams a conversation from the client's cursor on, or from the head in info.
func (h *handler) streamAfter(w http.ResponseWriter, r *http.Request, info answer) {
	conversation, failure := info.conversation()
	if failure != nil {
		writeError(w, failure)
		return
	}

	s := &stream{conv: conversation.ID, cursor: conversation.Head}
	cursor := r.Header.Get("Last-Event-ID")
	if cursor == "" {
		cursor = r.URL.Query().Get("after")
	}
	if cursor != "" {
		var err error
		if s.cursor, err = event.ParseCursor(cursor); err != nil {
			writeError(w, &wire.Error{Code: wire.CodeBadRequest, Message: "Last-Event-ID: " + err.Error()})
			return
		}
	}

	fields := make(frameFields)
	fields["cursors"], _ = json.Marshal(map[string]string{s.conv.String(): s.cursor.String()})
	fields["partial"] = json.RawMessage("true") // other conversations do not matter
	h.stream(w, r, fields, s)
}

// stream opens a session with the fields of a hello, and passes the frames of the session to the client until the
// session or the request ends.
func (h *handler) stream(w http.ResponseWriter, r *http.Request, hello frameFields, s *stream) {
	s.holder = callOf(r).holder
	s.netConn = connection.NetConnOf(r.Context())
	s.w = w
	s.controller = http.NewResponseController(w)
	s.opened = make(chan struct{})
	s.closed = make(chan struct{})
	s.stalledTimeout = h.server.StalledTimeout()
	s.register = h.streams.add

	ctx, cancel := progress.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	s.noteProgress = func() { progress.Report(ctx) }

	var err error
	if s.conn, err = h.server.OpenFrames(s); err != nil {
		writeError(w, unavailable(err.Error()))
		return
	}
	defer s.end()

	hello.set("token", callOf(r).token)
	_ = s.conn.Send(ctx, frame(wire.TypeHello, helloID, hello)) // the select below detects a failure
	select {
	case <-s.opened:
	case <-s.closed:
		s.fail(closeReason(s.code, s.reason))
	case <-ctx.Done():
		s.fail(unavailable("timed out waiting for your home region"))
	}

	if !s.hasOpened() {
		s.writeFailure()
		return
	}
	defer h.streams.remove(s)

	heartbeat := time.NewTicker(h.server.Heartbeat())
	defer heartbeat.Stop()
	for {
		select {
		case <-heartbeat.C:
			s.writeHeartbeat()
		case <-r.Context().Done():
			return
		case <-s.closed:
			s.writeClose()
			return
		}
	}
}

func (s *stream) hasOpened() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isOpen
}

// fail records why there is no session, unless there is a reason or a session already.
func (s *stream) fail(reason *wire.Error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isOpen && s.failure == nil {
		s.failure = reason
	}
}

// writeFailure tells the client why there is no session: with the status or, after progress frames, in an error frame.
func (s *stream) writeFailure() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.hasBegun {
		writeError(s.w, s.failure)
		return
	}

	failure := *s.failure
	failure.Re = helloID
	s.buf = s.buf[:0]
	s.append(sendqueue.NewResponse(&failure).Text())
	_ = s.flush() // the client may have disconnected
}

// end ends the session. Nothing is written afterwards.
func (s *stream) end() {
	s.conn.Close()
	s.isEnding.Store(true)

	if !s.mu.TryLock() {
		_ = s.controller.SetWriteDeadline(time.Now()) // ends a write in progress
		s.mu.Lock()
	}
	defer s.mu.Unlock()
	s.isOver = true
	_ = s.controller.SetWriteDeadline(time.Now().Add(answerTimeout)) // for the end of the answer
}

// Receive implements connection.Receiver.
func (s *stream) Receive(frames [][]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.buf = s.buf[:0]
	for _, f := range frames {
		switch {
		case s.isBlocked:
		case s.isOpen:
			s.append(f)
		case s.failure == nil:
			s.receiveBeforeWelcome(parseAnswer(f))
		}
	}

	if s.isBlocked {
		s.conn.Close()
	}
	return s.flush()
}

// receiveBeforeWelcome handles the answer to the hello, and the progress frames of a client that has asked for them.
func (s *stream) receiveBeforeWelcome(a answer) {
	switch {
	case a.re == helloID:
		s.open(a)
	case a.kind == wire.TypeProgress:
		s.noteProgress()
		s.begin()
		s.append(a.frame)
	}
}

// begin writes the status and the headers, unless it has already.
func (s *stream) begin() {
	if s.hasBegun {
		return
	}

	s.hasBegun = true
	header := s.w.Header()
	header.Set("Content-Type", "text/event-stream")
	header.Set("Cache-Control", "no-store")
	header.Set("X-Accel-Buffering", "no") // nginx passes events on at once
	s.w.WriteHeader(http.StatusOK)
}

// open passes the welcome on, or records why there is none.
func (s *stream) open(welcome answer) {
	defer close(s.opened)
	s.failure = welcome.err()
	if s.failure != nil {
		return
	}

	s.isOpen = true
	if frame, err := wire.DecodeServer(welcome.frame); err == nil {
		if w, ok := frame.(*wire.Welcome); ok {
			s.session = w.Session
			s.register(s)
		}
	}

	s.begin()
	if s.conv.IsZero() {
		s.append(welcome.frame)
		return
	}
	// An EventSource would otherwise keep the retry delay of its latest failure.
	s.buf = append(append(append(s.buf, "retry: 3000\nid: "...), s.cursor.String()...), "\n\n"...)
}

// append adds a frame to the buffer. In the stream of a conversation, its events have the cursor as their ID.
func (s *stream) append(f []byte) {
	if !s.conv.IsZero() {
		if !bytes.Contains(f[:min(len(f), 128)], []byte(s.conv.String())) {
			return
		}
		decoded, err := wire.DecodeServer(f)
		if err != nil {
			return
		}

		switch d := decoded.(type) {
		case *wire.Event:
			s.cursor = s.cursor.With(d.Event.Origin, d.Event.Seq)
		case *wire.Gap:
			if d.Unavailable { // EventSource would resume after the gap, and never get its events
				s.isBlocked = true
				return
			}
			s.cursor = d.Head
		default:
			return
		}
		s.buf = append(append(append(s.buf, "id: "...), s.cursor.String()...), '\n')
	}

	s.buf = append(append(append(s.buf, "data: "...), f...), "\n\n"...)
}

// flush writes the buffer.
func (s *stream) flush() error {
	if len(s.buf) == 0 || s.isOver {
		return nil
	}

	for piece := range slices.Chunk(s.buf, recordBytes) {
		_ = s.controller.SetWriteDeadline(time.Now().Add(s.stalledTimeout)) // all of Parley's servers support it
		// The new deadline may have replaced the deadline with which end interrupts a write.
		if s.isEnding.Load() {
			return net.ErrClosed
		}
		if _, err := s.w.Write(piece); err != nil {
			return err
		}
	}

	return s.controller.Flush()
}

// writeHeartbeat shows the client that the connection works, unless a write is in progress.
func (s *stream) writeHeartbeat() {
	if !s.mu.TryLock() {
		return
	}
	defer s.mu.Unlock()
	s.buf = append(s.buf[:0], ":\n\n"...)
	if s.flush() != nil {
		s.conn.Close()
	}
}

// writeClose tells the client why the session has ended, with the close code of the WebSocket.
func (s *stream) writeClose() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isBlocked {
		s.code = closeTryAgainLater
		s.reason = "older messages are temporarily unavailable"
	}

	reason, _ := json.Marshal(s.reason) // a string
	s.buf = append(append(s.buf[:0], "event: close\ndata: {\"code\":"...), strconv.Itoa(s.code)...)
	s.buf = append(append(append(s.buf, ",\"reason\":"...), reason...), "}\n\n"...)
	_ = s.flush() // the client may have disconnected
}

// NetConn implements connection.StreamReceiver.
func (s *stream) NetConn() net.Conn { return s.netConn }

// Closed implements connection.Receiver.
func (s *stream) Closed(code int, reason string) {
	s.code, s.reason = code, reason
	close(s.closed)
}
