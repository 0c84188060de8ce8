package state

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The names of the fields of notification settings: see replica_record_fields.go. Names that end with a space are
// followed by the ID of a conversation, or by an endpoint.
const (
	fieldLevel        = "level"
	fieldQuiet        = "quiet"
	fieldEmail        = "email"
	fieldEmailKey     = "unsubscribe_key"
	fieldSubscription = "subscription "
	fieldConvLevel    = "level "
	fieldFavourite    = "favourite "
	fieldMarkedUnread = "marked_unread "
)

type settingsFields = fieldSet[logpb.NotificationSettings]

// notificationFields splits settings into their fields. Later changes to x do not affect the result.
func notificationFields(x *logpb.NotificationSettings) *settingsFields {
	type settings = logpb.NotificationSettings
	s := newFieldSet[settings](x.GetTs(), x.GetStamps())

	level := x.GetLevel()
	quiet := x.GetQuiet()
	key := x.GetUnsubscribeKey()
	s.add(fieldLevel, level, func(to *settings) { to.Level = level })
	s.add(fieldQuiet, messageValue(quiet), func(to *settings) { to.Quiet = quiet })
	s.add(fieldEmailKey, key, func(to *settings) { to.UnsubscribeKey = key })

	if x.GetEmail() != "" {
		email := &settings{
			Email:           x.GetEmail(),
			EmailCode:       x.GetEmailCode(),
			EmailIssued:     emailIssued(x),
			EmailGeneration: x.GetEmailGeneration(),
		}
		s.add(fieldEmail, messageValue(email), func(to *settings) {
			to.Email = email.GetEmail()
			to.EmailCode = email.GetEmailCode()
			to.EmailIssued = email.GetEmailIssued()
			to.EmailGeneration = email.GetEmailGeneration()
		})
	}

	for _, subscription := range x.GetSubscriptions() {
		s.add(fieldSubscription+subscription.GetEndpoint(), messageValue(subscription), func(to *settings) {
			to.Subscriptions = append(to.Subscriptions, subscription)
		})
	}

	for _, list := range []struct {
		name, value string
		in          func(*settings) *[]byte
	}{
		{fieldConvLevel, NotifyAll, func(x *settings) *[]byte { return &x.All }},
		{fieldConvLevel, NotifyMentions, func(x *settings) *[]byte { return &x.Mentions }},
		{fieldConvLevel, NotifyNone, func(x *settings) *[]byte { return &x.None }},
		{fieldFavourite, flagValue(true), func(x *settings) *[]byte { return &x.Favourites }},
		{fieldMarkedUnread, flagValue(true), func(x *settings) *[]byte { return &x.MarkedUnread }},
	} {
		const size = len(event.Conv{})
		for convs := string(*list.in(x)); len(convs) >= size; convs = convs[size:] {
			conv := convs[:size]
			s.add(list.name+conv, list.value, func(to *settings) { *list.in(to) = append(*list.in(to), conv...) })
		}
	}

	return s
}

// notificationsOf is the inverse of notificationFields.
func notificationsOf(user string, s *settingsFields) *logpb.NotificationSettings {
	x := &logpb.NotificationSettings{User: user, Ts: s.latest}
	x.Stamps = s.writeTo(x)
	return x
}

// stampNotifications returns the changed settings with a stamp for each field. former holds the fields as they were
// before change x.
func stampNotifications(
	former *settingsFields, changed *logpb.NotificationSettings, x *logpb.NotificationChange,
) *logpb.NotificationSettings {
	conv := string(x.GetConv())
	levelName := fieldLevel
	if conv != "" {
		levelName = fieldConvLevel + conv
	}

	var named []string
	for _, field := range []struct {
		name    string
		isNamed bool
	}{
		{levelName, x.GetLevel() != ""},
		{fieldQuiet, x.GetQuiet() != nil},
		{fieldEmail, x.Email != nil},
		{fieldSubscription + x.GetSubscribe().GetEndpoint(), x.GetSubscribe() != nil},
		{fieldSubscription + x.GetUnsubscribe(), x.GetUnsubscribe() != ""},
		{fieldFavourite + conv, x.Favourite != nil},
		{fieldMarkedUnread + conv, x.MarkedUnread != nil},
	} {
		if field.isNamed {
			named = append(named, field.name)
		}
	}

	if x.GetErase() {
		former.erase(changed.GetTs())
	}
	values := notificationFields(changed)
	former.amend(values, fieldEmail) // entering a code must not bring back an address that was removed elsewhere
	former.update(values, changed.GetTs(), named...)
	return notificationsOf(changed.GetUser(), former)
}

