package login

import (
	"crypto/sha256"
	"encoding/base64"
	"time"

	"golang.org/x/oauth2"

	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

// parley chat signs in with a code that a signed-in browser requests for it (RFC 7636). The code is the browser's
// token, sealed for the terminal's challenge. So any region can redeem it, but only for that terminal, and only while
// the browser is signed in. This also works without built-in accounts.

// terminalCodeLife is how long a code may take from the browser to the terminal.
const terminalCodeLife = 5 * time.Minute

var errBadCode = refuse(coded.BadRequest, "code", sentence.TerminalCodeInvalid)

func terminalPurpose(challenge string) string { return "terminal with " + challenge }

// approveTerminal returns the code for the terminal that knows the verifier of a challenge.
func (h *Handler) approveTerminal(c *call) (any, error) {
	var body struct{ Challenge string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	if hash, err := base64.RawURLEncoding.DecodeString(body.Challenge); err != nil || len(hash) != sha256.Size {
		return nil, refuse(coded.BadRequest, "challenge",
			sentence.Plain("challenge: want a SHA-256 hash in unpadded base64url"))
	}

	sealer, err := h.node.Sealer()
	if err != nil {
		return nil, err
	}
	code, err := sealer.Seal(terminalPurpose(body.Challenge), api.Token(c.r), terminalCodeLife)
	return map[string]string{"code": code}, err
}

// signInTerminal redeems a code. The session never outlasts the browser's session, or a stolen session could be renewed
// forever.
//
// A built-in account gets another device. Any other user gets the browser's own token, because a second token would be
// listed nowhere, and would survive the revocation of the first.
func (h *Handler) signInTerminal(c *call) (any, error) {
	var body struct{ Code, Verifier, Device string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	sealer, err := h.node.Sealer()
	if err != nil {
		return nil, err
	}
	var token string
	challenge := oauth2.S256ChallengeFromVerifier(body.Verifier)
	if sealer.Open(terminalPurpose(challenge), body.Code, &token) != nil {
		return nil, errBadCode
	}

	if c.identity, err = h.node.Authenticate(c.ctx, token); err != nil {
		return nil, err
	}
	if err := h.spend(c, c.identity.User, challenge, terminalCodeLife, errBadCode); err != nil {
		return nil, err
	}

	if !accounts.IsDeviceID(c.identity.TokenID) {
		return &session{User: c.identity.User, Expires: c.identity.Expires.UTC(), Token: token}, nil
	}
	return h.builtIn(func(c *call) (any, error) {
		// The browser's sign-out may not have reached this region yet.
		if _, isSignedIn := c.login.FindDevice(c.identity.TokenID); !isSignedIn {
			return nil, errSignedOut
		}
		o := sessionOptions{Token: true, Device: body.Device, approver: c.identity}
		return h.startSession(c, c.login, nil, o)
	})(c)
}
