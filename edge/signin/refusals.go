package signin

import (
	"fmt"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/region/accounts"
)

// refusal is the error for a person whom the issuer has authenticated, but who cannot sign in. It wraps
// auth.ErrInvalid.
type refusal struct {
	problem, remedy string // for the person
	detail          string // for operators and developers
}

// Error returns the detail.
func (r *refusal) Error() string { return auth.ErrInvalid.Error() + ": " + r.detail }

// Unwrap returns auth.ErrInvalid.
func (r *refusal) Unwrap() error { return auth.ErrInvalid }

// askAdmin is the remedy for most refusals.
const askAdmin = "Sign in with a different account, or send the details below to your Parley administrator."

// NameTaken returns the error for a person whose account was refused with accounts.ErrNameTaken. It wraps
// auth.ErrInvalid.
func NameTaken(p accounts.Person, err error) error {
	detail := fmt.Sprintf("%v: an operator can give subject %.255q an account with parley admin bind", err, p.Subject)
	if p.Subject == "" {
		detail = fmt.Sprintf("sub: missing: want the person's ID, because %s is bound to one", p.Name)
	}

	return &refusal{
		problem: fmt.Sprintf("The username %s belongs to a different account.", p.Name),
		remedy: "Send the details below to your Parley administrator, " +
			"who can give you a new username or restore access to your account.",
		detail: detail,
	}
}

// Unproven returns the error for a person whose account was refused with accounts.ErrUnproven. It wraps
// auth.ErrInvalid.
func Unproven(p accounts.Person, err error) error {
	return &refusal{
		problem: fmt.Sprintf("An account with the username %s already exists.", p.Name),
		remedy: "If it's yours, sign in to it the way you did before, and select Connect single sign-on under " +
			"Settings > Account. Otherwise, send the details below to your Parley administrator.",
		detail: fmt.Sprintf("%v: an operator can give subject %.255q an account with parley admin bind, "+
			"or run parley admin match-names", err, p.Subject),
	}
}

// NoSignUp returns the error for a person whose account was refused with accounts.ErrNoSignUp. It wraps
// auth.ErrInvalid.
func NoSignUp(p accounts.Person, err error) error {
	return &refusal{
		problem: fmt.Sprintf("There is no account with the username %s.", p.Name),
		remedy:  askAdmin,
		detail: fmt.Sprintf("%v: with Google, new accounts need auth.oidc.domains: an operator can set that, "+
			"or give subject %.255q an account with parley admin bind", err, p.Subject),
	}
}

// NameReserved returns the error for a person whose account was refused with accounts.ErrReservedName. It wraps
// auth.ErrInvalid.
func NameReserved(p accounts.Person, err error) error {
	detail := fmt.Sprintf("%v: an operator can give subject %.255q an account with parley admin bind", err, p.Subject)
	return &refusal{
		problem: fmt.Sprintf("The username %s is reserved.", p.Name),
		remedy:  "Send the details below to your Parley administrator, who can give you a username.",
		detail:  detail,
	}
}

// NotRegistered returns the error for a person whose account was refused with signup.ErrNotRegistered. It wraps
// auth.ErrInvalid.
func NotRegistered(p accounts.Person, err error) error {
	return &refusal{
		problem: fmt.Sprintf("There is no account with the username %s.", p.Name),
		remedy: "Single sign-on works only for existing accounts here. " +
			"Ask your Parley administrator for an invite link to create one.",
		detail: err.Error(),
	}
}
