package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/parley-chat/parley/edge/wire"
)

const (
	// handshakeTimeout bounds dialling, the upgrade, and the wait for each part of the welcome.
	handshakeTimeout = 10 * time.Second
	// writeTimeout bounds the write of a small frame, which may have to wait for earlier ones.
	writeTimeout = 30 * time.Second
	// minSocketDelay and maxSocketDelay bound Config.socketDelay.
	minSocketDelay, maxSocketDelay = time.Minute, 30 * time.Minute
	// readLimit bounds one message from a server. A welcome with 200 conversations is much smaller.
	readLimit = 64 << 20
)

// errUnblocked is the reason for ending an event stream to continue on a WebSocket.
var errUnblocked = errors.New("WebSockets are available again")

// connection is one connection to a node: a WebSocket, or an event stream where WebSockets are blocked.
type connection struct {
	c      *Client
	to     transport
	ctx    context.Context // ends with the connection
	cancel context.CancelCauseFunc
	// silence is how long the connection may be silent before it counts as lost, while no message awaits an answer.
	silence time.Duration
	retry   time.Duration // delay that the server has asked for
	reason  string        // the server's explanation for that
	binary  bool          // frames are protobuf

	// isSentAway means that the server has sent a goaway.
	isSentAway bool
	// region is the region in the welcome. mustLeave means that the goaway has listed only other regions.
	region    string
	mustLeave bool
	// dialPatience is how long each step of opening a WebSocket may take: see dialSocket.
	dialPatience time.Duration
	posted       chan struct{} // wakes watchMessages when a message is sent; has room for one signal

	mu        sync.Mutex
	heardAt   time.Time // of the latest sign of life; zero before the handshake, and while handlers run
	uncounted int       // bytes received since then
}

// connectionEnd describes how a connection has ended.
type connectionEnd struct {
	err    error
	retry  time.Duration // delay that the server has asked for, or 0
	reason string        // the server's explanation for that
	lasted time.Duration // time since the welcome; 0 without one
	// isSentAway means that the server has ended a session with a goaway.
	isSentAway bool
	// mustLeave means that the region is being taken out of service.
	mustLeave bool
	// tokenRefused means that the client ends unless Config.Token returns a different token.
	tokenRefused bool
}

// connect makes a connection and returns when it has ended.
func (c *Client) connect(url string) connectionEnd {
	token, err := c.cfg.Token(c.ctx)
	if err != nil {
		return connectionEnd{err: fmt.Errorf("token: %w", err)}
	}
	if c.refusal != nil && token == c.refusedToken { // the server would refuse the same token again
		c.cancel(c.refusal)
		return connectionEnd{}
	}

	l := &connection{c: c, silence: c.handshakes.patience, dialPatience: c.dialPatience, posted: make(chan struct{}, 1)}
	l.ctx, l.cancel = context.WithCancelCause(c.ctx)
	defer l.cancel(nil)
	defer c.arrivingAt.Store(nil)

	dialedAt := time.Now()
	if l.to, err = l.dial(url); err != nil {
		if errors.Is(err, errSilent) {
			c.dialPatience = min(2*c.dialPatience, handshakeTimeout)
		}
		return connectionEnd{err: fmt.Errorf("cannot connect to %s: %w", url, err)}
	}
	c.dialPatience = max(minPatience, 2*time.Since(dialedAt))

	closed := make(chan struct{})
	context.AfterFunc(l.ctx, func() {
		defer close(closed)
		l.to.close()
	})
	defer func() {
		l.cancel(nil)
		<-closed
	}()

	welcome, err := l.handshake(url, token)
	if err != nil {
		refused := c.checkRefusedToken(token, err)
		return connectionEnd{
			err:          fmt.Errorf("handshake with %s: %w", url, l.errorCause(err)),
			retry:        l.retry,
			reason:       l.reason,
			tokenRefused: refused,
		}
	}
	if err := c.confirmToken(token, welcome.User); err != nil {
		return connectionEnd{err: err}
	}

	start := time.Now()
	l.region = welcome.Region
	c.startSession(url, welcome)
	var others sync.WaitGroup
	others.Go(l.write)
	others.Go(l.watchMessages)
	if l.isStream() {
		others.Go(func() { l.awaitSocket(url) })
	}
	if c.cfg.Roam {
		others.Go(func() { l.roam(url, welcome) })
	}

	err = l.read()
	refused := c.checkRefusedToken(token, err)
	err = l.errorCause(err)
	l.cancel(err)
	others.Wait()
	c.endSession()

	return connectionEnd{
		err:          err,
		retry:        l.retry,
		reason:       l.reason,
		lasted:       max(time.Since(start), 1),
		isSentAway:   l.isSentAway,
		mustLeave:    l.mustLeave,
		tokenRefused: refused,
	}
}

