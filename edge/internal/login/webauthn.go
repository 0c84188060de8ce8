package login

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

// A ceremony creates or uses a passkey in two requests. The browser carries its sealed state from the first to the
// second, so the requests may reach different nodes, and beginning a ceremony stores nothing.

// ceremonyLife is how long a user may take for a ceremony.
const ceremonyLife = 10 * time.Minute

var errWrongPasskey = refuse(coded.Unauthenticated, "passkey", sentence.PasskeyRejected)

// ceremonyStart is the response to the first request.
type ceremonyStart struct {
	Ceremony string `json:"ceremony"`
	Options  any    `json:"options"`
}

// ceremonyResult is the field passkey of the second request.
type ceremonyResult struct {
	Ceremony   string
	Credential json.RawMessage
}

func creationPurpose(user string) string { return "new passkey of " + user }

// assertionPurpose names the region, because another region wouldn't know at once that the challenge was spent.
func (h *Handler) assertionPurpose() string { return "passkey in " + h.region.Name() }

// relyingParty returns the WebAuthn settings for the page that sent a request. Any site below the passkey domain can
// ask for its passkeys, and any client can choose its Host header, so only configured origins count.
func (h *Handler) relyingParty(c *call) (*webauthn.WebAuthn, error) {
	origin := c.r.Header.Get("Origin")
	domain := h.passkeyDomain(c)
	page, err := url.Parse(origin)
	switch {
	case protocol.ValidateRPID(domain) != nil:
		return nil, refuse(coded.Unsupported, "passkey", sentence.PasskeysNeedDomain)
	case err != nil || !strings.HasSuffix("."+page.Hostname(), "."+domain):
		return nil, refuse(coded.Unsupported, "passkey", sentence.PasskeysWrongDomain(domain))
	case domain != "localhost" && !h.node.IsConfiguredOrigin(origin):
		return nil, refuse(coded.Unsupported, "passkey", sentence.PasskeysWrongOrigin)
	}

	timeout := webauthn.TimeoutConfig{Timeout: ceremonyLife}
	return webauthn.New(&webauthn.Config{
		RPID:          domain,
		RPDisplayName: "Parley",
		RPOrigins:     []string{origin},
		AuthenticatorSelection: protocol.AuthenticatorSelection{
			ResidentKey:        protocol.ResidentKeyRequirementRequired, // so signing in reveals no account's passkeys
			RequireResidentKey: protocol.ResidentKeyRequired(),
			UserVerification:   protocol.VerificationRequired,
		},
		Timeouts: webauthn.TimeoutsConfig{Login: timeout, Registration: timeout},
		// Some password managers report extensions that nobody asked for.
		ExtensionsUnsolicitedOutputPolicy: protocol.UnsolicitedOutputPolicyIgnore,
	})
}

// beginCreation begins the ceremony that newPasskey ends. The authenticator refuses if it has one of l's passkeys.
func (h *Handler) beginCreation(c *call, l *accounts.Login) (any, error) {
	party, err := h.relyingParty(c)
	if err != nil {
		return nil, err
	}

	user := newWebauthnUser(l)
	existing := webauthn.Credentials(user.WebAuthnCredentials()).CredentialDescriptors()
	options, state, err := party.BeginRegistration(user, webauthn.WithExclusions(existing))
	if err != nil {
		return nil, fmt.Errorf("begin to create a passkey: %w", err)
	}

	sealed, err := c.cfg.Sealer.Seal(creationPurpose(l.User), state, ceremonyLife)
	return ceremonyStart{sealed, options.Response}, err
}

// newPasskey returns a passkey that was created for a user, and its user handle.
func (h *Handler) newPasskey(c *call, user string, raw json.RawMessage) (*accounts.Passkey, []byte, error) {
	party, err := h.relyingParty(c)
	if err != nil {
		return nil, nil, err
	}
	state, response, ok := openCeremony(c, creationPurpose(user), raw)
	if !ok {
		return nil, nil, refuse(coded.BadRequest, "passkey", sentence.PasskeyRequestExpired)
	}

	var created *webauthn.Credential
	parsed, err := protocol.ParseCredentialCreationResponseBytes(response)
	if err == nil {
		created, err = party.CreateCredential(newWebauthnUser(&accounts.Login{Handle: state.UserID}), state, parsed)
	}
	if err != nil {
		h.log.Info("passkey rejected", "user", user, "address", c.address(), "err", err)
		return nil, nil, refuse(coded.BadRequest, "passkey", sentence.PasskeyUnverified)
	}

	data, err := json.Marshal(passkeyData{created.PublicKey, created.Flags.BackupEligible, created.Transport})
	return &accounts.Passkey{
		ID:        created.ID,
		Name:      deviceName(c.r.UserAgent()),
		Data:      data,
		Created:   time.Now(),
		SignCount: created.Authenticator.SignCount,
	}, state.UserID, err
}

// beginAssertion begins the ceremony that verifyPasskey ends.
func (h *Handler) beginAssertion(c *call) (any, error) {
	party, err := h.relyingParty(c)
	if err != nil {
		return nil, err
	}

	options, state, err := party.BeginDiscoverableLogin()
	if err != nil {
		return nil, fmt.Errorf("begin to ask for a passkey: %w", err)
	}

	sealed, err := c.cfg.Sealer.Seal(h.assertionPurpose(), state, ceremonyLife)
	return ceremonyStart{sealed, options.Response}, err
}

