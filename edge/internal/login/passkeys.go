package login

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"net/http"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

// beginFirstPasskey begins to create the passkey of a registration or a reset. It refuses early what the registration
// or reset would refuse, so that the user's password manager doesn't save a passkey in vain.
func (h *Handler) beginFirstPasskey(c *call) (any, error) {
	var body struct{ User, Link string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	if kind, _ := parseLink(body.Link); kind == resetLink {
		link, err := h.checkUserLink(c, resetLink, body.Link)
		if err != nil {
			return nil, err
		}
		l, err := h.region.Logins.Latest(c.ctx, link.User)
		if err != nil {
			return nil, err
		}
		return h.beginCreation(c, &accounts.Login{User: l.User, Handle: l.Handle}) // may replace an old passkey
	}

	r, _, err := h.admitNewcomer(c, body.Link)
	if err != nil {
		return nil, err
	}

	name, err := newName(body.User)
	if err != nil {
		return nil, err
	}
	if err := accounts.CheckNotReserved(name, r.SetupLink != ""); err != nil {
		return nil, err
	}
	if err := h.region.Logins.CheckName(c.ctx, name); err != nil {
		return nil, h.explainClaim(c.ctx, name, err)
	}

	return h.beginCreation(c, &accounts.Login{User: name, Handle: accounts.NewHandle()})
}

func (h *Handler) beginAnotherPasskey(c *call) (any, error) { return h.beginCreation(c, c.login) }

func (h *Handler) addPasskey(c *call) (any, error) {
	var body struct {
		Passkey json.RawMessage
		Name    string
	}
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	passkey, _, err := h.newPasskey(c, c.login.User, body.Passkey)
	if err != nil {
		return nil, err
	}

	passkey.Name = cmp.Or(label(body.Name), passkey.Name)
	if err := h.region.Logins.AddPasskey(c.ctx, c.login, *passkey); err != nil {
		return nil, err
	}

	h.announce(c, c.login, "passkey was added")
	c.status = http.StatusCreated
	return describePasskey(*passkey), nil
}

func (h *Handler) renamePasskey(c *call) (any, error) {
	var body struct{ Name string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	name := label(body.Name)
	if name == "" {
		return nil, refuse(coded.BadRequest, "name", sentence.PasskeyNameMissing)
	}
	return nil, h.region.Logins.RenamePasskey(c.ctx, c.login, passkeyID(c), name)
}

func (h *Handler) removePasskey(c *call) (any, error) {
	err := h.region.Logins.RemovePasskey(c.ctx, c.login, passkeyID(c))
	if err == nil {
		h.announce(c, c.login, "passkey was removed")
	}
	return nil, err
}

// passkeyID returns the credential ID in the path. If that is malformed, it returns nil, which no passkey has.
func passkeyID(c *call) []byte {
	id, err := base64.RawURLEncoding.DecodeString(c.r.PathValue("id"))
	if err != nil {
		return nil
	}
	return id
}
