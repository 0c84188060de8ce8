package adminserver

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/accounts"
)

var matchNamesRoute = route{admin.MatchNamesPath, fullAccess, operatorsOnly, jsonHandler((*Backend).matchNames)}

func (b *Backend) matchNames(ctx context.Context, req admin.MatchNamesRequest) (admin.MatchNamesResult, error) {
	const day = 24 * time.Hour
	result := admin.MatchNamesResult{Issuer: b.SignIn.IssuerURL()}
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
