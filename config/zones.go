package config

import (
	"fmt"
	"maps"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Zone returns the regions that a new room of a zone gets, sorted. whyNot is nil if this region may hold rooms of the
// zone, and otherwise tells an operator why it may not.
func (c *Config) Zone(name string) (regions []string, whyNot error) {
	regions = slices.Sorted(slices.Values(c.Zones[name]))
	if !slices.Contains(regions, c.Region) {
		return regions, fmt.Errorf("zones.%s does not list %s", name, c.Region)
	}
	for _, p := range c.Storage() {
		if err := p.Check(&logpb.Zone{Name: name, Regions: regions}); err != nil {
			return regions, err
		}
	}
	return regions, nil
}

// HeldZones returns the zones whose rooms this region may hold, each with its regions.
func (c *Config) HeldZones() map[string][]string {
	held := make(map[string][]string)
	for name := range c.Zones {
		if regions, whyNot := c.Zone(name); whyNot == nil {
			held[name] = regions
		}
	}
	return held
}

// checkZones checks the zones. They may name regions without a link, such as one that is about to be added: a room
// cannot gain regions later.
func (r *reader) checkZones(c *Config) {
	for _, name := range slices.Sorted(maps.Keys(c.Zones)) {
		key, regions := "zones."+name, c.Zones[name]
		if err := event.CheckZone(name); err != nil {
			r.fail(key, "%v", err)
		}
		if len(regions) == 0 {
			r.fail(key, "missing: want the zone's regions, such as [eu-west, eu-central]")
		}

		for i, region := range regions {
			item := fmt.Sprintf("%s[%d]", key, i)
			if err := event.CheckRegion(region); err != nil {
				r.fail(item, "%v", err)
			} else if slices.Contains(regions[:i], region) {
				r.fail(item, "%q: duplicate region", region)
			}
		}
	}
}
