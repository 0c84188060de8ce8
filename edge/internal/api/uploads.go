package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	tus "github.com/tus/tusd/v2/pkg/handler"
	"github.com/tus/tusd/v2/pkg/memorylocker"
	xslog "golang.org/x/exp/slog"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
)

// Uploads use version 1.0 of the tus protocol. Package tusd speaks it, and uploadStore passes the content on to the
// home region of the user.

const (
	// stalledUpload is how long a client may send nothing.
	stalledUpload = 30 * time.Second
	// stalledPiece is how long the home region may take to write a piece to its bucket, which this node can't watch.
	stalledPiece = 10 * time.Minute
)

func newUploads(f Files) *tus.UnroutedHandler {
	if f.Files == nil {
		return nil
	}

	composer := tus.NewStoreComposer()
	store := uploadStore{f}
	composer.UseCore(store)
	composer.UseTerminater(store)
	composer.UseLocker(memorylocker.New())

	h, err := tus.NewUnroutedHandler(tus.Config{
		StoreComposer:                    composer,
		MaxSize:                          f.MaxBytes(),
		BasePath:                         "/v1/files/",
		DisableDownload:                  true,
		DisableConcatenation:             true,
		Cors:                             &tus.CorsConfig{Disable: true},
		Logger:                           xslog.New(xslog.NewTextHandler(io.Discard, nil)),
		NetworkTimeout:                   stalledUpload,
		GracefulRequestCompletionTimeout: stalledUpload,
	})
	if err != nil {
		panic(err) // the configuration above is invalid
	}
	return h
}

// IsUpload reports whether a request has one of the paths of the tus protocol.
func IsUpload(r *http.Request) bool {
	escaped := r.URL.EscapedPath() // which selects the route
	dir, _ := path.Split(escaped)
	return escaped == "/v1/files" || dir == "/v1/files/"
}

// methodOverride is the header that replaces the method of a tus request, for clients that cannot send PATCH or DELETE.
const methodOverride = "X-HTTP-Method-Override"

// withOverriddenMethod returns a request with the method that tus gives it. That method selects the route and its
// policy.
func withOverriddenMethod(r *http.Request) *http.Request {
	if !IsUpload(r) || r.Header.Get(methodOverride) == "" {
		return r
	}
	r = r.WithContext(r.Context()) // a copy, because the HTTP server frames its response by the actual method
	r.Method = r.Header.Get(methodOverride)
	return r
}

// uploader is the user who sends a request. It is stored in the request's context.
type uploader struct {
	user, home string

	connection *http.ResponseController
	request    context.Context // ends with the connection, unlike tusd's context
}

type uploaderKey struct{}

// serveUpload serves the tus protocol to signed-in users.
func (h *handler) serveUpload(w http.ResponseWriter, r *http.Request) {
	if h.uploads == nil {
		writeError(w, noFiles())
		return
	}

	if r.Method != http.MethodOptions {
		s, failure := h.sessions.acquire(r.Context(), callOf(r).token) // knows the region that serves the user
		if failure != nil {
			writeError(w, failure)
			return
		}
		failure = s.checkUploadRoom(r)
		h.sessions.release(s)
		if failure != nil {
			writeError(w, failure)
			return
		}

		by := uploader{user: s.user, home: s.home, connection: http.NewResponseController(w), request: r.Context()}
		r = r.WithContext(context.WithValue(r.Context(), uploaderKey{}, by))
	}

	if r.Method == http.MethodPatch || r.Method == http.MethodPost {
		by, _ := r.Context().Value(uploaderKey{}).(uploader)
		end, refused := h.files.BeginUpload(r.Context(), by.user)
		if refused != nil {
			e := errorframe.Of(refused)
			e.RetryMS = 1000
			writeError(w, e)
			return
		}
		defer end()
	}

	serve := map[string]http.HandlerFunc{
		http.MethodPost:   h.uploads.PostFile,
		http.MethodHead:   h.uploads.HeadFile,
		http.MethodPatch:  h.uploads.PatchFile,
		http.MethodDelete: h.uploads.DelFile,
	}[r.Method]
	answer := &tusWriter{ResponseWriter: w, isOverridden: r.Header.Get(methodOverride) != ""}
	http.StripPrefix("/v1/files", h.uploads.Middleware(serve)).ServeHTTP(answer, r) // the rest of the path is the ID
	answer.finish()

	// The deadline that package tusd has set may have passed, or FinishUpload has removed it.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(answerTimeout))
}

