package web

import (
	"bytes"
	"compress/gzip"
	"html"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client/js"
)

func do(t *testing.T, h http.Handler, method, path string, header ...string) (*http.Response, string) {
	t.Helper()
	r := httptest.NewRequestWithContext(t.Context(), method, path, nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Result(), w.Body.String()
}

// named are the paths that the page loads.
func named(t *testing.T, page string) []string {
	t.Helper()
	var paths []string
	for _, link := range regexp.MustCompile(`(?:src|href)="([^"]+)"`).FindAllStringSubmatch(page, -1) {
		paths = append(paths, link[1])
	}
	require.Greater(t, len(paths), 20)
	return paths
}

// The page is asked for each time, and names every file by a path that is there and never changes.
func TestPageNamesFilesByVersion(t *testing.T) {
	h := New(Config{})
	res, page := do(t, h, http.MethodGet, "/")
	assert.Equal(t, "no-store", res.Header.Get("Cache-Control"))
	assert.Equal(t, "text/html; charset=utf-8", res.Header.Get("Content-Type"))
	types := map[string]string{"mjs": "text/javascript; charset=utf-8", "js": "text/javascript; charset=utf-8", "css": "text/css; charset=utf-8", "svg": "image/svg+xml", "png": "image/png", "webmanifest": "application/manifest+json"}
	modules := 0
	for _, path := range named(t, page) {
		res, content := do(t, h, http.MethodGet, path)
		assert.Equal(t, http.StatusOK, res.StatusCode, path)
		assert.Equal(t, types[path[strings.LastIndex(path, ".")+1:]], res.Header.Get("Content-Type"), path)
		assert.NotEmpty(t, content, path)
		if path != "/reload.js" && path != "/manifest.webmanifest" {
			assert.Regexp(t, `^/s/[0-9a-f]{20}/`, path)
			assert.Equal(t, "public, max-age=31536000, immutable", res.Header.Get("Cache-Control"), path)
		}
		if strings.HasSuffix(path, ".mjs") {
			modules++
		}
	}
	files, err := fs.Glob(static, "static/*/*.mjs")
	require.NoError(t, err)
	nested, err := fs.Glob(static, "static/js/*/*.mjs")
	require.NoError(t, err)
	client, err := fs.Glob(js.Files, "*.mjs")
	require.NoError(t, err)
	nested = slices.DeleteFunc(nested, func(name string) bool {
		return slices.Contains(lazyFolders, "web/"+name[:strings.LastIndex(name, "/")])
	})
	assert.NotContains(t, page, "/js/account/", "signed-in users don't download the sign-in screens")
	assert.NotContains(t, page, "/lib/highlight/", "the first block of code downloads it")
	assert.NotContains(t, page, "/e2e/", "only users of end-to-end encryption download it")
	assert.NotContains(t, page, "/js/panel/", "the first screen has no details panel")
	assert.NotRegexp(t, "/js/(call|peer)/", page, "calls are downloaded on demand")
	assert.NotContains(t, page, "/js/admin/", "only administrators download the console")
	assert.Equal(t, len(files)+len(nested)+len(client)+1, modules, "each module once, and the one that starts")
}

// A page of another version finds what is to load it anew, before it asks for files that are not
// there; and no browser keeps that they were not.
func TestPageOfAnotherVersionReloads(t *testing.T) {
	h := New(Config{})
	_, page := do(t, h, http.MethodGet, "/")
	assert.Equal(t, "/reload.js", named(t, page)[0])
	res, _ := do(t, h, http.MethodGet, "/reload.js")
	assert.Equal(t, "no-cache", res.Header.Get("Cache-Control"))
	res, _ = do(t, h, http.MethodGet, "/s/0123456789abcdef0123/js/app.mjs")
	assert.Equal(t, http.StatusNotFound, res.StatusCode)
	assert.Equal(t, "no-store", res.Header.Get("Cache-Control"))
}

func TestVersionIsOfAllFiles(t *testing.T) {
	paths := func(name, content string) string {
		files, err := load(fstest.MapFS{"index.html": {Data: []byte("/s/-/")}, "a.css": {Data: []byte("a")}, name: {Data: []byte(content)}}, fstest.MapFS{})
		require.NoError(t, err)
		return string(files["/"].content)
	}
	first := paths("b.css", "b")
	assert.Equal(t, first, paths("b.css", "b"))
	assert.NotEqual(t, first, paths("b.css", "B"))
	assert.NotEqual(t, first, paths("c.css", "b"))
	_, err := load(fstest.MapFS{"a.wasm": {}}, fstest.MapFS{})
	assert.ErrorContains(t, err, "a.wasm")
}

func TestFilesAreServedCompressed(t *testing.T) {
	h := New(Config{})
	plain, want := do(t, h, http.MethodGet, "/reload.js")
	for accept, zipped := range map[string]bool{
		"gzip": true, "deflate, GZIP;q=0.5, br": true, "gzip, deflate, br, zstd": true,
		"": false, "br": false, "gzip;q=0": false, "gzip; q=0.000": false, "gzipped": false,
	} {
		res, got := do(t, h, http.MethodGet, "/reload.js", "Accept-Encoding", accept)
		assert.Equal(t, "Accept-Encoding", res.Header.Get("Vary"))
		if !zipped {
			assert.Equal(t, want, got, accept)
			continue
		}
		require.Equal(t, "gzip", res.Header.Get("Content-Encoding"), accept)
		assert.NotEqual(t, plain.Header.Get("ETag"), res.Header.Get("ETag"))
		z, err := gzip.NewReader(strings.NewReader(got))
		require.NoError(t, err)
		content, err := io.ReadAll(z)
		require.NoError(t, err)
		assert.Equal(t, want, string(content))
	}
	res, _ := do(t, h, http.MethodGet, "/reload.js", "If-None-Match", plain.Header.Get("ETag"))
	assert.Equal(t, http.StatusNotModified, res.StatusCode)
}

func TestMethodsAndPaths(t *testing.T) {
	h := New(Config{})
	for _, c := range []struct {
		method, path string
		want         int
	}{
		{http.MethodHead, "/", 200},
		{http.MethodPost, "/", 405},
		{http.MethodDelete, "/reload.js", 405},
		{http.MethodGet, "/index.html", 404},
		{http.MethodGet, "/app.css", 404},
		{http.MethodGet, "/s/-/app.css", 404},
		{http.MethodGet, "/web/static/app.css", 404},
		{http.MethodGet, "/../handler.go", 404},
		{http.MethodPost, "/nothing", 404},
	} {
		res, _ := do(t, h, c.method, c.path)
		assert.Equal(t, c.want, res.StatusCode, "%s %s", c.method, c.path)
		for _, name := range []string{
			"Content-Security-Policy", "Permissions-Policy", "X-Content-Type-Options", "Referrer-Policy",
		} {
			assert.NotEmpty(t, res.Header.Get(name), "%s %s: %s", c.method, c.path, name)
		}
	}
}

func TestFileOfAnotherVersionEndsTheConnection(t *testing.T) {
	res, _ := do(t, New(Config{}), http.MethodGet, "/s/00000000000000000000/web/static/app.css")
	assert.Equal(t, http.StatusNotFound, res.StatusCode)
	assert.Equal(t, "close", res.Header.Get("Connection"))
}

// The page may talk to the regions that there are, and to nobody that slips in with their names.
func TestPolicyAllowsOnlyKnownRegions(t *testing.T) {
	h := New(Config{Regions: func() []string {
		return []string{
			"https://eu-west.example.net", "http://127.0.0.1:8083/", "https://[2001:db8::7]:443",
			"ws://old.example.net", "https://evil.example.net; script-src *", "https://a;b.example.net", "https://*", "", "::", "https://",
		}
	}})
	res, _ := do(t, h, http.MethodGet, "/")
	assert.Contains(t, res.Header.Get("Content-Security-Policy"),
		"; connect-src 'self' ws://127.0.0.1:8083 http://127.0.0.1:8083 wss://[2001:db8::7]:443 https://[2001:db8::7]:443 "+
			"wss://eu-west.example.net https://eu-west.example.net; base-uri")
	res, _ = do(t, New(Config{}), http.MethodGet, "/")
	assert.Contains(t, res.Header.Get("Content-Security-Policy"), "; connect-src 'self'; base-uri")
	res, _ = do(t, New(Config{Files: "https://cdn.example.net/x"}), http.MethodGet, "/")
	assert.Contains(t, res.Header.Get("Content-Security-Policy"), "; connect-src 'self' https://cdn.example.net; base-uri")
}

// The page leads to where people get their tokens, by what is configured now.
func TestPageLinksToSignIn(t *testing.T) {
	to := ""
	h := New(Config{SignIn: func() string { return to }})
	_, page := do(t, h, http.MethodGet, "/")
	assert.Contains(t, page, `<meta name="sign-in" content="">`)
	for _, to = range []string{`https://accounts.example.net/chat?a=1&b="><script>`, "https://accounts.example.net/"} {
		for range 2 {
			_, page = do(t, h, http.MethodGet, "/")
			assert.Contains(t, page, `<meta name="sign-in" content="`+html.EscapeString(to)+`">`)
		}
	}
}

func TestPageSaysWhetherThereAreAccounts(t *testing.T) {
	var want string
	h := New(Config{SignIn: func() string { return "/v1/signin" }, HasAccounts: func() bool { return want == "on" }})
	for _, want = range []string{"", "on", ""} {
		_, page := do(t, h, http.MethodGet, "/")
		assert.Contains(t, page, `<meta name="accounts" content="`+want+`">`)
	}
}

// The policy is only as good as the files: nothing in them may depend on what it forbids, and no
// markup is ever made from text.
func TestFilesKeepToThePolicy(t *testing.T) {
	forbidden := regexp.MustCompile(`(?i)innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\(|new Function|DOMParser|@import\s+(url|["'])|https?://[a-z]|<style|\sstyle=|\son[a-z]+="|<script>`)
	err := fs.WalkDir(static, "static", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasSuffix(name, ".svg") || strings.HasPrefix(name, "static/lib/") {
			return err
		}
		content, err := fs.ReadFile(static, name)
		for line := range bytes.Lines(content) {
			if !bytes.HasPrefix(bytes.TrimSpace(line), []byte("//")) {
				assert.Empty(t, string(forbidden.Find(line)), "%s: %s", name, line)
			}
		}
		return err
	})
	require.NoError(t, err)
}

// Memory that a node allocates at its start stays resident until the heap needs it again.
func TestLoadingAllocatesLittle(t *testing.T) {
	page, err := fs.Sub(static, "static")
	require.NoError(t, err)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	files, err := load(page, js.Files)
	runtime.ReadMemStats(&after)
	require.NoError(t, err)
	size := 0
	for _, f := range files {
		size += len(f.content)
	}
	require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(8*size))
}
