package adminserver

import (
	"context"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/event"
)

// A dry run needs full access too, because it scans all conversations and makes the other regions check theirs.
var dropReplicasRoute = route{admin.DropReplicasPath, fullAccess, operatorsOnly, jsonHandler((*Backend).dropReplicas)}

func (b *Backend) dropReplicas(
	ctx context.Context, req admin.DropReplicasRequest,
) (result admin.DropReplicasResult, err error) {
	var room event.Conv
	if req.Room != "" {
		if room, err = hosting.ParseRoom(req.Room); err != nil {
			return result, err
		}
	}

	result.Rooms, err = b.Region.Replicas.DropNow(ctx, room, req.DryRun)
	return result, err
}
