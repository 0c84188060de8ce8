package api

import (
	"net/http"
	"strings"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
)

// AdminPrefix begins the paths of the administration API.
const AdminPrefix = "/v1/admin"

// AdminFunc serves a person's request to the administration API, and checks their role. path follows AdminPrefix, and
// body is the request body. The function extends the connection's write deadline if it needs more time.
type AdminFunc = func(w http.ResponseWriter, r *http.Request, user, path string, body []byte)

// AdminRoutes returns the routes of the administration API.
func AdminRoutes(admin AdminFunc) []Route {
	// A search may read every user, and a change is copied to all regions with its audit entry.
	p := policy.Policy{
		Access:   policy.People,
		Bucket:   policy.Changes,
		Cost:     5,
		Priority: policy.Always,
		Repeat:   policy.Once,
		Body:     64 << 10,
		Deadline: requestTimeout,
	}

	serve := func(w http.ResponseWriter, r *http.Request) {
		c := callOf(r)
		if c.isRevoked(r.Context()) { // a thief can hold the body back until then
			writeError(w, &wire.Error{Code: wire.CodeUnauthenticated, Message: "Authorization: token was revoked"})
			return
		}
		if r.URL.Path == AdminPrefix+"/export" {
			w = stopWhenRevoked(w, r) // other commands may revoke the caller's own token, and still owe a response
		}

		if c.isService {
			r = r.Clone(r.Context())
			r.Header.Set("Parley-Exact-User", "true")
		}
		admin(w, r, c.user, strings.TrimPrefix(r.URL.Path, AdminPrefix), c.body)
	}

	return []Route{
		{Pattern: "POST " + AdminPrefix + "/", Policy: p, Serve: serve, IsLongLived: true, checksOrigin: true},
		{Pattern: "GET " + AdminPrefix + "/export", Policy: p, Serve: serve, IsLongLived: true, checksOrigin: true},
		{Pattern: "GET " + AdminPrefix + "/slo/report", Policy: p, Serve: serve, IsLongLived: true, checksOrigin: true},
	}
}
