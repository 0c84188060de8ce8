package admin

import "context"

// The paths of the commands below.
const (
	ResolvePath       = "/reports/resolve"
	DeleteMessagePath = "/messages/delete"
)

// ResolveRequest is the request of Client.Resolve.
type ResolveRequest struct {
	Report  string `json:"report"`
	Outcome string `json:"outcome"`
}

// MessageRequest is the request of Client.DeleteMessage.
type MessageRequest struct {
	Room    string `json:"room"` // the ID of any conversation
	Message string `json:"message"`
}

// Resolve closes a report, and all others of the same message. The outcome "deleted" also deletes the message.
func (c *Client) Resolve(ctx context.Context, report, outcome string) error {
	_, err := call[struct{}](ctx, c, ResolvePath, ResolveRequest{report, outcome})
	return err
}

// DeleteMessage deletes a message of any conversation, and closes its reports.
func (c *Client) DeleteMessage(ctx context.Context, room, message string) error {
	_, err := call[struct{}](ctx, c, DeleteMessagePath, MessageRequest{room, message})
	return err
}
