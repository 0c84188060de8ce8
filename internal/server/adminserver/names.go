package adminserver

import (
	"context"
	"net/http"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/coded"
)

// checkSpelling returns an error if the field "user" of a request names nobody, but a user has that name in another
// case. It may be a typo or another person, and only the sender knows which.
func (b *Backend) checkSpelling(r *http.Request, body []byte) error {
	typed := targetOf(body).User
	if typed == "" || (r.Header.Get(admin.ExactUserHeader) == "true" && r.Header.Get(admin.CheckUserHeader) == "") {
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
