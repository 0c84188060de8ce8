package setup

import (
	"cmp"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

const (
	// defaultShards is the number of shards in a new deployment without log.replicas.
	defaultShards = 4
	// maxFullVoters is how many voters a region may have that stores every shard on every voter.
	maxFullVoters = 5
	// defaultReplicas is log.replicas for a larger region.
	defaultReplicas = 3
)

// checkPlacement checks --replicas and --shards against the regions in the arguments and the existing nodes.
func (d *deployment) checkPlacement(regions []regionArgument) error {
	switch {
	case d.Replicas != 0 && d.Replicas != 3 && d.Replicas != 5:
		return invalidf("--replicas %d: want 3 or 5", d.Replicas)
	case d.Shards < 0 || d.Shards > config.MaxShards:
		return invalidf("--shards %d: want 1 to %d", d.Shards, config.MaxShards)
	case d.Shards != 0 && len(d.nodes) > 0 && d.Shards != d.nodes[0].Log.Shards:
		return invalidf("--shards %d: %s has %d, which can't be changed and must be the same in all regions: "+
			"want another --out for a new deployment", d.Shards, d.nodes[0].Region, d.nodes[0].Log.Shards)
	}

	for _, r := range regions {
		switch existing := d.region(r.name); {
		case len(existing) > 0 && d.Replicas != 0 && d.Replicas != existing[0].Log.Replicas:
			return invalidf("--replicas %d: %s already exists: want log.replicas set on its nodes instead, "+
				"see docs/operate/scaling.md", d.Replicas, r.name)
		case len(existing) == 0 && len(r.addresses) < d.Replicas:
			return invalidf("--replicas %d: want at least %[1]d addresses for %s", d.Replicas, r.name)
		case len(r.addresses) > logpb.MaxPoolVoters:
			return invalidf("%s: %d addresses: want up to %d", r.name, len(r.addresses), logpb.MaxPoolVoters)
		}
	}
	return nil
}

// newLog returns the settings of a new region's commit log, except for the number of shards.
func (d *deployment) newLog(region []*Node) config.Log {
	log := config.Log{Replicas: d.replicas(region)}
	if log.Replicas == 0 {
		region = region[:(len(region)-1)/2*2+1] // 1, 3 or 5
	}
	for _, voter := range region {
		log.Voters = append(log.Voters, voter.Node)
	}
	return log
}

// replicas returns log.replicas for a new region.
func (d *deployment) replicas(region []*Node) int {
	if len(region) > maxFullVoters {
		return cmp.Or(d.Replicas, defaultReplicas)
	}
	return d.Replicas
}

// shards returns the number of shards for a new deployment. With log.replicas, it is enough for each voter of the
// largest region to lead a shard, which leaves room for three times as many voters. Multiples of 12 divide evenly
// among most numbers of voters.
func (d *deployment) shards() int {
	shards := defaultShards
	for _, n := range d.nodes {
		if region := d.region(n.Region); d.replicas(region) > 0 {
			shards = max(shards, min((len(region)+11)/12*12, config.MaxShards))
		}
	}
	return cmp.Or(d.Shards, shards)
}

// assignZones parses the values of --availability-zones, and gives a region's zones to its addresses in turn.
func assignZones(regions []regionArgument, args []string) error {
	for _, arg := range args {
		name, value, ok := strings.Cut(arg, "=")
		if !ok && len(regions) == 1 {
			name, value = regions[0].name, arg
		}
		i := slices.IndexFunc(regions, func(r regionArgument) bool { return r.name == name })
		if i < 0 || regions[i].addresses[0].zone != "" {
			return invalidf("--availability-zones %q: want REGION=ZONE,..., once for a region in the arguments, "+
				"such as %s=a,b,c", arg, regions[0].name)
		}

		zones, addresses := strings.Split(value, ","), regions[i].addresses
		for _, zone := range zones {
			if err := config.CheckAvailabilityZone(zone); err != nil {
				return invalidf("--availability-zones: %w", err)
			}
		}
		if len(zones) > len(addresses) {
			return invalidf("--availability-zones %q: want at most one zone for each address of %s", arg, name)
		}

		for k := range addresses {
			addresses[k].zone = zones[k%len(zones)]
		}
	}

	return nil
}
