package request

import (
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// request is a frame or an HTTP request of an authenticated client.
type request struct {
	policy.Policy
	name string     // the type of the frame, or the pattern of the route
	conv event.Conv // the conversation that it names, or zero
	room event.Conv // the conversation toward whose load it counts, or zero
}

// denial says why a request is not admitted. The zero value admits it.
type denial struct {
	reason     string // refusedForAccess, refusedForRate or RefusedForLoad
	message    string
	wait       time.Duration // until the client may try again
	isReserved bool          // the request will be admitted then
}

// The reasons for which a valid request is not processed. The last two are labels of metrics.
const (
	refusedForAccess = "access"
	refusedForRate   = "rate"
	RefusedForLoad   = "load"
)

// admit decides whether a request is processed, and charges its cost if so. Every frame and every HTTP request with a
// token goes through admit. role and scope are the token's.
func (n *Node) admit(q request, role auth.Role, scope *policy.Scope, limit *limits.User, now time.Time) denial {
	isParticipant := role == auth.RoleParticipant
	switch {
	case isParticipant && !q.AllowsParticipants:
		return denial{reason: refusedForAccess, message: "token: participants can't use " + q.name}
	case isParticipant && q.Access == policy.Writers && q.conv.IsEncrypted():
		return denial{reason: refusedForAccess, message: "token: participants can't write in encrypted conversations"}
	case !scope.Permits(q.Access):
		return denial{reason: refusedForAccess, message: "token: not permitted to use " + q.name}
	case !q.conv.IsZero() && !scope.HasConv(q.conv):
		return denial{reason: refusedForAccess, message: "token: not permitted to access this conversation"}
	case n.Overload.Refuses(q.Priority, q.room):
		return overloaded(limits.OverloadRetry())
	}

	wait, isReserved := limit.Take(q.Bucket, q.Cost, now)
	if wait == 0 {
		return denial{}
	}

	message := "rate limit exceeded for " + q.name
	if q.Bucket == policy.Sends {
		message = "rate limit exceeded for messages"
	}
	return denial{reason: refusedForRate, message: message, wait: wait, isReserved: isReserved}
}

// overloaded returns the denial of a request for which the node has no time.
func overloaded(wait time.Duration) denial {
	return denial{reason: RefusedForLoad, message: "the node is overloaded: try again later", wait: wait}
}

// reject counts a refused request, and returns its error.
func (n *Node) reject(id uint64, q request, r denial) *wire.Error {
	e := &wire.Error{Re: id, Conv: q.conv, Code: wire.CodeForbidden, Message: r.message}
	if r.reason != refusedForAccess {
		n.Refused.WithLabelValues(q.name, r.reason).Inc()
		e.Code = wire.CodeRateLimited
		e.RetryMS = r.wait.Milliseconds() + 1
	}
	return e
}

// AdmitRoute returns an error if an HTTP request that does not become a frame must not be served now. Otherwise it
// charges the request to the caller's rate limit.
func (n *Node) AdmitRoute(
	pattern string, p policy.Policy, role auth.Role, scope *policy.Scope, limit *limits.User,
) *wire.Error {
	q := request{Policy: p, name: pattern}
	if r := n.admit(q, role, scope, limit, time.Now()); r.reason != "" {
		return n.reject(0, q, r)
	}
	return nil
}
