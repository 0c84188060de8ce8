package report

// StuckLink returns the error that keeps a shard's leader from reading another region, or "" if no node reports one.
func (r *Region) StuckLink(region string) string {
	for _, n := range r.Nodes {
		if why := n.StuckLinks[region]; why != "" {
			return why
		}
	}
	return ""
}
