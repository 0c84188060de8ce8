package admin

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/peers"
)

var eraseRoute = route{
	"/erase",
	readAccessIf(func(req EraseRequest) bool { return req.OnlyCount }),
	notSelf,
	jsonHandler((*Backend).erase),
}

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
	return callWithoutTimeout[EraseResult](ctx, c, eraseRoute, req)
}

func (b *Backend) erase(ctx context.Context, req EraseRequest) (result EraseResult, err error) {
	home, err := b.HomeOf(ctx, req.User)
	if err != nil {
		return result, err
	}
	if !req.OnlyCount {
		if err := b.deactivateAccount(ctx, req.User); err != nil {
			return result, err
		}
		if result, err := b.eraseOnRecord(ctx, req.User, home); !errors.Is(err, feature.ErrNotFinalized) {
			return result, err
		}
	}

	result.Events, err = b.Region.Eraser.Erase(ctx, req.User, req.OnlyCount)
	if err == nil && b.Region.Peers.Standing(home) == peers.Unconfirmed {
		err = accounts.IncompleteErasure(home, b.Region.Peers.NoLinkError(home))
	}
	if err != nil {
		result.Error = err.Error()
	}
	return result, nil
}

func (b *Backend) eraseOnRecord(ctx context.Context, user, home string) (EraseResult, error) {
	events, left, err := b.Region.Eraser.EraseOnRecord(ctx, user, home)
	result := EraseResult{Events: events}
	for name, why := range left {
		result.Pending = append(result.Pending, PendingRegion{Region: name, Why: why.Error()})
	}
	sortPending(result.Pending)
	return result, err
}
