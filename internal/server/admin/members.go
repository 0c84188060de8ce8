package admin

import "context"

// MembersPath is the path of the command below.
const MembersPath = "/rooms/members"

// MembersRequest selects a page of a room's members.
type MembersRequest struct {
	Room  string `json:"room"`
	After string `json:"after,omitempty"`
	Limit int    `json:"limit,omitempty"`
}

// Page returns the page that the request asks for.
func (req MembersRequest) Page() PageRequest { return PageRequest{After: req.After, Limit: req.Limit} }

// MemberPage is a page of a room's members, sorted by user name.
type MemberPage struct {
	Members []Member `json:"members"`
	Page
}

// Member is a member of a room.
type Member struct {
	User string `json:"user"`
	Home string `json:"home"`
	Role string `json:"role"`

	IsBot bool `json:"bot,omitempty"`
}

// Members returns a page of a room's members.
func (c *Client) Members(ctx context.Context, req MembersRequest) (MemberPage, error) {
	return call[MemberPage](ctx, c, MembersPath, req)
}
