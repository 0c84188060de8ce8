package request

import (
	"context"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
)

var keepAliveFrames = []declaration{
	declare(ping, inline, heartbeatPolicy.WithParticipants()),
	declare(renewToken, serial, controlPolicy.WithParticipants()),
}

// ping tells the client that its connection works. The frame also has the user's status, the client's distances to
// regions, and the waits of its messages.
func ping(_ context.Context, s *Session, f *wire.Ping) (wire.ServerFrame, error) {
	if f.HeartbeatMS > 0 {
		s.SetHeartbeatInterval(f.HeartbeatMS)
	}
	s.Status.SetAway(f.Away)
	s.Distances.Report(f.RTT)
	for _, w := range f.Waits {
		s.Latency.AddWait(s.Scope.Account(s.User), w.MS, w.Node)
	}
	return &wire.Pong{Re: f.ID, Now: time.Now().UnixMilli()}, nil
}

// HeartbeatInterval returns the longest time that the client wants between two heartbeat frames.
func (s *Session) HeartbeatInterval() time.Duration {
	return time.Duration(s.heartbeatMS.Load()) * time.Millisecond
}

// SetHeartbeatInterval sets HeartbeatInterval, in milliseconds.
func (s *Session) SetHeartbeatInterval(ms int64) { s.heartbeatMS.Store(ms) }

// renewToken replaces the session's token with a new one of the same user and role.
func renewToken(ctx context.Context, s *Session, f *wire.Hello) (wire.ServerFrame, error) {
	identity, scope, err := s.Verifier.Verify(ctx, f.Token)
	if err == nil && scope != nil && scope.IsUnchecked {
		err = auth.ErrInvalid // no region has checked this token of a bot
	}
	if err == nil && identity.User != s.User {
		return nil, coded.Errorf(coded.Forbidden, "token: belongs to another user: open a separate connection")
	}
	if err == nil && identity.Role != s.Role { // the session's rights and limits are fixed
		s.Queue.GoAway(&wire.Goaway{Reason: "the new token has another role"})
		return nil, nil
	}

	if err == nil {
		err = s.Token.Renew(ctx, identity)
	}
	switch {
	case tokens.IsRejection(err):
		return &wire.Error{Re: f.ID, Code: wire.CodeUnauthenticated, Message: err.Error()}, nil
	case err != nil:
		return nil, err
	}
	return &wire.OK{Re: f.ID, Now: time.Now().UnixMilli()}, nil
}
