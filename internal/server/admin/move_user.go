package admin

// MoveUserRequest names a user and their new home region.
type MoveUserRequest struct {
	User string `json:"user"`
	To   string `json:"to"`
}
