package adminserver

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/retention"
)

// limits say what administrators may do with a route. Operators have none. A request may name a user or a room only if
// the route has a limit for that field, so a forgotten limit closes the route instead of opening it.
//
// No route may let an administrator read a private conversation beyond a reported message, sign in as somebody else, or
// change the deployment. The one exception is resetLink.
type limits uint

const (
	operatorsOnly limits = 0

	// noTarget is for a request that names neither a user nor a room.
	noTarget limits = 1 << iota
	// anyUser lets a request name any user.
	anyUser
	// notSelf keeps administrators from locking themselves out. It doesn't apply to a read-only request.
	notSelf
	// notAdministrator keeps administrators out of each other's accounts.
	notAdministrator
	// roomsOnly gives a direct conversation the response of a missing room: that two people have one is private too.
	roomsOnly
	// roomsOrReported is roomsOnly, except for a request that names a message whose report the administrator can see.
	roomsOrReported

	userLimits = anyUser | notSelf | notAdministrator
	roomLimits = roomsOnly | roomsOrReported
)

func (l limits) has(oneOf limits) bool { return l&oneOf != 0 }

// target is what a request acts on. All routes use these names for the fields.
type target struct {
	User    string `json:"user"`
	Room    string `json:"room"`
	Message string `json:"message"`
}

// targetOf decodes a request as its handler will, but ignores the other fields.
func targetOf(body []byte) (t target) {
	_ = json.NewDecoder(bytes.NewReader(body)).Decode(&t) // the handler rejects an invalid request
	return t
}

// checkLimits returns an error if the caller is an administrator, and the request exceeds the route's limits.
func (b *Backend) checkLimits(ctx context.Context, rt route, body []byte) error {
	c, t := callerOf(ctx), targetOf(body)
	switch {
	case !c.isAdministrator:
		return nil
	case rt.limits == operatorsOnly:
		return coded.Errorf(coded.Forbidden, "Only operators can do this, with parley admin.")
	case t.User != "" && !rt.limits.has(userLimits):
		return errors.New(`unknown field "user"`)
	case t.Room != "" && !rt.limits.has(roomLimits):
		return errors.New(`unknown field "room"`)
	case rt.limits.has(notSelf) && t.User == c.name && !rt.guard(body):
		return coded.Errorf(coded.Forbidden, "You can't do this to your own account. Ask another administrator.")
	}

	ctx, cancel := context.WithTimeout(ctx, admin.RequestTimeout)
	defer cancel()

	if rt.limits.has(notAdministrator) && hosting.CheckUser(t.User) == nil {
		if err := b.checkNotAdministrator(ctx, t.User); err != nil {
			return err
		}
	}

	conv, err := event.ParseConv(t.Room)
	if err != nil {
		return nil // it is missing, invalid, or the name of a public room
	}
	if rt.limits.has(roomsOrReported) {
		if isReported, err := b.isReported(ctx, conv, t.Message); isReported || err != nil {
			return err
		}
	}

	return b.checkIsRoom(ctx, conv)
}

// checkNotAdministrator asks both this region and the user's home, because either may not know of a promotion yet.
func (b *Backend) checkNotAdministrator(ctx context.Context, user string) error {
	if creator, err := b.Region.UserShard(user).CreatorOf(ctx, user); err != nil || creator != "" {
		return err // a bot has no role, so it can be revoked while its home is unreachable
	}

	isAdministrator, err := b.Region.Logins.IsAdministrator(ctx, user)
	if err == nil && !isAdministrator {
		var l *accounts.Login
		l, err = b.Region.Logins.Latest(ctx, user)
		isAdministrator = err == nil && l.IsAdministrator
	}
	switch {
	case isAdministrator:
		return coded.Errorf(coded.Forbidden, "Only an operator can do this to an administrator's account.")
	case errors.Is(err, accounts.ErrNoAccount):
		return nil
	}
	return err
}

// checkIsRoom returns an error unless a conversation is known to be a room. It looks only for rooms, so neither the
// error nor the requests that it sends depend on whether there is a direct conversation with that ID.
func (b *Backend) checkIsRoom(ctx context.Context, conv event.Conv) error {
	if v, err := b.Conversation(ctx, conv); err != nil || (v != nil && v.Kind == event.ConvRoom) {
		return err
	}
	// Only a room has its own retention period, which can be changed while its regions are unreachable.
	periods, err := retention.Read(ctx, b.Region.Shards(), &logpb.RetentionQuery{Conv: conv[:], Limit: 1})
	if err == nil && len(periods.GetRooms()) > 0 {
		return nil
	}
	_, err = b.bans(ctx, admin.MembersRequest{Room: conv.String(), Limit: 1})
	return err
}

// isReported reports whether a message has a report, open or closed, that the caller can see.
func (b *Backend) isReported(ctx context.Context, conv event.Conv, message string) (bool, error) {
	for _, kind := range []logpb.ListQuery_Kind{logpb.ListQuery_OPEN_REPORTS, logpb.ListQuery_CLOSED_REPORTS} {
		q := reportsQuery(ctx, kind)
		q.Limit = admin.MaxPageSize
		for hasMore := true; hasMore; {
			found, err := b.Region.ShardOf(conv).List(ctx, q)
			if err != nil {
				return false, err
			}

			for _, item := range found {
				if x := item.GetReport(); bytes.Equal(x.GetConv(), conv[:]) && x.GetMessage() == message {
					return true, nil
				}
				q.After = item.GetKey()
			}
			hasMore = len(found) == admin.MaxPageSize
		}
	}

	return false, nil
}
