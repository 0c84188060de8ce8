package admin

import (
	"context"
	"time"
)

// The paths of the commands below.
const (
	RetentionPath    = "/retention"
	SetRetentionPath = "/retention/set"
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
	return call[RetentionList](ctx, c, RetentionPath, req)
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
	return call[SetRetentionResult](ctx, c, SetRetentionPath, req)
}
