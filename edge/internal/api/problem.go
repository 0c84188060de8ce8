package api

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"

	"github.com/parley-chat/parley/edge/wire"
)

// problem is an error as in RFC 9457. Its type is always about:blank.
type problem struct {
	Title   string `json:"title"`
	Status  int    `json:"status"`
	Detail  string `json:"detail"`
	Code    string `json:"code"` // of the client protocol
	Field   string `json:"field,omitempty"`
	RetryMS int64  `json:"retry_ms,omitempty"`
	Reason  string `json:"reason,omitempty"`

	TextID   string            `json:"text_id,omitempty"` // of Detail
	TextArgs map[string]string `json:"text_args,omitempty"`
}

// httpStatuses has the HTTP status for each code of the client protocol.
var httpStatuses = map[string]int{
	wire.CodeBadFrame:        http.StatusBadRequest,
	wire.CodeBadRequest:      http.StatusBadRequest,
	wire.CodeUnauthenticated: http.StatusUnauthorized,
	wire.CodeForbidden:       http.StatusForbidden,
	wire.CodeNotFound:        http.StatusNotFound,
	wire.CodeConflict:        http.StatusConflict,
	wire.CodeTooLarge:        http.StatusRequestEntityTooLarge,
	wire.CodeRateLimited:     http.StatusTooManyRequests,
	wire.CodeUnavailable:     http.StatusServiceUnavailable,
	wire.CodeUnsupported:     http.StatusNotImplemented,
	wire.CodeInternal:        http.StatusInternalServerError,
}

// WriteError answers a request with an error of the client protocol.
func WriteError(w http.ResponseWriter, e *wire.Error) { writeError(w, e) }

func writeError(w http.ResponseWriter, e *wire.Error) { WriteFieldError(w, "", e) }

// WriteFieldError is WriteError for an error that a form shows next to one of its fields.
func WriteFieldError(w http.ResponseWriter, field string, e *wire.Error) {
	writeProblem(w, cmp.Or(httpStatuses[e.Code], http.StatusInternalServerError), field, e)
}

func writeProblem(w http.ResponseWriter, status int, field string, e *wire.Error) {
	header := w.Header()
	if status == http.StatusUnauthorized {
		header.Set("WWW-Authenticate", "Bearer")
	}
	if e.RetryMS > 0 {
		header.Set("Retry-After", strconv.FormatInt((e.RetryMS+999)/1000, 10))
	}

	body, _ := json.Marshal(problem{ // only plain fields
		Title:    http.StatusText(status),
		Status:   status,
		Detail:   e.Message,
		Code:     e.Code,
		Field:    field,
		RetryMS:  e.RetryMS,
		Reason:   e.Reason,
		TextID:   e.TextID,
		TextArgs: e.TextArgs.Values(),
	})
	write(w, "application/problem+json", status, body)
}

// write responds with a body and a final newline.
func write(w http.ResponseWriter, contentType string, status int, body []byte) {
	writeHeader(w, contentType, status)
	// Clip: requests that share body must not write into it; the client may have disconnected.
	_, _ = w.Write(append(slices.Clip(body), '\n'))
}

func writeHeader(w http.ResponseWriter, contentType string, status int) {
	header := w.Header()
	header.Set("Content-Type", contentType)
	header.Set("Cache-Control", "no-store")
	header.Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
}

func unavailable(message string) *wire.Error {
	return &wire.Error{Code: wire.CodeUnavailable, Message: message, RetryMS: 1000}
}

// closeReason returns the error for a request whose connection was closed with a code of the protocol.
func closeReason(code int, reason string) *wire.Error {
	switch code {
	case wire.CloseNoHello, wire.CloseRevoked:
		return &wire.Error{Code: wire.CodeUnauthenticated, Message: "Authorization: " + reason}
	case wire.CloseFlood:
		return &wire.Error{Code: wire.CodeRateLimited, Message: reason, RetryMS: 1000}
	}
	return unavailable("the session was closed: retry with the same Idempotency-Key")
}
