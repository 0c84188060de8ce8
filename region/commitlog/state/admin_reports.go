package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
	"github.com/parley-chat/parley/region/event"
)

// A report asks the administrators to review a message. It names the message and the edit that held its text at the
// time. Every region in the conversation's zone stores the report, in the conversation's shard. A report changes only
// by being closed, and then expires. One region also has a copy of the text: see admin_reported_texts.go.

const (
	// maxOpenReports is how many open reports a user may have in a shard.
	maxOpenReports = 50
	// closedReportAge is how long a closed report is kept.
	closedReportAge = 90 * 24 * time.Hour
	// maxResolved is how many reports one command closes.
	maxResolved = 500
	// maxReportBytes bounds a report from another region.
	maxReportBytes = 64 << 10

	// A report's ID consists of the conversation and two hashes: of the message's ID, and of the row that wrote it.
	reportHashBytes = 8
	reportIDBytes   = len(event.Conv{}) + 2*reportHashBytes
)

// The parts of tableReportIndex.
const (
	openReports   = 'o'
	closedReports = 'c'
	usersReports  = 'u'
)

func reportKey(id []byte) []byte { return append([]byte{tableReport}, id...) }

func appendReportHash(id []byte, text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return append(slices.Clip(id), sum[:reportHashBytes]...)
}

// reportsOfMessage returns the ID prefix shared by all reports of the same message as x.
func reportsOfMessage(x *logpb.Report) []byte { return appendReportHash(x.GetConv(), x.GetMessage()) }

// reportPosition returns a report's key in the index of open or closed reports. The newest report sorts first.
func reportPosition(part byte, at int64, id []byte) []byte {
	return append([]byte{tableReportIndex}, kv.TimeKey(part, math.MaxInt64-at, string(id))...)
}

func reporterPrefix(user string) []byte {
	return append(append([]byte{tableReportIndex, usersReports}, user...), 0)
}

// reportIndexKeys returns the keys of a report in tableReportIndex. Each key ends with the report's ID.
func reportIndexKeys(x *logpb.Report) [][]byte {
	if x.GetOutcome() != "" {
		return [][]byte{reportPosition(closedReports, x.GetResolvedAt(), x.GetId())}
	}
	return [][]byte{
		reportPosition(openReports, x.GetTime(), x.GetId()), append(reporterPrefix(x.GetReporter()), x.GetId()...),
	}
}

// reportExpiry returns when a report may be removed, in Unix milliseconds. It is 0 for an open report, and for nil.
func reportExpiry(x *logpb.Report) int64 {
	if x.GetOutcome() == "" {
		return 0
	}
	return x.GetResolvedAt() + closedReportAge.Milliseconds()
}

// report returns a report, or nil.
func (r Reader) report(id []byte) (*logpb.Report, error) {
	x := &logpb.Report{}
	if exists, err := r.get(reportKey(id), x); err != nil || !exists {
		return nil, err
	}
	return x, nil
}

// eachIndexedReport calls f with the reports from one key of tableReportIndex up to another, until f returns false.
func (r Reader) eachIndexedReport(from, to []byte, f func(key []byte, x *logpb.Report) (more bool)) error {
	return r.scan(from, to, func(key, _ []byte) (bool, error) {
		x, err := r.report(key[len(key)-reportIDBytes:])
		return x == nil || f(key, x), err // a reader may see the key of a report that has just expired
	})
}

// reportMessage stores a member's report. The session has read the message, and names its author, because the message
// may be below the history start.
func (t *txn) reportMessage(q *logpb.Report) (Result, error) {
	conv, id, err := reportedID(q)
	if err = cmp.Or(err, event.CheckReason(q.GetReason())); err != nil {
		return refuse(coded.BadRequest, "report: %v", err), nil
	}

	c, member, err := t.memberOf(conv, q.GetReporter())
	if err != nil || member == nil {
		return refuseNotMember(conv), err
	}
	message, err := t.Event(conv, id)
	if err != nil || !c.mayHaveMessage(id, message) || (message != nil && message.IsDeleted()) {
		return Result{Refusal: NoSuchMessage()}, err
	}

	x := &logpb.Report{
		Conv:     conv[:],
		Zone:     c.zone,
		Message:  id.String(),
		Author:   q.GetAuthor(),
		Reporter: q.GetReporter(),
		Reason:   q.GetReason(),
		Time:     t.now,
	}
	if t.isEncrypted(c) {
		x.HasText = q.GetText() != ""
		x.Sent = q.GetSent()
	}
	if t.version >= versionKeptTexts && q.GetText() != "" {
		x.IsKept = true
		x.Sent = q.GetSent()
		x.Forwarded = q.GetForwarded()
	}
	x.Id = appendReportHash(reportsOfMessage(x), fmt.Sprint(t.origin(), " ", t.s.meta.GetRows()))

	switch edit, err := t.LatestEdit(conv, id); {
	case err != nil:
		return Result{}, err
	case edit != nil:
		x.Edit = edit.ID().String()
	case message == nil:
		x.Older = c.historyStart.String()
	}
	return t.addReport(x, q.GetText())
}

