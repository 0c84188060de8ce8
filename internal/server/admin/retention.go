package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/retention"
	"github.com/parley-chat/parley/region/shard"
)

var (
	retentionRoute    = route{"/retention", readAccess, roomsOnly, jsonHandler((*Backend).retention)}
	setRetentionRoute = route{
		"/retention/set",
		readAccessIf(func(req SetRetentionRequest) bool { return req.DryRun }),
		roomsOnly,
		jsonHandler((*Backend).setRetention),
	}
	previewRetentionCall = regioncall.DeclareJSON(
		"preview-retention", (*Backend).previewRetentionHere, otherRegionsTimeout)
)

// RetentionRequest selects a page of the rooms with their own retention period, or one room.
type RetentionRequest struct {
	Room  string `json:"room,omitempty"`
	After string `json:"after,omitempty"`
	Limit int    `json:"limit,omitempty"`
}

// RetentionList has the retention periods of the installation, and of rooms that don't follow it.
type RetentionList struct {
	Installation RetentionPeriod   `json:"installation"`
	Rooms        []RetentionPeriod `json:"rooms"`
	Next         string            `json:"next,omitempty"`
}

// RetentionPeriod says for how long messages are kept.
type RetentionPeriod struct {
	Room   string    `json:"room,omitempty"`
	Name   string    `json:"name,omitempty"`
	Days   uint32    `json:"days"`            // 0 for forever
	Starts time.Time `json:"starts,omitzero"` // nothing is deleted until then; zero once the period is in force
}

// Retention returns retention periods.
func (c *Client) Retention(ctx context.Context, req RetentionRequest) (RetentionList, error) {
	return call[RetentionList](ctx, c, retentionRoute, req)
}

func (b *Backend) retention(ctx context.Context, req RetentionRequest) (list RetentionList, err error) {
	page := PageRequest{Limit: req.Limit}
	if err := page.check(); err != nil {
		return list, err
	}

	q := &logpb.RetentionQuery{Limit: uint32(page.size() + 1)}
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

	list = RetentionList{Installation: b.periodOf(found.GetInstallation()), Rooms: []RetentionPeriod{}}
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

func (b *Backend) periodOf(policy *logpb.Retention) RetentionPeriod {
	period := RetentionPeriod{Days: policy.GetDays()}
	if starts := time.UnixMilli(policy.GetStarts()); period.Days > 0 && starts.After(b.Cluster.Time()) {
		period.Starts = starts.UTC().Truncate(time.Second)
	}
	return period
}

// SetRetentionRequest changes the retention period of a room or, without one, of the installation. Exactly one of Days,
// Forever and Inherit is set.
type SetRetentionRequest struct {
	Room    string `json:"room,omitempty"`
	Days    int    `json:"days,omitempty"`
	Forever bool   `json:"forever,omitempty"`
	Inherit bool   `json:"inherit,omitempty"` // the room follows the installation
	DryRun  bool   `json:"dry_run,omitempty"`
	Confirm bool   `json:"confirm,omitempty"` // required unless messages are then kept forever
}

// SetRetentionResult describes the period that applies after a change.
type SetRetentionResult struct {
	RetentionPeriod

	Messages uint64          `json:"messages"` // at least this many existing messages are to be deleted
	Pending  []PendingRegion `json:"pending,omitempty"`
}

// SetRetention changes a retention period in all regions.
func (c *Client) SetRetention(ctx context.Context, req SetRetentionRequest) (SetRetentionResult, error) {
	return call[SetRetentionResult](ctx, c, setRetentionRoute, req)
}

func (req SetRetentionRequest) policy() (*logpb.Retention, error) {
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

func (b *Backend) setRetention(ctx context.Context, req SetRetentionRequest) (result SetRetentionResult, err error) {
	policy, err := req.policy()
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

	list, err := b.retention(ctx, RetentionRequest{Room: req.Room, Limit: 1})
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
func (b *Backend) previewRetention(ctx context.Context, policy *logpb.Retention, result *SetRetentionResult) bool {
	req, hasRoom := retentionPreviewRequest{Room: policy.GetConv()}, false
	if result.Days > 0 {
		req.Before = b.Cluster.Time().UTC().AddDate(0, 0, -int(result.Days)).UnixMilli()
	}

	for _, a := range previewRetentionCall.Everywhere(ctx, b, req) {
		if a.Err != nil {
			why := a.Err.Error() + ". The region enforces the previous period until it is reachable"
			result.Pending = append(result.Pending, PendingRegion{Region: a.From, Why: why})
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
