package state

import (
	"cmp"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Retention and erasures delete content in the background. Until then it is gone in all but name, and reads for people
// leave it out. Commands never ask, because the answer changes with time and with other shards' work.

// IsGone reports whether an event has expired, or belongs to an erasure that some region has yet to complete. The event
// may come from another region.
func (r Reader) IsGone(e *event.Event) (bool, error) {
	installation, err := r.retention(nil)
	if err != nil {
		return false, err
	}
	_, expiredBefore, err := r.expiryLimit(installation, e.Conv)
	if err != nil {
		return false, err
	}
	return r.isGone(e, expiredBefore)
}

// isGone is IsGone for a conversation whose events before a time have expired.
func (r Reader) isGone(e *event.Event, expiredBefore int64) (bool, error) {
	isPermanent := e.ServerMade() || (e.IsRoomChange() && e.Kind != event.KindTopic)
	if isPermanent || e.IsDeleted() {
		return false, nil
	}

	if expiredBefore > 0 && !e.IsRoomChange() {
		if hasExpired, err := r.hasExpired(e, expiredBefore); err != nil || hasExpired {
			return hasExpired, err
		}
	}

	for _, author := range []string{e.From, BotCreator(e.From), e.Forwarded, BotCreator(e.Forwarded)} {
		isCreator := author != e.From && author != e.Forwarded
		if isErased, err := r.isBeingErased(author, isCreator, e); err != nil || isErased {
			return isErased, err
		}
	}
	return false, nil
}

// hasExpired reports whether an event, or the message that it edits, is from before a time.
func (r Reader) hasExpired(e *event.Event, before int64) (bool, error) {
	if e.Stamp.TS < before || e.Kind != event.KindEdit {
		return e.Stamp.TS < before, nil
	}
	message, err := r.Event(e.Conv, e.Ref)
	return message != nil && message.Stamp.TS < before, err
}

// isBeingErased reports whether an open erasure of a user covers their event. With isCreator, the event's author has a
// name like that of the user's bot.
func (r Reader) isBeingErased(user string, isCreator bool, e *event.Event) (bool, error) {
	if user == "" {
		return false, nil
	}
	if isOpen, err := r.has(openErasureKey(user)); err != nil || !isOpen {
		return false, err
	}

	if isCreator {
		sender, err := r.CreatorOf(e.From)
		author, authorErr := r.CreatorOf(e.Forwarded)
		if err := cmp.Or(err, authorErr); err != nil || (sender != user && author != user) {
			return false, err
		}
	}

	x := &logpb.Erasure{}
	_, err := r.get(erasureRecordKey(user), x)
	account, accountErr := r.Account(user)
	return e.Stamp.TS <= x.GetTs() || IsDeactivatedSince(account, x), cmp.Or(err, accountErr)
}

// hideGone empties the events of a view that are gone.
func (r Reader) hideGone(v *View, events ...**event.Event) error {
	for _, e := range events {
		if *e == nil {
			continue
		}

		isGone, err := r.isGone(*e, v.ExpiredBefore)
		if err != nil {
			return err
		}
		if isGone {
			*e = (*e).Emptied()
		}
	}
	return nil
}
