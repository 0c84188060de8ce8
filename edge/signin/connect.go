package signin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/accounts"
)

// A user who is signed in with a token can connect their account to single sign-on. Their flow carries that token to
// the callback, which checks it again and binds the account.

// maxOwnerToken bounds that token, in bytes, so that the sealed flow fits into a cookie.
const maxOwnerToken = 2048

// connect starts a flow for the user of the request's token, and answers with its URL at the issuer.
func (h *Handler) connect(w http.ResponseWriter, r *http.Request) {
	token := bearer(r)
	identity, err := h.node.Authenticate(r.Context(), token)
	switch {
	case err != nil:
		refuse(w, codeOf(err), err.Error())
		return
	case identity.Role != "" || accounts.IsDeviceID(identity.TokenID):
		refuse(w, wire.CodeForbidden, "token: want one that is signed by a key without a role, for a user "+
			"who has no built-in account")
		return
	case len(token) > maxOwnerToken:
		refuse(w, wire.CodeBadRequest, fmt.Sprintf("token: want at most %d bytes", maxOwnerToken))
		return
	}

	to, problem := h.startFlow(w, r, token)
	switch {
	case problem == nil:
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]string{"url": to}) // the client may have disconnected
	case problem.status == http.StatusNotFound:
		refuse(w, wire.CodeNotFound, problem.Detail)
	default:
		refuse(w, wire.CodeUnavailable, problem.Detail)
	}
}

// bindOwn binds the account of a token's user to a person.
func (h *Handler) bindOwn(ctx context.Context, token string, p accounts.Person) *failure {
	identity, err := h.node.Authenticate(ctx, token)
	if isInvalid(err) {
		return &failure{
			status:  http.StatusForbidden,
			Problem: "You were signed out before your account was connected.",
			Remedy:  "Sign in the way you did before, then try again.",
		}
	}
	if err == nil {
		err = h.node.BindOwn(ctx, identity.User, p)
	}

	switch {
	case err == nil:
		h.log.Info("account bound", "user", identity.User, "issuer", p.Issuer, "subject", p.Subject)
		return nil
	case errors.Is(err, accounts.ErrHasAccount), errors.Is(err, accounts.ErrNameTaken):
		err = cannotConnect(identity, p, err)
	}
	return new(h.accountFailure(p, err))
}

// cannotConnect returns the refusal for an account or a person that is bound already.
func cannotConnect(owner auth.Identity, p accounts.Person, err error) error {
	problem := fmt.Sprintf("The account %s is already connected to a different person.", owner.User)
	if errors.Is(err, accounts.ErrHasAccount) {
		problem = "You already use single sign-on with a different Parley account."
	}
	return &refusal{
		problem: problem,
		remedy:  "Send the details below to your Parley administrator.",
		detail: fmt.Sprintf("%v: an operator can give %s to subject %.255q with parley admin bind",
			err, owner.User, p.Subject),
	}
}
