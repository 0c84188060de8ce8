package signin

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/region/accounts"
)

// tryAgain is the remedy for a failure that may not recur.
const tryAgain = "Try again. If this keeps happening, send the details below to your Parley administrator."

// begin sends the browser to the issuer.
func (h *Handler) begin(w http.ResponseWriter, r *http.Request) {
	to, problem := h.startFlow(w, r, "")
	if problem != nil {
		h.fail(w, *problem)
		return
	}
	http.Redirect(w, r, to, http.StatusFound)
}

// startFlow stores a new flow in the browser, and returns its URL at the issuer. owner is flow.Owner.
func (h *Handler) startFlow(w http.ResponseWriter, r *http.Request, owner string) (string, *failure) {
	issuer := h.node.Issuer()
	if issuer == nil {
		return "", &failure{
			status:  http.StatusNotFound,
			Problem: "Single sign-on isn't set up on this server.",
			Remedy:  "Ask your Parley administrator how to sign in.",
			Detail:  "auth.oidc: not configured",
		}
	}

	m, err := issuer.metadata(r.Context())
	if err != nil {
		return "", new(issuer.unreachable())
	}

	f := flow{State: random(), Nonce: random(), Verifier: oauth2.GenerateVerifier(), Owner: owner}
	if err := issuer.saveFlow(w, r, f); err != nil {
		return "", new(internalFailure(err))
	}

	client := issuer.oauth(m, h.callbackURL(r))
	return client.AuthCodeURL(f.State, oidc.Nonce(f.Nonce), oauth2.S256ChallengeOption(f.Verifier)), nil
}

// callbackURL returns the address to which the issuer sends the browser back. The host comes from the browser's
// request.
func (h *Handler) callbackURL(r *http.Request) string {
	scheme := "http"
	if r.TLS != nil || h.node.IsPublicTLS() {
		scheme = "https"
	}
	return scheme + "://" + r.Host + callbackPath
}

// finish signs in the user whom the issuer has sent back.
func (h *Handler) finish(w http.ResponseWriter, r *http.Request) {
	issuer := h.node.Issuer()
	if issuer == nil {
		h.begin(w, r) // answers that there is no single sign-on
		return
	}

	f, ok := issuer.takeFlow(w, r)
	if !ok {
		h.fail(w, failure{
			status:  http.StatusBadRequest,
			Problem: "This sign-in has expired, or was started in a different browser.",
			Remedy:  "Make sure that cookies are allowed for this site, then try again.",
		})
		return
	}

	person, problem := h.personOfCallback(issuer, r, f)
	if problem == nil && f.Owner != "" {
		problem = h.bindOwn(r.Context(), f.Owner, person)
	}
	if problem != nil {
		h.fail(w, *problem)
		return
	}

	life := issuer.cfg.SessionLife
	now := time.Now()
	user, err := h.node.Account(r.Context(), person, auth.Identity{Issued: now, Expires: now.Add(life)})
	if err != nil {
		h.fail(w, h.accountFailure(person, err))
		return
	}

	token, err := auth.IssueWithID(issuer.cfg.Keys[0], random(), user, "", now.Add(life))
	if err != nil {
		h.fail(w, internalFailure(err))
		return
	}

	// Other errors do not stop the sign-in: the token is checked again whenever it is used.
	if _, err := h.node.Authenticate(r.Context(), token); errors.Is(err, ErrDeactivated) {
		h.fail(w, h.accountFailure(person, err))
		return
	}

	SetSession(w, r, token, life)
	h.signIns.WithLabelValues("ok").Inc()
	h.log.Info("user signed in", "user", user)
	http.Redirect(w, r, "/", http.StatusSeeOther)
}

// ErrDeactivated is wrapped by an error of Node if an operator has deactivated the user.
var ErrDeactivated = errors.New("your account is deactivated")

// accountFailure explains an error of Node.Account.
func (h *Handler) accountFailure(p accounts.Person, err error) failure {
	h.log.Info("sign-in rejected", "name", p.Name, "subject", p.Subject, "err", err)
	var refused *refusal
	switch {
	case errors.As(err, &refused):
		return refused.failure()
	case errors.Is(err, ErrDeactivated):
		return failure{
			status:  http.StatusForbidden,
			Problem: "Your account is deactivated.",
			Remedy:  "Ask your Parley administrator to reactivate it, or sign in with a different account.",
		}
	case isInvalid(err):
		return failure{http.StatusForbidden, "Your account can't be used right now.", askAdmin, err.Error()}
	}
	return failure{
		status:  http.StatusServiceUnavailable,
		Problem: "Parley can't look up your account right now.",
		Remedy:  "Try again in a moment.",
	}
}

