package simulation

import (
	"context"
	"fmt"
	"slices"
)

// checkTargets checks that each region gives Prometheus the nodes of all regions that exist, and no others.
func (r *run) checkTargets(ctx context.Context) (all []Violation) {
	var want []string
	for _, region := range r.world.Regions {
		for _, n := range region.Nodes {
			want = append(want, n.Name)
		}
	}
	slices.Sort(want)

	for _, region := range r.world.Regions {
		targets, err := region.Admin().Targets(ctx)
		if err != nil {
			all = append(all, Violation{Promise: workFinishes, Case: "request fails", Detail: err.Error()})
			continue
		}

		var listed []string
		for _, t := range targets {
			listed = append(listed, t.Node)
		}
		slices.Sort(listed)
		if !slices.Equal(listed, want) {
			detail := fmt.Sprintf("%s lists %v instead of %v", region.Name, listed, want)
			all = append(all, Violation{Promise: regionsAgree, Case: "targets", Detail: detail})
		}
	}
	return all
}
