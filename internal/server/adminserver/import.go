package adminserver

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/transfer/importer"
)

var importRoute = route{admin.ImportPath, fullAccess, operatorsOnly, confidential((*Backend).serveImport)}

func (b *Backend) serveImport(w http.ResponseWriter, r *http.Request) {
	var req admin.ImportRequest
	header := strings.NewReader(r.Header.Get(admin.ImportHeader))
	if err := decodeStrictly(header, &req); err != nil || req.Source == "" {
		failWithStatus(w, r, fmt.Errorf(`%s: want JSON such as {"source":"slack"}`, admin.ImportHeader),
			http.StatusBadRequest)
		return
	}
	if err := b.Region.Peers.CheckInService(b.RegionName); err != nil { // it would have the only copy of the rooms
		fail(w, r, fmt.Errorf("%w, or import in another region", err))
		return
	}
	if err := b.importer.Serve(w, r, req.DryRun); err != nil {
		fail(w, r, err)
	}
}

func (b *Backend) newImporter() *importer.Importer {
	return &importer.Importer{
		Host:       &b.Host,
		SignIn:     b.SignIn,
		Deactivate: b.deactivateAccount,
		RetentionDays: func(ctx context.Context) (uint32, error) {
			periods, err := b.retention(ctx, admin.RetentionRequest{Limit: 1})
			return periods.Installation.Days, err
		},
	}
}
