package adminserver

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/peers"
)

var eraseRoute = route{
	admin.ErasePath,
	readAccessIf(func(req admin.EraseRequest) bool { return req.OnlyCount }),
	notSelf,
	jsonHandler((*Backend).erase),
}

func (b *Backend) erase(ctx context.Context, req admin.EraseRequest) (result admin.EraseResult, err error) {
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

func (b *Backend) eraseOnRecord(ctx context.Context, user, home string) (admin.EraseResult, error) {
	events, left, err := b.Region.Eraser.EraseOnRecord(ctx, user, home)
	result := admin.EraseResult{Events: events}
	for name, why := range left {
		result.Pending = append(result.Pending, admin.PendingRegion{Region: name, Why: why.Error()})
	}
	sortPending(result.Pending)
	return result, err
}
