package login

import (
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/shard"
)

// refuse returns an error that a form shows next to a field, which may be "".
func refuse(code coded.Code, field string, text sentence.Text) *coded.Error {
	return &coded.Error{Code: code, Field: field, Text: text}
}

var (
	errOff       = coded.New(coded.Unsupported, sentence.AccountsOff)
	errNoMail    = coded.New(coded.Unsupported, sentence.AccountEmailOff)
	errSignedOut = coded.New(coded.Unauthenticated, sentence.SessionEnded)
	errTryAgain  = &coded.Error{Code: coded.Unavailable, Text: sentence.ServerUnavailable, RetryAfter: 2 * time.Second}
)

// explanations has the refusal for each error of other packages. The first match wins.
var explanations = []struct {
	cause   error
	refusal *coded.Error
}{
	{accounts.ErrNameTaken, refuse(coded.Conflict, "user", sentence.UsernameTaken)},
	{accounts.ErrBadName, refuse(coded.BadRequest, "user", sentence.UsernameUnavailable)},
	{accounts.ErrReservedName, refuse(coded.BadRequest, "user", sentence.UsernameReserved)},
	{accounts.ErrLinkReplaced, refuse(coded.NotFound, "link", sentence.LinkReplaced)},
	{accounts.ErrLinkInvalid, refuse(coded.NotFound, "link", sentence.LinkExpired)},
	{accounts.ErrHasAdministrator, refuse(coded.NotFound, "link", sentence.AdministratorExists)},
	{accounts.ErrDeactivated, coded.New(coded.Forbidden, sentence.OwnAccountDeactivated)},
	{accounts.ErrReadOnly, coded.New(coded.Unavailable, sentence.CredentialsReadOnly)},
	{accounts.ErrStale, coded.New(coded.Conflict, sentence.AccountChangedElsewhere)},
	{accounts.ErrLastCredential, coded.New(coded.Conflict, sentence.LastCredential)},
	{accounts.ErrTooMany, refuse(coded.Conflict, "passkey", sentence.PasskeyLimit)},
	{accounts.ErrNotFound, coded.New(coded.NotFound, sentence.CredentialRemoved)},
	{accounts.ErrNoAccount, errSignedOut},
	{auth.ErrInvalid, errSignedOut},
	{auth.ErrExpired, errSignedOut},
	{shard.ErrUnavailable, errTryAgain},
	{context.DeadlineExceeded, errTryAgain},
	{context.Canceled, errTryAgain},
}

// refusalFor converts an action's error to a refusal for the client, and logs the causes that the refusal hides.
func (h *Handler) refusalFor(c *call, err error) *coded.Error {
	for _, e := range explanations {
		if !errors.Is(err, e.cause) {
			continue
		}
		if e.refusal == errTryAgain {
			h.log.Info("request failed temporarily", "route", c.r.Pattern, "err", err)
		}
		return e.refusal
	}

	refused, ok := errors.AsType[*coded.Error](err)
	switch {
	case !ok:
		h.log.Error("request failed", "route", c.r.Pattern, "err", err)
		return coded.New(coded.Internal, sentence.ServerError)
	case refused.Code != refused.Code.Public():
		return errTryAgain
	}
	return refused
}
