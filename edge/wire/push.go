package wire

import (
	"crypto/ecdh"
	"encoding/base64"
	"errors"
	"strings"
)

// Frame types, the values of t.
const (
	TypePush   = "push"
	TypeUnpush = "unpush"
)

// MaxEndpoint is the size limit of a push subscription's URL, in bytes.
const MaxEndpoint = 2048

// Push adds the Web Push subscription of a browser, or replaces its keys.
type Push struct {
	ID           uint64
	Subscription PushSubscription
	// Secret lets the browser's service worker maintain the subscription without a token; "" for none.
	Secret string
}

// Type returns "push".
func (*Push) Type() string { return TypePush }

// RequestID returns the id.
func (f *Push) RequestID() uint64 { return f.ID }

func (f *Push) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePush)
	dst = intField(dst, "id", f.ID)
	dst = appendString(append(appendName(dst, "subscription"), `{"endpoint":`...), f.Subscription.Endpoint)
	dst = appendString(append(appendName(dst, "keys"), `{"p256dh":`...), f.Subscription.P256DH)
	dst = strField(dst, "auth", f.Subscription.Auth)
	dst = optStrField(append(dst, "}}"...), "secret", f.Secret)
	return append(dst, '}')
}

func (f *Push) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Subscription = object(&r, "subscription", r.need("subscription"), (*reader).pushSubscription)
	f.Secret = r.checked("secret", checkWorkerSecret)
	return r.err
}

// Unpush removes a subscription.
type Unpush struct {
	ID       uint64
	Endpoint string
}

// Type returns "unpush".
func (*Unpush) Type() string { return TypeUnpush }

// RequestID returns the id.
func (f *Unpush) RequestID() uint64 { return f.ID }

func (f *Unpush) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeUnpush)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "endpoint", f.Endpoint)
	return append(dst, '}')
}

func (f *Unpush) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Endpoint = r.endpoint()
	return r.err
}

// PushSubscription is what PushManager.subscribe returns in a browser.
type PushSubscription struct {
	Endpoint string
	P256DH   string // the browser's public key, in base64url
	Auth     string // its secret, in base64url
}

func (r *reader) pushSubscription() PushSubscription {
	endpoint := r.endpoint()
	return object(r, "keys", r.need("keys"), func(r *reader) PushSubscription {
		r.need("p256dh")
		r.need("auth")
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
