package peers

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/shard"
)

// Check returns a *feature.Error unless the regions in a feature's scope have finalized its entry version. sh is the
// shard that would use the feature. Check sends it one query at most, and any other error means that it didn't answer.
func (p *Peers) Check(ctx context.Context, sh shard.Shard, f feature.Feature) error {
	if f.IsIn(state.MinVersion) {
		return nil
	}

	bootstrap, err := sh.Bootstrap(ctx)
	if err != nil {
		return err
	}
	if !f.IsIn(bootstrap.GetInUse()) {
		return f.MissingIn(p.name)
	}

	if f.Scope() == feature.ThisRegion {
		return nil
	}
	for _, name := range p.Names() {
		if version := p.Info(name).Version; version != 0 && !f.IsIn(version) {
			return f.MissingIn(name)
		}
	}
	return nil
}

// Has is Check for a caller that does without a missing feature.
func (p *Peers) Has(ctx context.Context, sh shard.Shard, f feature.Feature) (bool, error) {
	err := p.Check(ctx, sh, f)
	if errors.Is(err, feature.ErrNotFinalized) {
		return false, nil
	}
	return err == nil, err
}
