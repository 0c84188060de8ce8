package adminserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/retention"
	"github.com/parley-chat/parley/region/shard"
)

var (
	retentionRoute    = route{admin.RetentionPath, readAccess, roomsOnly, jsonHandler((*Backend).retention)}
	setRetentionRoute = route{
		admin.SetRetentionPath,
		readAccessIf(func(req admin.SetRetentionRequest) bool { return req.DryRun }),
		roomsOnly,
		jsonHandler((*Backend).setRetention),
	}
	previewRetentionCall = regioncall.DeclareJSON(
		"preview-retention", (*Backend).previewRetentionHere, otherRegionsTimeout)
)

func (b *Backend) retention(ctx context.Context, req admin.RetentionRequest) (list admin.RetentionList, err error) {
	page := admin.PageRequest{Limit: req.Limit}
	if err := page.Check(); err != nil {
		return list, err
	}

	q := &logpb.RetentionQuery{Limit: uint32(page.Size() + 1)}
	if q.Conv, err = optionalRoom("room", req.Room); err != nil {
		return list, err
	}
	if q.After, err = optionalRoom("after", req.After); err != nil {
		return list, err
	}

	found, err := retention.Read(ctx, b.Region.Shards(), q)
	if err != nil {
		return list, err
	}

	list = admin.RetentionList{Installation: b.periodOf(found.GetInstallation()), Rooms: []admin.RetentionPeriod{}}
	policies, next := cutPage(found.GetRooms(), page, func(policy *logpb.Retention) string {
		return shard.ToConv(policy.GetConv()).String()
	})
	list.Next = next

	for _, policy := range policies {
		conv, period := shard.ToConv(policy.GetConv()), b.periodOf(policy)
		view, err := b.Conversation(ctx, conv)
		if err != nil {
			return list, err
		}
		if view != nil && view.Settings.IsDeleted() {
			continue
		}

		period.Room = conv.String()
		if view != nil {
			period.Name = view.Name
		}
		list.Rooms = append(list.Rooms, period)
	}

	return list, nil
}

func (b *Backend) periodOf(policy *logpb.Retention) admin.RetentionPeriod {
	period := admin.RetentionPeriod{Days: policy.GetDays()}
	if starts := time.UnixMilli(policy.GetStarts()); period.Days > 0 && starts.After(b.Cluster.Time()) {
		period.Starts = starts.UTC().Truncate(time.Second)
	}
	return period
}

func (b *Backend) setRetention(
	ctx context.Context, req admin.SetRetentionRequest,
) (result admin.SetRetentionResult, err error) {
	policy, err := policyOf(req)
	if err = cmp.Or(err, b.checkClock()); err != nil {
		return result, err
	}

	old, err := retention.Read(ctx, b.Region.Shards(), &logpb.RetentionQuery{Conv: policy.GetConv(), Limit: 1})
	if err != nil {
		return result, err
	}
	result.Room, result.Days = req.Room, policy.GetDays()
	if req.Inherit {
		result.Days = old.GetInstallation().GetDays()
	}

	exists := b.previewRetention(ctx, policy, &result)
	if req.Room != "" && len(old.GetRooms()) > 0 { // its period can be changed while its regions are unreachable
		policy.Zone, exists = old.GetRooms()[0].GetZone(), true
	}

	switch {
	case req.Room != "" && !exists && len(result.Pending) > 0:
		return result, fmt.Errorf("%w: room %s may be in %s, which isn't responding",
			shard.ErrUnavailable, req.Room, result.Pending[0].Region)
	case req.Room != "" && !exists:
		return result, coded.Errorf(coded.NotFound,
			"This room doesn't exist, or it's pinned to a zone that this region isn't in.")
	case req.DryRun:
		return result, nil
	case result.Days > 0 && !req.Confirm:
		return result, coded.Errorf(coded.Conflict,
			"This permanently deletes old messages and their files (at least %d now). Confirm to continue.",
			result.Messages)
	}

	if err := retention.Set(ctx, b.Region.Shards(), policy); err != nil {
		return result, err
	}

	list, err := b.retention(ctx, admin.RetentionRequest{Room: req.Room, Limit: 1})
	switch {
	case req.Room == "":
		result.Starts = list.Installation.Starts
	case len(list.Rooms) > 0:
		result.Starts = list.Rooms[0].Starts
	case result.Days > 0:
		result.Starts = b.Cluster.Time().Add(state.RetentionHold).UTC().Truncate(time.Second)
	}
	return result, err
}

