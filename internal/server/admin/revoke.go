package admin

import (
	"context"
	"time"
)

// RevokePath is the path of the command below.
const RevokePath = "/revoke"

// RevokeRequest names a single token by its ID, or else a user for all of their tokens.
type RevokeRequest struct {
	User    string `json:"user,omitempty"`
	TokenID string `json:"token_id,omitempty"`
}

// RevokeResult describes a revocation.
type RevokeResult struct {
	Upto    *time.Time      `json:"upto,omitempty"` // tokens issued to the user after this time are valid
	Pending []PendingRegion `json:"pending,omitempty"`
	Unknown bool            `json:"unknown,omitempty"` // no region knows the user, who may still sign up
	Remains *Remains        `json:"remains,omitempty"` // absent for a token, a bot, or if it couldn't be read
}

// PendingRegion is a region in which a change has not taken effect yet.
type PendingRegion struct {
	Region string `json:"region"`
	Why    string `json:"why"`
}

// Revoke invalidates tokens in all regions, and closes the sessions that use them.
func (c *Client) Revoke(ctx context.Context, req RevokeRequest) (RevokeResult, error) {
	return call[RevokeResult](ctx, c, RevokePath, req)
}
