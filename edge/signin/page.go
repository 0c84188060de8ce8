package signin

import (
	"net/http"

	"github.com/parley-chat/parley/edge/internal/page"
)

// failure explains why a user cannot sign in, and what can be done.
type failure struct {
	status          int
	Problem, Remedy string
	Detail          string // for the operator, or ""
}

// failure returns the page for a refusal.
func (r *refusal) failure() failure {
	return failure{http.StatusForbidden, r.problem, r.remedy, r.detail}
}

// write answers with a page that explains the failure.
func (f failure) write(w http.ResponseWriter) {
	page.Page{
		Title:   "Sign-in failed",
		Heading: "Couldn't sign you in",
		Problem: f.Problem,
		Text:    f.Remedy,
		Detail:  f.Detail,
		Retry:   Path,
	}.Write(w, f.status)
}
