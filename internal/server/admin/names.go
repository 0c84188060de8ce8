package admin

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"strings"
)

// These are headers, not fields, because they apply to all routes.
const (
	// exactUserHeader is set in a request whose user must be taken as it is.
	exactUserHeader = "Parley-Exact-User"
	// userHeader has the user whom a command has acted on, if the request has named them in another case.
	userHeader = "Parley-User"
)

// resolveUser returns a request with the user whom its field "user" means. So the limits, the audit log and the handler
// all see the same one. With an error, it returns the request unchanged.
func (b *Backend) resolveUser(w http.ResponseWriter, r *http.Request, body []byte) ([]byte, error) {
	typed := targetOf(body).User
	if typed == "" || r.Header.Get(exactUserHeader) == "true" {
		return body, nil
	}

	ctx, cancel := context.WithTimeout(r.Context(), listTimeout)
	defer cancel()
	user, err := b.Region.Bindings.ResolveUser(ctx, typed)
	if err != nil || user == typed {
		return body, err
	}

	var fields map[string]json.RawMessage
	if err := json.Unmarshal(body, &fields); err != nil {
		return body, err
	}
	maps.DeleteFunc(fields, func(name string, _ json.RawMessage) bool { return strings.EqualFold(name, "user") })
	fields["user"], _ = json.Marshal(user) // a string can't fail

	w.Header().Set(userHeader, user)
	return json.Marshal(fields)
}
