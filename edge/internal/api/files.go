package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/shard"
)

// Files are the files that the API serves. Without them it refuses uploads and downloads.
type Files struct {
	*files.Files

	// URL is the address of a CDN that passes requests on to this region, or "".
	URL string
	// Downloads is how many files may be open for clients at once. 0 means 1,024.
	Downloads int
	Logger    *slog.Logger
}

// refusalOf returns the error for a request that needs files.
func refusalOf(err error) *wire.Error {
	switch {
	case errors.Is(err, files.ErrNotFound):
		return &wire.Error{
			Code:    wire.CodeNotFound,
			Message: "file: not found, or its URL has expired: request a new URL",
		}
	case errors.Is(err, files.ErrRefused):
		return &wire.Error{
			Code:    wire.CodeBadRequest,
			Message: strings.TrimPrefix(err.Error(), files.ErrRefused.Error()+": "),
		}
	case errors.Is(err, keyring.ErrMissingKey), errors.Is(err, keyring.ErrCorrupt):
		return &wire.Error{
			Code:    wire.CodeUnavailable,
			Message: sentence.FileUnreadable,
			RetryMS: fileRetryMS,
		}
	case errors.Is(err, shard.ErrUnavailable):
		return &wire.Error{
			Code:    wire.CodeUnavailable,
			Message: "files: file storage is unavailable: try again, or send the message without files",
			RetryMS: fileRetryMS,
		}
	}
	return &wire.Error{Code: wire.CodeInternal, Message: "files: internal server error"}
}

// fileRetryMS is the retry delay when file storage is unavailable, in milliseconds.
const fileRetryMS = 5000

func noFiles() *wire.Error {
	return &wire.Error{
		Code:    wire.CodeUnsupported,
		Message: "files: not enabled in this region: an operator can set files.to",
	}
}

// serveFileURL redirects a member to the URL of a file, or returns it as JSON if the query has redirect=false.
func (h *handler) serveFileURL(w http.ResponseWriter, r *http.Request) {
	if h.files.Files == nil {
		writeError(w, noFiles())
		return
	}

	ctx := r.Context()
	_, failure := h.withSession(r, wire.TypeFile, func(s *tokenSession) (answer, *wire.Error) {
		all := make(frameFields)
		if failure := pathFields(r, all, s.user); failure != nil {
			return answer{}, failure
		}
		all.set("file", r.PathValue("id"))
		return h.exchangeFrame(r, s, wire.TypeFile, all)
	})
	if failure != nil {
		writeError(w, failure)
		return
	}

	sign := h.files.SignedPath
	base := h.files.URL
	if conv, err := event.ParseConv(r.PathValue("conv")); err == nil && conv.IsPinned() {
		sign = h.files.PrivatePath
		base = "" // a CDN would store the file outside the room's zone
	}
	path, expires, err := sign(ctx, r.PathValue("id"))
	if err != nil {
		writeError(w, refusalOf(err))
		return
	}

	if r.URL.Query().Get("redirect") == "false" {
		body, _ := json.Marshal(struct {
			URL     string `json:"url"`
			Expires int64  `json:"expires"`
		}{base + path, expires.UnixMilli()}) // only plain fields
		write(w, "application/json", http.StatusOK, body)
		return
	}

	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Location", base+path)
	w.WriteHeader(http.StatusFound)
}

// filePolicy is the Content-Security-Policy of downloads, which only allows playback. A browser opens audio and video
// in a page of its own, which loads the file again as media.
const filePolicy = "default-src 'none'; media-src 'self'; style-src 'unsafe-inline'; sandbox"

// serveFile serves a file at its signed URL, or its thumbnail. Browsers show only images, audio and video, and save all
// other files. So no file runs as a page of this origin.
func (h *handler) serveFile(w http.ResponseWriter, r *http.Request) {
	if h.files.Files == nil {
		writeError(w, noFiles())
		return
	}

	id := r.PathValue("id")
	expires, err := h.files.CheckSignature(r.Context(), id, r.PathValue("signature"))
	if err != nil {
		writeError(w, refusalOf(err))
		return
	}

	download := h.downloads.begin(w, r, h.server.StalledTimeout())
	if download == nil {
		writeError(w, &wire.Error{
			Code:    wire.CodeRateLimited,
			Message: "files: too many concurrent downloads",
			RetryMS: fileRetryMS,
		})
		return
	}
	defer download.end()

	file, content, err := h.files.Open(r.Context(), id)
	if errors.Is(err, files.ErrNotFound) { // a new URL wouldn't help
		writeError(w, &wire.Error{
			Code:    wire.CodeNotFound,
			Message: sentence.FileGone,
		})
		return
	}
	if err != nil {
		writeError(w, refusalOf(err))
		return
	}
	defer content.Close()

	var body io.ReadSeeker = content
	etag := id
	isCacheable := !files.IsPrivate(r.PathValue("signature"))
	if strings.HasSuffix(r.Pattern, "/thumbnail") {
		ctx, stop := download.optionalWait(r.Context())
		small, err := h.files.Thumbnail(ctx, download.address, file, content)
		stop()
		if errors.Is(err, keyring.ErrCorrupt) {
			writeError(w, refusalOf(err))
			return
		}
		if err != nil { // serve the original instead, but don't let it be cached as the thumbnail
			isCacheable = false
		} else if small != nil {
			body = bytes.NewReader(small)
			etag = id + "-thumbnail"
			file.Type = http.DetectContentType(small)
		}
	}

	contentType, disposition := files.Headers(file)
	header := w.Header()
	header.Del("Vary") // the response is the same for every origin
	header.Set("Access-Control-Allow-Origin", "*")
	header.Set("Cross-Origin-Resource-Policy", "cross-origin")
	header.Set("Content-Type", contentType)
	header.Set("Content-Disposition", disposition)
	header.Set("Content-Security-Policy", filePolicy)
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Cache-Control", fmt.Sprintf("public, max-age=%d, immutable", int(time.Until(expires).Seconds())))
	if !isCacheable {
		header.Set("Cache-Control", "private, no-store")
	}
	header.Set("ETag", strconv.Quote(etag))

	if strings.Count(r.Header.Get("Range"), ",") >= maxRanges {
		r.Header.Del("Range") // the answer is the whole file, as RFC 9110 permits
	}
	http.ServeContent(download, r, "", time.Time{}, body)
}
