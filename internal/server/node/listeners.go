package node

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/internal/server/adminserver"
	"github.com/parley-chat/parley/internal/server/h2"
	"github.com/parley-chat/parley/internal/transport"
)

// headerTimeout is how long a client may take for its TLS handshake, and for the headers of a request.
const headerTimeout = 5 * time.Second

// Listeners are the TCP listeners of a node.
type Listeners struct {
	Edge    net.Listener // for clients
	Admin   net.Listener
	Peer    net.Listener // for other nodes and regions
	Metrics net.Listener // for Prometheus only; may be nil
}

// Close closes the listeners that are not nil.
func (l Listeners) Close() error {
	var errs []error
	for _, listener := range []net.Listener{l.Edge, l.Admin, l.Peer, l.Metrics} {
		if listener != nil {
			errs = append(errs, listener.Close())
		}
	}
	return errors.Join(errs...)
}

// listen opens the listeners in the node's configuration. If it fails, some of them may be open.
func (n *Node) listen(ctx context.Context) error {
	l, tcp := &n.listeners, transport.TCP()
	for _, port := range []struct {
		setting, address string
		network          transport.Network
		listener         *net.Listener
	}{
		{"edge.listen", n.cfg.Edge.Listen, tcp, &l.Edge},
		{"admin.listen", n.cfg.Admin.Listen, tcp, &l.Admin},
		{"peer.listen", n.cfg.Peer.Listen, n.loaded.peerNetwork, &l.Peer},
		{"metrics.listen", n.cfg.Metrics.Listen, tcp, &l.Metrics},
	} {
		if port.address == "" {
			continue // metrics.listen is optional
		}

		listener, err := port.network.Listen(ctx, port.address)
		if err != nil {
			return settingError(port.setting, err)
		}
		*port.listener = listener
	}

	n.limiter = &clientLimiter{limit: clientLimit(descriptorLimit()), log: n.log}
	n.limiter.streamWarning.Interval = time.Minute
	proxied, err := behindProxies(countedListener{l.Edge, n.limiter}, n.cfg.Edge.Proxies, n.log)
	if err != nil {
		return settingError("edge.proxies", err)
	}

	if err := n.startACME(l.Edge); err != nil {
		return err
	}

	l.Edge = proxied
	if n.loaded.hasEdgeTLS() {
		settings := n.loaded.edgeNames.watch(n.loaded.edgeTLS(), n.now)
		l.Edge = h2.NewListener(edge.BelowTLS(l.Edge), settings, headerTimeout)
	}
	return nil
}

// ownURL returns the URL at which clients reach this node.
func (n *Node) ownURL() string {
	scheme := "http://"
	if n.loaded.hasEdgeTLS() {
		scheme = "https://"
	}
	return cmp.Or(n.cfg.Edge.Advertise, scheme+n.listeners.Edge.Addr().String())
}

// httpServers serve the edge, admin and metrics listeners.
type httpServers struct {
	clients, admin lateHandler
	authorizer     *adminserver.Authorizer // in front of admin
	clientServer   *http.Server
	all            []*http.Server
	serving        sync.WaitGroup
}

// startHTTP serves metrics, and tells clients and operators that the node is starting.
func (n *Node) startHTTP() {
	h := &n.http
	h.admin.metrics = n.metrics.handler()
	own, err := adminserver.WriteOwnCredential(n.cfg.DataDir, n.listeners.Admin.Addr())
	if err != nil { // clients can still be served, and status shows a disk's problem
		n.log.Error("cannot write the node's admin credential: commands need one from admin.credentials_file",
			"err", err)
	}
	rules := adminserver.NewRules(n.cfg, n.loaded.credentials, n.log)
	h.authorizer = adminserver.NewAuthorizer(&h.admin, own, rules, n.log)
	h.clientServer = h.serve(n.listeners.Edge, keepEventSources(n.limiter.handler(&h.clients)), n.log)
	h.serve(n.listeners.Admin, h.authorizer, n.log)
	if n.listeners.Metrics != nil {
		handler := withTargets(n.metrics.listenerHandler(), &h.admin)
		h.serve(n.listeners.Metrics, withReadiness(handler, &h.clients), n.log)
	}
}

// serve serves a listener until close is called.
func (h *httpServers) serve(l net.Listener, handler http.Handler, log *slog.Logger) *http.Server {
	s := newHTTPServer(handler, log)
	if _, offersHTTP2 := l.(*h2.Listener); offersHTTP2 {
		h2.Configure(s)
	}
	edge.ExposeConns(s)
	h.all = append(h.all, s)
	h.serving.Go(func() {
		if err := s.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			log.Error("listener closed", "err", err)
		}
	})
	return s
}

// stopAcceptingClients closes the edge listener. It does not wait for requests in progress.
func (h *httpServers) stopAcceptingClients() {
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	_ = h.clientServer.Shutdown(canceled)
}

// finishTimeout bounds the wait for clients' responses once their sessions have ended.
const finishTimeout = time.Second

// finishClientResponses waits until the last frames of event streams have left. HTTP/2 still buffers them after a
// flush, and close would discard them.
func (h *httpServers) finishClientResponses() {
	ctx, cancel := context.WithTimeout(context.Background(), finishTimeout)
	defer cancel()
	_ = h.clientServer.Shutdown(ctx) // close ends the responses that are left
}

// close closes the listeners and their connections.
func (h *httpServers) close() error {
	var errs []error
	for _, s := range h.all {
		errs = append(errs, s.Close())
	}
	h.serving.Wait()
	return errors.Join(errs...)
}

// newHTTPServer returns a server that waits for no client without a deadline, even where no handler runs. A handler
// that needs more time for a body or a response sets its own.
func newHTTPServer(h http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           edge.CloseUnread(h),
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       10 * time.Second,
		WriteTimeout:      30 * time.Second,
		IdleTimeout:       time.Minute,
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
}

// lateHandler serves requests before the node has started. Until then /livez succeeds and the node is not ready,
// because it may have to wait for others.
type lateHandler struct {
	handler atomic.Pointer[http.Handler]
	metrics http.Handler // serves /metrics from the start; may be nil
}

func (l *lateHandler) set(h http.Handler) { l.handler.Store(&h) }

// ServeHTTP implements http.Handler.
func (l *lateHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if h := l.handler.Load(); h != nil {
		(*h).ServeHTTP(w, r)
		return
	}
	if r.URL.Path == "/livez" {
		serveLivez(w, r)
		return
	}
	if l.metrics != nil && r.URL.Path == "/metrics" {
		l.metrics.ServeHTTP(w, r)
		return
	}
	w.Header().Set("Retry-After", "1")
	http.Error(w, "the node is starting: waiting for the region's voters", http.StatusServiceUnavailable)
}

// serveLivez serves GET /livez.
func serveLivez(w http.ResponseWriter, _ *http.Request) {
	_, _ = io.WriteString(w, "alive\n") // the client may have disconnected
}
