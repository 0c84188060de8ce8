package admin

import (
	"cmp"
	"maps"
	"slices"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/version"
	"github.com/parley-chat/parley/internal/transport"
)

// SetVersion records the version in a region's settings, and compares it with this node's.
func (l *LinkStatus) SetVersion(theirs string) {
	l.Version = theirs
	l.IsOlder = version.IsOlder(theirs, version.String())
}

// Difference is a setting that should agree, but doesn't.
type Difference struct {
	Setting string `json:"setting"`
	// Values begins with the most common value, and ends with config.NotSet if that is among them.
	Values []SettingValue `json:"values"`
}

// SettingValue is a value of config.Config.Shared, and who has it.
type SettingValue struct {
	Value string `json:"value"`
	// On names nodes and other regions. The region's own name stands for all of its nodes.
	On []string `json:"on"`
}

// CompareSettings returns the differences among the nodes and the linked regions, sorted by setting. A node that
// doesn't report a setting, because it is down or runs another version, counts for neither side.
func (s *Status) CompareSettings() (all []Difference) {
	keys := make(map[string]string)
	for _, n := range s.Nodes {
		maps.Copy(keys, n.Settings)
	}

	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if d := s.compare(key); len(d.Values) > 1 {
			all = append(all, d)
		}
	}
	return all
}

// compare collects the values of one setting from all who must agree on it.
func (s *Status) compare(key string) Difference {
	d := Difference{Setting: key}
	scope := config.ScopeOf(key)
	if scope == config.EachNode { // a later version has reported it
		return d
	}

	for _, n := range s.Nodes {
		if scope != config.Voters || n.Role == transport.RoleVoter {
			d.add(n.Name, n.Settings[key])
		}
	}
	if len(d.Values) == 1 && len(d.Values[0].On) == len(s.Nodes) {
		d.Values[0].On = []string{s.Name}
	}

	ofNodes := slices.Clone(d.Values)
	for _, l := range s.Links {
		value := l.Settings[key]
		failsOver := func(own SettingValue) bool { return s.lacksInFailover(own.Value, l.Region, value) }
		if scope == config.Regions || (scope == config.NodesAndStandby && slices.ContainsFunc(ofNodes, failsOver)) {
			d.add(l.Region, value)
		}
	}

	slices.SortStableFunc(d.Values, func(a, b SettingValue) int { return cmp.Compare(b.weight(), a.weight()) })
	return d
}

// lacksInFailover reports whether this region or another is the standby of the other, and lacks one of its settings.
func (s *Status) lacksInFailover(own, other, theirs string) bool {
	if own == config.NotSet {
		protects := slices.ContainsFunc(s.Failovers, func(f FailoverStatus) bool { return f.Region == other })
		return protects && theirs != config.NotSet
	}
	return s.Standby != nil && s.Standby.Region == other && theirs == config.NotSet
}

// add records who has a value, unless the value is unknown.
func (d *Difference) add(name, value string) {
	if value == "" {
		return
	}

	i := slices.IndexFunc(d.Values, func(v SettingValue) bool { return v.Value == value })
	if i < 0 {
		i = len(d.Values)
		d.Values = append(d.Values, SettingValue{Value: value})
	}
	d.Values[i].On = append(d.Values[i].On, name)
}

// weight says how likely a value is the intended one. A setting is more often forgotten than added by mistake.
func (v SettingValue) weight() int {
	if v.Value == config.NotSet {
		return 0
	}
	return len(v.On)
}
