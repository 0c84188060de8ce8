package adminserver

import (
	"context"
	"encoding/hex"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var (
	reportsRoute = route{admin.ReportsPath, fullAccess, noTarget, confidential(jsonHandler((*Backend).reports))}
	reportedCall = regioncall.DeclareJSON("reported", (*Backend).reportedHere, listTimeout)
	keptTextCall = regioncall.DeclareJSON("kept-text", (*Backend).keptTextHere, listTimeout)
)

// The values of ReportedMessage.Content.
const (
	contentDeleted     = "deleted"     // by an erasure or retention
	contentUnavailable = "unavailable" // no region that has it responds
	contentClosed      = "closed"      // only an open report shows its message
)

// reportsQuery returns a query for reports. It hides those about an administrator from that administrator.
func reportsQuery(ctx context.Context, kind logpb.ListQuery_Kind) *logpb.ListQuery {
	q := &logpb.ListQuery{Kind: kind}
	if c := callerOf(ctx); c.isAdministrator {
		q.Except = c.name
	}
	return q
}

func (b *Backend) reports(ctx context.Context, req admin.ReportsRequest) (page admin.MessageReports, err error) {
	kind, selected := logpb.ListQuery_OPEN_REPORTS, admin.PageRequest{After: req.After, Limit: req.Limit}
	if req.Resolved {
		kind = logpb.ListQuery_CLOSED_REPORTS
	}

	found, err := queryShards(ctx, b.Region.Shards(), reportsQuery(ctx, kind), selected)
	if err != nil {
		return page, err
	}

	found, page.Next = cutPage(found, selected, (*logpb.Listed).GetKey)
	page.Reports = make([]admin.MessageReport, len(found))
	var reads sync.WaitGroup
	for i, item := range found {
		reads.Go(func() { page.Reports[i] = b.describeReport(ctx, item.GetReport()) })
	}
	reads.Wait()

	return page, nil
}

func (b *Backend) describeReport(ctx context.Context, x *logpb.Report) admin.MessageReport {
	r := admin.MessageReport{
		ID:         hex.EncodeToString(x.GetId()),
		Time:       fromMillis(x.GetTime()),
		Reporter:   x.GetReporter(),
		Reason:     x.GetReason(),
		Room:       event.Conv(x.GetConv()).String(),
		Message:    x.GetMessage(),
		Author:     x.GetAuthor(),
		Bots:       b.botsAmong(ctx, x.GetReporter(), x.GetAuthor()),
		Outcome:    x.GetOutcome(),
		ResolvedBy: x.GetResolvedBy(),
		ResolvedAt: fromMillis(x.GetResolvedAt()),
	}

	message, err := firstAnswer(ctx, b, reportedCall, x)
	if message == nil && err == nil && x.GetHasText() { // the message may have outlived the reporter's text
		x.HasText = false
		message, err = firstAnswer(ctx, b, reportedCall, x)
	}

	if isGone := message == nil || message.Content == contentDeleted; isGone && x.GetIsKept() && x.GetOutcome() == "" {
		switch kept, keptErr := firstAnswer(ctx, b, keptTextCall, x); {
		case kept != nil:
			kept.Deleted = message != nil
			message = kept
		case keptErr != nil:
			message, err = nil, keptErr
		}
	}

	switch {
	case message != nil:
		r.ReportedMessage = *message
	case x.GetOutcome() != "":
		r.Content = contentClosed
	case err != nil:
		r.Content = contentUnavailable
	default: // it was lost with a region
		r.Content = contentDeleted
	}
	return r
}

// reportedHere returns nil if this region lacks the message, or the asking region may not see it.
func (b *Backend) reportedHere(ctx context.Context, x *logpb.Report) (*admin.ReportedMessage, error) {
	conv, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return nil, err
	}

	sh := b.Region.ShardOf(conv)
	v, err := b.Conversation(ctx, conv)
	if err != nil || v == nil || !b.Region.Zones.MayHold(regioncall.AskingRegion(ctx), v.Zone) {
		return nil, err
	}

	m := &admin.ReportedMessage{RoomName: v.Name, Direct: v.Kind == event.ConvDM, Content: contentDeleted}
	if x.GetOutcome() != "" {
		m.Content = contentClosed
	}
	if x.GetOutcome() != "" || v.Settings.IsDeleted() {
		return m, nil
	}

	events, err := sh.Reported(ctx, x)
	switch {
	case err != nil:
		return nil, err
	case len(events) > 0 && (events[0].IsDeleted() || events[len(events)-1].IsDeleted()),
		len(events) > 0 && events[0].Stamp.TS < v.ExpiredBefore, conv.IsEncrypted() && x.GetSent() < v.ExpiredBefore:
		return m, nil
	case len(events) == 0 && !x.GetHasText():
		return nil, nil
	case conv.IsEncrypted():
		return withReportersText(ctx, sh, x, m)
	}

	events, err = b.Region.History.WithContent(ctx, events)
	if err != nil || slices.ContainsFunc(events, history.IsLost) {
		return nil, err
	}

	events, err = b.Region.History.WithoutGone(ctx, v, events)
	if err != nil || events[0].IsDeleted() {
		return m, err
	}

	message, version := events[0], events[len(events)-1]
	m.Content, m.Sent = admin.ContentAvailable, fromMillis(message.Stamp.TS)
	m.Text, m.Forwarded = version.Text, message.Forwarded
	for _, f := range message.Files {
		m.Files = append(m.Files, admin.ReportedFile{Name: f.Name, Type: f.Type, Size: f.Size})
	}

	current, err := sh.Messages(ctx, conv, []event.ID{message.ID()}, "")
	m.Edited = len(current) > 0 && current[len(current)-1].ID() != version.ID()
	return m, err
}