// personOfCallback returns the person whom the issuer has signed in, by the code in the callback request r.
func (h *Handler) personOfCallback(issuer *Issuer, r *http.Request, f flow) (accounts.Person, *failure) {
	query := r.URL.Query()
	if code := query.Get("error"); code != "" {
		return accounts.Person{}, &failure{
			status:  http.StatusForbidden,
			Problem: "Your sign-in provider declined the request.",
			Remedy:  tryAgain,
			Detail:  issuer.cfg.Issuer + ": " + cmp.Or(query.Get("error_description"), code),
		}
	}

	ctx, cancel := context.WithTimeout(r.Context(), 2*requestTimeout)
	defer cancel()
	person, err := issuer.personOfCode(ctx, query.Get("code"), f, h.callbackURL(r))

	var answer *oauth2.RetrieveError
	var refused *refusal
	switch {
	case errors.As(err, &refused):
		p := h.accountFailure(person, err)
		return accounts.Person{}, &p
	case errors.As(err, &answer):
		h.log.Warn("the OpenID provider rejected the code: check auth.oidc.client_id and secret_file", "err", err)
		return accounts.Person{}, &failure{
			status:  http.StatusBadGateway,
			Problem: "Your sign-in provider didn't accept this server's request.",
			Remedy:  tryAgain,
			Detail:  issuer.cfg.Issuer + ": " + cmp.Or(answer.ErrorDescription, answer.ErrorCode, "no reason given"),
		}
	case errors.As(err, new(*url.Error)), errors.Is(err, ErrUnavailable):
		h.log.Warn("cannot complete a sign-in", "err", err)
		p := issuer.unreachable()
		return accounts.Person{}, &p
	case err != nil:
		h.log.Warn("invalid response from the OpenID provider", "err", err)
		return accounts.Person{}, &failure{
			status:  http.StatusBadGateway,
			Problem: "Parley couldn't verify the response from your sign-in provider.",
			Remedy:  tryAgain,
			Detail:  issuer.cfg.Issuer + ": " + err.Error(),
		}
	}
	return person, nil
}

// personOfCode returns the person for whom the issuer has given a code, if they may sign in.
func (i *Issuer) personOfCode(ctx context.Context, code string, f flow, redirect string) (accounts.Person, error) {
	m, err := i.metadata(ctx)
	if err != nil {
		return accounts.Person{}, err
	}
	tokens, err := i.oauth(m, redirect).Exchange(i.context(ctx), code, oauth2.VerifierOption(f.Verifier))
	if err != nil {
		return accounts.Person{}, err
	}

	claims, err := i.idTokenClaims(ctx, tokens, f)
	if err != nil {
		return accounts.Person{}, err
	}

	person, err := i.personIn(m, claims)
	if err == nil && !i.lacksClaims(claims) {
		if _, isKnown := claims.emailVerified(); !isKnown {
			info, _ := i.userInfo(ctx, m, tokens, claims.text("sub")) // only an unbound account needs the address
			person = i.withAddress(person, withUserInfo(claims, info))
		}
		return person, i.admit(claims)
	}

	info, infoErr := i.userInfo(ctx, m, tokens, claims.text("sub")) // many issuers send most claims only there
	if infoErr != nil && (err != nil || errors.Is(infoErr, errOtherSubject)) {
		return accounts.Person{}, infoErr
	}
	if infoErr != nil {
		i.cfg.Logger.Warn("the userinfo request failed: using the ID token alone", "err", infoErr)
	}

	if person, err = i.personIn(m, withUserInfo(claims, info)); err != nil {
		return accounts.Person{}, err
	}
	// Entra ID rejects the access token of every sign-in if auth.oidc.scopes names another API. Treating that as doubt
	// would keep its users from ever being bound, although the endpoint has nothing to say about their address.
	if !m.isEntraID(claims) || errors.Is(infoErr, ErrUnavailable) {
		person.Doubt = i.doubtAboutName(m, claims, infoErr)
	}
	return person, i.admitWithUserInfo(claims, info, infoErr)
}

// idTokenClaims returns the claims of the ID token that the issuer has sent for a flow.
func (i *Issuer) idTokenClaims(ctx context.Context, tokens *oauth2.Token, f flow) (claimSet, error) {
	text, _ := tokens.Extra("id_token").(string)
	if text == "" {
		return nil, fmt.Errorf("%w: id_token is missing", auth.ErrInvalid)
	}

	id, claims, err := i.parse(ctx, text, &oidc.Config{ClientID: i.cfg.ClientID})
	if err != nil {
		return nil, err
	}

	if party, ok := claims["azp"]; ok && party != i.cfg.ClientID {
		return nil, fmt.Errorf("%w: azp: %q, want %q", auth.ErrInvalid, party, i.cfg.ClientID)
	}
	if subtle.ConstantTimeCompare([]byte(id.Nonce), []byte(f.Nonce)) != 1 {
		return nil, fmt.Errorf("%w: nonce: does not match the request", auth.ErrInvalid)
	}
	return claims, nil
}

// unreachable returns the failure while the issuer does not answer.
func (i *Issuer) unreachable() failure {
	return failure{
		status:  http.StatusServiceUnavailable,
		Problem: "Parley can't reach your sign-in provider right now.",
		Remedy:  "Try again in a few minutes. Devices where you're already signed in aren't affected.",
		Detail:  i.cfg.Issuer + ": unreachable",
	}
}

// internalFailure returns the failure for an error of the node itself.
func internalFailure(err error) failure {
	return failure{http.StatusInternalServerError, "Something went wrong on the server.", tryAgain, err.Error()}
}
