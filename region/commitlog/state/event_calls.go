package state

import (
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// isCall reports whether an event records a call, under the rules of the entry's version.
func (t *txn) isCall(e *event.Event) bool { return t.version >= versionCalls && e.IsCall() }

// earlierReport returns the idempotency key with which any member has reported the same start or end of a call, or nil.
// Both users may report the end, and disagree about it. If two regions each accept a report before receiving the
// other's, both reports are kept, and readers use the first.
func (t *txn) earlierReport(e *event.Event) (k *logpb.IdempotencyKey, err error) {
	scanErr := t.eachMembership(e.Conv, "", func(m *logpb.Membership) bool {
		k, err = t.key(idempotencyKeyOf(&event.Event{Conv: e.Conv, From: m.GetMember().GetUser(), Key: e.Key}))
		return k == nil && err == nil
	})
	if scanErr != nil {
		return nil, scanErr
	}
	return k, err
}
