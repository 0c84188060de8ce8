package admin

import (
	"context"
	"encoding/json"
	"io"
	"net/http"

	"github.com/parley-chat/parley/internal/transfer/importer"
)

// An import is one request, so that it is authorized and audited once, and none of its content is logged.
const (
	// ImportPath is the path of that request.
	ImportPath = "/import"
	// ImportHeader has the ImportRequest, since the body is a stream of steps.
	ImportHeader = "Parley-Import"
)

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
		return c.send(ctx, ImportPath, http.Header{ImportHeader: {string(request)}}, steps)
	})
}
