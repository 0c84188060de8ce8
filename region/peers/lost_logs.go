package peers

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A log that was removed as lost may start again, for example when its power returns. It still links the other regions,
// and their answers to its greetings name the lost logs of its region. Its first shard then stops for good, which takes
// the region out of service: see package state/internal/roster.

// LostLogs returns the origins of a region's logs that were removed as lost.
func (p *Peers) LostLogs(region string) []string { return p.record(region).GetLostLogs() }

// IsFenced reports whether a region was removed as lost, and gets no link although the configuration has one.
func (p *Peers) IsFenced(region string) bool {
	r := p.roster.Load()
	return r != nil && r.regions[region] != nil && r.regions[region].isFenced
}

// LearnLostLogs records the lost logs of this region that other regions have named, unless a result of Refresh has
// them.
func (p *Peers) LearnLostLogs(ctx context.Context, stored *logpb.Roster) error {
	known := p.LostLogs(p.name)
	var named []string
	for _, name := range p.Names() {
		named = append(named, p.Info(name).LostLogs...)
	}

	named = slices.DeleteFunc(named, func(origin string) bool { return slices.Contains(known, origin) })
	if len(named) == 0 {
		return nil
	}

	record := &logpb.RegionRecord{Region: p.name, LostLogs: named}
	_, err := p.shards[0].Execute(ctx, &logpb.Command{RecordRegion: record})
	return err
}
