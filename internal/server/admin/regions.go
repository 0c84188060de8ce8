package admin

import "context"

// RegionsPath is the path of the command below.
const RegionsPath = "/regions"

// RegionList has all regions, sorted by name.
type RegionList struct {
	Regions []RegionSummary `json:"regions"`
}

// RegionSummary is the state of a region as that region sees it.
type RegionSummary struct {
	Region   string    `json:"region"`
	Error    string    `json:"error,omitempty"` // why there is no status
	Problems []Problem `json:"problems"`
	Status   *Status   `json:"status,omitempty"`
}

// Problem is a condition that needs an operator's attention.
type Problem struct {
	Where string `json:"where"`
	What  string `json:"what"`
}

// Regions returns the state of all regions.
func (c *Client) Regions(ctx context.Context) (RegionList, error) {
	return call[RegionList](ctx, c, RegionsPath, struct{}{})
}
