package peers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// An operator drains a region before maintenance, or retires it with a planned removal. Either region keeps serving
// whoever reaches it, but is withdrawn: it leaves GeoDNS and the lists for clients, and gets no new users. A drain
// is suspended while no other region can take those clients, so that it never locks anyone out.

// impairedAfter is how long a region may fail to answer, or lack a shard, before others take its place. That outlasts
// the restart of one of its nodes.
const impairedAfter = 3 * time.Second

// record returns a region's record in the latest roster, or nil.
func (p *Peers) record(region string) *logpb.RegionRecord {
	if r := p.roster.Load(); r != nil {
		return logpb.FindRegion(r.stored.GetRecords(), region)
	}
	return nil
}

// HasRoster reports whether Refresh has succeeded. Until then, no region counts as drained.
func (p *Peers) HasRoster() bool { return p.roster.Load() != nil }

// SetDrain drains this region or a linked one, or ends its drain.
func (p *Peers) SetDrain(ctx context.Context, d *logpb.Drain) error {
	if _, err := p.shards[0].Execute(ctx, &logpb.Command{SetDrain: d}); err != nil {
		return fmt.Errorf("record the drain of %s: %w", d.GetRegion(), err)
	}
	_, err := p.Refresh(ctx)
	return err
}

// Drain returns the drain of a region, or nil. The caller must not change it.
func (p *Peers) Drain(region string) *logpb.Drain {
	if d := p.record(region).GetDrain(); d.GetIsDrained() {
		return d
	}
	return nil
}

// Drained returns which of this region and the linked ones are drained, sorted.
func (p *Peers) Drained() []string {
	all := slices.Sorted(slices.Values(append(p.Names(), p.name)))
	return slices.DeleteFunc(all, func(name string) bool { return p.Drain(name) == nil })
}

// IsDrainDue reports whether a region is drained, and its clients have had the time to learn that from DNS.
func (p *Peers) IsDrainDue(region string) bool {
	d := p.Drain(region)
	return d != nil && time.Now().UnixMilli() >= d.GetLeaveAt()
}

// IsRetired reports whether this region or a linked one has been removed as planned, and that wasn't undone.
func (p *Peers) IsRetired(region string) bool {
	if !p.record(region).GetIsRemoved() {
		return false
	}
	return region != p.name || p.roster.Load().stored.GetNewUsersHome() != "" // otherwise it is about to enlist again
}

// IsWithdrawn reports whether clients should use other regions instead of the named one.
func (p *Peers) IsWithdrawn(region string) bool {
	if p.IsRetired(region) {
		return true
	}
	return p.Drain(region) != nil && (p.IsInService(p.name) || len(p.Substitutes()) > 0)
}

// IsInService reports whether a region is neither drained nor retired.
func (p *Peers) IsInService(region string) bool {
	return p.Drain(region) == nil && !p.IsRetired(region)
}

// Substitutes returns the other regions that can take clients, the nearest first.
func (p *Peers) Substitutes() (names []string) {
	distances := make(map[string]time.Duration)
	for _, name := range p.Names() {
		if info := p.Info(name); p.IsInService(name) && !info.IsImpaired() {
			names = append(names, name)
			distances[name] = cmp.Or(info.RoundTrip, time.Hour)
		}
	}

	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(distances[a], distances[b]) })
	return names
}

// IsImpaired reports whether the region has been unable to serve all of its users for more than a moment.
func (i Info) IsImpaired() bool {
	hasLasted := func(since time.Time) bool { return !since.IsZero() && time.Since(since) >= impairedAfter }
	return hasLasted(i.SilentSince) || hasLasted(i.ImpairedSince)
}

// CheckInService returns an error that says how to proceed, if a region is drained or retired.
func (p *Peers) CheckInService(region string) error {
	switch {
	case p.IsRetired(region):
		return fmt.Errorf("%s was removed: to keep it, run parley admin rehome --from %[1]s --to %[1]s there", region)
	case p.Drain(region) != nil:
		return fmt.Errorf("%s is drained: run parley admin drain --region %[1]s --undo first", region)
	}
	return nil
}
