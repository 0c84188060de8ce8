package admin

import (
	"context"
	"time"
)

// MatchNamesPath is the path of the command below.
const MatchNamesPath = "/match-names"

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
	return call[MatchNamesResult](ctx, c, MatchNamesPath, MatchNamesRequest{Days: days})
}
