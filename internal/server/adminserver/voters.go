package adminserver

import (
	"context"

	"github.com/parley-chat/parley/internal/server/admin"
)

var votersRoute = route{
	admin.VotersPath,
	readAccessIf(func(req admin.VotersChange) bool { return req == admin.VotersChange{} }),
	operatorsOnly,
	jsonHandler((*Backend).voters),
}

func (b *Backend) voters(ctx context.Context, change admin.VotersChange) (admin.Voters, error) {
	switch {
	case change.Add != "":
		return b.Cluster.AddVoter(ctx, change.Add)
	case change.Remove != "":
		voters, err := b.Cluster.RemoveVoter(ctx, change.Remove)
		if err != nil {
			return nil, err
		}
		return voters, b.unlistFormerVoter(ctx, change.Remove)
	}
	return b.Cluster.Voters(ctx)
}
