package adminserver

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/regioncall"
)

var (
	regionsRoute = route{admin.RegionsPath, readAccess, noTarget, jsonHandler((*Backend).regions)}
	statusCall   = regioncall.DeclareJSON("status", (*Backend).status, admin.StatusTimeout+2*time.Second)
)

func (b *Backend) regions(ctx context.Context, _ struct{}) (list admin.RegionList, _ error) {
	for _, a := range statusCall.Everywhere(ctx, b, struct{}{}) {
		summary := admin.RegionSummary{Region: a.From, Problems: []admin.Problem{}}
		if a.Err != nil {
			summary.Error = a.Err.Error()
		} else {
			summary.Status = &a.Value
			for _, c := range b.Conditions(&a.Value) { // a region of 1.3.0 doesn't list them
				summary.Problems = append(summary.Problems, admin.Problem{Where: c.Subject, What: c.Text})
			}
		}
		list.Regions = append(list.Regions, summary)
	}
	return list, nil
}
