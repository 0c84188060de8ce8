package peers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/shard"
)

// Check returns a *feature.Error unless the regions in a feature's scope have finalized its entry version. Any other
// error means that a shard or region that must answer didn't.
//
// sh is the shard that would use the feature, and Check sends it one query. Only feature.AllRegionsConfirmed asks the
// other shards and regions too.
func (p *Peers) Check(ctx context.Context, sh shard.Shard, f feature.Feature) error {
	if f.Scope() == feature.AllRegionsConfirmed {
		return p.checkConfirmed(ctx, f)
	}

	if err := p.checkShard(ctx, sh, f); err != nil {
		return err
	}
	return p.CheckOthers(f)
}

// Has is Check for a caller that does without a missing feature.
func (p *Peers) Has(ctx context.Context, sh shard.Shard, f feature.Feature) (bool, error) {
	err := p.Check(ctx, sh, f)
	if errors.Is(err, feature.ErrNotFinalized) {
		return false, nil
	}
	return err == nil, err
}

// CheckOthers is the part of Check that uses what this node knows about the other regions. It is enough if this region
// is known to have the feature, or if its commit log would refuse the command anyway.
func (p *Peers) CheckOthers(f feature.Feature) error {
	if f.Scope() == feature.ThisRegion {
		return nil
	}

	for _, name := range p.Names() {
		if p.Info(name).Lacks(f) {
			return f.MissingIn(name)
		}
	}
	return nil
}

// Lacks reports whether the region is known to write entries of a version without a feature.
func (i Info) Lacks(f feature.Feature) bool { return i.Version != 0 && !f.IsIn(i.Version) }

// FeatureErrors is Links.FeatureErrors, and also has an error for each Unlinked region.
func (p *Peers) FeatureErrors(ctx context.Context, f feature.Feature) map[string]error {
	errs := make(map[string]error)
	maps.Copy(errs, p.Links.FeatureErrors(ctx, f))
	for _, name := range p.Unlinked() {
		errs[name] = fmt.Errorf("%s has no link to it", p.name)
	}
	return errs
}

func (p *Peers) checkShard(ctx context.Context, sh shard.Shard, f feature.Feature) error {
	bootstrap, err := sh.Bootstrap(ctx)
	if err != nil {
		return err
	}
	if !f.IsIn(bootstrap.GetInUse()) {
		return f.MissingIn(p.name)
	}
	return nil
}

// checkConfirmed asks every shard of this region, and then the other regions. Its error names each of those regions
// that doesn't confirm the feature.
func (p *Peers) checkConfirmed(ctx context.Context, f feature.Feature) error {
	for number, sh := range p.shards {
		switch err := p.checkShard(ctx, sh, f); {
		case errors.Is(err, feature.ErrNotFinalized):
			return err
		case err != nil:
			return fmt.Errorf("shard %d: %w", number, err)
		}
	}

	var all error
	errs := p.FeatureErrors(ctx, f)
	for _, name := range slices.Sorted(maps.Keys(errs)) {
		err := errs[name]
		if !errors.Is(err, feature.ErrNotFinalized) {
			err = fmt.Errorf("cannot use %s until %s confirms that its upgrade is finalized: %w", f, name, err)
		}
		if all != nil { // errors.Join would break the line in parley status
			err = fmt.Errorf("%w; %w", all, err)
		}
		all = err
	}
	return all
}