func (l *connection) isStream() bool {
	_, isStream := l.to.(*eventStream)
	return isStream
}

// errorCause returns the reason why this client has ended the connection, if it has. Otherwise it returns err.
func (l *connection) errorCause(err error) error {
	if l.ctx.Err() != nil {
		return context.Cause(l.ctx)
	}
	return err
}

// checkRefusedToken records a token that the server has refused, and reports whether it has.
func (c *Client) checkRefusedToken(token string, err error) bool {
	var refusal *wire.Error
	switch {
	case websocket.IsCloseError(err, wire.CloseRevoked):
		c.refusedToken = token
		c.refusal = fmt.Errorf("session closed or token revoked by an operator: %w", err)
	case errors.As(err, &refusal) && (refusal.Code == wire.CodeUnauthenticated || refusal.Code == wire.CodeForbidden):
		c.refusedToken = token
		c.refusal = err
	default:
		return false
	}
	return true
}

// awaitSocket ends an event stream once a WebSocket works and no request waits for an answer. The next connection uses
// a WebSocket.
func (l *connection) awaitSocket(url string) {
	for delay := l.c.cfg.socketDelay; ; delay = min(2*delay, maxSocketDelay) {
		select {
		case <-time.After(delay):
		case <-l.ctx.Done():
			return
		}

		if l.trySocket(url) {
			l.cancelWhenIdle(errUnblocked)
			return
		}
	}
}

// idleInterval is the time between two checks of cancelWhenIdle.
const idleInterval = 100 * time.Millisecond

// cancelWhenIdle ends the connection once no request waits for an answer. It returns when the connection has ended.
func (l *connection) cancelWhenIdle(cause error) {
	for !l.c.cancelIfIdle(l, cause) {
		select {
		case <-time.After(idleInterval):
		case <-l.ctx.Done():
			return
		}
	}
}

// trySocket reports whether a WebSocket opens and carries frames. A node answers a ping before the hello with an error.
func (l *connection) trySocket(url string) bool {
	ctx, cancel := context.WithTimeout(l.ctx, 2*handshakeTimeout)
	defer cancel()

	trial := &connection{c: l.c, ctx: ctx, dialPatience: handshakeTimeout}
	to, _, err := trial.dialSocket(url)
	if err != nil {
		return false
	}
	trial.to = to
	defer to.close()
	defer context.AfterFunc(ctx, to.close)()

	if trial.send(wire.AppendClient(nil, &wire.Ping{ID: FirstID})) != nil {
		return false
	}
	_, err = to.read()
	return err == nil
}

// cancelIfIdle ends a connection, and reports whether it did. It keeps the connection while a pending request would
// fail with it. Pending messages don't count, because the client resends them.
func (c *Client) cancelIfIdle(l *connection, reason error) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if slices.ContainsFunc(c.queue.list, func(r *request) bool { return r.isInFlight && !r.isMessage() }) {
		return false
	}
	l.cancel(reason)
	return true
}

// dial opens a WebSocket, or an event stream if a proxy seems to block WebSockets.
func (l *connection) dial(url string) (transport, error) {
	if l.c.handshakes.needsStream[url] {
		l.c.cfg.Logger.Info("WebSocket carries nothing, falling back to an event stream", "url", url)
		return newEventStream(l, url), nil
	}

	to, isBlocked, err := l.dialSocket(url)
	if errors.Is(err, errSilent) || isTimeout(err) {
		// Some proxies never answer an upgrade. A node that hangs is more likely, so other attempts come first.
		l.c.handshakes.needsStream[url] = isBlocked && l.dialPatience >= handshakeTimeout
		return nil, err
	}
	if isBlocked && l.ctx.Err() == nil {
		l.c.cfg.Logger.Info("WebSocket unavailable, falling back to an event stream", "url", url, "err", err)
		return newEventStream(l, url), nil
	}

	return to, err
}

