package chatlogin

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
)

// maxResponse bounds a response, in bytes.
const maxResponse = 64 << 10

// maxRepeats bounds the repeats of a request while the server is busy. They take about two minutes.
const maxRepeats = 20

// httpClient follows no redirects, which would send a password somewhere else.
var httpClient = &http.Client{
	Timeout:       30 * time.Second,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// refusal is an error response of the server.
type refusal struct {
	status  int
	Detail  string `json:"detail"`
	Reason  string `json:"reason"`
	RetryMS int64  `json:"retry_ms"`
}

func (r *refusal) Error() string {
	return cmp.Or(r.Detail, fmt.Sprintf("the server responded with %d %s", r.status, http.StatusText(r.status)))
}

func hasStatus(err error, status int) bool {
	var r *refusal
	return errors.As(err, &r) && r.status == status
}

// request sends body as JSON, and decodes the response into result. token, body and result are optional. It
// repeats a request that the server was too busy to look at.
func (l *Login) request(ctx context.Context, method, path, token string, body, result any) error {
	for repeats := 0; ; repeats++ {
		err := l.requestOnce(ctx, method, path, token, body, result)
		refused, isRefused := errors.AsType[*refusal](err)
		if !isRefused || refused.Reason != "busy" || repeats == maxRepeats {
			return err
		}

		if repeats == 0 {
			l.printf("The server is busy. Retrying...\n")
		}
		delay := max(time.Duration(refused.RetryMS)*time.Millisecond, time.Millisecond)
		delay += rand.N(delay / 2) //nolint:gosec // jitter
		if !retry.Sleep(ctx, delay) {
			return ctx.Err()
		}
	}
}

func (l *Login) requestOnce(ctx context.Context, method, path, token string, body, result any) error {
	var content bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return err
		}
	}

	r, err := http.NewRequestWithContext(ctx, method, l.server.String()+path, &content)
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}

	response, err := httpClient.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	decoder := json.NewDecoder(io.LimitReader(response.Body, maxResponse))
	if response.StatusCode >= http.StatusMultipleChoices {
		refused := &refusal{status: response.StatusCode}
		_ = decoder.Decode(refused) // a proxy's response has no detail
		return refused
	}
	if result != nil && decoder.Decode(result) != nil {
		return errors.New("unexpected response: want the URL of a Parley server")
	}
	return nil
}
