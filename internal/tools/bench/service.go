package bench

import "context"

// Service is a chat service under load.
type Service interface {
	// Connect signs a user in at one of the service's endpoints: the number modulo their count. It calls receive with
	// the text of each message, from one goroutine and in the order of arrival. The text is valid during the call. It
	// calls failed at most once, when the connection has failed or the service has refused a message, and never after
	// Close.
	Connect(ctx context.Context, endpoint int, user string, receive func(text []byte), failed func(error)) (Conn, error)
	// CreateRoom creates a room of connected users, owned by the first one. It returns the name of the room when all of
	// them receive its messages.
	CreateRoom(ctx context.Context, members []Conn) (string, error)
}

// Conn is the connection of one user. Send is called by one goroutine at a time.
type Conn interface {
	// Send sends a text without waiting for the answer.
	Send(room string, text []byte) error
	Close() error
}
