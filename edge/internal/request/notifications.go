package request

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var notificationFrames = []declaration{
	declare(changeSettings, serial, changePolicy.Costing(5).WithParticipants()).
		withoutReplica().
		reads(func(g gathering, _ *wire.Notify) { g.Notifications(g.session.User) }).
		route("PATCH /v1/notifications"),
	declare(addPushSubscription, serial, changePolicy.Costing(5).WithParticipants()).
		route("POST /v1/notifications/subscriptions"),
	declare(removePushSubscription, serial, changePolicy.Costing(5).WithParticipants()).
		route("DELETE /v1/notifications/subscriptions"),
}

// addPushSubscription adds a browser that is notified while the user has no active client.
func addPushSubscription(ctx context.Context, s *Session, f *wire.Push) (wire.ServerFrame, error) {
	if s.Notifier.PushKey() == "" {
		return nil, coded.Errorf(wire.CodeUnsupported,
			"t: push notifications are not enabled: an operator can set notifications.push_key_file")
	}
	x := f.Subscription
	if err := s.Notifier.CheckEndpoint(x.Endpoint); err != nil {
		return nil, coded.Errorf(coded.BadRequest, "%v", err)
	}

	token, err := s.warrant()
	if err != nil {
		return nil, err
	}
	err = changeNotifications(ctx, s, &logpb.NotificationChange{Subscribe: &logpb.PushSubscription{
		Endpoint:   x.Endpoint,
		P256Dh:     x.P256DH,
		Auth:       x.Auth,
		Issued:     token.GetIssued(),
		TokenId:    token.GetTokenId(),
		SecretHash: accounts.HashSecret(f.Secret),
	}})
	return &wire.OK{Re: f.ID}, err
}

// removePushSubscription removes a browser. It succeeds if there is no such subscription.
func removePushSubscription(ctx context.Context, s *Session, f *wire.Unpush) (wire.ServerFrame, error) {
	return &wire.OK{Re: f.ID}, changeNotifications(ctx, s, &logpb.NotificationChange{Unsubscribe: f.Endpoint})
}

// changeSettings changes the settings that the frame names, and responds with all of the user's settings.
func changeSettings(ctx context.Context, s *Session, f *wire.Notify) (wire.ServerFrame, error) {
	change := &logpb.NotificationChange{
		Level:        f.Level,
		Favourite:    f.Favourite,
		MarkedUnread: f.MarkedUnread,
		Saved:        f.Saved,
		Code:         f.EmailCode,
	}

	if !f.Conv.IsZero() {
		if err := checkConvSettings(ctx, s, f); err != nil {
			return nil, err
		}
		change.Conv = f.Conv[:]
	}
	if !f.Ref.IsZero() {
		change.Message = &logpb.Pos{Origin: f.Ref.Origin, Seq: f.Ref.Seq}
	}
	if f.Quiet != nil {
		var err error
		if change.Quiet, err = quietHours(*f.Quiet); err != nil {
			return nil, err
		}
	}

	if f.Email != nil {
		if s.Role == auth.RoleParticipant && *f.Email != "" { // the address would get messages after the token expires
			return nil, coded.Errorf(coded.Forbidden, "email: a participant can't set an address: use the service key")
		}
		if s.Notifier == nil {
			return nil, coded.Errorf(wire.CodeUnsupported,
				"email: notifications are not enabled: an operator can set notifications")
		}

		token, err := s.Token.Latest()
		if err != nil {
			return nil, err
		}
		if err := s.Notifier.ChangeEmail(ctx, s.User, *f.Email, token.Issued); err != nil {
			return nil, err
		}
	}

	if f.Level != "" || !f.Conv.IsZero() || f.Quiet != nil || f.EmailCode != "" {
		if err := changeNotifications(ctx, s, change); err != nil {
			return nil, err
		}
	}

	all, err := s.Region.Accounts.Notifications(ctx, []string{s.User})
	if err != nil {
		return nil, err
	}
	return s.notificationSettings(f.ID, all[s.User]), nil
}

