package admin

import (
	"context"
	"time"

	"github.com/parley-chat/parley/region/store"
)

// AdoptDatabasePath is the path of the command below.
const AdoptDatabasePath = "/adopt-database"

// adoptTimeout allows for the node's waiting and counting, which together take up to a minute.
const adoptTimeout = time.Minute + RequestTimeout

// AdoptDatabaseRequest changes the region's database to the one in the node's store.url.
type AdoptDatabaseRequest struct {
	Confirm bool `json:"confirm,omitempty"` // without it, nothing changes
}

// AdoptDatabase makes the node's database that of the region's commit log, and returns what the database lacks.
func (c *Client) AdoptDatabase(ctx context.Context, req AdoptDatabaseRequest) (store.Adoption, error) {
	ctx, cancel := context.WithTimeout(ctx, adoptTimeout)
	defer cancel()
	return callWithoutTimeout[store.Adoption](ctx, c, AdoptDatabasePath, req)
}
