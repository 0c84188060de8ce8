package adminserver

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/store"
)

var adoptDatabaseRoute = route{
	admin.AdoptDatabasePath,
	readAccessIf(func(req admin.AdoptDatabaseRequest) bool { return !req.Confirm }),
	operatorsOnly,
	jsonHandler((*Backend).adoptDatabase),
}

func (b *Backend) adoptDatabase(ctx context.Context, req admin.AdoptDatabaseRequest) (store.Adoption, error) {
	if b.Database == nil {
		return store.Adoption{}, errors.New("this node has no database: set store.url, and restart the node")
	}
	return b.Database.Adopt(ctx, !req.Confirm)
}
