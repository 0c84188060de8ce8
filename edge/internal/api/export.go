package api

import (
	"net/http"

	"github.com/parley-chat/parley/edge/internal/policy"
)

// ExportFunc sends a person the archive of their own data. It extends the connection's write deadline.
type ExportFunc = func(w http.ResponseWriter, r *http.Request, user string)

// ExportRoute returns the route by which people download their own data.
func ExportRoute(export ExportFunc) Route {
	serve := func(w http.ResponseWriter, r *http.Request) { export(stopWhenRevoked(w, r), r, callOf(r).user) }
	return Route{
		Pattern: "GET /v1/export",
		Policy: policy.Policy{
			Access:   policy.People,
			Bucket:   policy.Changes,
			Cost:     100, // it reads all of their conversations, in all regions
			Priority: policy.Reads,
			Repeat:   policy.Idempotent,
			Body:     policy.NoBody,
			Deadline: requestTimeout,
		},
		Serve:        serve,
		IsLongLived:  true,
		checksOrigin: true,
	}
}
