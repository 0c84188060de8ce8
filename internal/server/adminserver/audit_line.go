package adminserver

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"time"
)

const (
	// maxAudited bounds the request and the response in the audit log, in bytes.
	maxAudited = 1024
	// maxLastWrite is how much of a response is examined for an error.
	maxLastWrite = 16 << 10

	incompleteResponse = "the response is incomplete"
)

// logCommand serves a request and logs its sender and its result, even if the response is interrupted. It ignores the
// log level.
func logCommand(log *slog.Logger, next http.Handler, w http.ResponseWriter, r *http.Request, request []byte) {
	c, response := callerOf(r.Context()), &auditedResponse{ResponseWriter: w, status: http.StatusOK}
	result := incompleteResponse
	defer func() {
		line := slog.NewRecord(time.Now(), slog.LevelInfo, "audit", 0)
		line.Add("who", c.name, "from", r.RemoteAddr, "action", r.URL.Path, "question", shorten(request),
			"status", response.status, "result", result)
		_ = log.Handler().Handle(context.WithoutCancel(r.Context()), line) // there is nowhere to report an error
	}()
	next.ServeHTTP(response, r)
	result = response.result()
}

// confidential returns a handler whose response is neither cached nor logged: it has a secret, or what users wrote.
func confidential(h handler) handler {
	return func(b *Backend, w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		h(b, w, r)
	}
}

func shorten(text []byte) string {
	if len(text) > maxAudited {
		return string(text[:maxAudited]) + "..."
	}
	return string(text)
}

// auditedResponse records the status of a response and the end of its text.
type auditedResponse struct {
	http.ResponseWriter
	status int
	end    []byte // the latest write, up to maxLastWrite bytes
}

// WriteHeader implements http.ResponseWriter.
func (a *auditedResponse) WriteHeader(status int) {
	a.status = status
	a.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (a *auditedResponse) Write(p []byte) (int, error) {
	a.end = append(a.end[:0], p[:min(len(p), maxLastWrite)]...)
	return a.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (a *auditedResponse) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// result returns the text of the response, or of its last stage if it has several. It leaves out
// files and confidential responses.
func (a *auditedResponse) result() string {
	h := a.Header()
	isLeftOut := h.Get("Cache-Control") == "no-store" || !strings.HasSuffix(h.Get("Content-Type"), "json")
	if isLeftOut && a.status < http.StatusBadRequest {
		return cmp.Or(a.failure(), "done")
	}
	return shorten(bytes.TrimSpace(a.end))
}

// failure returns the error in the response, or "". A command that fails after its response has begun, or only in
// part, has the field "error".
func (a *auditedResponse) failure() string {
	var last struct{ Error, Detail string }
	_ = json.Unmarshal(a.end, &last) // it may be text, a list or a file
	if a.status >= http.StatusBadRequest {
		return cmp.Or(last.Detail, string(bytes.TrimSpace(a.end)), http.StatusText(a.status))
	}
	return last.Error
}
