package login

import (
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/feature"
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
	errOff = refuse(wire.CodeUnsupported, "",
		"Built-in accounts are turned off. Ask your administrator to set auth.accounts.enabled.")
	errNoMail = refuse(wire.CodeUnsupported, "",
		"Email isn't set up on this server. Ask your administrator for help.")
	errSignedOut = refuse(wire.CodeUnauthenticated, "", "Your session has ended. Sign in again.")
	errUpgrading = refuse(wire.CodeUnsupported, "",
		"Accounts aren't available until your administrator finishes upgrading all regions.")
	errTryAgain = &refusal{
		code:    wire.CodeUnavailable,
		message: "Parley is temporarily unavailable. Try again in a moment.",
		retry:   2 * time.Second,
	}
)

// explanations has the refusal for each error of other packages. The first match wins.
var explanations = []struct{ cause, refusal error }{
	{accounts.ErrNameTaken, refuse(wire.CodeConflict, "user", "This username is taken. Choose another one.")},
	{accounts.ErrBadName, refuse(wire.CodeBadRequest, "user", "This username isn't available. Choose another one.")},
	{accounts.ErrReservedName, refuse(wire.CodeBadRequest, "user", "This username is reserved. Choose another one.")},
	{accounts.ErrLinkReplaced, refuse(wire.CodeNotFound, "link",
		"A newer link was sent, so this one no longer works. Use the latest link.")},
	{accounts.ErrLinkInvalid, refuse(wire.CodeNotFound, "link",
		"This link has expired or was already used. Ask for a new one.")},
	{accounts.ErrHasAdministrator, refuse(wire.CodeNotFound, "link",
		"This server already has an administrator. Ask them for an invite link.")},
	{accounts.ErrDeactivated, refuse(wire.CodeForbidden, "",
		"Your account is deactivated. Ask your administrator to reactivate it.")},
	{accounts.ErrReadOnly, refuse(wire.CodeUnavailable, "",
		"You can't change how you sign in while your home region is down. Try again later.")},
	{accounts.ErrStale, refuse(wire.CodeConflict, "", "Your account was just changed on another device. Try again.")},
	{accounts.ErrLastCredential, refuse(wire.CodeConflict, "",
		"This is your only way to sign in. Add a passkey or password first.")},
	{accounts.ErrTooMany, refuse(wire.CodeConflict, "passkey", "You have too many passkeys. Remove one first.")},
	{accounts.ErrNotFound, refuse(wire.CodeNotFound, "", "This was already removed from your account.")},
	{accounts.ErrNoAccount, errSignedOut},
	{auth.ErrInvalid, errSignedOut},
	{auth.ErrExpired, errSignedOut},
	{feature.ErrNotFinalized, errUpgrading},
	{shard.ErrUnsupported, errUpgrading},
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
		return &refusal{code: wire.CodeInternal, message: "Something went wrong on the server. Try again."}
	case refused.Code == state.Moved, refused.Code == state.BacklogFull:
		return errTryAgain
	case refused.Code == state.Unsupported:
		return h.refusalFor(c, errUpgrading)
	}
	return &refusal{code: string(refused.Code), message: refused.Message}
}
