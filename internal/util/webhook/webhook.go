package webhook

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// minKey is the minimum length of the key that signs requests, in bytes.
const minKey = 24

// Key signs requests.
type Key struct{ key *webhooks.Webhook }

// ParseKey returns the key in a secret file.
func ParseKey(secret string) (Key, error) {
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
	if err != nil || len(key) < minKey {
		return Key{}, fmt.Errorf("secret_file: want at least %d base64-encoded bytes, "+
			`such as the output of "openssl rand -base64 32"`, minKey)
	}
	k, err := webhooks.NewWebhookRaw(key)
	return Key{k}, err
}

// NewRequest returns a signed POST. Its ID depends on the body and on subject alone, so that receivers recognize a
// repeated request. Subject distinguishes requests with equal bodies; it is "" if there are none.
func (k Key) NewRequest(
	ctx context.Context, url, contentType string, body []byte, subject string,
) (*http.Request, error) {
	return k.NewRequestFor(ctx, url, contentType, body, append(slices.Clip(body), subject...))
}

// NewRequestFor returns a signed POST whose ID depends on identity alone. It is for requests whose body may differ in a
// repetition.
func (k Key) NewRequestFor(ctx context.Context, url, contentType string, body, identity []byte) (*http.Request, error) {
	sum := sha256.Sum256(identity)
	id, now := "msg_"+hex.EncodeToString(sum[:16]), time.Now()
	signature, err := k.key.Sign(id, now, body)
	if err != nil {
		return nil, err
	}

	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}

	request.Header.Set("Content-Type", contentType)
	request.Header.Set("User-Agent", "parley")
	request.Header.Set(webhooks.HeaderWebhookID, id)
	request.Header.Set(webhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	request.Header.Set(webhooks.HeaderWebhookSignature, signature)
	return request, nil
}