// addReport stores a new report, unless its reporter already has an open report of the same message and edit, or has
// too many open reports.
func (t *txn) addReport(x *logpb.Report, text string) (Result, error) {
	count := 0
	isRepeated := false
	prefix := reporterPrefix(x.GetReporter())
	err := t.eachIndexedReport(prefix, keyAfter(prefix), func(_ []byte, old *logpb.Report) bool {
		count++
		isRepeated = bytes.HasPrefix(old.GetId(), reportsOfMessage(x)) && old.GetEdit() == x.GetEdit()
		return !isRepeated
	})
	switch {
	case err != nil || isRepeated:
		return Result{Dup: isRepeated}, err
	case count >= maxOpenReports:
		return refuseWith(coded.Conflict, sentence.ReportLimit), nil
	}

	if hasReportedText(x) {
		err = t.put(reportedTextKey(x.GetId()), &logpb.Report{Text: text})
	}
	return Result{}, cmp.Or(err, t.mergeReport(x))
}

func reportedID(x *logpb.Report) (event.Conv, event.ID, error) {
	conv, convErr := event.ConvFromBytes(x.GetConv())
	id, idErr := event.ParseID(x.GetMessage())
	return conv, id, cmp.Or(convErr, idErr)
}

// mayHaveMessage reports whether an ID belongs to a message, or is below the history start. stored is the event with
// that ID, or nil.
func (c *conversation) mayHaveMessage(id event.ID, stored *event.Event) bool {
	if stored == nil {
		return c.isBelowHistoryStart(id)
	}
	return stored.Kind == event.KindMessage || stored.Kind == event.KindDup
}

// NoSuchMessage is the refusal for a message that cannot be reported or deleted.
func NoSuchMessage() *coded.Error {
	return refuseWith(coded.NotFound, sentence.ReportMessageGone).Refusal
}

// resolveReports closes the open reports of a message. Result.Progress is the number of reports closed, if more may
// remain.
func (t *txn) resolveReports(q *logpb.Report) (Result, error) {
	if _, _, err := reportedID(q); err != nil || q.GetOutcome() == "" {
		return refuse(coded.BadRequest, "report: want a conversation, a message and an outcome"), nil
	}

	var open []*logpb.Report
	prefix := reportKey(reportsOfMessage(q))
	err := t.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		x := &logpb.Report{}
		err := x.UnmarshalVT(value)
		if x.GetOutcome() == "" {
			open = append(open, x)
		}
		return len(open) < maxResolved, err
	})

	for _, x := range open {
		x.Outcome = q.GetOutcome()
		x.ResolvedBy = q.GetResolvedBy()
		x.ResolvedAt = t.now
		err = errors.Join(err, t.mergeReport(x))
	}

	if len(open) < maxResolved {
		return Result{}, err
	}
	return Result{Progress: maxResolved}, err
}

