package probe

import "slices"

// ChooseTargets returns the regions that a region probes: up to four of the others, and the standbys that serve the
// users of those. If all regions have the same links, each is probed by the four that it probes itself. They lie far
// apart in the order of names, because similar names are often neighbors, which fail together.
func ChooseTargets(region string, others []string, servedBy map[string]string) (targets []string) {
	all := slices.Sorted(slices.Values(append(slices.Clone(others), region)))
	own, step := slices.Index(all, region), max(len(all)/5, 1)
	for _, distance := range []int{step, 2 * step, -step, -2 * step} {
		name := all[(own+2*len(all)+distance)%len(all)]
		targets = append(targets, name, servedBy[name])
	}
	slices.Sort(targets)
	return slices.DeleteFunc(slices.Compact(targets), func(name string) bool { return !slices.Contains(others, name) })
}
