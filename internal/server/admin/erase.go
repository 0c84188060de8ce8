package admin

import "context"

// ErasePath is the path of the command below.
const ErasePath = "/erase"

// EraseRequest names the user whose content to delete.
type EraseRequest struct {
	User      string `json:"user"`
	OnlyCount bool   `json:"only_count,omitempty"`
}

// EraseResult counts the events that were deleted, or would be.
type EraseResult struct {
	Events int    `json:"events"`
	Error  string `json:"error,omitempty"` // why there may be more, which takes another command
	// Pending has the regions that will finish the erasure by themselves.
	Pending []PendingRegion `json:"pending,omitempty"`
}

// Erase deactivates a user, and permanently deletes their content in all regions.
func (c *Client) Erase(ctx context.Context, req EraseRequest) (EraseResult, error) {
	return callWithoutTimeout[EraseResult](ctx, c, ErasePath, req)
}
