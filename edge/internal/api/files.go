package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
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
	var refused *coded.Error
	switch {
	case errors.Is(err, files.ErrUnused):
		return errorframe.New(coded.NotFound, sentence.FileGone)
	case errors.Is(err, files.ErrNotFound):
		return &wire.Error{
			Code:    wire.CodeNotFound,
			Message: "file: not found, or its URL is no longer valid: request a new URL",
		}
	case errors.Is(err, files.ErrRefused) && errors.As(err, &refused):
		return errorframe.Of(refused)
	case errors.Is(err, keyring.ErrMissingKey), errors.Is(err, keyring.ErrCorrupt):
		e := errorframe.New(coded.Unavailable, sentence.FileUnreadable)
		e.RetryMS = fileRetryMS
		return e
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

	all := make(frameFields)
	_, failure := h.withSession(r, wire.TypeFile, func(s *tokenSession) (answer, *wire.Error) {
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

	url, expires, err := h.files.signURL(r.Context(), r.PathValue("id"), all["conv"], callOf(r).user)
	if err != nil {
		writeError(w, refusalOf(err))
		return
	}

	if r.URL.Query().Get("redirect") == "false" {
		body, _ := json.Marshal(struct {
			URL     string `json:"url"`
			Expires int64  `json:"expires"`
		}{url, expires.UnixMilli()}) // only plain fields
		write(w, "application/json", http.StatusOK, body)
		return
	}

	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Location", url)
	w.WriteHeader(http.StatusFound)
}

// signURL returns the URL of a file for a member of its conversation. convField is that of the frame that has
// checked their access, in which a path such as "@bob" has become an ID.
func (f Files) signURL(ctx context.Context, id string, convField []byte, user string) (string, time.Time, error) {
	conv, err := event.ParseConv(string(bytes.Trim(convField, `"`)))
	if err != nil {
		return "", time.Time{}, err
	}

	if f.URL == "" || conv.IsPinned() { // a CDN would store the file outside the room's zone
		return f.PersonalPath(ctx, id, conv, user)
	}
	path, expires, err := f.SharedPath(ctx, id)
	return f.URL + path, expires, err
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
	permit, err := h.files.CheckSignature(r.Context(), id, r.PathValue("signature"))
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

	if err := h.files.CheckHolder(r.Context(), permit); err != nil { // the slot bounds its queries
		writeError(w, refusalOf(err))
		return
	}

	file, content, err := h.files.Open(r.Context(), id)
	if errors.Is(err, files.ErrNotFound) {
		err = files.ErrUnused
	}
	if err != nil {
		writeError(w, refusalOf(err))
		return
	}
	defer content.Close()

	var body io.ReadSeeker = content
	etag := id
	if strings.HasSuffix(r.Pattern, "/thumbnail") {
		ctx, stop := download.optionalWait(r.Context())
		small, err := h.files.Thumbnail(ctx, download.address, file, content)
		stop()
		if errors.Is(err, keyring.ErrCorrupt) {
			writeError(w, refusalOf(err))
			return
		}
		if err != nil { // serve the original instead, but don't let it be cached as the thumbnail
			permit.IsCacheable = false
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
	header.Set("Cache-Control", cacheControl(permit))
	header.Set("ETag", strconv.Quote(etag))

	if strings.Count(r.Header.Get("Range"), ",") >= maxRanges {
		r.Header.Del("Range") // the answer is the whole file, as RFC 9110 permits
	}
	http.ServeContent(download, r, "", time.Time{}, body)
}

// cacheControl returns the Cache-Control header of a download.
func cacheControl(p files.Permit) string {
	if !p.IsCacheable {
		return "private, no-store"
	}

	audience := "private"
	if p.IsShared() {
		audience = "public"
	}
	return fmt.Sprintf("%s, max-age=%d, immutable", audience, int(time.Until(p.Expires).Seconds()))
}
