package turn

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
)

// A TURN REST username is "EXPIRY:PSEUDONYM", and other servers ignore what follows. Ours adds ":TICKET", which lets a
// relay ask whether the token behind the credentials was revoked. The password depends on the whole username, so a user
// can't leave the ticket out.

// ticket says to whom credentials were issued. It is encrypted with the relays' secret.
type ticket struct {
	user   string
	issued int64  // of the user's token, in Unix seconds
	url    string // of the issuing region, or ""
}

// newTicketCipher derives the cipher for tickets from the relays' secret.
func newTicketCipher(secret string) cipher.AEAD {
	// These fail only for other sizes.
	key, _ := hkdf.Key(sha256.New, []byte(secret), nil, "parley relay ticket", 32)
	block, _ := aes.NewCipher(key)
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return aead
}

// seal returns a ticket as text without a colon.
func (r *rules) seal(t ticket) string {
	plain := fmt.Appendf(nil, "%q %d %q", t.user, t.issued, t.url)
	return base64.RawURLEncoding.EncodeToString(r.tickets.Seal(nil, nil, plain, nil))
}

// open returns the ticket in a result of seal, unless that is invalid.
func (r *rules) open(sealed string) (t ticket, ok bool) {
	data, err := base64.RawURLEncoding.DecodeString(sealed)
	if err != nil {
		return ticket{}, false
	}
	plain, err := r.tickets.Open(nil, nil, data, nil)
	if err != nil {
		return ticket{}, false
	}

	_, err = fmt.Sscanf(string(plain), "%q %d %q", &t.user, &t.issued, &t.url)
	return t, err == nil
}

// ticketIn returns the sealed ticket in a TURN username, if it has one.
func ticketIn(username string) string { return username[strings.LastIndexByte(username, ':')+1:] }
