package turn

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"golang.org/x/time/rate"
)

// asker reports whether the token behind a ticket was revoked. sealed is the ticket as the credentials have it.
type asker func(ctx context.Context, t ticket, sealed string) (bool, error)

// askerFor returns how a relay asks about tickets. It logs a failure once a minute at most.
func askerFor(c Config) asker {
	ask := askRegion
	if c.IsRevoked != nil {
		ask = func(ctx context.Context, t ticket, _ string) (bool, error) { return c.IsRevoked(ctx, t.user, t.issued) }
	}

	warnings := &rate.Sometimes{Interval: time.Minute}
	return func(ctx context.Context, t ticket, sealed string) (bool, error) {
		isRevoked, err := ask(ctx, t, sealed)
		if err != nil {
			warnings.Do(func() {
				c.Logger.Warn("the TURN relay cannot check for revoked users: accepting them", "err", err)
			})
		}
		return isRevoked, err
	}
}

// askRegion asks the region that has issued a ticket whether its token was revoked. That is how a relay without a
// commit log learns of revocations. The region answers with Service.IsRevoked.
func askRegion(ctx context.Context, t ticket, sealed string) (bool, error) {
	if t.url == "" {
		return false, errors.New("edge.advertise: missing on the region's nodes: want a URL that this relay can reach")
	}

	url := strings.TrimSuffix(t.url, "/") + "/v1/relay-tickets/" + sealed
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false, fmt.Errorf("ask %s: %w", t.url, errors.Unwrap(err)) // without the ticket
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return false, fmt.Errorf("%s returned %s", t.url, response.Status)
	}

	var answer struct{ Revoked bool }
	err = json.NewDecoder(io.LimitReader(response.Body, 1<<10)).Decode(&answer)
	return answer.Revoked, err
}
