package edge

import (
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

// lingerTime is how long an unread body is still discarded after the response. Closing a connection with unread data
// resets it, and the client might not get the response.
const lingerTime = time.Second

// CloseUnread closes the connection after a response that begins before its request's body was read. The HTTP server
// would otherwise wait for the rest of the body, to use the connection again. It must be the outermost handler of a
// server, so that it sees every refusal and redirect.
func CloseUnread(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength != 0 && r.ProtoMajor == 1 {
			body := &watchedBody{ReadCloser: r.Body}
			r = r.WithContext(r.Context()) // a copy, because the server inspects the type of its own body
			r.Body, w = body, &closingWriter{ResponseWriter: w, body: body}
		}
		next.ServeHTTP(w, r)
	})
}

// watchedBody is the body of a request.
type watchedBody struct {
	io.ReadCloser
	isRead atomic.Bool // to its end
}

// Read implements io.Reader.
func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) {
		b.isRead.Store(true)
	}
	return n, err
}

// closingWriter is the response to a request with a body.
type closingWriter struct {
	http.ResponseWriter
	body     *watchedBody
	hasBegun bool
}

// WriteHeader implements http.ResponseWriter.
func (w *closingWriter) WriteHeader(status int) {
	if status >= http.StatusOK {
		w.begin()
	}
	w.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (w *closingWriter) Write(p []byte) (int, error) {
	w.begin()
	return w.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (w *closingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *closingWriter) begin() {
	if !w.hasBegun && !w.body.isRead.Load() {
		w.Header().Set("Connection", "close")
		// This fails only with the connection, as the next read does.
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(lingerTime))
	}
	w.hasBegun = true
}