// dialSocket opens a WebSocket. After an error, isBlocked reports whether a proxy may be the reason.
//
// A node that hangs still accepts connections. So the upgrade is given up after dialPatience, plus three times as long
// as it took to connect, for the round trips of TLS and HTTP.
func (l *connection) dialSocket(url string) (to transport, isBlocked bool, err error) {
	ctx, cancel := context.WithTimeout(l.ctx, handshakeTimeout)
	defer cancel()
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	stalled := time.AfterFunc(l.dialPatience, func() { giveUp(errSilent) })
	defer stalled.Stop()

	protocol := wire.SubprotocolJSON
	if l.c.cfg.Binary {
		protocol = wire.SubprotocolProto
	}
	d := websocket.Dialer{
		Proxy:             http.ProxyFromEnvironment,
		Subprotocols:      []string{protocol},
		TLSClientConfig:   withoutHTTP2(l.c.cfg.TLS),
		EnableCompression: l.c.cfg.Compression,
	}

	dial := l.c.cfg.Dial
	if dial == nil {
		dial = l.c.dialer.dial
	} else {
		d.Proxy = nil
	}

	keepOpen := func() bool { return true }
	isConnected := false
	d.NetDialContext = func(dialCtx context.Context, network, addr string) (net.Conn, error) {
		start := time.Now()
		conn, err := dial(dialCtx, network, addr)
		if err != nil {
			return nil, err
		}
		isConnected = true
		stalled.Reset(l.dialPatience + 3*time.Since(start))
		// The upgrade does not observe ctx: without this, Close would wait for it.
		keepOpen = context.AfterFunc(ctx, func() { _ = conn.Close() })
		return watchedConn{conn, l.noteBytes}, nil
	}

	ws, resp, err := d.DialContext(ctx, url, nil)
	keepOpen()
	if err != nil {
		if resp != nil {
			_ = resp.Body.Close()
			err = fmt.Errorf("HTTP %s: %w", resp.Status, err)
		} else if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		return nil, isConnected && mayBeBlocked(resp), err
	}

	ws.SetReadLimit(readLimit)
	l.binary = ws.Subprotocol() == wire.SubprotocolProto
	if l.binary {
		return socket{ws, websocket.BinaryMessage}, false, nil
	}
	return socket{ws, websocket.TextMessage}, false, nil
}

// handshake starts the session: it sends the token and the cursors, and waits for the welcome.
func (l *connection) handshake(url, token string) (*wire.Welcome, error) {
	c := l.c
	cursorBytes := c.cfg.helloBytes
	if c.handshakes.isHelloSmall {
		cursorBytes = min(cursorBytes, smallHelloBytes)
	}
	hello := &wire.Hello{
		ID:             c.newID(),
		Token:          token,
		Device:         c.cfg.Device,
		Cursors:        c.resume(cursorBytes),
		MergeMarks:     true,
		Partial:        true,
		Progress:       true,
		Calls:          c.cfg.Calls,
		ListeningMS:    c.listeningMS(),
		NoRoomReceipts: c.cfg.NoRoomReceipts,
	}

	msg := wire.AppendClient(nil, hello)
	start := time.Now()
	welcome, err := l.exchangeHello(msg)

	attempt := handshakeAttempt{
		url:        url,
		isStream:   l.isStream(),
		helloBytes: len(msg),
		took:       time.Since(start),
		isPartial:  c.arrivingAt.Load() != nil,
	}
	_, isRefused := errors.AsType[*wire.Error](err)
	if err == nil {
		c.handshakes.recordWelcome(attempt)
	} else if !isRefused && !l.isSentAway {
		c.handshakes.recordFailure(attempt, l.errorCause(err))
	}

	return welcome, err
}

