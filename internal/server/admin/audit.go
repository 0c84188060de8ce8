package admin

import (
	"context"
	"time"
)

// AuditPath is the path of the command below.
const AuditPath = "/audit"

// AuditPage is a page of the audit log of all regions, the latest entry first.
type AuditPage struct {
	Entries []AuditEntry `json:"entries"`
	Page
}

// AuditEntry describes a command that could change something or copy messages.
type AuditEntry struct {
	ID      string    `json:"id"`
	Time    time.Time `json:"time"`
	Region  string    `json:"region"`
	Node    string    `json:"node"`
	Who     string    `json:"who"`
	Role    string    `json:"role"` // "administrator", "operator", or "user" for an undone bot or invitation
	From    string    `json:"from"`
	Action  string    `json:"action"`
	Request string    `json:"request"`
	Outcome string    `json:"outcome"` // "ok", "failed", or "unknown" if it is running or was interrupted
	Error   string    `json:"error,omitempty"`
}

// Audit returns a page of the audit log.
func (c *Client) Audit(ctx context.Context, req PageRequest) (AuditPage, error) {
	return call[AuditPage](ctx, c, AuditPath, req)
}
