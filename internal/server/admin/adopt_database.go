package admin

import (
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/region/store"
)

// adoptTimeout allows for the node's waiting and counting, which together take up to a minute.
const adoptTimeout = time.Minute + requestTimeout

var adoptDatabaseRoute = route{
	"/adopt-database",
	readAccessIf(func(req AdoptDatabaseRequest) bool { return !req.Confirm }),
	operatorsOnly,
	jsonHandler((*Backend).adoptDatabase),
}

// AdoptDatabaseRequest changes the region's database to the one in the node's store.url.
type AdoptDatabaseRequest struct {
	Confirm bool `json:"confirm,omitempty"` // without it, nothing changes
}

// AdoptDatabase makes the node's database that of the region's commit log, and returns what the database lacks.
func (c *Client) AdoptDatabase(ctx context.Context, req AdoptDatabaseRequest) (store.Adoption, error) {
	ctx, cancel := context.WithTimeout(ctx, adoptTimeout)
	defer cancel()
	return callWithoutTimeout[store.Adoption](ctx, c, adoptDatabaseRoute, req)
}

func (b *Backend) adoptDatabase(ctx context.Context, req AdoptDatabaseRequest) (store.Adoption, error) {
	if b.Database == nil {
		return store.Adoption{}, errors.New("this node has no database: set store.url, and restart the node")
	}
	return b.Database.Adopt(ctx, !req.Confirm)
}
