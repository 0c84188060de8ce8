package admin

import (
	"context"
	"time"
)

// The paths of the commands below.
const (
	BotsPath         = "/bots"
	SearchBotsPath   = "/bots/search"
	ReplacedBotsPath = "/bots/replaced"
)

// BotList has the bots of a user.
type BotList struct {
	Bots    []Bot `json:"bots"`
	Unknown bool  `json:"unknown,omitempty"` // no region knows the user
}

// Bot is a bot whose token is valid, or one that ReplacedBots lists.
type Bot struct {
	User    string    `json:"user"`
	Creator string    `json:"creator"`
	Access  string    `json:"access,omitempty"` // "read" or "write"; empty for both
	Convs   []string  `json:"convs,omitempty"`  // the rooms to which the token is limited
	Created time.Time `json:"created"`
}

// Bots lists a user's bots and webhooks.
func (c *Client) Bots(ctx context.Context, user string) (BotList, error) {
	return call[BotList](ctx, c, BotsPath, UserRequest{user})
}

// BotPage is a page of the bots of all users, sorted by name.
type BotPage struct {
	Bots []Bot `json:"bots"`
	Page
}

// SearchBots returns a page of the bots whose name, which includes their creator's, matches the query.
func (c *Client) SearchBots(ctx context.Context, req PageRequest) (BotPage, error) {
	return call[BotPage](ctx, c, SearchBotsPath, req)
}

// ReplacedBots returns a page of the bots that have ended because a person has the same name.
func (c *Client) ReplacedBots(ctx context.Context, req PageRequest) (BotPage, error) {
	return call[BotPage](ctx, c, ReplacedBotsPath, req)
}
