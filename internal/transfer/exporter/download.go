package exporter

import (
	"mime"
	"net/http"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
)

const (
	// maxStall is how long a download waits for its client to read, or for the next bytes of a file.
	maxStall = 2 * time.Minute
	// A node runs up to maxExports exports for administrators, and as many for users. Each person can have one.
	maxExports = 4
)

// Send responds with an archive. It returns an error only before the response has begun. After that, it aborts
// the response, so that the client can't take a part for the whole.
func (ex *Exporter) Send(w http.ResponseWriter, r *http.Request, req Request, to Recipient) error {
	if to.User != "" {
		slots := ex.ownExports
		if to.IsAdministrator {
			slots = ex.administratorsExports
		}
		if slots.TryAcquire(to.User) != nil {
			return coded.New(coded.RateLimited, sentence.ExportRunning)
		}
		defer slots.Release(to.User)
	}

	out := patientWriter{w, http.NewResponseController(w)}
	_ = out.controller.SetWriteDeadline(time.Now().Add(maxStall)) // fails only as the next write does
	x, err := ex.plan(r.Context(), req, to)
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
		ex.Logger.Info("an export was interrupted", "user", req.User, "room", req.Room, "err", err)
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
	_ = w.controller.SetWriteDeadline(time.Now().Add(maxStall)) // fails only as the write does
	n, err := w.ResponseWriter.Write(p)
	if err == nil {
		err = w.controller.Flush()
	}
	_ = w.controller.SetWriteDeadline(time.Time{}) // HTTP/2 would enforce it between writes too
	return n, err
}
