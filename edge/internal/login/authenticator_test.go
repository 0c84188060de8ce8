package login_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"slices"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/protocol/webauthncbor"
)

var encode = base64.RawURLEncoding.EncodeToString

// authenticator has one passkey, and plays the browser's part in ceremonies too.
type authenticator struct {
	id             []byte
	key            ed25519.PrivateKey
	handle         any
	origin, domain string
	flags          protocol.AuthenticatorFlags
	count          uint32 // synced passkeys leave it at 0
}

func newAuthenticator() *authenticator {
	_, key, _ := ed25519.GenerateKey(nil) // it cannot fail
	return &authenticator{
		id:     []byte(rand.Text()),
		key:    key,
		origin: siteURL,
		domain: "chat.example.net",
		flags:  protocol.FlagUserPresent | protocol.FlagUserVerified | protocol.FlagBackupEligible,
	}
}

// create returns the field passkey for a response with creation options.
func (a *authenticator) create(start object) object {
	a.handle = start["options"].(object)["user"].(object)["id"]
	// An Ed25519 key in COSE format.
	public, _ := webauthncbor.Marshal(map[int]any{1: 1, 3: -8, -1: 6, -2: []byte(a.key.Public().(ed25519.PublicKey))})
	model, idLength := make([]byte, 16), []byte{0, byte(len(a.id))}
	data := slices.Concat(a.data(protocol.FlagAttestedCredentialData), model, idLength, a.id, public)
	attestation, _ := webauthncbor.Marshal(object{"fmt": "none", "attStmt": object{}, "authData": data})
	return a.result(start, object{
		"clientDataJSON":    encode(a.clientData("webauthn.create", start)),
		"attestationObject": encode(attestation),
	})
}

// sign returns the field passkey for a response with request options.
func (a *authenticator) sign(start object) object {
	client, data := a.clientData("webauthn.get", start), a.data(0)
	hash := sha256.Sum256(client)
	return a.result(start, object{
		"clientDataJSON":    encode(client),
		"authenticatorData": encode(data),
		"signature":         encode(ed25519.Sign(a.key, slices.Concat(data, hash[:]))),
		"userHandle":        a.handle,
	})
}

func (a *authenticator) data(more protocol.AuthenticatorFlags) []byte {
	domain := sha256.Sum256([]byte(a.domain))
	return binary.BigEndian.AppendUint32(append(domain[:], byte(a.flags|more)), a.count)
}

func (a *authenticator) clientData(kind string, start object) []byte {
	challenge := start["options"].(object)["challenge"]
	data, _ := json.Marshal(object{"type": kind, "challenge": challenge, "origin": a.origin})
	return data
}

func (a *authenticator) result(start, response object) object {
	return object{"ceremony": start["ceremony"], "credential": object{
		"id":                     encode(a.id),
		"rawId":                  encode(a.id),
		"type":                   "public-key",
		"response":               response,
		"clientExtensionResults": object{"credProps": object{"rk": true}}, // as some password managers do, unasked
	}}
}
