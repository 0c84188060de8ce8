package login

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

// registerTimeout bounds the wait for the regions to reserve a name.
const registerTimeout = 12 * time.Second

// credential has the fields of a request that presents or sets a password or a passkey.
type credential struct {
	Password string
	Passkey  json.RawMessage
}

func (x credential) hasPasskey() bool { return len(x.Passkey) > 0 && string(x.Passkey) != "null" }

// register creates an account, and signs the device in.
func (h *Handler) register(c *call) (any, error) {
	var body struct {
		User, Link string
		credential
		sessionOptions
	}
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	r, in, err := h.admitNewcomer(c, body.Link) // first, so that strangers learn nothing about names
	if err != nil {
		return nil, err
	}
	if r.Name, err = newName(body.User); err != nil {
		return nil, err
	}
	if r.PasswordHash, r.Passkey, r.Handle, err = h.newCredential(c, r.Name, body.credential); err != nil {
		return nil, err
	}

	// A client that leaves halfway must not spend its invitation without getting the account.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(c.ctx), registerTimeout)
	defer cancel()
	l, err := h.region.Logins.Register(ctx, r)
	if err != nil {
		return nil, h.explainClaim(ctx, r.Name, err)
	}
	h.log.Info("account created", "user", l.User, "admin", l.IsAdministrator, "address", c.address())

	conv := h.enterRoom(c, in, l.User)
	s, err := h.startSession(c, l, nil, body.sessionOptions)
	if err != nil {
		h.log.Info("cannot sign in a user", "user", l.User, "err", err)
		return nil, coded.New(coded.Unavailable, sentence.AccountCreated)
	}

	s.Conv = conv
	if !body.Token {
		rememberBrowser(c, l.User, l.PasswordHash)
	}
	return s, nil
}

// explainClaim returns the refusal for a name that could not be claimed or checked.
func (h *Handler) explainClaim(ctx context.Context, name string, err error) error {
	if errors.Is(err, accounts.ErrNameTaken) {
		if l, err := h.region.Logins.Get(ctx, name); err == nil && l.IsUnclaimed() {
			return errUnclaimed
		}
	}
	if errors.Is(err, shard.ErrNameReserved) {
		return refuse(coded.Conflict, "user", sentence.UsernameContested)
	}
	if errors.Is(err, shard.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded) {
		h.log.Warn("cannot register an account", "user", name, "err", err)
		return &coded.Error{
			Code: coded.Unavailable, Text: sentence.UsernameNotReserved, RetryAfter: errTryAgain.RetryAfter,
		}
	}
	return err
}

// admitNewcomer begins the registration that a link allows, or that needs none. in is nil without an invitation.
func (h *Handler) admitNewcomer(c *call, link string) (r accounts.Registration, in *invitation, err error) {
	switch kind, secret := parseLink(link); {
	case link == "" && !c.cfg.SignUp:
		return r, nil, coded.New(coded.Forbidden, sentence.AccountNeedsInvite)
	case link == "":
		c.isCharged = true
		return r, nil, nil
	case kind == setupLink:
		r.SetupLink = secret
		return r, nil, h.region.Logins.CheckSetupLink(c.ctx, secret)
	case kind == joinLink:
		if in, err = h.findInvitation(c, secret); err != nil {
			return r, nil, err
		}
		if !in.admitsNewcomers {
			return r, nil, refuse(coded.Forbidden, "link", sentence.InviteNeedsAccount)
		}

		c.isCharged = c.cfg.SignUp // anyone can then get an invitation
		r.Admit = func(ctx context.Context, user, home string) error {
			return h.join(ctx, in, logpb.InvitationChange_SPEND, user, home)
		}
		return r, in, nil
	}
	return r, nil, errBadLink
}

// newCredential checks a user's new password or passkey. It returns the password's hash, or the passkey and its user
// handle.
func (h *Handler) newCredential(
	c *call, user string, x credential,
) (hash string, passkey *accounts.Passkey, handle []byte, err error) {
	switch {
	case !x.hasPasskey():
		hash, err = h.hashNewPassword(c, user, x.Password)
	case x.Password != "":
		err = refuse(coded.BadRequest, "password", sentence.Plain("password: want either this or passkey, not both"))
	default:
		passkey, handle, err = h.newPasskey(c, user, x.Passkey)
	}
	return hash, passkey, handle, err
}

// hashNewPassword returns the hash of a password that follows the rules.
func (h *Handler) hashNewPassword(c *call, user, password string) (hash string, err error) {
	busy := h.hashes.run(c.ctx, c.addressGroup(), func() {
		if err = checkNewPassword(password, user, h.passkeyDomain(c)); err == nil {
			hash = hashPassword(password)
		}
	})
	return hash, errors.Join(busy, err)
}
