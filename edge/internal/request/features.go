package request

import (
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/shard"
)

// versionTimeout bounds how long checking the available features may delay a sign-in.
const versionTimeout = 500 * time.Millisecond

// checkFeature is peers.Peers.Check for frequent requests. It sends no query once any shard has reported a
// version with the feature.
func (n *Node) checkFeature(ctx context.Context, user string, f feature.Feature) error {
	return n.checkFeatureIn(ctx, n.Region.UserShard(user), f)
}

// checkFeatureIn is checkFeature for a caller that chooses the shard to ask.
func (n *Node) checkFeatureIn(ctx context.Context, sh shard.Shard, f feature.Feature) error {
	if !f.IsIn(n.finalized.Load()) {
		bootstrap, err := sh.Bootstrap(ctx)
		if err != nil {
			return err
		}
		if !f.IsIn(bootstrap.GetInUse()) {
			return f.MissingIn(n.Region.Name())
		}
		n.finalized.Store(bootstrap.GetInUse())
	}

	return n.Region.Peers.CheckOthers(f)
}

// OfferFeatures adds to a welcome the features that need all regions to be upgraded. If it can't tell, it offers them
// anyway, because each request checks again.
func (n *Node) OfferFeatures(ctx context.Context, w *wire.Welcome, isBot bool) {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	w.Calls = !isBot && !errors.Is(n.checkFeature(ctx, w.User, feature.Calls), feature.ErrNotFinalized)
	w.Encryption = !errors.Is(n.checkFeature(ctx, w.User, feature.EndToEndEncryption), feature.ErrNotFinalized)
}
