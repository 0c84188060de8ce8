package admin

import (
	"context"
	"time"

	"github.com/parley-chat/parley/region/regioncall"
)

var (
	regionsRoute = route{"/regions", readAccess, noTarget, jsonHandler((*Backend).regions)}
	statusCall   = regioncall.DeclareJSON("status", (*Backend).status, StatusTimeout+2*time.Second)
)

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
	return call[RegionList](ctx, c, regionsRoute, struct{}{})
}

func (b *Backend) regions(ctx context.Context, _ struct{}) (list RegionList, _ error) {
	for _, a := range statusCall.Everywhere(ctx, b, struct{}{}) {
		summary := RegionSummary{Region: a.From, Problems: []Problem{}}
		if a.Err != nil {
			summary.Error = a.Err.Error()
		} else {
			summary.Status = &a.Value
			for _, c := range b.Conditions(&a.Value) { // a region of 1.3.0 doesn't list them
				summary.Problems = append(summary.Problems, Problem{Where: c.Subject, What: c.Text})
			}
		}
		list.Regions = append(list.Regions, summary)
	}
	return list, nil
}