// verifyPasskey returns the account and the passkey that have signed an assertion, and spends its challenge.
func (h *Handler) verifyPasskey(c *call, raw json.RawMessage) (*accounts.Login, *accounts.Passkey, error) {
	party, err := h.relyingParty(c)
	if err != nil {
		return nil, nil, err
	}

	expired := refuse(coded.Unauthenticated, "passkey", sentence.PasskeyRequestExpired)
	state, response, ok := openCeremony(c, h.assertionPurpose(), raw)
	if !ok {
		return nil, nil, expired
	}
	parsed, err := protocol.ParseCredentialRequestResponseBytes(response)
	if err != nil {
		return nil, nil, errWrongPasskey
	}

	l, err := h.region.Logins.FindByHandle(c.ctx, parsed.Response.UserHandle)
	if errors.Is(err, accounts.ErrNoAccount) {
		return nil, nil, errWrongPasskey
	}
	if err != nil {
		return nil, nil, err
	}

	if err := h.checkAssertion(c, party, state, l, parsed); err != nil {
		h.log.Info("passkey rejected", "user", l.User, "address", c.address(), "err", err)
		return nil, nil, errWrongPasskey
	}
	if err := h.spend(c, l.User, state.Challenge, ceremonyLife, expired); err != nil {
		return nil, nil, err
	}

	return l, &accounts.Passkey{ID: parsed.RawID, SignCount: parsed.Response.AuthenticatorData.Counter}, nil
}

// checkAssertion returns an error unless one of l's passkeys has signed an assertion.
//
// It tolerates and logs two things that password managers do. An update may change a passkey's backup-eligible flag.
// And the copies of a synced passkey share no counter, so it may fall, or return to 0.
func (h *Handler) checkAssertion(
	c *call, party *webauthn.WebAuthn, state webauthn.SessionData, l *accounts.Login,
	parsed *protocol.ParsedCredentialAssertionData,
) error {
	data := parsed.Response.AuthenticatorData
	user := newWebauthnUser(l)
	isEligible := data.Flags.HasBackupEligible()
	var stored webauthn.Credential
	for i := range user.credentials {
		if x := &user.credentials[i]; bytes.Equal(x.ID, parsed.RawID) {
			stored = *x
			x.Flags.BackupEligible = isEligible // or package webauthn rejects it
		}
	}

	owner := func(_, _ []byte) (webauthn.User, error) { return user, nil }
	used, err := party.ValidateDiscoverableLogin(owner, state, parsed)
	if err != nil {
		return err
	}

	if used.Authenticator.CloneWarning {
		if !isEligible && !stored.Flags.BackupEligible {
			return errors.New("its signature counter didn't increase, so it may be a clone")
		}
		h.log.Info("accepting a synced passkey whose counter didn't increase",
			"user", l.User, "address", c.address(), "was", stored.Authenticator.SignCount, "counter", data.Counter)
	}
	if isEligible != stored.Flags.BackupEligible {
		h.log.Info("accepting a passkey whose backup-eligible flag has changed",
			"user", l.User, "address", c.address(), "backup_eligible", isEligible)
	}

	return nil
}

// openCeremony returns the state and the authenticator's response in a ceremonyResult, unless that is invalid.
func openCeremony(c *call, purpose string, raw json.RawMessage) (state webauthn.SessionData, response []byte, ok bool) {
	var result ceremonyResult
	ok = json.Unmarshal(raw, &result) == nil && c.cfg.Sealer.Open(purpose, result.Ceremony, &state) == nil
	return state, result.Credential, ok
}

// passkeyData is the stored form of accounts.Passkey.Data.
type passkeyData struct {
	PublicKey        []byte                            `json:"public_key"` // in COSE format
	IsBackupEligible bool                              `json:"backup_eligible,omitempty"`
	Transports       []protocol.AuthenticatorTransport `json:"transports,omitempty"`
}

// webauthnUser is an account as package webauthn sees it.
type webauthnUser struct {
	*accounts.Login

	credentials []webauthn.Credential
}

// WebAuthnID implements webauthn.User.
func (u webauthnUser) WebAuthnID() []byte { return u.Handle }

// WebAuthnName implements webauthn.User.
func (u webauthnUser) WebAuthnName() string { return u.User }

// WebAuthnDisplayName implements webauthn.User.
func (u webauthnUser) WebAuthnDisplayName() string { return u.User }

// WebAuthnCredentials implements webauthn.User.
func (u webauthnUser) WebAuthnCredentials() []webauthn.Credential { return u.credentials }

func newWebauthnUser(l *accounts.Login) webauthnUser {
	var all []webauthn.Credential
	for _, p := range l.Passkeys {
		var data passkeyData
		_ = json.Unmarshal(p.Data, &data) // without a public key, nothing verifies
		all = append(all, webauthn.Credential{
			ID:            p.ID,
			PublicKey:     data.PublicKey,
			Transport:     data.Transports,
			Flags:         webauthn.CredentialFlags{BackupEligible: data.IsBackupEligible},
			Authenticator: webauthn.Authenticator{SignCount: p.SignCount},
		})
	}
	return webauthnUser{l, all}
}