// keptTextHere returns a message as the reporter's region has kept it. It returns nil in other regions, and if the text
// is gone.
func (b *Backend) keptTextHere(ctx context.Context, x *logpb.Report) (*admin.ReportedMessage, error) {
	conv, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return nil, err
	}

	v, err := b.Conversation(ctx, conv)
	if err != nil || v == nil || !b.Region.Zones.MayHold(regioncall.AskingRegion(ctx), v.Zone) ||
		x.GetSent() < v.ExpiredBefore {
		return nil, err
	}

	text, err := reportedText(ctx, b.Region.ShardOf(conv), x)
	if text == "" {
		return nil, err
	}

	return &admin.ReportedMessage{
		RoomName:  v.Name,
		Direct:    v.Kind == event.ConvDM,
		Content:   admin.ContentAvailable,
		Sent:      fromMillis(x.GetSent()),
		Text:      text,
		Forwarded: x.GetForwarded(),
		Encrypted: conv.IsEncrypted(),
	}, nil
}

// reportedText returns the text that a shard has stored with a report, or "".
func reportedText(ctx context.Context, sh shard.Shard, x *logpb.Report) (string, error) {
	found, err := sh.List(ctx, &logpb.ListQuery{Kind: logpb.ListQuery_REPORT, Of: x.GetId()})
	if err != nil || len(found) == 0 {
		return "", err
	}
	return found[0].GetReport().GetText(), nil
}

// withReportersText completes an encrypted message. It returns nil if another region has the text.
func withReportersText(
	ctx context.Context, sh shard.Shard, x *logpb.Report, m *admin.ReportedMessage,
) (*admin.ReportedMessage, error) {
	if x.GetHasText() {
		var err error
		m.Text, err = reportedText(ctx, sh, x)
		if m.Text == "" {
			return nil, err
		}
	}
	m.Content, m.Sent, m.Encrypted = admin.ContentAvailable, fromMillis(x.GetSent()), true
	return m, nil
}

// fromMillis converts Unix milliseconds. 0 becomes the zero time.
func fromMillis(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}
