package state

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The notification settings are in the shard of their user, in the user's home region. The region to which the user
// moves, or which is their standby, has a copy. The copies are merged field by field: see notify_settings_fields.go.

const (
	// MaxSubscriptions is how many browsers of a user are notified. An additional subscription replaces the oldest.
	MaxSubscriptions = 20
	// maxConvsWithSetting is how many conversations of a user can have their own level, be favourites, or be marked as
	// unread.
	maxConvsWithSetting = 1000
	// maxSubscription bounds the endpoint of a subscription and its keys, and maxNotificationText the other texts.
	maxSubscription, maxNotificationText = 4096, 256
	minutesOfDay                         = 24 * 60
)

// The levels of notifications.
const (
	NotifyAll      = "all"
	NotifyMentions = "mentions"
	NotifyNone     = "none"
	// NotifyDefault removes the level from the settings.
	NotifyDefault = "default"
)

func notificationsKey(user string) []byte { return append([]byte{tableNotifications}, user...) }

// Notifications returns the given users' notification settings, in any order. It skips users who have none.
func (r Reader) Notifications(users []string) ([]*logpb.NotificationSettings, error) {
	var found []*logpb.NotificationSettings
	err := r.getForUsers([]byte{tableNotifications}, users, func(_ string, value []byte) error {
		x := &logpb.NotificationSettings{}
		found = append(found, x)
		return x.UnmarshalVT(value)
	})
	return found, err
}

// NotificationLevel returns the level of a conversation.
func NotificationLevel(x *logpb.NotificationSettings, conv event.Conv, kind string) string {
	for _, list := range []struct {
		level string
		convs []byte
	}{{NotifyAll, x.GetAll()}, {NotifyMentions, x.GetMentions()}, {NotifyNone, x.GetNone()}} {
		if indexOfConv(list.convs, conv[:]) >= 0 {
			return list.level
		}
	}

	if x.GetLevel() == "" && kind == event.ConvDM {
		return NotifyAll
	}
	return cmp.Or(x.GetLevel(), NotifyMentions)
}

// indexOfConv returns the byte offset of a conversation in a list of IDs, or -1.
func indexOfConv(convs, conv []byte) int {
	for i := 0; i+len(conv) <= len(convs); i += len(conv) {
		if bytes.Equal(convs[i:i+len(conv)], conv) {
			return i
		}
	}
	return -1
}

func checkNotificationChange(x *logpb.NotificationChange) error {
	s := x.GetSubscribe()
	q := x.GetQuiet()
	if err := event.CheckUser(x.GetUser()); err != nil {
		return err
	}

	switch {
	case s != nil &&
		(s.GetEndpoint() == "" || len(s.GetEndpoint())+len(s.GetP256Dh())+len(s.GetAuth()) > maxSubscription):
		return fmt.Errorf("subscription of %d bytes: want an endpoint and keys up to %d",
			len(s.GetEndpoint())+len(s.GetP256Dh())+len(s.GetAuth()), maxSubscription)
	case !slices.Contains([]string{"", NotifyAll, NotifyMentions, NotifyNone, NotifyDefault}, x.GetLevel()):
		return fmt.Errorf("level %.80q: want all, mentions, none or default", x.GetLevel())
	case q.GetFrom() >= minutesOfDay || q.GetTo() >= minutesOfDay || len(q.GetZone()) > maxNotificationText:
		return errors.New("quiet: want times of the day, and a time zone")
	case len(x.GetEmail()) > maxNotificationText:
		return fmt.Errorf("email of %d bytes: want up to %d", len(x.GetEmail()), maxNotificationText)
	}

	if len(x.GetConv()) > 0 {
		_, err := event.ConvFromBytes(x.GetConv())
		return err
	}
	return nil
}

