package client

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/parley-chat/parley/edge/wire"
)

// eventStream carries frames over HTTP where WebSockets are blocked: the server's as server-sent events, the client's
// in requests.
type eventStream struct {
	ctx    context.Context // ends with the stream
	cancel context.CancelCauseFunc
	events *http.Client // for the stream
	web    *http.Client // for frames
	base   string       // URL of /v1/stream
	token  string
	opened chan struct{} // closed when body or refusal is set
	once   sync.Once
	queue  chan []byte // frames for the next request

	body        io.ReadCloser
	lines       *bufio.Scanner
	refusal     []byte // an error frame instead of the stream
	frames      string // URL for frames, from the welcome
	pingHandler func()

	mu       sync.Mutex
	deadline *time.Timer
}

// newEventStream returns a stream to the node of a WebSocket URL. It is opened by the first frame, a hello.
func newEventStream(l *connection, url string) *eventStream {
	s := &eventStream{
		base:        "http" + strings.TrimSuffix(strings.TrimPrefix(url, "ws"), "ws") + "stream",
		opened:      make(chan struct{}),
		queue:       make(chan []byte, 64),
		pingHandler: func() {},
	}
	s.ctx, s.cancel = context.WithCancelCause(l.ctx)

	plain := httpTransport(&l.c.cfg)
	watched := httpTransport(&l.c.cfg)
	if plain.DialContext == nil {
		plain.DialContext = l.c.dialer.dial // avoids a node that hangs
	}
	watched.DialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := plain.DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		return watchedConn{conn, l.noteBytes}, nil
	}

	s.web = &http.Client{Transport: plain}
	s.events = &http.Client{Transport: watched}
	return s
}

// httpTransport returns a transport for requests with a client's configuration.
func httpTransport(cfg *Config) *http.Transport {
	t := &http.Transport{TLSClientConfig: withoutHTTP2(cfg.TLS), DialContext: cfg.Dial}
	if cfg.Dial == nil {
		t.Proxy = http.ProxyFromEnvironment
	}
	return t
}

func (s *eventStream) post(
	ctx context.Context, web *http.Client, url, kind string, body []byte,
) (*http.Response, error) {
	q, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	q.Header.Set("Authorization", "Bearer "+s.token)
	q.Header.Set("Content-Type", kind)
	return web.Do(q)
}

// open opens the stream with a hello.
func (s *eventStream) open(hello []byte) error {
	frame, err := wire.DecodeClient(hello)
	if err != nil {
		return err
	}
	h, ok := frame.(*wire.Hello)
	if !ok {
		return errors.New("the first frame must be hello")
	}

	s.token = h.Token
	r, err := s.post(s.ctx, s.events, s.base, "application/json", hello)
	if err != nil {
		return err
	}
	defer close(s.opened)

	if r.StatusCode == http.StatusOK {
		s.body = r.Body
		s.lines = bufio.NewScanner(r.Body)
		s.lines.Buffer(nil, readLimit)
		return nil
	}

	defer r.Body.Close()
	var problem struct {
		Code, Detail string
		RetryMS      int64             `json:"retry_ms"`
		TextID       string            `json:"text_id"`
		TextArgs     map[string]string `json:"text_args"`
	}
	text, readErr := io.ReadAll(io.LimitReader(r.Body, 1<<20))
	if readErr != nil || json.Unmarshal(text, &problem) != nil || problem.Code == "" {
		return fmt.Errorf("HTTP %s", r.Status)
	}

	s.refusal = wire.AppendServer(nil, &wire.Error{
		Re:       h.ID,
		Code:     problem.Code,
		Message:  problem.Detail,
		RetryMS:  problem.RetryMS,
		TextID:   problem.TextID,
		TextArgs: wire.NewTextArgs(problem.TextArgs),
	})
	return nil
}

func (s *eventStream) write(msg []byte, _ bool) error {
	isFirst := false
	var err error
	s.once.Do(func() {
		isFirst = true
		err = s.open(msg)
		go s.send()
	})
	if isFirst {
		return err
	}

	select {
	case s.queue <- msg:
		return nil
	case <-s.ctx.Done():
		return context.Cause(s.ctx)
	}
}

// maxPostBytes is the size up to which frames are sent in one request.
const maxPostBytes = 512 << 10

// send sends the queued frames until the stream ends. It batches the waiting frames, and sends one request at a time so
// that they keep their order.
func (s *eventStream) send() {
	for {
		var body []byte
		select {
		case msg := <-s.queue:
			body = append(body, msg...)
		case <-s.ctx.Done():
			return
		}

		for more := true; more && len(body) < maxPostBytes; {
			select {
			case msg := <-s.queue:
				body = append(append(body, '\n'), msg...)
			default:
				more = false
			}
		}

		if err := s.postFrames(body); err != nil {
			s.cancel(fmt.Errorf("write: %w", err)) // the frames are sent again on the next connection
			return
		}
	}
}

func (s *eventStream) postFrames(body []byte) error {
	ctx, cancel := context.WithTimeout(s.ctx, writeTimeout+uploadTime(len(body), maxPatience))
	defer cancel()

	r, err := s.post(ctx, s.web, s.frames, "application/x-ndjson", body)
	if err != nil {
		return err
	}
	defer r.Body.Close()

	if _, err := io.Copy(io.Discard, r.Body); err != nil {
		return err
	}
	if r.StatusCode != http.StatusNoContent {
		return fmt.Errorf("HTTP %s", r.Status)
	}
	return nil
}

func (s *eventStream) read() ([]byte, error) {
	select {
	case <-s.opened:
	case <-s.ctx.Done():
		return nil, context.Cause(s.ctx)
	}

	if s.refusal != nil {
		refusal := s.refusal
		s.refusal = nil
		return refusal, nil
	}
	if s.lines == nil {
		return nil, io.ErrUnexpectedEOF
	}

	isClose := false
	for s.lines.Scan() {
		name, value, _ := strings.Cut(s.lines.Text(), ": ")
		switch {
		case name == "event":
			isClose = value == "close"
		case name == "data" && isClose:
			var end struct {
				Code   int
				Reason string
			}
			if err := json.Unmarshal([]byte(value), &end); err != nil {
				return nil, err
			}
			return nil, &websocket.CloseError{Code: end.Code, Text: end.Reason}
		case name == "data":
			s.learnURL(value)
			return []byte(value), nil
		default:
			s.pingHandler()
		}
	}

	if s.ctx.Err() != nil {
		return nil, context.Cause(s.ctx)
	}
	if err := s.lines.Err(); err != nil {
		return nil, err
	}
	return nil, io.ErrUnexpectedEOF
}

// learnURL takes the URL for frames from the welcome.
func (s *eventStream) learnURL(frame string) {
	if s.frames != "" {
		return
	}
	if f, err := wire.DecodeServer([]byte(frame)); err == nil {
		if w, ok := f.(*wire.Welcome); ok {
			s.frames = s.base + "/" + w.Node + "/" + w.Session
		}
	}
}

func (s *eventStream) onPing(handle func()) { s.pingHandler = handle }

// setReadDeadline ends the stream at a time, unless it is called again before.
func (s *eventStream) setReadDeadline(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.deadline != nil {
		s.deadline.Stop()
	}
	s.deadline = time.AfterFunc(time.Until(at), func() { s.cancel(os.ErrDeadlineExceeded) })
}

func (s *eventStream) close() {
	s.cancel(errors.New("stream closed"))
	s.mu.Lock()
	if s.deadline != nil {
		s.deadline.Stop()
	}
	s.mu.Unlock()
	s.events.CloseIdleConnections()
	s.web.CloseIdleConnections()
}
