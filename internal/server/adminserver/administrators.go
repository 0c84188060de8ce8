package adminserver

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/shard"
)

// administratorTimeout limits a command on the client port.
const administratorTimeout = 15 * time.Minute

// caller is the sender of a command.
type caller struct {
	name            string
	isAdministrator bool // name is a user on the client port, and not an operator
}

type callerKey struct{}

func withCaller(r *http.Request, c caller) *http.Request {
	ctx := context.WithValue(r.Context(), callerKey{}, c)
	if c.isAdministrator {
		ctx = shard.AsAdministrator(ctx, c.name)
	}
	return r.WithContext(ctx)
}

// callerOf returns the sender of the command that ctx belongs to.
func callerOf(ctx context.Context) caller {
	c, _ := ctx.Value(callerKey{}).(caller)
	return c
}

// ServeAdministrator serves an authenticated user's request for the command at path, if the user is an administrator.
// The body has been read.
func (b *Backend) ServeAdministrator(w http.ResponseWriter, r *http.Request, user, path string, body []byte) {
	r = withCaller(r, caller{name: user, isAdministrator: true})
	if err := b.checkAdministrator(r.Context(), user); err != nil {
		fail(w, r, err)
		return
	}

	body, err := canonicalRequest(body)
	if err != nil {
		fail(w, r, err)
		return
	}

	if path == exportRoute.path {
		b.serveAdministratorsExport(w, r, body)
		return
	}
	if r.Method != http.MethodPost { // the only other route of the edge
		b.report.ServeHTTP(w, r)
		return
	}

	i := slices.IndexFunc(routes, func(rt route) bool { return rt.path == path })
	if i < 0 {
		fail(w, r, coded.Errorf(coded.NotFound, "unknown path: see GET /v1/openapi.json"))
		return
	}

	rt, ctx := routes[i], r.Context()
	isReadOnly := rt.guard(body)
	if !isReadOnly {
		ctx = context.WithoutCancel(ctx) // closing the page must not leave a change half done
	}
	ctx, cancel := context.WithTimeout(ctx, administratorTimeout)
	defer cancel()

	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(administratorTimeout)) // as the next write does
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	r = r.WithContext(ctx)

	serve := func(w http.ResponseWriter, r *http.Request) { rt.serve(b, w, r, body) }
	if isReadOnly {
		serve(w, r)
	} else {
		logCommand(b.Logger, http.HandlerFunc(serve), w, r, body)
	}
}

func (b *Backend) checkAdministrator(ctx context.Context, user string) error {
	ctx, cancel := context.WithTimeout(ctx, otherRegionsTimeout)
	defer cancel()
	isAdministrator, err := b.Region.Logins.IsAdministrator(ctx, user)
	if err != nil {
		return fmt.Errorf("look up your role: %w", err)
	}
	if !isAdministrator {
		return coded.Errorf(coded.Forbidden, "Only administrators can do this.")
	}
	return nil
}
