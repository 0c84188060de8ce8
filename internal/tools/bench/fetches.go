package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
)

// fetchAfterWelcome makes the HTTP requests with which the web client follows a welcome. It looks for a new version,
// and lists the regions. Whatever has ended the WebSocket has also ended the browser's other connections, so the
// requests need a new one.
func (b *Browsers) fetchAfterWelcome(ctx context.Context, c *parleyConn) error {
	transport := &http.Transport{TLSClientConfig: b.TLS.Clone(), ForceAttemptHTTP2: true}
	defer transport.CloseIdleConnections()

	for _, path := range []string{"/", "/v1/locate"} {
		if err := fetch(ctx, transport, c.baseURL+path); err != nil {
			return fmt.Errorf("GET %s: %w", c.baseURL+path, err)
		}
	}
	return nil
}

// fetch discards a response. Its status doesn't matter: a deployment may not serve the web client.
func fetch(ctx context.Context, transport http.RoundTripper, url string) error {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, response.Body)
	return errors.Join(err, response.Body.Close())
}
