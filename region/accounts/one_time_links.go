package accounts

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Purpose is what a one-time link does.
type Purpose string

// The purposes of links. A user has at most one link for each.
const (
	ResetByEmail         Purpose = "reset-by-email"
	ResetByAdministrator Purpose = "reset-by-administrator"
	ConfirmEmail         Purpose = "confirm-email"
	ClaimImported        Purpose = "claim" // sets the first credential of an account that an import has created

	setUp Purpose = "setup"
)

// linkLives has how long the links of each purpose are valid.
var linkLives = map[Purpose]time.Duration{
	ResetByEmail: time.Hour, ResetByAdministrator: 24 * time.Hour, ConfirmEmail: 24 * time.Hour, setUp: 24 * time.Hour,
	ClaimImported: 14 * 24 * time.Hour,
}

func (p Purpose) field() string { return state.FieldLink + string(p) }

// Link is a one-time link.
type Link struct {
	// Secret is safe in URLs. It names the user and the region that redeems it. Only its hash is stored.
	Secret  string
	User    string
	Purpose Purpose
	// Email is the address to which the link is to be sent, or "".
	Email   string
	Expires time.Time
}

// newLink returns a link that a region redeems, and its field.
func newLink(region, user string, p Purpose, email string) (Link, *logpb.LoginField) {
	secret := base64.RawURLEncoding.EncodeToString([]byte(region+" "+user)) + "." + rand.Text()
	link := Link{Secret: secret, User: user, Purpose: p, Email: email, Expires: time.Now().Add(linkLives[p])}
	return link, &logpb.LoginField{
		Name: p.field(), Data: HashSecret(secret), Address: email, Expires: link.Expires.UnixMilli(),
	}
}

// CreateLink issues a link in the user's home region, which replaces their last one for that purpose. email is the
// address to confirm, and is ignored for other purposes. ResetByEmail returns ErrNotFound if the user has no address.
func (ls *Logins) CreateLink(ctx context.Context, user string, p Purpose, email string) (Link, error) {
	l, err := ls.Latest(ctx, user)
	if err != nil {
		return Link{}, err
	}

	c := &logpb.LoginChange{User: user, Claim: l.record.GetClaim(), AtHome: true}
	c.Administrator = shard.AdministratorOf(ctx)
	switch {
	case p == ResetByAdministrator:
		email = ""
	case p == ClaimImported:
		email = ""
		c.Expect = []*logpb.LoginField{{Name: state.FieldPassword}} // not after the user has claimed it
	case p == ResetByEmail && l.Email == "":
		return Link{}, fmt.Errorf("%s has no e-mail address: %w", user, ErrNotFound)
	case p == ResetByEmail:
		email = l.Email
		c.Expect = expect(l.record, state.FieldEmail)
	case p != ConfirmEmail || email == "":
		return Link{}, fmt.Errorf("purpose %q: want a reset, or %s with an address", p, ConfirmEmail)
	}

	region, err := ls.servingRegion(ctx, l)
	if err != nil {
		return Link{}, err
	}

	link, f := newLink(region, user, p, email)
	f.Id = replacedBy(state.LoginField(l.record, p.field()))
	if c.GetAdministrator() != "" {
		f.Warrant = &logpb.Warrant{}
		if f.Warrant.Generation, err = ls.shards.Generation(ctx, c.GetAdministrator()); err != nil {
			return Link{}, err
		}
	}

	c.Set = []*logpb.LoginField{f}
	if _, err := ls.changeIn(ctx, region, c); err != nil {
		return Link{}, err
	}
	return link, nil
}

// replacedBy returns the Id field for the link that replaces old, which may be nil. The field lists the hashes of the
// last few replaced links, so that their holders can be told to use the newer one.
func replacedBy(old *logpb.LoginField) []byte {
	const maxReplaced = 8
	hashes := slices.Concat(old.GetData(), old.GetId())
	return hashes[:min(len(hashes), maxReplaced*sha256.Size)]
}

// openLink is a link that its issuer has found valid.
type openLink struct {
	region string
	record *logpb.Login
	field  *logpb.LoginField
}

func (o openLink) is(p Purpose) bool { return strings.HasPrefix(o.field.GetName(), p.field()) }

// open fetches a link from the region that its secret names. It does so whether or not the user exists.
func (ls *Logins) open(ctx context.Context, secret string) (openLink, error) {
	head, _, _ := strings.Cut(secret, ".")
	decoded, err := base64.RawURLEncoding.DecodeString(head)
	region, user, _ := strings.Cut(string(decoded), " ")
	if err != nil || !ls.isLinked(region) || event.CheckUser(user) != nil {
		return openLink{}, ErrLinkInvalid
	}

	record, err := ls.ask(ctx, region, &logpb.LoginRequest{Read: user})
	if err != nil {
		return openLink{}, err
	}

	hasMoved := state.IsClaimed(record) && cmp.Or(record.GetHome(), region) != region
	for _, f := range state.LoginFields(record, state.FieldLink) {
		if hasExpired(f) || hasMoved {
			continue
		}
		if isSameSecret(f.GetData(), HashSecret(secret)) {
			return openLink{region: region, record: record, field: f}, ls.checkWarrant(ctx, f.GetWarrant())
		}
		for replaced := range slices.Chunk(f.GetId(), sha256.Size) {
			if isSameSecret(replaced, HashSecret(secret)) {
				return openLink{}, ErrLinkReplaced
			}
		}
	}

	return openLink{}, ErrLinkInvalid
}