// checkConvSettings returns an error unless the user can change the settings of the frame's conversation. A saved
// message can also be removed by someone who has left.
func checkConvSettings(ctx context.Context, s *Session, f *wire.Notify) error {
	isUnsaving := f.Saved != nil && !*f.Saved
	if isUnsaving && f.Level == "" && f.Favourite == nil && f.MarkedUnread == nil {
		return nil
	}
	return s.checkMember(ctx, f.Conv)
}

// AnnounceNotifications sends changed settings to the user's clients on this node.
func (n *Node) AnnounceNotifications(x *logpb.NotificationSettings) {
	n.Hub.SendSettings(x.GetUser(), &sendqueue.Message{Frame: n.notificationSettings(0, x)})
}

func changeNotifications(ctx context.Context, s *Session, x *logpb.NotificationChange) error {
	x.User = s.User
	return s.Region.Accounts.ChangeNotifications(ctx, x)
}

func quietHours(q wire.QuietHours) (*logpb.QuietHours, error) {
	if q.Zone == "" {
		return &logpb.QuietHours{}, nil
	}
	if _, err := time.LoadLocation(q.Zone); err != nil || q.Zone == "Local" {
		return nil, coded.Errorf(coded.BadRequest,
			"quiet: zone: %.80q: want an IANA time zone, such as Europe/Berlin", q.Zone)
	}
	return &logpb.QuietHours{From: minuteOf(q.From), To: minuteOf(q.To), Zone: q.Zone}, nil
}

// minuteOf returns the minute of the day of a valid time.
func minuteOf(text string) uint32 {
	at, _ := time.Parse("15:04", text) // the frame was checked
	return uint32(at.Hour()*60 + at.Minute())
}

func timeOfDay(minute uint32) string { return fmt.Sprintf("%02d:%02d", minute/60, minute%60) }

func (n *Node) notificationSettings(re uint64, x *logpb.NotificationSettings) *wire.Notifications {
	f := &wire.Notifications{
		Re:           re,
		Level:        x.GetLevel(),
		Favourites:   splitConvs(x.GetFavourites()),
		MarkedUnread: splitConvs(x.GetMarkedUnread()),
		Changed:      x.GetTs(),
		Saved:        describeBookmarks(x.GetBookmarks().GetSaved()),
		UnreadFrom:   describeBookmarks(state.UnreadFrom(x)),
	}

	for _, group := range []struct {
		level string
		convs []byte
	}{{wire.LevelAll, x.GetAll()}, {wire.LevelMentions, x.GetMentions()}, {wire.LevelNone, x.GetNone()}} {
		for _, conv := range splitConvs(group.convs) {
			f.Convs = append(f.Convs, wire.ConvLevel{Conv: conv, Level: group.level})
		}
	}

	if q := x.GetQuiet(); q != nil {
		f.Quiet = &wire.QuietHours{From: timeOfDay(q.GetFrom()), To: timeOfDay(q.GetTo()), Zone: q.GetZone()}
	}
	if email := x.GetEmail(); n.Notifier.SendsMail() {
		f.Email = &email
		f.EmailConfirmed = state.ConfirmedEmail(x) != ""
	}
	return f
}

func describeBookmarks(bookmarks []*logpb.Bookmark) (described []wire.Bookmark) {
	for _, b := range bookmarks {
		if conv, err := event.ConvFromBytes(b.GetConv()); err == nil {
			ref := event.ID{Origin: b.GetMessage().GetOrigin(), Seq: b.GetMessage().GetSeq()}
			described = append(described, wire.Bookmark{Conv: conv, Ref: ref})
		}
	}
	return described
}

// splitConvs splits concatenated conversation IDs.
func splitConvs(ids []byte) []event.Conv {
	var convs []event.Conv
	for id := range slices.Chunk(ids, len(event.Conv{})) {
		if conv, err := event.ConvFromBytes(id); err == nil {
			convs = append(convs, conv)
		}
	}
	return convs
}
