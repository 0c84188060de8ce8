package wire

import (
	"crypto/ecdh"
	"encoding/base64"
	"errors"
	"strings"
)

// MaxEndpoint is the size limit of a push subscription's URL, in bytes.
const MaxEndpoint = 2048

func (r *reader) pushSubscription() PushSubscription {
	endpoint := r.endpoint()
	return object(r, "keys", r.need("keys"), func(r *reader) PushSubscription {
		r.need("p256dh")
		r.need("auth")
		r.checkEncoded("p256dh", "base64url")
		r.checkEncoded("auth", "base64url")
		return PushSubscription{
			Endpoint: endpoint,
			P256DH:   r.checked("p256dh", checkPublicKey),
			Auth:     r.checked("auth", checkPushSecret),
		}
	})
}

// endpoint reads the URL of a push service. The server checks whether it may send requests there.
func (r *reader) endpoint() string {
	endpoint := r.str("endpoint", MaxEndpoint)
	if !strings.HasPrefix(endpoint, "https://") && !strings.HasPrefix(endpoint, "http://") {
		r.fail("endpoint", CodeBadRequest, "want the subscription's URL, such as https://push.example.net/x")
	}
	return endpoint
}

func checkPublicKey(s string) error {
	point, err := decodeBase64URL(s)
	if err == nil {
		_, err = ecdh.P256().NewPublicKey(point)
	}
	if err != nil {
		return errors.New("want a P-256 public key in base64url, as provided by the browser")
	}
	return nil
}

func checkPushSecret(s string) error {
	if secret, err := decodeBase64URL(s); err != nil || len(secret) != 16 {
		return errors.New("want 16 bytes in base64url, as provided by the browser")
	}
	return nil
}

func checkWorkerSecret(s string) error {
	if len(s) < 22 || len(s) > 128 || strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return errors.New("want 22 to 128 random ASCII characters without spaces, such as a UUID")
	}
	return nil
}

func decodeBase64URL(s string) ([]byte, error) {
	return base64.RawURLEncoding.DecodeString(strings.TrimRight(s, "="))
}

func appendPushSubscription(dst []byte, s PushSubscription) []byte {
	dst = appendString(append(dst, `{"endpoint":`...), s.Endpoint)
	dst = appendString(append(dst, `,"keys":{"p256dh":`...), s.P256DH)
	dst = appendString(append(dst, `,"auth":`...), s.Auth)
	return append(dst, "}}"...)
}