// deleteMessage deletes a message of any conversation on behalf of an administrator.
func (t *txn) deleteMessage(m *logpb.ConversationChange) (Result, error) {
	conv, err := event.ConvFromBytes(m.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	c, err := t.loadConversation(conv)
	if err != nil || c == nil {
		return Result{Refusal: NoSuchMessage()}, err
	}

	id := event.ID{Origin: m.GetEvent().GetOrigin(), Seq: m.GetEvent().GetSeq()}
	isDeleted, err := t.isDeleted(conv, id)
	if err != nil {
		return Result{}, err
	}
	// No event announces an expiry, and a region that had a longer period still has the message.
	mayBeElsewhere := t.version >= versionDeletedAfterExpiry && id.Seq <= c.expired.Get(id.Origin)
	if (isDeleted && !mayBeElsewhere) || c.settings.IsDeleted() {
		return Result{}, nil
	}

	if message, err := t.Event(conv, id); err != nil || id.IsZero() || !c.mayHaveMessage(id, message) {
		return Result{Refusal: NoSuchMessage()}, err
	}

	return t.writeServerEvent(c, &event.Event{From: event.Administrator, Kind: event.KindDelete, Ref: id})
}

// planReport plans to apply a report from another region, or from the database.
func (p *itemPlan) planReport(x *logpb.Report) *coded.Error {
	conv, _, err := reportedID(x)
	if err != nil || len(x.GetId()) != reportIDBytes || x.SizeVT() > maxReportBytes {
		return refuse(coded.BadRequest, "report: want an ID, a message and at most %d bytes", maxReportBytes).Refusal
	}
	if refusal := p.t.checkZone(conv, x.GetZone()); refusal != nil {
		return refusal
	}

	p.add(func() error { return p.t.mergeReport(x, p.destinations()...) })
	return nil
}

// compareReports orders two copies of a report by precedence. A closed copy wins over an open copy, and of two closed
// copies, the one that was closed later wins.
func compareReports(a, b *logpb.Report) int {
	return cmp.Or(
		cmp.Compare(reportExpiry(a), reportExpiry(b)),
		strings.Compare(a.GetOutcome(), b.GetOutcome()),
		strings.Compare(a.GetResolvedBy(), b.GetResolvedBy()),
	)
}

// mergeReport stores a report, unless the stored copy takes precedence. It then writes a row for the destinations, or
// for all regions in the zone if there are none.
func (t *txn) mergeReport(x *logpb.Report, destinations ...string) error {
	old, err := t.report(x.GetId())
	isExpired := x.GetOutcome() != "" && reportExpiry(x) < t.now
	isOutdated := old != nil && compareReports(x, old) <= 0
	if err != nil || (old == nil && isExpired) || isOutdated {
		return err
	}

	errs := []error{t.removeReport(old), t.pruneReports(), t.put(reportKey(x.GetId()), x)}
	for _, key := range reportIndexKeys(x) {
		errs = append(errs, t.set(key, nil))
	}
	return errors.Join(append(errs, t.addRow(&RecordChanged{x}, destinations...))...)
}

// removeReport removes a report with its index entries and its text. x may be nil.
func (t *txn) removeReport(x *logpb.Report) (err error) {
	if x == nil {
		return nil
	}
	for _, key := range append(reportIndexKeys(x), reportKey(x.GetId())) {
		err = errors.Join(err, t.delete(key))
	}
	return errors.Join(err, t.deleteReportedText(x))
}

// pruneReports removes some of the reports that have expired.
func (t *txn) pruneReports() error {
	var expired []*logpb.Report
	from := reportPosition(closedReports, max(0, t.now-closedReportAge.Milliseconds()), nil)
	err := t.eachIndexedReport(from, keyAfter(from[:2]), func(_ []byte, x *logpb.Report) bool {
		expired = append(expired, x)
		return len(expired) < maxPruned
	})

	for _, x := range expired {
		err = errors.Join(err, t.removeReport(x))
	}
	return err
}

// isReportHidden reports whether a query must leave out a report, because it is about the requesting user or their bot.
func (r Reader) isReportHidden(x *logpb.Report, q *logpb.ListQuery) (bool, error) {
	if q.GetExcept() == "" {
		return false, nil
	}
	creator, err := r.CreatorOf(x.GetAuthor())
	return x.GetAuthor() == q.GetExcept() || creator == q.GetExcept(), err
}

// listReports lists the open or closed reports, the latest first.
func (r Reader) listReports(part byte, q *logpb.ListQuery) (page []*logpb.Listed, err error) {
	after, err := hex.DecodeString(q.GetAfter())
	if err != nil {
		return nil, refuse(coded.BadRequest, "after: want the value of next from the previous page").Refusal
	}

	prefix := []byte{tableReportIndex, part}
	from := slices.Concat(prefix, after, []byte{0})
	var hiddenErr error
	err = r.eachIndexedReport(from, keyAfter(prefix), func(key []byte, x *logpb.Report) bool {
		var isHidden bool
		isHidden, hiddenErr = r.isReportHidden(x, q)
		if !isHidden {
			page = append(page, &logpb.Listed{Key: hex.EncodeToString(key[len(prefix):]), Report: x})
		}
		return hiddenErr == nil && len(page) < int(q.GetLimit())
	})
	return page, errors.Join(err, hiddenErr)
}

// listReport lists the report with an ID, if it exists.
func (r Reader) listReport(q *logpb.ListQuery) ([]*logpb.Listed, error) {
	x, err := r.report(q.GetOf())
	if x == nil {
		return nil, err
	}
	if isHidden, err := r.isReportHidden(x, q); err != nil || isHidden {
		return nil, err
	}
	return []*logpb.Listed{{Report: x}}, r.addReportedText(x)
}

// Reported returns a reported message, followed by the edit that held its text at the time if there was one. It returns
// nothing if this region lacks either.
func (r Reader) Reported(x *logpb.Report) ([]*event.Event, error) {
	conv, id, err := reportedID(x)
	if err != nil {
		return nil, refuse(coded.BadRequest, "report: %v", err).Refusal
	}

	message, err := r.originalOf(conv, id)
	if err != nil || message == nil {
		return nil, err
	}

	edit, isKnown, err := r.reportedEdit(x, message)
	switch {
	case message.IsDeleted(), isKnown && edit == nil:
		return []*event.Event{message}, err
	case isKnown:
		return []*event.Event{message, edit}, err
	}
	return nil, err
}

// reportedEdit returns the edit that held the text of a reported message, or nil.
func (r Reader) reportedEdit(x *logpb.Report, message *event.Event) (edit *event.Event, isKnown bool, err error) {
	if id, err := event.ParseID(x.GetEdit()); err == nil {
		edit, err := r.originalOf(message.Conv, id)
		return edit, edit != nil, err
	}

	older, _ := event.ParseCursor(x.GetOlder()) // usually empty
	c, err := r.conversation(message.Conv)
	if err != nil || c == nil || !c.heads.Covers(older) {
		return nil, false, err
	}

	copies, err := r.copiesOf(message)
	if err != nil {
		return nil, false, err
	}
	edit, err = r.latestEditAmong(c.id, copies, append(event.Cursor{}, older...), isStandingEdit)
	return edit, true, err
}
