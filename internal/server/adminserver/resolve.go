package adminserver

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var (
	resolveRoute       = route{admin.ResolvePath, fullAccess, noTarget, jsonHandler((*Backend).resolve)}
	deleteMessageRoute = route{
		admin.DeleteMessagePath, fullAccess, roomsOrReported, jsonHandler((*Backend).deleteMessage),
	}
	followsCall       = regioncall.DeclareJSON("follows", (*Backend).followsHere, listTimeout)
	deleteMessageCall = regioncall.DeclareJSON("delete-message", (*Backend).deleteMessageHere, shard.Timeout)
)

// The outcomes of a report.
const (
	outcomeDismissed = "dismissed"
	outcomeResolved  = "resolved"
	outcomeDeleted   = "deleted" // the message was deleted
)

func (b *Backend) resolve(ctx context.Context, req admin.ResolveRequest) (none struct{}, err error) {
	if req.Outcome != outcomeDismissed && req.Outcome != outcomeResolved && req.Outcome != outcomeDeleted {
		return none, fmt.Errorf("outcome: %.80q: want dismissed, resolved or deleted", req.Outcome)
	}

	q := reportsQuery(ctx, logpb.ListQuery_REPORT)
	if q.Of, err = hex.DecodeString(req.Report); err != nil || req.Report == "" {
		return none, fmt.Errorf("report: %.80q: want an ID from the list of reports", req.Report)
	}

	conv := shard.ToConv(q.GetOf()) // with which the ID begins
	found, err := b.Region.ShardOf(conv).List(ctx, q)
	switch {
	case err != nil:
		return none, err
	case len(found) == 0:
		return none, coded.Errorf(coded.NotFound, "This report doesn't exist.")
	case req.Outcome == outcomeDeleted:
		reported := admin.MessageRequest{Room: conv.String(), Message: found[0].GetReport().GetMessage()}
		return b.deleteMessage(ctx, reported)
	}

	return none, b.closeReports(ctx, conv, found[0].GetReport().GetMessage(), req.Outcome)
}

// closeReports closes the reports of a message that this region has. The other regions follow.
func (b *Backend) closeReports(ctx context.Context, conv event.Conv, message, outcome string) error {
	x := &logpb.Report{Conv: conv[:], Message: message, Outcome: outcome, ResolvedBy: callerOf(ctx).name}
	for {
		r, err := b.Region.ShardOf(conv).Execute(ctx, &logpb.Command{ResolveReports: x})
		if err != nil || r.Progress == 0 {
			return err
		}
	}
}

func (b *Backend) deleteMessage(ctx context.Context, req admin.MessageRequest) (none struct{}, err error) {
	conv, _, err := parseMessage(req)
	if err != nil {
		return none, err
	}

	region, err := currentAnswer(ctx, b, conv, followsCall, req)
	if region == nil {
		return none, cmp.Or(err, hosting.NoRoom(b.RegionName))
	}

	if _, err := deleteMessageCall.In(ctx, b, *region, req); err != nil {
		return none, err
	}

	if callerOf(ctx).isAdministrator { // who must not close the reports about themselves
		if isReported, err := b.isReported(ctx, conv, req.Message); !isReported {
			return none, err
		}
	}
	return none, b.closeReports(ctx, conv, req.Message, outcomeDeleted)
}

// followsHere returns the name of this region if it can delete the message, and otherwise nil.
func (b *Backend) followsHere(ctx context.Context, req admin.MessageRequest) (*string, error) {
	conv, _, err := parseMessage(req)
	if err != nil {
		return nil, err
	}
	if v, err := b.followedHere(ctx, conv); v == nil {
		return nil, err
	}
	return &b.RegionName, nil
}

func (b *Backend) deleteMessageHere(ctx context.Context, req admin.MessageRequest) (none struct{}, err error) {
	conv, id, err := parseMessage(req)
	if err == nil {
		change := &logpb.ConversationChange{Conv: conv[:], Event: &logpb.Pos{Origin: id.Origin, Seq: id.Seq}}
		_, err = b.Region.ShardOf(conv).Execute(ctx, &logpb.Command{DeleteMessage: change})
	}
	return none, err
}

func parseMessage(req admin.MessageRequest) (event.Conv, event.ID, error) {
	conv, roomErr := hosting.ParseRoom(req.Room)
	id, err := event.ParseID(req.Message)
	if err != nil {
		err = fmt.Errorf("message: %w", err)
	}
	return conv, id, cmp.Or(roomErr, err)
}