// mergeNotifications merges settings into the stored ones. from is the region that has sent them, or this region for a
// local change.
func (t *txn) mergeNotifications(x *logpb.NotificationSettings, from string) error {
	old := &logpb.NotificationSettings{}
	isKnown, err := t.get(notificationsKey(x.GetUser()), old)
	if err != nil {
		return err
	}
	if t.version < versionGenerations { // released binaries drop the field
		x = proto.CloneOf(x)
		x.EmailGeneration = nil
		old.EmailGeneration = nil
	}

	s := notificationFields(x)
	hasChanged := true
	if isKnown {
		received := s
		s = notificationFields(old)
		hasChanged = s.merge(received)
	}

	merged := notificationsOf(x.GetUser(), s)
	bookmarks, hasNewBookmarks := t.mergeBookmarks(old.GetBookmarks(), bookmarksIn(x))
	merged.Bookmarks = bookmarks
	if t.version >= versionEmptySettings && looksErased(merged) { // two copies with equal stamps canceled out
		merged.Bookmarks = &logpb.Bookmarks{}
	}

	if hasLostDelivery(old, merged) || hasLostDelivery(x, merged) {
		t.recordDeletion()
	}
	if !hasChanged && !hasNewBookmarks {
		return nil
	}

	if err := t.applyRevocations(merged); err != nil {
		return err
	}
	return t.storeAndSendNotifications(merged, old.GetSubscriptions(), from)
}

// hasLostDelivery reports whether x contains an email address or a push subscription that is missing from later.
func hasLostDelivery(x, later *logpb.NotificationSettings) bool {
	isLost := func(s *logpb.PushSubscription) bool {
		return !slices.ContainsFunc(later.GetSubscriptions(), func(kept *logpb.PushSubscription) bool {
			return kept.GetEndpoint() == s.GetEndpoint()
		})
	}
	return (x.GetEmail() != "" && x.GetEmail() != later.GetEmail()) || slices.ContainsFunc(x.GetSubscriptions(), isLost)
}

// storeAndSendNotifications is storeNotifications with a row: for clients, for the database, and for the other region
// that may serve the user, unless the change is from there.
func (t *txn) storeAndSendNotifications(
	x *logpb.NotificationSettings, former []*logpb.PushSubscription, from string,
) error {
	if err := t.storeNotifications(x, former); err != nil {
		return err
	}

	home, err := t.UserHome(x.GetUser())
	if err != nil {
		return err
	}
	for _, region := range []string{home.GetHome(), home.GetNextHome()} {
		if region != "" && region != t.s.region && region != from {
			return t.addRow(&RecordChanged{x}, region)
		}
	}
	return t.addRow(&RecordChanged{x})
}

// storeWithoutRevoked stores settings from which ended deliveries were removed. The removed fields keep their
// stamps: that is enough to replace all copies of those fields, and preserves anything that the user has since set up
// with another token.
func (t *txn) storeWithoutRevoked(x *logpb.NotificationSettings, former []*logpb.PushSubscription) error {
	if t.version < versionFields {
		x.Ts++ // so that no earlier copy replaces these settings
		return t.storeNotifications(x, former)
	}

	s := notificationFields(x)
	s.latest++ // likewise, in regions of an earlier version
	stored := notificationsOf(x.GetUser(), s)
	stored.Bookmarks, _ = t.mergeBookmarks(x.GetBookmarks(), nil)
	return t.storeAndSendNotifications(stored, former, t.s.region)
}
