package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Notifications returns the notification settings of users of this shard, in any order. It omits users without
// settings.
func (s Shard) Notifications(ctx context.Context, users []string) ([]*logpb.NotificationSettings, error) {
	found, err := notificationsQuery.ask(ctx, s, &querypb.NotificationsQuery{Users: users})
	return found.settings, err
}

// NoticesOf returns the notices of a user in this shard.
func (s Shard) NoticesOf(ctx context.Context, user string) ([]*logpb.Notice, error) {
	found, err := notificationsQuery.ask(ctx, s, &querypb.NotificationsQuery{NoticesOf: user})
	return found.notices, err
}

// notifications has the result of either Notifications or NoticesOf.
type notifications struct {
	settings []*logpb.NotificationSettings
	notices  []*logpb.Notice
}

var notificationsQuery = register(query[*querypb.NotificationsQuery, notifications]{
	encodeRequest: func(q *querypb.NotificationsQuery) *request {
		return &request{Of: &querypb.AskRequest_Notifications{Notifications: q}}
	},
	decodeRequest: field((*request).GetNotifications),
	read: func(l leader, q *querypb.NotificationsQuery) (found notifications, err error) {
		if user := q.GetNoticesOf(); user != "" {
			found.notices, err = l.NoticesOf(user)
		} else {
			found.settings, err = l.Notifications(q.GetUsers())
		}
		return found, err
	},
	encodeReply: func(n notifications) *reply { return &reply{Notifications: n.settings, Notices: n.notices} },
	decodeReply: func(a *reply) (notifications, error) {
		return notifications{a.GetNotifications(), a.GetNotices()}, nil
	},
})