// exchangeHello sends a hello, and waits for its answer.
func (l *connection) exchangeHello(hello []byte) (*wire.Welcome, error) {
	l.extendDeadline()
	stalled := time.AfterFunc(l.silence, func() { l.cancel(os.ErrDeadlineExceeded) })
	err := l.send(hello)
	stalled.Stop()
	if err != nil {
		return nil, err
	}

	for {
		f, err := l.receive()
		if err != nil {
			return nil, err
		}

		switch f := f.(type) {
		case *wire.Welcome:
			l.silence = 2 * time.Duration(f.HeartbeatMS) * time.Millisecond
			l.to.onPing(l.extendDeadline)
			return f, nil
		case *wire.Error:
			l.retry = time.Duration(f.RetryMS) * time.Millisecond
			l.reason = f.Message
			return nil, f
		case *wire.Goaway:
			l.handleGoaway(f)
		default:
			l.c.reportViolation(Violation{Kind: Malformed, Err: fmt.Errorf("%s frame before welcome", f.Type())})
		}
	}
}

// handleGoaway stores the retry delay and the regions in a goaway frame.
func (l *connection) handleGoaway(f *wire.Goaway) {
	l.retry = time.Duration(f.RetryMS) * time.Millisecond
	l.reason = f.Reason
	l.isSentAway = true
	if l.c.cfg.Roam && len(f.Regions) > 0 {
		l.c.endpoints.setRegions("", f.Regions)
		l.mustLeave = !slices.ContainsFunc(f.Regions, func(p wire.Place) bool { return p.Name == l.region })
	}
}

// extendDeadline extends the read deadline after a sign of life from the server.
func (l *connection) extendDeadline() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heardAt = time.Now()
	l.uncounted = 0
	l.to.setReadDeadline(l.heardAt.Add(l.silence))
}

// stopListening records that the connection isn't being read because handlers are running, until the next
// extendDeadline.
func (l *connection) stopListening() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heardAt = time.Time{}
}

// receive reads one frame. It reports and skips frames that cannot be decoded.
func (l *connection) receive() (wire.ServerFrame, error) {
	for {
		if l.c.ctx.Err() != nil { // the transport may have buffered frames
			return nil, context.Cause(l.c.ctx)
		}

		l.c.arrivingAt.Store(nil)
		l.extendDeadline()
		msg, err := l.to.read()
		if err != nil {
			return nil, err
		}
		l.stopListening()

		if l.binary {
			if msg, err = wire.ServerText(msg); errors.Is(err, wire.ErrUnknown) {
				continue // a frame of a later version
			} else if err != nil {
				l.c.reportViolation(Violation{Kind: Malformed, Err: err})
				continue
			}
		}
		if h := l.c.cfg.Handlers.Frame; h != nil {
			h(msg)
		}

		f, err := wire.DecodeServer(msg)
		if _, isProgress := f.(*wire.Progress); isProgress {
			l.c.noteProgress()
			continue
		}
		if err == nil {
			return f, nil
		}
		l.c.reportViolation(Violation{Kind: Malformed, Err: err})
	}
}

// read handles frames until the connection ends.
func (l *connection) read() error {
	for {
		f, err := l.receive()
		if err != nil {
			return err
		}

		if goaway, ok := f.(*wire.Goaway); ok {
			l.handleGoaway(goaway)
		}
		start := time.Now()
		l.c.handle(f)
		l.c.noteHandled(start)
	}
}

func (l *connection) send(msg []byte) error {
	// Other frames may have a token, which their compressed size could reveal.
	mayCompress := bytes.HasPrefix(msg, []byte(`{"t":"`+wire.TypeSend+`"`))
	if !l.binary {
		return l.to.write(msg, mayCompress)
	}

	binary, err := wire.ClientBinary(msg)
	if err != nil {
		l.c.cfg.Logger.Warn("dropped a frame that cannot be encoded", "err", err)
		return nil
	}
	return l.to.write(binary, mayCompress)
}

// write sends queued requests until the connection ends.
func (l *connection) write() {
	for {
		r, wait := l.c.next(l)
		if r != nil {
			if r.isMessage() {
				select {
				case l.posted <- struct{}{}:
				default:
				}
			}
			if err := l.send(r.msg); err != nil {
				l.cancel(fmt.Errorf("write: %w", err))
				return
			}
			continue
		}

		var due <-chan time.Time
		if wait > 0 {
			due = time.After(wait)
		}
		select {
		case <-due:
		case <-l.c.wake:
		case <-l.ctx.Done():
			return
		}
	}
}