// retentionPreviewRequest asks a region what it has of a room, or of the conversations that follow the installation.
type retentionPreviewRequest struct {
	Room   []byte `json:"room,omitempty"`
	Before int64  `json:"before,omitempty"` // earlier messages are counted, in Unix milliseconds
}

type retentionPreview struct {
	HasRoom  bool        `json:"has_room,omitempty"`
	Name     string      `json:"name,omitempty"`
	Zone     *logpb.Zone `json:"zone,omitempty"`
	Messages uint64      `json:"messages,omitempty"`
}

// previewRetention adds to a result what all regions know of a policy's conversations, and sets the policy's zone. It
// reports whether one of them has the policy's room.
func (b *Backend) previewRetention(
	ctx context.Context, policy *logpb.Retention, result *admin.SetRetentionResult,
) bool {
	req, hasRoom := retentionPreviewRequest{Room: policy.GetConv()}, false
	if result.Days > 0 {
		req.Before = b.Cluster.Time().UTC().AddDate(0, 0, -int(result.Days)).UnixMilli()
	}

	for _, a := range previewRetentionCall.Everywhere(ctx, b, req) {
		if a.Err != nil {
			why := a.Err.Error() + ". The region enforces the previous period until it is reachable"
			result.Pending = append(result.Pending, admin.PendingRegion{Region: a.From, Why: why})
			continue
		}
		result.Messages = max(result.Messages, a.Value.Messages)
		if a.Value.HasRoom {
			hasRoom, result.Name, policy.Zone = true, a.Value.Name, a.Value.Zone
		}
	}

	sortPending(result.Pending)
	return hasRoom
}

func (b *Backend) previewRetentionHere(
	ctx context.Context, req retentionPreviewRequest,
) (preview retentionPreview, err error) {
	if len(req.Room) > 0 {
		conv := shard.ToConv(req.Room)
		view, err := b.Conversation(ctx, conv)
		isRoom := view != nil && view.Kind == event.ConvRoom && !view.Settings.IsDeleted()
		if !isRoom || !b.Region.Zones.MayHold(regioncall.AskingRegion(ctx), view.Zone) {
			return preview, err
		}
		preview = retentionPreview{HasRoom: true, Name: view.Name, Zone: view.Zone}
	}
	found, err := retention.Read(ctx, b.Region.Shards(), &logpb.RetentionQuery{Conv: req.Room, CountBefore: req.Before})
	preview.Messages = found.GetMessages()
	return preview, err
}

func policyOf(req admin.SetRetentionRequest) (*logpb.Retention, error) {
	conv, err := optionalRoom("room", req.Room)
	switch {
	case err != nil:
		return nil, err
	case req.Forever && req.Inherit, req.Days != 0 && (req.Forever || req.Inherit):
		return nil, errors.New("days, forever and inherit: want only one of them")
	case req.Inherit && conv == nil:
		return nil, errors.New("inherit: want a room")
	case req.Days < 0 || req.Days > state.MaxRetentionDays || (req.Days == 0 && !req.Forever && !req.Inherit):
		return nil, fmt.Errorf("days %d: want 1 to %d, or forever", req.Days, state.MaxRetentionDays)
	}
	return &logpb.Retention{Conv: conv, Days: uint32(req.Days), Inherits: req.Inherit}, nil
}

// optionalRoom parses the room ID in a field. It returns nil for "".
func optionalRoom(field, id string) ([]byte, error) {
	if id == "" {
		return nil, nil
	}
	conv, err := event.ParseConv(id)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", field, err)
	}
	return conv[:], nil
}