// changeNotifications changes a user's settings.
func (t *txn) changeNotifications(x *logpb.NotificationChange) (Result, error) {
	if err := checkNotificationChange(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	settings := &logpb.NotificationSettings{}
	if _, err := t.get(notificationsKey(x.GetUser()), settings); err != nil {
		return Result{}, err
	}

	before := settings.GetTs()
	issued := emailIssued(settings)
	former := notificationFields(settings)
	if x.GetErase() {
		settings = &logpb.NotificationSettings{}
	}
	settings.User = x.GetUser()
	settings.Ts = max(t.now, before+1)

	if endpoint := cmp.Or(x.GetUnsubscribe(), x.GetSubscribe().GetEndpoint()); endpoint != "" {
		settings.Subscriptions = slices.DeleteFunc(settings.GetSubscriptions(), func(s *logpb.PushSubscription) bool {
			return s.GetEndpoint() == endpoint
		})
	}
	if x.GetSubscribe() != nil {
		settings.Subscriptions = append(settings.GetSubscriptions(), x.GetSubscribe())
		settings.Subscriptions = settings.GetSubscriptions()[max(0, len(settings.GetSubscriptions())-MaxSubscriptions):]
	}

	if len(x.GetConv()) > 0 {
		if refusal := t.changeConvSettings(settings, x); refusal != nil {
			return Result{Refusal: refusal}, nil
		}
	}
	switch {
	case len(x.GetConv()) > 0:
	case x.GetLevel() == NotifyDefault:
		settings.Level = ""
	case x.GetLevel() != "":
		settings.Level = x.GetLevel()
	}

	if x.GetQuiet() != nil {
		settings.Quiet = x.GetQuiet()
		if x.GetQuiet().GetZone() == "" {
			settings.Quiet = nil
		}
	}

	if x.Email != nil && (x.GetEmail() != settings.GetEmail() || settings.GetEmailCode() != nil) {
		settings.Email = x.GetEmail()
		settings.EmailCode = x.GetNewCode()
		issued = cmp.Or(x.GetIssued(), t.now/1000)
		if x.GetEmail() != "" { // an unsubscribe link sent to the old address must not affect the new address
			settings.UnsubscribeKey = ""
		}
		if t.version >= versionGenerations {
			var err error
			if settings.EmailGeneration, err = t.generation(x.GetUser()); err != nil {
				return Result{}, err
			}
		}
	}
	if t.version >= versionFields && settings.GetEmail() != "" {
		settings.UnsubscribeKey = cmp.Or(settings.GetUnsubscribeKey(), x.GetUnsubscribeKey())
	}
	if t.version >= versionGrants && settings.GetEmail() != "" {
		settings.EmailIssued = issued
	}

	bookmarks, refusal := t.changeBookmarks(settings, x)
	if refusal != nil {
		return Result{Refusal: refusal}, nil
	}

	result := Result{}
	if x.GetCode() != "" {
		result = confirmEmail(settings, x.GetCode(), t.now)
	}

	if t.version >= versionFields {
		stamped := stampNotifications(former, settings, x)
		stamped.Bookmarks = bookmarks
		return result, t.mergeNotifications(stamped, t.s.region)
	}

	if err := t.putNotifications(settings); err != nil {
		return Result{}, err
	}

	home, err := t.UserHome(x.GetUser())
	if err != nil {
		return Result{}, err
	}
	var destinations []string
	for _, region := range []string{home.GetHome(), home.GetNextHome()} {
		if region != "" && region != t.s.region {
			destinations = []string{region}
			break
		}
	}

	if len(destinations) == 0 && (x.GetSubscribe() != nil || x.GetUnsubscribe() != "") {
		return result, nil // clients do not see subscriptions
	}
	return result, t.addRow(&RecordChanged{settings}, destinations...)
}

// changeConvSettings changes the settings of the conversation in x.
func (t *txn) changeConvSettings(settings *logpb.NotificationSettings, x *logpb.NotificationChange) *coded.Error {
	conv := x.GetConv()
	if x.GetLevel() != "" {
		lists := map[string]*[]byte{
			NotifyAll:      &settings.All,
			NotifyMentions: &settings.Mentions,
			NotifyNone:     &settings.None,
		}
		convsWithLevel := 0
		for _, list := range lists {
			setListed(list, conv, false)
			convsWithLevel += len(*list) / len(conv)
		}

		if list := lists[x.GetLevel()]; list != nil {
			if convsWithLevel >= maxConvsWithSetting {
				return refuseWith(coded.Conflict, sentence.NotifyLevelLimit(maxConvsWithSetting)).Refusal
			}
			setListed(list, conv, true)
		}
	}

	for _, change := range []struct {
		on   *bool
		list *[]byte
	}{{x.Favourite, &settings.Favourites}, {x.MarkedUnread, &settings.MarkedUnread}} {
		if change.on == nil {
			continue
		}

		isLimited := *change.on || t.version < versionFields // a merge may have exceeded the limit
		setListed(change.list, conv, *change.on)
		if isLimited && len(*change.list)/len(conv) > maxConvsWithSetting {
			return refuseWith(coded.Conflict, sentence.NotifySettingLimit(maxConvsWithSetting)).Refusal
		}
	}
	return nil
}

// setListed adds a conversation to a list of IDs, unless it is there already, or removes it.
func setListed(list *[]byte, conv []byte, isListed bool) {
	i := indexOfConv(*list, conv)
	switch {
	case isListed && i < 0:
		*list = append(*list, conv...)
	case !isListed && i >= 0:
		*list = slices.Delete(*list, i, i+len(conv))
	}
}

// putNotifications stores settings unless newer settings are stored. Only entries before versionFields use it.
func (t *txn) putNotifications(x *logpb.NotificationSettings) error {
	old := &logpb.NotificationSettings{}
	known, err := t.get(notificationsKey(x.GetUser()), old)
	if err != nil || (known && old.GetTs() >= x.GetTs()) {
		return err
	}

	if err := t.applyRevocations(x); err != nil {
		return err
	}
	return t.storeNotifications(x, old.GetSubscriptions())
}

// sendNotifications sends a user's settings to the home and the next home in u, unless they have the settings already.
func (t *txn) sendNotifications(u *logpb.UserHome) error {
	if t.version < versionNotifications {
		return nil
	}

	settings := &logpb.NotificationSettings{}
	if known, err := t.get(notificationsKey(u.GetUser()), settings); err != nil || !known {
		return err
	}
	old, err := t.UserHome(u.GetUser())
	if err != nil {
		return err
	}

	for _, region := range []string{u.GetHome(), u.GetNextHome()} {
		if region == "" || region == t.s.region || region == old.GetHome() || region == old.GetNextHome() {
			continue
		}
		if err := t.addRow(&RecordChanged{settings}, region); err != nil {
			return err
		}
	}
	return nil
}

// planNotifications plans to store settings from another region.
func (p *itemPlan) planNotifications(x *logpb.NotificationSettings) *coded.Error {
	if err := event.CheckUser(x.GetUser()); err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal
	}

	if p.t.version < versionFields {
		p.add(func() error { return p.t.putNotifications(x) })
	} else {
		p.add(func() error { return p.t.mergeNotifications(x, p.from) })
	}
	return nil
}

// withoutEmailCode replaces the code in x with an expired code: a reader of the database must not be able to confirm
// addresses.
func withoutEmailCode(x *logpb.NotificationSettings) ReplicatedRecord {
	if x.GetEmailCode() != nil {
		x.EmailCode = &logpb.EmailCode{}
	}
	return x
}
