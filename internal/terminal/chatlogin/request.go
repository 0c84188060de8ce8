package chatlogin

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// maxResponse bounds a response, in bytes.
const maxResponse = 64 << 10

// httpClient follows no redirects, which would send a password somewhere else.
var httpClient = &http.Client{
	Timeout:       30 * time.Second,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// refusal is an error response of the server.
type refusal struct {
	status int
	Detail string `json:"detail"`
}

func (r *refusal) Error() string {
	return cmp.Or(r.Detail, fmt.Sprintf("the server responded with %d %s", r.status, http.StatusText(r.status)))
}

func hasStatus(err error, status int) bool {
	var r *refusal
	return errors.As(err, &r) && r.status == status
}

// request sends body as JSON, and decodes the response into result. token, body and result are optional.
func (l *Login) request(ctx context.Context, method, path, token string, body, result any) error {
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
