package login

import (
	"encoding/base64"
	"errors"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

// A proof says that the user of a session has recently presented a credential again, and ends with that credential. It
// holds the ID of the passkey, or true for the password. A new password ends the session, and so its proofs.
const (
	proofHeader = "Parley-Proof"
	proofLife   = 10 * time.Minute
)

var errNoProof = refuse(coded.Forbidden, "proof", sentence.ProofNeeded)

func proofPurpose(c *call) string { return "proof of " + c.identity.User + " on " + c.identity.TokenID }

// prove exchanges the user's password or passkey for a proof. A wrong credential is forbidden, not unauthenticated,
// because the session is still valid.
func (h *Handler) prove(c *call) (any, error) {
	var body credential
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	passkey, err := h.checkCredential(c, body)
	if err != nil {
		return nil, err
	}

	var proved any = true
	if passkey != nil {
		proved = base64.RawURLEncoding.EncodeToString(passkey.ID)
	}
	expires := time.Now().Add(proofLife).Truncate(time.Second)
	proof, err := c.cfg.Sealer.Seal(proofPurpose(c), proved, proofLife)
	return map[string]any{"proof": proof, "expires": expires.UnixMilli()}, err
}

// checkCredential refuses a password or passkey that doesn't belong to the signed-in user. It returns the passkey, or
// nil for the password.
func (h *Handler) checkCredential(c *call, x credential) (*accounts.Passkey, error) {
	if !x.hasPasskey() {
		_, err := h.checkPassword(c, "proofs of "+c.login.User, x.Password, c.login)
		if errors.Is(err, errWrongPassword) {
			return nil, refuse(coded.Forbidden, "password", sentence.PasswordIncorrect)
		}
		return nil, err
	}

	owner, used, err := h.verifyPasskey(c, x.Passkey)
	if r, ok := errors.AsType[*coded.Error](err); ok && r.Code == coded.Unauthenticated {
		return nil, refuse(coded.Forbidden, "passkey", r.Text)
	}
	if err != nil {
		return nil, err
	}

	passkey := c.login.FindPasskey(used.ID) // the latest record: this region's copy may have a removed passkey
	if owner.User != c.login.User || passkey == nil {
		return nil, refuse(coded.Forbidden, "passkey", sentence.PasskeyNotYours)
	}
	return passkey, nil
}

// checkProof refuses a request without a valid proof. It returns the passkey behind the proof, or nil for the password.
func checkProof(c *call) (*accounts.Passkey, error) {
	var proved any
	if c.cfg.Sealer.Open(proofPurpose(c), c.r.Header.Get(proofHeader), &proved) != nil {
		return nil, errNoProof
	}
	text, isPasskey := proved.(string)
	if !isPasskey {
		return nil, nil
	}

	id, err := base64.RawURLEncoding.DecodeString(text)
	passkey := c.login.FindPasskey(id)
	if err != nil || passkey == nil {
		return nil, errNoProof
	}
	return passkey, nil
}
