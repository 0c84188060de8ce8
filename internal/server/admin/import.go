package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/parley-chat/parley/internal/transfer/importer"
)

// An import is one request, so that it is authorized and audited once, and none of its content is logged.
const (
	importPath = "/import"
	// importHeader has the ImportRequest, since the body is a stream of steps.
	importHeader = "Parley-Import"
)

var importRoute = route{"/import", fullAccess, operatorsOnly, confidential((*Backend).serveImport)}

// ImportRequest describes an import for the audit log.
type ImportRequest struct {
	Source  string `json:"source"`  // the other service
	Archive string `json:"archive"` // the name of its export
	DryRun  bool   `json:"dry_run,omitempty"`
}

// BeginImport starts an import. The caller must call End.
func (c *Client) BeginImport(ctx context.Context, req ImportRequest) (*importer.Session, error) {
	request, _ := json.Marshal(req) // cannot fail
	return importer.Begin(ctx, func(ctx context.Context, steps io.Reader) (io.ReadCloser, error) {
		return c.send(ctx, importRoute, http.Header{importHeader: {string(request)}}, steps)
	})
}

func (b *Backend) serveImport(w http.ResponseWriter, r *http.Request) {
	var req ImportRequest
	if err := decodeStrictly(strings.NewReader(r.Header.Get(importHeader)), &req); err != nil || req.Source == "" {
		failWithStatus(w, r, fmt.Errorf(`%s: want JSON such as {"source":"slack"}`, importHeader),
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
			periods, err := b.retention(ctx, RetentionRequest{Limit: 1})
			return periods.Installation.Days, err
		},
	}
}
