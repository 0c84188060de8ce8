package peers

import (
	"context"
	"fmt"
	"maps"
	"slices"
)

// Unreachable is Links.Unreachable, and also has an error for each Unlinked region.
func (p *Peers) Unreachable(ctx context.Context) map[string]error {
	errs := make(map[string]error)
	maps.Copy(errs, p.Links.Unreachable(ctx))
	for _, name := range p.Unlinked() {
		errs[name] = fmt.Errorf("%s has no link to it", p.name)
	}
	return errs
}

// CheckReachable returns an error unless every shard of every region answers. The error names each region that doesn't.
// It is for steps that can't be undone. After it, Check knows the current version of every region.
func (p *Peers) CheckReachable(ctx context.Context) error {
	for number, sh := range p.shards {
		if _, err := sh.Bootstrap(ctx); err != nil {
			return fmt.Errorf("shard %d: %w", number, err)
		}
	}

	var all error
	errs := p.Unreachable(ctx)
	for _, name := range slices.Sorted(maps.Keys(errs)) {
		err := fmt.Errorf("every region must be reachable, but %s isn't: %w", name, errs[name])
		if all != nil { // errors.Join would break the line in parley status
			err = fmt.Errorf("%w; %w", all, err)
		}
		all = err
	}
	return all
}
