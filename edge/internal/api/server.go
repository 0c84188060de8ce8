package api

import (
	"context"
	"net/http"
	"time"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Server is the node whose sessions handle the frames.
type Server interface {
	// OpenFrames opens a connection on which frames are exchanged as on a WebSocket, beginning with a hello. It fails
	// while the node is draining.
	OpenFrames(client connection.Receiver) (Conn, error)
	// IsAllowedOrigin reports whether a web page of the request's origin may use the API.
	IsAllowedOrigin(r *http.Request) bool
	// Admit counts the connection from the request's address until release is called. It fails if the address has too
	// many connections. isDoubled doubles the limit.
	Admit(r *http.Request, isDoubled bool) (release func(), err error)
	// AdmitAnonymous charges a request that needs no token to its address, or returns an error if it has to wait. token
	// is the request's optional token, or "".
	AdmitAnonymous(ctx context.Context, r *http.Request, token string, cost int) *wire.Error
	// RefuseIfRolledBack returns an error if the region's state is out of date until an operator recovers it.
	RefuseIfRolledBack() *wire.Error
	// Authenticate checks that a token is valid and not revoked.
	Authenticate(ctx context.Context, token string) (Caller, *wire.Error)
	// AccountOf returns the user toward whose limits a valid token of a user counts.
	AccountOf(token, user string) string
	// ResolveUser returns the user that a typed username resolves to, or else the name itself. It also finds users whom
	// the directory hides, so neither its result nor its error is for clients.
	ResolveUser(ctx context.Context, name string) (string, error)
	// Recipient returns the other user of a sender's direct conversation, or "" for any other conversation.
	Recipient(ctx context.Context, conv event.Conv, sender string) (string, error)
	// IsDeactivated reports whether a user is known to be deactivated.
	IsDeactivated(ctx context.Context, user string) bool
	// FramePolicy returns the policy of a type of frame.
	FramePolicy(frame string) policy.Policy
	// Node returns the name of the node.
	Node() string
	// Heartbeat returns the interval between heartbeats to the clients of streams. StalledTimeout returns how long they
	// may read nothing.
	Heartbeat() time.Duration
	StalledTimeout() time.Duration
	// FrameBytes returns the maximum size of a frame from a client.
	FrameBytes() int
}

// Caller is the holder of a token.
type Caller struct {
	User string
	// Holder identifies the caller to other nodes: a person by the user name and role, and a bot by a hash of its
	// token.
	Holder string
	// IsUnchecked means that the token belongs to a bot that only its home region knows so far.
	IsUnchecked bool
	// IsService means that the token belongs to an app's backend, whose usernames are always exact.
	IsService bool
	// Admit returns an error if the caller may not send a request now. Otherwise it charges the caller's rate limits.
	Admit func(route string, p policy.Policy) *wire.Error
	// IsRevoked reports whether the token is known to have become invalid since, other than by expiring.
	IsRevoked func(ctx context.Context) bool
}

// Conn is the client's end of a connection. Its methods are safe for concurrent use.
type Conn interface {
	// Send passes a frame to the session. It blocks while the session reads nothing, and fails when the connection is
	// closed. The frame must not be changed afterwards.
	Send(ctx context.Context, frame []byte) error
	Close()
}
