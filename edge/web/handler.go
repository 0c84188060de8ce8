package web

import (
	"bytes"
	"embed"
	"io/fs"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/client/js"
)

//go:embed static
var static embed.FS

// embedded has the embedded files, once for all nodes of a process.
var embedded = sync.OnceValues(func() (map[string]*file, error) {
	page, err := fs.Sub(static, "static")
	if err != nil {
		return nil, err
	}
	return load(page, js.Files)
})

// Config has the values for the page. Its functions are called for each request, concurrently. A nil function counts as
// one that returns nothing.
type Config struct {
	// Regions returns the base URLs (https://host[:port]) of other regions that the page may connect to, as in
	// /v1/locate.
	Regions func() []string
	// SignIn returns the URL of the operator's sign-in page. Without one, the client asks for a token.
	SignIn func() string
	// HasAccounts reports whether users can sign in with built-in accounts.
	HasAccounts func() bool
	// Files is the URL of a CDN for files, or "".
	Files string
}

// New returns the handler of the web client, to be mounted at "/".
func New(cfg Config) http.Handler {
	files, err := embedded()
	if err != nil {
		// The files are part of the binary, so only a broken build fails here.
		panic("web: " + err.Error())
	}

	if cfg.Regions == nil {
		cfg.Regions = func() []string { return nil }
	}
	if cfg.SignIn == nil {
		cfg.SignIn = func() string { return "" }
	}
	return &handler{Config: cfg, files: files}
}

type handler struct {
	Config
	files map[string]*file           // by URL path
	page  atomic.Pointer[signInPage] // the page with a sign-in URL that was served last
}

// signInPage is the page with a sign-in URL.
type signInPage struct {
	*file
	to          string
	hasAccounts bool
}

// find returns the file at a URL path, or nil.
func (h *handler) find(path string) (*file, error) {
	f := h.files[path]
	to := h.SignIn()
	hasAccounts := h.HasAccounts != nil && h.HasAccounts()
	if path != "/" || (to == "" && !hasAccounts) {
		return f, nil
	}
	if page := h.page.Load(); page != nil && page.to == to && page.hasAccounts == hasAccounts {
		return page.file, nil
	}

	f, err := f.signIn(to, hasAccounts)
	if err == nil {
		h.page.Store(&signInPage{f, to, hasAccounts})
	}
	return f, err
}

// regionsFor returns the URLs at which a page reaches the regions. A page on localhost uses that name for 127.0.0.1.
func (h *handler) regionsFor(r *http.Request) []string {
	regions := h.Regions()
	if !strings.HasPrefix(r.Host, "localhost:") {
		return regions
	}

	all := slices.Clone(regions)
	for _, region := range regions {
		if before, port, ok := strings.Cut(region, "//127.0.0.1:"); ok {
			all = append(all, before+"//localhost:"+port)
		}
	}
	return all
}

// ServeHTTP implements http.Handler.
func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("Permissions-Policy", "camera=(self), microphone=(self), display-capture=(self)")
	header.Set("Content-Security-Policy", policy(h.regionsFor(r), h.Files))

	f, err := h.find(r.URL.Path)
	if err != nil {
		http.Error(w, "500 "+err.Error(), http.StatusInternalServerError)
		return
	}
	if f == nil {
		// Also for paths of another version: this node may be upgraded to it.
		header.Set("Cache-Control", cacheNever)
		if r.ProtoMajor == 1 && strings.HasPrefix(r.URL.Path, "/s/") {
			header.Set("Connection", "close") // so that a load balancer can send the retry to another node
		}
		http.Error(w, "404 not found", http.StatusNotFound)
		return
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		header.Set("Allow", "GET, HEAD")
		http.Error(w, "405 only GET and HEAD are allowed here", http.StatusMethodNotAllowed)
		return
	}

	header.Set("Cross-Origin-Opener-Policy", "same-origin")
	header.Set("Cross-Origin-Resource-Policy", "same-origin")
	header.Set("Content-Type", f.contentType)
	header.Set("Cache-Control", f.cache)
	header.Set("Vary", "Accept-Encoding")

	content := f.content
	etag := f.etag
	if acceptsGzip(r.Header.Values("Accept-Encoding")) {
		content = f.zipped()
		etag += "-gzip"
		header.Set("Content-Encoding", "gzip")
	}
	header.Set("ETag", `"`+etag+`"`)
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(content))
}

// hostPattern matches hosts that a policy may contain. Other hosts could inject directives, for example with a
// semicolon.
var hostPattern = regexp.MustCompile(`^(?:[A-Za-z0-9.-]+|\[[0-9A-Fa-f:.]+\])(?::[0-9]{1,5})?$`)

// policy returns the Content-Security-Policy. The page may load its own files, and may connect to and load media from
// its host, the regions and the CDN for files. Inline scripts and styles, frames, and markup from strings are
// forbidden. The trusted types are only for the URLs of workers. Data URLs are for images such as the icon with the
// unread count.
func policy(regions []string, files string) string {
	connect := []string{"'self'"}
	media := []string{"'self'", "data:", "blob:"}
	for _, region := range slices.Sorted(slices.Values(regions)) {
		u, err := url.Parse(region)
		if err != nil || (u.Scheme != "http" && u.Scheme != "https") || !hostPattern.MatchString(u.Host) {
			continue
		}
		// The HTTP URL is for measuring the round trip.
		connect = append(connect, strings.Replace(u.Scheme, "http", "ws", 1)+"://"+u.Host, u.Scheme+"://"+u.Host)
		media = append(media, u.Scheme+"://"+u.Host)
	}

	u, err := url.Parse(files)
	if err == nil && hostPattern.MatchString(u.Host) && (u.Scheme == "http" || u.Scheme == "https") {
		media = append(media, u.Scheme+"://"+u.Host)
		connect = append(connect, u.Scheme+"://"+u.Host) // the page fetches encrypted files itself
	}

	return "default-src 'none'; script-src 'self'; worker-src 'self'; manifest-src 'self'; style-src 'self'; img-src " +
		strings.Join(media, " ") + "; media-src " + strings.Join(media, " ") + "; connect-src " +
		strings.Join(connect, " ") + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
		"require-trusted-types-for 'script'; trusted-types worker highlighter"
}

// acceptsGzip reports whether an Accept-Encoding header accepts gzip.
func acceptsGzip(values []string) bool {
	for _, value := range values {
		for part := range strings.SplitSeq(value, ",") {
			name, params, _ := strings.Cut(part, ";")
			if !strings.EqualFold(strings.TrimSpace(name), "gzip") {
				continue
			}

			_, quality, ok := strings.Cut(params, "=")
			if !ok {
				return true
			}
			q, err := strconv.ParseFloat(strings.TrimSpace(quality), 64)
			return err == nil && q > 0
		}
	}
	return false
}
