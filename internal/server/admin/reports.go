package admin

import (
	"context"
	"time"
)

// ReportsPath is the path of the command below.
const ReportsPath = "/reports"

// The values of ReportedMessage.Content.
const (
	ContentAvailable = "available"
)

// ReportsRequest selects a page of the open reports, or of the closed ones.
type ReportsRequest struct {
	Resolved bool   `json:"resolved,omitempty"`
	After    string `json:"after,omitempty"`
	Limit    int    `json:"limit,omitempty"`
}

// MessageReports is a page of reports, the latest first.
type MessageReports struct {
	Reports []MessageReport `json:"reports"`
	Page
}

// MessageReport is a user's report of a message.
type MessageReport struct {
	ID       string    `json:"id"`
	Time     time.Time `json:"time"`
	Reporter string    `json:"reporter"`
	Reason   string    `json:"reason"`
	Room     string    `json:"room"` // the ID of the conversation
	Message  string    `json:"message"`
	Author   string    `json:"author"`
	Bots     []string  `json:"bots,omitempty"` // among the reporter and the author
	ReportedMessage

	Outcome    string    `json:"outcome,omitempty"` // empty while the report is open
	ResolvedBy string    `json:"resolved_by,omitempty"`
	ResolvedAt time.Time `json:"resolved_at,omitzero"`
}

// ReportedMessage is a message as it was when it was reported.
type ReportedMessage struct {
	RoomName  string         `json:"room_name,omitempty"`
	Direct    bool           `json:"direct,omitempty"`
	Content   string         `json:"content"` // the fields below are set if it is ContentAvailable
	Sent      time.Time      `json:"sent,omitzero"`
	Text      string         `json:"text,omitempty"`
	Files     []ReportedFile `json:"files,omitempty"`
	Forwarded string         `json:"forwarded,omitempty"` // the author of the original
	Edited    bool           `json:"edited,omitempty"`    // since it was reported
	Deleted   bool           `json:"deleted,omitempty"`   // likewise. Text then ends with the names of the files
	// Encrypted means that Text is what the reporter claims to have decrypted, if anything. Nobody has verified it.
	Encrypted bool `json:"encrypted,omitempty"`
}

// ReportedFile is a file in a reported message.
type ReportedFile struct {
	Name string `json:"name"`
	Type string `json:"type"`
	Size int64  `json:"size"`
}

// Reports returns a page of reports.
func (c *Client) Reports(ctx context.Context, req ReportsRequest) (MessageReports, error) {
	return call[MessageReports](ctx, c, ReportsPath, req)
}
