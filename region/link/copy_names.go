package link

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// noRegion is a placeholder for the lost region's name in a reconciliation that runs alongside the link for another
// reason.
const noRegion = "(none)"

// CopyNames implements peers.Links. It reads the other region's state, which unlike its rows includes what that
// region has learned from a third region. The link keeps its position and continues reading meanwhile.
func (l *Links) CopyNames(ctx context.Context, name string, shard int) error {
	p, err := l.peer(name)
	if err != nil {
		return err
	}
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return err
	}
	defer cancel()
	ctx, silenceTimer := progress.WithTimer(ctx, maxSilence)
	defer silenceTimer.Cancel()

	stream, err := p.client.Compare(ctx, &linkpb.CompareRequest{
		Region: l.region.Name(), Shard: uint32(shard), Shards: uint32(len(l.region.Shards())),
		Lost: noRegion,
	})
	if err != nil {
		return p.fromStatus(err)
	}

	r := p.newSupplement(l.region, shard, noRegion)
	for {
		silenceTimer.Restart()
		batch, err := stream.Recv()
		silenceTimer.Pause() // writing may take longer
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return p.fromStatus(err)
		}

		if err := r.writeReconciled(ctx, batch, false, slices.DeleteFunc(batch.GetItems(), takesNoName)); err != nil {
			return err
		}
	}
}

// takesNoName reports whether an item contains none of the records that keep a name from being registered.
func takesNoName(item *logpb.ReplicationItem) bool {
	u := item.GetEnvelope()
	return u.GetLogin() == nil && u.GetProfile() == nil && u.GetBinding() == nil && u.GetAccount() == nil
}
