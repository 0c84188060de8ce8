package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/pprof"
	"net/url"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/commitlog/state"
)

// adminHandler returns the handler of the node's admin listener: metrics, profiles, the actions of parley admin, and those
// that addRoutes adds.
func (n *node) adminHandler(m metrics, addRoutes func(*http.ServeMux)) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", m.handler())
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	route(mux, "POST /status", n.status)
	route(mux, "POST /locate", n.locate)
	route(mux, "POST /voters", n.voters)
	route(mux, "POST /finalize-upgrade", n.finalizeUpgrade)
	route(mux, "POST /shards", n.shards)
	mux.HandleFunc("POST /copy", requireJSON(n.copy))
	mux.HandleFunc("POST /copy-files", requireJSON(n.copyFiles))
	route(mux, "POST /disconnect", n.disconnect)
	route(mux, "POST /revoke", n.revoke)
	route(mux, "POST /deactivate", n.deactivate)
	route(mux, "POST /reactivate", n.reactivate)
	route(mux, "POST /bots", n.bots)
	route(mux, "POST /where", n.locateData)
	route(mux, "POST /places", n.places)
	mux.HandleFunc("POST /slo", requireJSON(n.record))
	route(mux, "POST /leaving", n.moveCandidates)
	route(mux, "POST /erase", n.erase)
	route(mux, "POST /failover", n.failover)
	route(mux, "POST /bind", n.bind)
	route(mux, "POST /unbind", n.unbind)
	mux.HandleFunc("POST /move", requireJSON(n.move))
	mux.HandleFunc("POST /remove-region", requireJSON(n.removeRegion))
	if addRoutes != nil {
		addRoutes(mux)
	}
	return mux
}

// maxAdminRequest bounds the size of a request to an admin listener, in bytes.
const maxAdminRequest = 64 << 10

// route adds a handler that decodes a JSON request and encodes the JSON answer. Errors are sent as text.
func route[Q, A any](mux *http.ServeMux, pattern string, answer func(context.Context, Q) (A, error)) {
	mux.HandleFunc(pattern, requireJSON(func(w http.ResponseWriter, r *http.Request) {
		var q Q
		if err := decode(w, r, &q); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		a, err := answer(r.Context(), q)
		if refusal := (*state.Refusal)(nil); errors.As(err, &refusal) && refusal.Code == state.Unsupported {
			err = fmt.Errorf("%w: see parley admin finalize-upgrade", err)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusUnprocessableEntity)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(a) // the client may have disconnected
	}))
}

// decode decodes a request.
func decode(w http.ResponseWriter, r *http.Request, request any) error {
	return decodeFrom(http.MaxBytesReader(w, r.Body, maxAdminRequest), request)
}

func decodeFrom(from io.Reader, request any) error {
	d := json.NewDecoder(from)
	d.DisallowUnknownFields()
	if err := d.Decode(request); !errors.Is(err, io.EOF) {
		return err
	}
	return nil // a GET request has no body
}

// requireJSON refuses requests that a web page could send without a CORS preflight.
func requireJSON(answer http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Header.Get("Content-Type") != "application/json" {
			http.Error(w, "Content-Type: want application/json", http.StatusUnsupportedMediaType)
			return
		}
		answer(w, r)
	}
}

// adminTimeout bounds a request of parley admin.
const adminTimeout = time.Minute

// callAdmin sends a request to a node's admin listener, and returns its answer.
func callAdmin[A any](ctx context.Context, admin, path string, request any) (answer A, err error) {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	return callAdminUntilDone[A](ctx, admin, path, request)
}

// callAdminUntilDone is callAdmin without a timeout.
func callAdminUntilDone[A any](ctx context.Context, admin, path string, request any) (answer A, err error) {
	body, err := postAdmin(ctx, admin, path, request)
	if err != nil {
		return answer, err
	}
	defer func() { _ = body.Close() }() // it has been read
	err = json.NewDecoder(body).Decode(&answer)
	return answer, err
}

// postAdmin sends a request to a node's admin listener, and returns the body of the answer, which may be large. The
// caller closes it.
func postAdmin(ctx context.Context, admin, path string, request any) (io.ReadCloser, error) {
	base, err := url.Parse(admin)
	if err != nil || base.Scheme != "http" || base.Host == "" {
		return nil, usagef("--admin %s: want a URL such as http://127.0.0.1:9080", admin)
	}
	body, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, base.JoinPath(path).String(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	secret, err := ownCredential()
	if err != nil {
		return nil, err
	}
	if secret != "" {
		r.Header.Set("Authorization", "Bearer "+secret)
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, fmt.Errorf("no node answers at --admin (any node of the region will do): %w", err)
	}
	if response.StatusCode < 300 {
		return response.Body, nil
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, 4096))
	message := strings.TrimSpace(string(text))
	switch message {
	case "404 page not found": // of net/http
		message = fmt.Sprintf("no such command at %s: want the address in admin.listen of a node of this version, or of parley dev", admin)
		if path == "/wan" {
			message = fmt.Sprintf("no node of parley dev at %s: want its port in --admin, which is 1000 above that for clients", admin)
		}
	case "404 not found", "Client sent an HTTP request to an HTTPS server.": // of package web, and of net/http with edge.tls
		message = "this is the port of edge.listen: " + wantAdminPort
	}
	return nil, errors.Join(err, response.Body.Close(), errors.New(message))
}

// wantAdminPort ends the errors about a command that was sent to another port of a node.
const wantAdminPort = "want that of admin.listen, by default 9080"
