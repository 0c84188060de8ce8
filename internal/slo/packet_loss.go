package slo

import "slices"

// NodesAtFault returns the sorted nodes that all of a region's lossy paths have in common. One node means that its own
// network loses packets. Two mean that only the path between them is known to, and none that the loss is widespread.
func NodesAtFault(paths [][2]string) (nodes []string) {
	if len(paths) == 0 {
		return nil
	}

	for _, node := range paths[0] {
		avoidsNode := func(path [2]string) bool { return path[0] != node && path[1] != node }
		if !slices.ContainsFunc(paths, avoidsNode) {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}
