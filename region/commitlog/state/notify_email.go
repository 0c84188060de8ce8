package state

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// maxCodeFailures is how many wrong codes a user can enter before the correct code is refused too.
const maxCodeFailures = 5

// ConfirmedEmail returns the address to which digests may be sent, or "".
func ConfirmedEmail(x *logpb.NotificationSettings) string {
	if x.GetEmailCode() != nil {
		return ""
	}
	return x.GetEmail()
}

// confirmEmail confirms the address of a user with the code that was sent there. It counts a wrong code in the
// settings. A repeated request succeeds again.
func confirmEmail(x *logpb.NotificationSettings, code string, now int64) Result {
	sent := x.GetEmailCode()
	switch {
	case x.GetEmail() == "":
		return refuseWith(coded.BadRequest, sentence.EmailMissing)
	case sent == nil:
		return Result{}
	case sent.GetExpires() <= now || sent.GetFailures() >= maxCodeFailures:
		return refuseWith(coded.BadRequest, sentence.EmailCodeExpired)
	case sent.GetCode() != code:
		x.EmailCode = &logpb.EmailCode{
			Code:     sent.GetCode(),
			Expires:  sent.GetExpires(),
			Failures: sent.GetFailures() + 1,
		}
		return refuseWith(coded.BadRequest, sentence.EmailCodeIncorrect)
	}

	x.EmailCode = nil
	return Result{}
}

// countMail counts an e-mail, unless the day's limit is reached. It removes the counts of earlier days.
func (t *txn) countMail(x *logpb.MailQuota) (Result, error) {
	if len(x.GetSubject()) == 0 || len(x.GetSubject()) > maxNotificationText {
		return refuse(coded.BadRequest, "subject of %d bytes: want 1 to %d",
			len(x.GetSubject()), maxNotificationText), nil
	}

	today := t.todaysMailCounts()
	if err := t.deleteRange([]byte{tableMailCount}, today); err != nil {
		return Result{}, fmt.Errorf("remove old counts: %w", err)
	}

	key := slices.Concat(today, x.GetSubject())
	count := &logpb.MailQuota{}
	if _, err := t.get(key, count); err != nil {
		return Result{}, err
	}
	if count.GetCount() >= x.GetLimit() {
		return refuseWith(coded.Conflict, sentence.EmailCodeLimit(count.GetCount())), nil
	}
	return Result{}, t.put(key, &logpb.MailQuota{Count: count.GetCount() + 1})
}

// refundMail decrements today's email count for a subject.
func (t *txn) refundMail(subject []byte) (Result, error) {
	key := slices.Concat(t.todaysMailCounts(), subject)
	count := &logpb.MailQuota{}
	if _, err := t.get(key, count); err != nil || count.GetCount() == 0 {
		return Result{}, err
	}
	return Result{}, t.put(key, &logpb.MailQuota{Count: count.GetCount() - 1})
}

// todaysMailCounts returns the prefix of today's keys in tableMailCount.
func (t *txn) todaysMailCounts() []byte {
	return binary.BigEndian.AppendUint32([]byte{tableMailCount}, uint32(t.now/(24*60*60*1000)))
}