// checkWarrant returns ErrLinkInvalid if a link has ended with the authority of the administrator who created it. w is
// nil for other links.
func (ls *Logins) checkWarrant(ctx context.Context, w *logpb.Warrant) error {
	if w == nil {
		return nil
	}

	administrator := w.GetBasis().GetUser()
	account, err := ls.shards.OfUser(administrator).Account(ctx, administrator)
	if err != nil {
		return err
	}
	generation, err := ls.shards.Generation(ctx, administrator)
	if err != nil {
		return err
	}

	if state.HasLinkEnded(w, account, generation) {
		return ErrLinkInvalid
	}
	return nil
}

// redeem applies a change in the region that has issued a link, provided that the link is still open. An
// administrator's link acts in their name, so that region checks their role too.
func (ls *Logins) redeem(ctx context.Context, o openLink, c *logpb.LoginChange) (*logpb.Login, error) {
	c.User = o.record.GetUser()
	c.Claim = o.record.GetClaim()
	c.Expect = expect(o.record, o.field.GetName())
	c.AtHome = state.IsClaimed(o.record)
	c.Administrator = o.field.GetWarrant().GetBasis().GetUser()

	record, err := ls.changeIn(ctx, o.region, c)
	var refusal *coded.Error
	hasLostRole := errors.As(err, &refusal) && refusal.Code == coded.Forbidden
	if hasLostRole || errors.Is(err, ErrStale) || errors.Is(err, ErrReadOnly) {
		return nil, ErrLinkInvalid
	}
	return record, err
}

// CheckLink returns the link with a secret from CreateLink, without spending it.
func (ls *Logins) CheckLink(ctx context.Context, secret string) (Link, error) {
	o, err := ls.open(ctx, secret)
	if err != nil || o.is(setUp) {
		return Link{}, cmp.Or(err, ErrLinkInvalid)
	}

	return Link{
		Secret:  secret,
		User:    o.record.GetUser(),
		Purpose: Purpose(strings.TrimPrefix(o.field.GetName(), state.FieldLink)),
		Email:   o.field.GetAddress(),
		Expires: time.UnixMilli(o.field.GetExpires()),
	}, nil
}

// ResetPassword spends a reset or claim link. It replaces the user's password with a hash, which may be "", and their
// passkeys with one, which may be nil: the former ones may be lost, or an intruder's. It also ends their other links,
// and signs out all devices. An administrator's link removes the e-mail address too, which the user hasn't proved. It
// may return the account with ErrPending.
func (ls *Logins) ResetPassword(ctx context.Context, secret, hash string, p *Passkey) (*Login, error) {
	fields, err := credentialFields(hash, p)
	if err != nil {
		return nil, err
	}

	o, err := ls.open(ctx, secret)
	if err != nil || (!o.is(ResetByEmail) && !o.is(ResetByAdministrator) && !o.is(ClaimImported)) {
		return nil, cmp.Or(err, ErrLinkInvalid)
	}

	c := &logpb.LoginChange{Remove: []string{state.FieldLink, state.FieldPasskey}, Set: fields, SignsOut: true}
	if o.is(ResetByAdministrator) {
		c.Remove = append(c.Remove, state.FieldEmail, state.FieldReset)
		if w := o.field.GetWarrant(); w != nil {
			c.Set = append(c.Set, &logpb.LoginField{Name: state.FieldReset, Warrant: w})
		}
	}

	l, err := toLogin(ls.redeem(ctx, o, c))
	if err != nil {
		return nil, err
	}
	return l, ls.copySignOuts(ctx, devicesOf(o.record))
}

// ConfirmEmail spends a link that confirms an address. A reset link that was sent to the former address ends.
func (ls *Logins) ConfirmEmail(ctx context.Context, secret string) (*Login, error) {
	o, err := ls.open(ctx, secret)
	if err != nil || !o.is(ConfirmEmail) {
		return nil, cmp.Or(err, ErrLinkInvalid)
	}
	return toLogin(ls.redeem(ctx, o, &logpb.LoginChange{
		Remove: []string{ConfirmEmail.field(), ResetByEmail.field()},
		Set:    []*logpb.LoginField{{Name: state.FieldEmail, Address: o.field.GetAddress()}},
	}))
}
