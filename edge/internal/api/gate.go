package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
)

const (
	// answerTimeout is how long after the deadline of a request its client may take to read the answer.
	answerTimeout = 10 * time.Second
	// addressRetryMS is the retry delay for an address with too many connections, in milliseconds.
	addressRetryMS = 5000
	// A body above smallBody bytes, or of unknown size, needs one of largeBodies slots while its request lasts. One
	// user may hold up to largeBodiesPerUser slots.
	smallBody, largeBodies, largeBodiesPerUser = 16 << 10, 128, 8
)

// Route declares an HTTP endpoint and its policy. No request reaches a handler without a Route.
type Route struct {
	Pattern string // of http.ServeMux
	Policy  policy.Policy
	Serve   http.HandlerFunc
	// IsLongLived is for streams and transfers. Policy.Deadline then applies until the answer begins, and the handler
	// extends the connection's deadlines while the client makes progress.
	IsLongLived bool
	// AllowsApps lets web pages of the allowed origins read the response. Requests from other origins are still served.
	AllowsApps bool
	// IsStateless means that the response has none of the region's data, so a region that was rolled back still serves
	// the route.
	IsStateless bool

	token        func(*http.Request) string // nil for bearerToken
	checksOrigin bool                       // only web pages of the allowed origins may send it
	// belongsToStream means that the request needs a connection in addition to the one that its stream uses, so its
	// address may have twice as many. Otherwise the streams of an address at its limit could send nothing.
	belongsToStream bool
}

// call is what the gate knows about a request that has a token. It is stored in the request's context.
type call struct {
	token  string
	user   string
	holder string // see Caller; not set with policy.ByFrame
	body   []byte

	// See Caller. These are not set with policy.ByFrame.
	isService bool
	isRevoked func(context.Context) bool
}

type callKey struct{}

func callOf(r *http.Request) *call {
	c, _ := r.Context().Value(callKey{}).(*call)
	return c
}

// Token returns the token with which the gate has admitted a request, or "" if its route needs none.
func Token(r *http.Request) string { return callOf(r).token }

// enforce serves a request as its route says. It sets the deadlines, counts the connection and authenticates the caller
// before it reads the body.
func (h *handler) enforce(route *Route, w http.ResponseWriter, r *http.Request) {
	hasBody := r.ContentLength != 0
	conn := deadlines{controller: http.NewResponseController(w), timeout: route.Policy.Deadline}
	if hasBody {
		conn.restartBody()
	} else {
		conn.restartResponse()
	}

	checksOrigin := route.checksOrigin || (route.AllowsApps && h.server.IsAllowedOrigin(r))
	if checksOrigin && !h.checkOrigin(w, r) {
		return
	}

	if hasBody || route.IsLongLived { // other requests end without waiting for their client
		release, err := h.server.Admit(r, route.belongsToStream)
		if err != nil {
			writeError(w, &wire.Error{
				Code:    wire.CodeRateLimited,
				Message: "too many connections from your address",
				RetryMS: addressRetryMS,
			})
			return
		}
		defer release()
	}

	ctx, cancel := conn.newContext(r.Context())
	defer cancel()
	c := &call{}
	if failure := h.authorize(ctx, route, r, c); failure != nil {
		writeError(w, failure)
		return
	}

	limit := h.bodyLimit(route.Policy)
	if limit > 0 && (r.ContentLength < 0 || (r.ContentLength > smallBody && r.ContentLength <= int64(limit))) {
		account := h.server.AccountOf(c.token, c.user)
		if h.largeBodies.Acquire(ctx, account) != nil {
			writeError(w, &wire.Error{
				Code:    wire.CodeRateLimited,
				Message: "body: too many concurrent large requests",
				RetryMS: 1000,
			})
			return
		}
		defer h.largeBodies.Release(account)
	}

	if failure := readBody(limit, r, c, conn); failure != nil {
		writeError(w, failure)
		return
	}
	if len(c.body) > progressBytes { // reading a large body may have used up the timeout
		conn.restartResponse()
		ctx, cancel = conn.newContext(r.Context())
		defer cancel()
	}

	if route.IsLongLived {
		ctx = r.Context()
	} else {
		w = &patientResponse{ResponseWriter: w, deadlines: conn}
	}
	route.Serve(w, r.WithContext(context.WithValue(ctx, callKey{}, c)))
}

