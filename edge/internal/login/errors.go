package login

import (
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// refusal is an error that the client receives.
type refusal struct {
	code    string // of the client protocol
	field   string // of the request, or ""
	reason  string // as in wire.Error
	message string
	retry   time.Duration
}

// Error returns the message.
func (r *refusal) Error() string { return r.message }

func refuse(code, field, message string) error {
	return &refusal{code: code, field: field, message: message}
}

var (
	errOff       = refuse(wire.CodeUnsupported, "", sentence.AccountsOff)
	errNoMail    = refuse(wire.CodeUnsupported, "", sentence.AccountEmailOff)
	errSignedOut = refuse(wire.CodeUnauthenticated, "", sentence.SessionEnded)
	errTryAgain  = &refusal{
		code:    wire.CodeUnavailable,
		message: sentence.ServerUnavailable,
		retry:   2 * time.Second,
	}
)

// explanations has the refusal for each error of other packages. The first match wins.
var explanations = []struct{ cause, refusal error }{
	{accounts.ErrNameTaken, refuse(wire.CodeConflict, "user", sentence.UsernameTaken)},
	{accounts.ErrBadName, refuse(wire.CodeBadRequest, "user", sentence.UsernameUnavailable)},
	{accounts.ErrReservedName, refuse(wire.CodeBadRequest, "user", sentence.UsernameReserved)},
	{accounts.ErrLinkReplaced, refuse(wire.CodeNotFound, "link", sentence.LinkReplaced)},
	{accounts.ErrLinkInvalid, refuse(wire.CodeNotFound, "link", sentence.LinkExpired)},
	{accounts.ErrHasAdministrator, refuse(wire.CodeNotFound, "link", sentence.AdministratorExists)},
	{accounts.ErrDeactivated, refuse(wire.CodeForbidden, "", sentence.OwnAccountDeactivated)},
	{accounts.ErrReadOnly, refuse(wire.CodeUnavailable, "", sentence.CredentialsReadOnly)},
	{accounts.ErrStale, refuse(wire.CodeConflict, "", sentence.AccountChangedElsewhere)},
	{accounts.ErrLastCredential, refuse(wire.CodeConflict, "", sentence.LastCredential)},
	{accounts.ErrTooMany, refuse(wire.CodeConflict, "passkey", sentence.PasskeyLimit)},
	{accounts.ErrNotFound, refuse(wire.CodeNotFound, "", sentence.CredentialRemoved)},
	{accounts.ErrNoAccount, errSignedOut},
	{auth.ErrInvalid, errSignedOut},
	{auth.ErrExpired, errSignedOut},
	{shard.ErrUnavailable, errTryAgain},
	{context.DeadlineExceeded, errTryAgain},
	{context.Canceled, errTryAgain},
}

// refusalFor converts an action's error to a refusal for the client, and logs the causes that the refusal hides.
func (h *Handler) refusalFor(c *call, err error) (r *refusal) {
	if errors.As(err, &r) {
		return r
	}

	for _, e := range explanations {
		if errors.Is(err, e.cause) && errors.As(e.refusal, &r) {
			if r == errTryAgain {
				h.log.Info("request failed temporarily", "route", c.r.Pattern, "err", err)
			}
			return r
		}
	}

	var refused *state.Refusal
	switch {
	case !errors.As(err, &refused):
		h.log.Error("request failed", "route", c.r.Pattern, "err", err)
		return &refusal{code: wire.CodeInternal, message: sentence.ServerError}
	case refused.Code == state.Moved, refused.Code == state.BacklogFull:
		return errTryAgain
	}
	return &refusal{code: string(refused.Code), message: refused.Message}
}
