package login

import (
	"encoding/json"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/accounts"
)

var errNoPasskeys = refuse(wire.CodeUnsupported, "passkey", "Passkeys aren't available on this server.")

// verifyPasskey returns the account and the passkey that have signed an assertion.
func (h *Handler) verifyPasskey(*call, json.RawMessage) (*accounts.Login, *accounts.Passkey, error) {
	return nil, nil, errNoPasskeys
}

// newPasskey returns a passkey that was created for a user, and its user handle.
func (h *Handler) newPasskey(*call, string, json.RawMessage) (*accounts.Passkey, []byte, error) {
	return nil, nil, errNoPasskeys
}
