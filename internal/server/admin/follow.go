package admin

import (
	"cmp"
	"context"
	"slices"

	"github.com/parley-chat/parley/internal/server/follow"
)

// The paths of the commands below.
const (
	RoamersPath = "/users/roaming"
	FollowPath  = "/users/follow"
	VisitsPath  = "/users/visits"
	ExemptPath  = "/users/exempt"
)

// Roamers are some of a region's users, sorted by name.
type Roamers struct {
	Users  []follow.Roamer `json:"users"`
	Paused string          `json:"paused,omitempty"` // why visits don't count now, and nobody moves
}

// RoamersRequest names a page of a shard's users.
type RoamersRequest struct {
	Shard int    `json:"shard,omitempty"`
	After string `json:"after,omitempty"`
}

// RoamersPage is a part of Roamers. It may be empty although there are more.
type RoamersPage struct {
	Roamers
	Next *RoamersRequest `json:"next,omitempty"`
}

// Roamers returns the users of the node's region who would move, and those whom only Roamer.Stays keeps there.
func (c *Client) Roamers(ctx context.Context) (all Roamers, err error) {
	for req := (&RoamersRequest{}); req != nil; {
		page, err := call[RoamersPage](ctx, c, RoamersPath, req)
		if err != nil {
			return all, err
		}
		all.Users, all.Paused, req = append(all.Users, page.Users...), cmp.Or(all.Paused, page.Paused), page.Next
	}
	slices.SortFunc(all.Users, func(a, b follow.Roamer) int { return cmp.Compare(a.User, b.User) })
	return all, nil
}

// Follow moves a user in a result of Roamers, with their bots. It fails if they wouldn't move anymore.
func (c *Client) Follow(ctx context.Context, r follow.Roamer) error {
	_, err := callWithoutTimeout[struct{}](ctx, c, FollowPath, MoveUserRequest{User: r.User, To: r.To})
	return err
}

// Visits returns the verdict on any user, with their visits. The node can be in any region.
func (c *Client) Visits(ctx context.Context, user string) (follow.Visits, error) {
	return call[follow.Visits](ctx, c, VisitsPath, UserRequest{User: user})
}

// ExemptRequest says whether a user's home stays where it is.
type ExemptRequest struct {
	User     string `json:"user"`
	IsExempt bool   `json:"exempt"`
}

// Exempt sets whether a user's home stays where it is instead of following them. The node can be in any region.
func (c *Client) Exempt(ctx context.Context, user string, isExempt bool) error {
	_, err := call[struct{}](ctx, c, ExemptPath, ExemptRequest{User: user, IsExempt: isExempt})
	return err
}
