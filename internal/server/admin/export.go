package admin

import (
	"context"
	"io"

	"github.com/parley-chat/parley/internal/transfer/exporter"
)

// The paths of the commands below.
const (
	ExportPath        = "/export"
	PreviewExportPath = "/export/preview"
)

// Export returns a ZIP archive, which the caller closes. A read fails if the archive is interrupted.
func (c *Client) Export(ctx context.Context, req exporter.Request) (io.ReadCloser, error) {
	return c.post(ctx, ExportPath, req)
}

// PreviewExport describes an archive without reading its messages.
func (c *Client) PreviewExport(ctx context.Context, req exporter.Request) (exporter.Preview, error) {
	return call[exporter.Preview](ctx, c, PreviewExportPath, req)
}
