package admin

import (
	"context"
	"time"
)

// UsersPath is the path of the command below.
const UsersPath = "/users"

// UserPage is a page of the people of all regions, sorted by user name.
type UserPage struct {
	Users []User `json:"users"`
	Page
}

// User describes a person.
type User struct {
	User          string    `json:"user"`
	Name          string    `json:"name,omitempty"` // the display name
	Home          string    `json:"home"`
	Administrator bool      `json:"administrator,omitempty"`
	Deactivated   bool      `json:"deactivated,omitempty"`
	Online        bool      `json:"online,omitempty"`
	LastSeen      time.Time `json:"last_seen,omitzero"`
	Bots          int       `json:"bots"`
	// StorageBytes is what counts toward their quota in their home region; nil if that is unknown.
	StorageBytes *int64 `json:"storage_bytes,omitempty"`
}

// Users returns a page of the users whose user name, display name or whole e-mail address matches the query.
func (c *Client) Users(ctx context.Context, req PageRequest) (UserPage, error) {
	return call[UserPage](ctx, c, UsersPath, req)
}
