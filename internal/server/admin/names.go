package admin

import (
	"context"
	"net/http"

	"github.com/parley-chat/parley/internal/util/coded"
)

// These are headers, not fields, because they apply to all routes.
const (
	// exactUserHeader is set in a request that may name a future user, although another spelling exists.
	exactUserHeader = "Parley-Exact-User"
	// checkUserHeader overrules exactUserHeader. A Client always sends that one, or a node of 1.3.0 would act on the
	// user with the other spelling.
	checkUserHeader = "Parley-Check-User"
)

// checkSpelling returns an error if the field "user" of a request names nobody, but a user has that name in another
// case. It may be a typo or another person, and only the sender knows which.
func (b *Backend) checkSpelling(r *http.Request, body []byte) error {
	typed := targetOf(body).User
	if typed == "" || (r.Header.Get(exactUserHeader) == "true" && r.Header.Get(checkUserHeader) == "") {
		return nil
	}

	ctx, cancel := context.WithTimeout(r.Context(), listTimeout)
	defer cancel()
	user, err := b.Region.Bindings.ResolveUser(ctx, typed)
	if err != nil || user == typed {
		return err
	}
	return coded.Errorf(coded.NotFound,
		"user: no user is named %s: did you mean %s? For someone who hasn't signed in yet, add --exact", typed, user)
}
