package state

import (
	"cmp"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A report comes with the text of its message, so that the author cannot delete the evidence. For an encrypted message,
// that is what the reporter has decrypted. Only the reporter's region stores the text, and only in its log. The text is
// deleted when the report is closed, the message expires, or its author is erased. A decrypted text is also deleted
// when the reporter is erased.

func hasReportedText(x *logpb.Report) bool { return x.GetHasText() || x.GetIsKept() }

func reportedTextKey(report []byte) []byte { return append([]byte{tableReportedText}, report...) }

// addReportedText adds the text to a report, if this region has it.
func (r Reader) addReportedText(x *logpb.Report) error {
	_, err := r.get(reportedTextKey(x.GetId()), x)
	return err
}

// reportsWithText returns the reports in a conversation whose text this region has, and for which isSelected is true.
// The zero ID stands for all conversations.
func (r Reader) reportsWithText(conv event.Conv, isSelected func(*logpb.Report) bool) (all []*logpb.Report, err error) {
	prefix := reportedTextKey(nil)
	if !conv.IsZero() {
		prefix = reportedTextKey(conv[:])
	}

	err = r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		x, err := r.report(key[1:])
		if x != nil && isSelected(x) {
			all = append(all, x)
		}
		return true, err
	})
	return all, err
}

// deleteReportedTexts deletes the texts of the selected reports in a conversation.
func (t *txn) deleteReportedTexts(conv event.Conv, isSelected func(*logpb.Report) bool) error {
	reports, err := t.reportsWithText(conv, isSelected)
	for _, x := range reports {
		err = cmp.Or(err, t.deleteReportedText(x))
	}
	return err
}

func (t *txn) deleteReportedText(x *logpb.Report) error {
	if !hasReportedText(x) {
		return nil
	}
	t.recordDeletion()
	return t.delete(reportedTextKey(x.GetId()))
}

// eraseReportedTexts deletes the texts that a user has written or decrypted. Their messages or rooms may be gone, so
// eraseEvents can't find these texts.
func (t *txn) eraseReportedTexts(user string) (Result, error) {
	return Result{}, t.deleteReportedTexts(event.Conv{}, func(x *logpb.Report) bool {
		hasDecrypted := t.version >= versionErasedReporters && x.GetHasText() && x.GetReporter() == user
		return x.GetAuthor() == user || x.GetForwarded() == user || hasDecrypted
	})
}

// endsWith selects the reports whose text is deleted together with the given message or edit.
func endsWith(id event.ID) func(*logpb.Report) bool {
	return func(x *logpb.Report) bool {
		return !x.GetIsKept() && (x.GetMessage() == id.String() || x.GetEdit() == id.String())
	}
}

// wasSentBefore selects the reports of messages that were sent before the given time.
func wasSentBefore(at int64) func(*logpb.Report) bool {
	return func(x *logpb.Report) bool { return x.GetSent() < at }
}
