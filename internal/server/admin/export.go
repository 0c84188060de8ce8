package admin

import (
	"context"
	"encoding/json"
	"io"
	"mime"
	"net/http"
	"time"

	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/problem"
	"github.com/parley-chat/parley/internal/transfer/archive"
)

var (
	exportRoute        = route{"/export", fullAccess, roomsOnly | anyUser, (*Backend).export}
	previewExportRoute = route{
		"/export/preview", readAccess, roomsOnly | anyUser, jsonHandler((*Backend).previewExport),
	}
)

const (
	// exportStall is how long a download waits for its client to read, or for the next bytes of a file.
	exportStall = 2 * time.Minute
	// A node runs up to maxExports exports for administrators, and as many for users. Each person can have one.
	maxExports = 4
)

// ExportRequest names either the user or the room to export.
type ExportRequest struct {
	User string `json:"user,omitempty"`
	Room string `json:"room,omitempty"`
	// Zone is the zone or region in which an operator stores the archive. Pinned rooms must allow it.
	Zone string `json:"zone,omitempty"`
}

// ExportPreview describes the archive that an ExportRequest would get.
type ExportPreview struct {
	FileName      string `json:"file_name"`
	Conversations int    `json:"conversations"`
	archive.Omissions
}

// Export returns a ZIP archive, which the caller closes. A read fails if the archive is interrupted.
func (c *Client) Export(ctx context.Context, req ExportRequest) (io.ReadCloser, error) {
	return c.post(ctx, exportRoute, req)
}

// PreviewExport describes an archive without reading its messages.
func (c *Client) PreviewExport(ctx context.Context, req ExportRequest) (ExportPreview, error) {
	return call[ExportPreview](ctx, c, previewExportRoute, req)
}

func (b *Backend) previewExport(ctx context.Context, req ExportRequest) (ExportPreview, error) {
	x, err := b.planExport(ctx, req, recipientOf(ctx))
	if err != nil {
		return ExportPreview{}, err
	}
	return ExportPreview{x.fileName, len(x.conversations), x.manifest.Omissions}, nil
}

func recipientOf(ctx context.Context) recipient {
	if c := callerOf(ctx); c.isAdministrator {
		return recipient{user: c.name, isAdministrator: true}
	}
	return recipient{}
}

func (b *Backend) export(w http.ResponseWriter, r *http.Request) {
	var req ExportRequest
	err := decodeStrictly(r.Body, &req)
	if err == nil {
		err = b.sendExport(w, r, req, recipientOf(r.Context()))
	}
	if err != nil {
		fail(w, r, err)
	}
}

// serveAdministratorsExport serves exportRoute on the client port. Unlike other commands, it has no time limit and ends
// with its client. It also takes a GET request, because a browser streams only those to disk.
func (b *Backend) serveAdministratorsExport(w http.ResponseWriter, r *http.Request, body []byte) {
	if query := r.URL.Query(); r.Method != http.MethodPost {
		body, _ = json.Marshal(ExportRequest{User: query.Get("user"), Room: query.Get("room")}) // strings can't fail
	}
	serve := func(w http.ResponseWriter, r *http.Request) { exportRoute.serve(b, w, r, body) }
	logCommand(b.Logger, http.HandlerFunc(serve), w, r, body)
}

// ServeOwnExport sends an authenticated user the archive of their own data.
func (b *Backend) ServeOwnExport(w http.ResponseWriter, r *http.Request, user string) {
	if err := b.sendExport(w, r, ExportRequest{User: user}, recipient{user: user}); err != nil {
		p := problem.Of(err)
		edge.WriteError(w, &wire.Error{Code: p.Code, Message: p.Message})
	}
}

// sendExport responds with an archive. It returns an error only before the response has begun. After that, it aborts
// the response, so that the client can't take a part for the whole.
func (b *Backend) sendExport(w http.ResponseWriter, r *http.Request, req ExportRequest, to recipient) error {
	if to.user != "" {
		slots := b.ownExports
		if to.isAdministrator {
			slots = b.administratorsExports
		}
		if slots.TryAcquire(to.user) != nil {
			return problem.Errorf(wire.CodeRateLimited, "Another export is running. Try again when it has finished.")
		}
		defer slots.Release(to.user)
	}
	out := patientWriter{w, http.NewResponseController(w)}
	_ = out.controller.SetWriteDeadline(time.Now().Add(exportStall)) // fails only as the next write does
	x, err := b.planExport(r.Context(), req, to)
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/zip")
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": x.fileName}))
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	if r.Method == http.MethodHead {
		return nil
	}
	_, _ = out.Write(nil) // sends the header, so that a browser shows the download; the next write fails too
	if err := x.write(r.Context(), out); err != nil {
		b.Logger.Info("an export was interrupted", "user", req.User, "room", req.Room, "err", err)
		panic(http.ErrAbortHandler)
	}
	return nil
}

// patientWriter writes a response of any duration, as long as the client keeps reading.
type patientWriter struct {
	http.ResponseWriter
	controller *http.ResponseController
}

// Write implements io.Writer.
func (w patientWriter) Write(p []byte) (int, error) {
	_ = w.controller.SetWriteDeadline(time.Now().Add(exportStall)) // fails only as the write does
	n, err := w.ResponseWriter.Write(p)
	if err == nil {
		err = w.controller.Flush()
	}
	_ = w.controller.SetWriteDeadline(time.Time{}) // HTTP/2 would enforce it between writes too
	return n, err
}