// authorize checks the token of a request, if its route needs one, and whether the sender may send the request now.
func (h *handler) authorize(ctx context.Context, route *Route, r *http.Request, c *call) (failure *wire.Error) {
	if !route.IsStateless {
		if failure := h.server.RefuseIfRolledBack(); failure != nil {
			return failure
		}
	}

	if route.Policy.Bucket == policy.Address {
		return h.server.AdmitAnonymous(ctx, r, bearerToken(r), route.Policy.Cost)
	}
	if !route.Policy.NeedsToken() {
		return nil
	}

	c.token = bearerToken(r)
	if route.token != nil {
		c.token = route.token(r)
	}
	if c.token == "" {
		return &wire.Error{Code: wire.CodeUnauthenticated, Message: `Authorization: want "Bearer" and a token`}
	}

	if route.Policy.Access == policy.ByFrame {
		c.user, failure = h.sessions.check(ctx, c.token)
		return failure
	}

	caller, failure := h.server.Authenticate(ctx, c.token)
	if failure == nil && caller.IsUnchecked {
		_, failure = h.sessions.check(ctx, c.token)
	}
	if failure != nil {
		return failure
	}

	c.user = caller.User
	c.holder = caller.Holder
	c.isService = caller.IsService
	c.isRevoked = caller.IsRevoked
	return caller.Admit(route.Pattern, route.Policy)
}

// bodyLimit returns the size up to which the gate reads the body of a request, or 0 if it reads none.
func (h *handler) bodyLimit(p policy.Policy) int {
	switch p.Body {
	case policy.NoBody, policy.FileBody:
		return 0
	case policy.FrameBody:
		return h.server.FrameBytes()
	}
	return p.Body
}

// readBody reads a body of at most limit bytes, unless limit is 0. Progress extends the deadline only for authenticated
// users.
func readBody(limit int, r *http.Request, c *call, conn deadlines) *wire.Error {
	if limit == 0 {
		return nil
	}

	var body io.Reader = r.Body
	if c.user != "" {
		body = &patientBody{Reader: body, deadlines: conn}
	}
	var err error
	if r.ContentLength <= int64(limit) {
		c.body, err = io.ReadAll(io.LimitReader(body, int64(limit)+1))
	}

	switch {
	case r.ContentLength > int64(limit), len(c.body) > limit:
		return &wire.Error{Code: wire.CodeTooLarge, Message: fmt.Sprintf("body: want at most %d bytes", limit)}
	case errors.Is(err, os.ErrDeadlineExceeded):
		return &wire.Error{Code: wire.CodeBadFrame, Message: "body: timed out while reading it"}
	case err != nil:
		return &wire.Error{Code: wire.CodeBadFrame, Message: "body: the connection closed before it was complete"}
	}
	return nil
}

// bearerToken returns the token in the Authorization header of a request, or "".
func bearerToken(r *http.Request) string {
	kind, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(kind, "Bearer") {
		return ""
	}
	return strings.TrimSpace(token)
}

// checkOrigin checks the origin of a web page, and answers its preflight request. It reports whether the caller should
// go on to serve the request.
func (h *handler) checkOrigin(w http.ResponseWriter, r *http.Request) bool {
	origin := r.Header.Get("Origin")
	header := w.Header()
	if origin == "" {
		return true
	}

	header.Add("Vary", "Origin")
	if !h.server.IsAllowedOrigin(r) {
		writeError(w, &wire.Error{
			Code:    wire.CodeForbidden,
			Message: "Origin: not allowed: an operator can add it to edge.origins",
		})
		return false
	}

	header.Set("Access-Control-Allow-Origin", origin)
	header.Set("Access-Control-Expose-Headers",
		"Retry-After, Location, Tus-Resumable, Upload-Offset, Upload-Length, Upload-Metadata, Upload-Token")
	if r.Method != http.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		return true
	}

	header.Set("Access-Control-Allow-Methods", strings.Join(methods, ", ")+", HEAD")
	// Tracing and HTTP libraries add their own headers. Clients other than browsers can send any header anyway.
	header.Set("Access-Control-Allow-Headers", r.Header.Get("Access-Control-Request-Headers"))
	// The request itself may use a session cookie only from the cookie's own page.
	header.Set("Access-Control-Allow-Credentials", "true")
	header.Set("Access-Control-Max-Age", "3600")
	w.WriteHeader(http.StatusNoContent)
	return false
}
