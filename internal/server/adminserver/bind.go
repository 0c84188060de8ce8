package adminserver

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/commitlog/state"
)

var (
	bindRoute   = route{admin.BindPath, fullAccess, operatorsOnly, jsonHandler((*Backend).bind)}
	unbindRoute = route{admin.UnbindPath, fullAccess, operatorsOnly, jsonHandler((*Backend).unbind)}
)

var errNoIssuer = errors.New("single sign-on is not configured on this node: set auth.oidc.issuer")

func (b *Backend) bind(ctx context.Context, req admin.BindRequest) (admin.BindResult, error) {
	result := admin.BindResult{Issuer: b.SignIn.IssuerURL()}
	if err := checkSignInName(req.User); err != nil {
		return result, err
	}
	switch {
	case req.Subject == "":
		return result, errors.New("subject: empty: want the person's ID at the OpenID provider")
	case result.Issuer == "":
		return result, errNoIssuer
	}
	if err := b.checkClock(); err != nil {
		return result, err
	}

	old, err := b.Region.Bindings.Binding(ctx, req.User)
	if err != nil {
		return result, err
	}
	result.IsNew = old == nil
	result.Replaced = state.IsBound(old) &&
		string(old.GetSubject()) != string(state.HashSubject(result.Issuer, req.Subject))

	if err := b.Region.Bindings.Bind(ctx, req.User, result.Issuer, req.Subject); err != nil || !result.Replaced {
		return result, err
	}

	// The binding has revoked the tokens in one shard only.
	revoked, err := b.revoke(ctx, admin.RevokeRequest{User: req.User})
	result.Pending, result.Remains = revoked.Pending, revoked.Remains
	return result, err
}

func (b *Backend) unbind(ctx context.Context, req admin.UnbindRequest) (result admin.UnbindResult, err error) {
	if (req.User == "") == (req.Issuer == "") {
		return result, errors.New("want either user or issuer")
	}
	if err := b.checkClock(); err != nil {
		return result, err
	}

	if req.Issuer != "" {
		result.Accounts, err = b.Region.Bindings.UnbindIssuer(ctx, req.Issuer)
		if err == nil && result.Accounts == 0 {
			err = fmt.Errorf("issuer: no account is bound to %q: want the URL exactly as it was in auth.oidc.issuer",
				req.Issuer)
		}
		return result, err
	}

	if err := checkSignInName(req.User); err != nil {
		return result, err
	}

	old, err := b.Region.Bindings.Binding(ctx, req.User)
	if err != nil {
		return result, err
	}
	if !state.IsBound(old) {
		return result, fmt.Errorf("user: %s is not bound: check the name", req.User)
	}

	// Revoking first keeps the previous person's clients from binding the account again.
	revoked, err := b.revoke(ctx, admin.RevokeRequest{User: req.User})
	if err != nil {
		return result, err
	}

	result = admin.UnbindResult{Accounts: 1, Pending: revoked.Pending, Remains: revoked.Remains}
	return result, b.Region.Bindings.Unbind(ctx, req.User)
}

// checkSignInName returns an error unless a built-in or single sign-on account can have a name.
func checkSignInName(user string) error {
	if err := hosting.CheckUser(user); err != nil {
		return err
	}
	if state.MayBeBot(user) {
		return fmt.Errorf("user: %s is a bot, or signs in with an app's tokens: want a name without a colon", user)
	}
	return nil
}