// checkUploadRoom refuses a new upload for a pinned room unless the region that would store it has the room. During a
// failover, that region can be a standby outside the room's zone.
func (s *tokenSession) checkUploadRoom(r *http.Request) *wire.Error {
	text, isNamed := tus.ParseMetadataHeader(r.Header.Get("Upload-Metadata"))["conv"]
	if r.Method != http.MethodPost || !isNamed {
		return nil
	}

	conv, err := event.ParseConv(text)
	if err != nil {
		return &wire.Error{Code: wire.CodeBadRequest, Message: "Upload-Metadata: conv: " + err.Error()}
	}
	if !conv.IsPinned() {
		return nil
	}

	fields := make(frameFields)
	fields.set("conv", text)
	_, failure := s.request(r.Context(), wire.TypeInfo, fields)
	return failure
}

// tusWriter changes answers of package tusd: errors become problems, and the Location has no host, which a proxy may
// have changed.
type tusWriter struct {
	http.ResponseWriter

	isOverridden bool // see methodOverride
	status       int  // of an error
	detail       []byte
}

// Unwrap is for http.ResponseController.
func (w *tusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// WriteHeader implements http.ResponseWriter.
func (w *tusWriter) WriteHeader(status int) {
	if status >= http.StatusBadRequest {
		w.status = status
		return
	}

	if w.isOverridden { // for HEAD it is the size of the file, which a client that sent POST would wait for
		w.Header().Del("Content-Length")
	}
	if at := w.Header().Get("Location"); at != "" {
		w.Header().Set("Location", "/v1/files/"+path.Base(at))
	}
	w.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (w *tusWriter) Write(data []byte) (int, error) {
	if w.status == 0 {
		return w.ResponseWriter.Write(data)
	}
	w.detail = append(w.detail, data...)
	return len(data), nil
}

// finish writes the problem for an error.
func (w *tusWriter) finish() {
	if w.status == 0 {
		return
	}

	code := wire.CodeBadRequest
	for c, status := range httpStatuses {
		if status == w.status && c != wire.CodeBadFrame {
			code = c
		}
	}

	_, detail, found := strings.Cut(strings.TrimSpace(string(w.detail)), ": ")
	if !found {
		detail = http.StatusText(w.status)
	}

	if w.status == http.StatusPreconditionFailed { // tus requires it, and package tusd omits it
		w.Header().Set("Tus-Version", "1.0.0")
	}
	seconds, _ := strconv.ParseInt(w.Header().Get("Retry-After"), 10, 64) // 0 for most errors
	w.Header().Del("Content-Length")
	writeProblem(w.ResponseWriter, w.status, "", &wire.Error{Code: code, Message: detail, RetryMS: 1000 * seconds})
}

// tusError converts an error to the type that package tusd turns into a response.
func (s uploadStore) tusError(err error) error {
	var known tus.Error
	if err == nil || errors.As(err, &known) {
		return err
	}

	e := refusalOf(err)
	if e.Code == wire.CodeInternal {
		s.files.Logger.Error("upload failed", "err", err)
	}

	answer := tus.NewError(e.Code, e.Message, httpStatuses[e.Code])
	if e.RetryMS > 0 {
		answer.HTTPResponse.Header["Retry-After"] = strconv.FormatInt(e.RetryMS/1000, 10)
	}
	return answer
}

// uploadStore implements tus.DataStore.
type uploadStore struct{ files Files }

// upload is a tus.Upload of the user who sends the request.
type upload struct {
	uploader
	uploadStore

	store files.Uploads
	id    string
	info  files.Upload
}

func (s uploadStore) uploads(ctx context.Context) (uploader, files.Uploads) {
	by, _ := ctx.Value(uploaderKey{}).(uploader) // serveUpload has set it
	return by, s.files.UploadsTo(by.home)
}

// NewUpload implements tus.DataStore.
func (s uploadStore) NewUpload(ctx context.Context, info tus.FileInfo) (tus.Upload, error) {
	by, store := s.uploads(ctx)
	file := event.File{Name: info.MetaData["filename"], Type: info.MetaData["filetype"], Size: info.Size}
	u, err := store.Create(ctx, by.user, file)
	return &upload{by, s, store, u.File.ID, u}, s.tusError(err)
}

// GetUpload implements tus.DataStore.
func (s uploadStore) GetUpload(ctx context.Context, id string) (tus.Upload, error) {
	by, store := s.uploads(ctx)
	u, err := store.Find(ctx, by.user, id)
	return &upload{by, s, store, id, u}, s.tusError(err)
}

// AsTerminatableUpload implements tus.TerminaterDataStore.
func (s uploadStore) AsTerminatableUpload(u tus.Upload) tus.TerminatableUpload {
	return u.(*upload)
}

// GetInfo implements tus.Upload.
func (u *upload) GetInfo(context.Context) (tus.FileInfo, error) {
	f := u.info.File
	return tus.FileInfo{
		ID:       u.id,
		Size:     f.Size,
		Offset:   u.info.Offset,
		MetaData: tus.MetaData{"filename": f.Name, "filetype": f.Type},
	}, nil
}

var pieces = sync.Pool{New: func() any { return new([files.PieceBytes]byte) }}

// WriteChunk implements tus.Upload.
func (u *upload) WriteChunk(ctx context.Context, offset int64, from io.Reader) (written int64, err error) {
	piece := pieces.Get().(*[files.PieceBytes]byte)
	defer pieces.Put(piece)

	for {
		n, readErr := io.ReadFull(from, piece[:])
		if n > 0 {
			if err := u.storePiece(ctx, offset+written, piece[:n]); err != nil {
				return written, u.tusError(err)
			}
			written += int64(n)
		}
		if readErr != nil { // the end, or the client has disconnected: package tusd tells them apart
			return written, nil
		}
	}
}

// storePiece passes a piece on, which takes minutes if the link to the bucket or the home region is narrow. The client
// isn't stalled meanwhile. If it gives up, the piece is still stored, so that its next request gets further.
func (u *upload) storePiece(ctx context.Context, offset int64, piece []byte) error {
	// Setting a deadline fails only if the connection is broken.
	_ = u.connection.SetReadDeadline(time.Time{})
	_ = u.connection.SetWriteDeadline(time.Time{})

	ctx, cancel := progress.WithTimeout(context.WithoutCancel(ctx), stalledPiece)
	defer cancel()
	err := u.store.Append(ctx, u.user, u.id, offset, piece)

	deadline := time.Now().Add(stalledUpload)
	_ = u.connection.SetReadDeadline(deadline)
	_ = u.connection.SetWriteDeadline(deadline.Add(stalledUpload))
	return err
}

// FinishUpload implements tus.Upload. It waits as long as the client does. The assembly has its own limit, and
// continues without the client, whose next request needs the lock that this request holds.
func (u *upload) FinishUpload(ctx context.Context) error {
	// The client has nothing more to send, so it isn't stalled. These calls fail only on a broken connection.
	_ = u.connection.SetReadDeadline(time.Time{})
	_ = u.connection.SetWriteDeadline(time.Time{})

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(u.request, cancel)()

	_, err := u.store.Finish(ctx, u.user, u.id)
	return u.tusError(err)
}

// Terminate implements tus.TerminatableUpload.
func (u *upload) Terminate(ctx context.Context) error {
	return u.tusError(u.store.Remove(ctx, u.user, u.id))
}

// GetReader implements tus.Upload. Files are downloaded through their conversation.
func (u *upload) GetReader(context.Context) (io.ReadCloser, error) { return nil, tus.ErrNotImplemented }
