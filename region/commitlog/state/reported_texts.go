package state

import (
	"cmp"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The report of an encrypted message comes with the text that the reporter has decrypted. Only the reporter's region
// stores it, and only in its log: every deletion of the message reaches that region, unlike the others that have the
// report. The text goes when the report is closed, the message is deleted or expires, or the reporter is erased.

func reportedTextKey(report []byte) []byte { return append([]byte{tableReportedText}, report...) }

// addReportedText adds the text to a report, if this region has it.
func (r Reader) addReportedText(x *logpb.Report) error {
	_, err := r.get(reportedTextKey(x.GetId()), x)
	return err
}

// reportsWithText returns the reports in a conversation whose text this region has, and for which isSelected is true.
func (r Reader) reportsWithText(conv event.Conv, isSelected func(*logpb.Report) bool) (all []*logpb.Report, err error) {
	if !conv.IsEncrypted() {
		return nil, nil
	}
	prefix := reportedTextKey(conv[:])
	err = r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		x, err := r.report(key[1:])
		if x != nil && isSelected(x) {
			all = append(all, x)
		}
		return true, err
	})
	return all, err
}

// deleteReportedTexts deletes the texts of some reports in a conversation.
func (t *txn) deleteReportedTexts(conv event.Conv, isSelected func(*logpb.Report) bool) error {
	reports, err := t.reportsWithText(conv, isSelected)
	for _, x := range reports {
		err = cmp.Or(err, t.deleteReportedText(x))
	}
	return err
}

func (t *txn) deleteReportedText(x *logpb.Report) error {
	if !x.GetHasText() {
		return nil
	}
	t.recordDeletion()
	return t.delete(reportedTextKey(x.GetId()))
}

// isAbout selects the reports of a message or an edit.
func isAbout(id event.ID) func(*logpb.Report) bool {
	return func(x *logpb.Report) bool { return x.GetMessage() == id.String() || x.GetEdit() == id.String() }
}

// wasSentBefore selects the reports of messages from before a time.
func wasSentBefore(at int64) func(*logpb.Report) bool {
	return func(x *logpb.Report) bool { return x.GetSent() < at }
}
