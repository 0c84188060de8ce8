package admin

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/region/accounts"
)

var matchNamesRoute = route{"/match-names", fullAccess, operatorsOnly, jsonHandler((*Backend).matchNames)}

// MatchNamesRequest says for how long single sign-on opens an unbound account by its name. 0 days end that.
type MatchNamesRequest struct {
	Days int `json:"days"`
}

// MatchNamesResult describes the period.
type MatchNamesResult struct {
	Issuer string    `json:"issuer"`
	Until  time.Time `json:"until"`
}

// MatchNames lets the people at the OpenID provider claim the unbound accounts with their names, in all regions.
func (c *Client) MatchNames(ctx context.Context, days int) (MatchNamesResult, error) {
	return call[MatchNamesResult](ctx, c, matchNamesRoute, MatchNamesRequest{Days: days})
}

func (b *Backend) matchNames(ctx context.Context, req MatchNamesRequest) (MatchNamesResult, error) {
	const day = 24 * time.Hour
	result := MatchNamesResult{Issuer: b.SignIn.IssuerURL()}
	switch maxDays := int(accounts.MaxNameMatching / day); {
	case req.Days < 0 || req.Days > maxDays:
		return result, fmt.Errorf("days: %d: want 0 to %d", req.Days, maxDays)
	case result.Issuer == "":
		return result, errNoIssuer
	}
	if err := b.checkClock(); err != nil {
		return result, err
	}

	if req.Days > 0 { // otherwise the zero time, which has passed on every clock
		result.Until = time.Now().Add(time.Duration(req.Days) * day).UTC().Truncate(time.Minute)
	}
	return result, b.Region.Bindings.MatchNames(ctx, result.Issuer, result.Until)
}

// matchesNamesUntil returns Status.MatchesNamesUntil.
func (b *Backend) matchesNamesUntil(ctx context.Context) (until time.Time) {
	if issuer := b.SignIn.IssuerURL(); issuer != "" {
		until, _ = b.Region.Bindings.MatchesNamesUntil(ctx, issuer) // the shards' status shows why it fails
	}
	return until.UTC()
}
