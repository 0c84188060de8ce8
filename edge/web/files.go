package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"html"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
)

// Placeholders in the page: the directory of this version's files, and the links that make browsers fetch all modules
// in parallel.
const (
	versionMark = "/s/-/"
	modulesMark = "<!-- modules -->"
	signInMark  = `<meta name="sign-in" content="">`
	accountMark = `<meta name="accounts" content="">`
)

// contentTypes replaces the system's table of types, which differs between machines: browsers refuse modules of a wrong
// type.
var contentTypes = map[string]string{
	".html":        "text/html; charset=utf-8",
	".css":         "text/css; charset=utf-8",
	".js":          "text/javascript; charset=utf-8",
	".json":        "application/json",
	".mjs":         "text/javascript; charset=utf-8",
	".png":         "image/png",
	".svg":         "image/svg+xml",
	".txt":         "text/plain; charset=utf-8",
	".webmanifest": "application/manifest+json",
}

// fixed are the files whose path is the same in all versions.
var fixed = []string{"manifest.webmanifest", "reload.js", "worker.js"}

// lazyFolders have the modules that the page imports on demand. It doesn't preload them, and so the service worker
// doesn't either.
var lazyFolders = []string{
	clientFolder + "e2e",
	clientFolder + "media",
	pageFolder + "js/account",
	pageFolder + "js/activity",
	pageFolder + "js/admin",
	pageFolder + "js/call",
	pageFolder + "js/code",
	pageFolder + "js/dialogs",
	pageFolder + "js/direct",
	pageFolder + "js/e2e",
	pageFolder + "js/panel",
	pageFolder + "js/peer",
	pageFolder + "js/settings",
	pageFolder + "js/thread",
	pageFolder + "lib/e2e",
	pageFolder + "lib/highlight",
}

// Cache-Control headers.
const (
	cacheNever      = "no-store"
	cacheRevalidate = "no-cache"
	cacheForever    = "public, max-age=31536000, immutable"
)

// file is one embedded file, ready to be served.
type file struct {
	content     []byte
	zipped      func() []byte // compresses the content when it is first requested
	contentType string
	etag        string
	cache       string
}

func newFile(name string, content []byte, cache string) (*file, error) {
	contentType, ok := contentTypes[path.Ext(name)]
	if !ok {
		return nil, fmt.Errorf("%s: no content type for %q", name, path.Ext(name))
	}

	sum := sha256.Sum256(content)
	return &file{
		content:     content,
		zipped:      sync.OnceValue(func() []byte { return compress(content) }),
		contentType: contentType,
		etag:        hex.EncodeToString(sum[:10]),
		cache:       cache,
	}, nil
}

// compressors are reused, because each takes almost 1 MB.
var compressors = sync.Pool{New: func() any {
	z, _ := gzip.NewWriterLevel(nil, gzip.BestCompression) // the level is valid
	return z
}}

// compress returns content in the gzip format.
func compress(content []byte) []byte {
	z := compressors.Get().(*gzip.Writer)
	defer compressors.Put(z)
	var zipped bytes.Buffer
	z.Reset(&zipped)
	_, _ = z.Write(content) // a buffer accepts everything
	_ = z.Close()
	return zipped.Bytes()
}

// signIn returns the page with the URL of the operator's sign-in page, and whether there are built-in accounts.
func (f *file) signIn(url string, hasAccounts bool) (*file, error) {
	mark := strings.Replace(signInMark, `""`, `"`+html.EscapeString(url)+`"`, 1)
	page := strings.Replace(string(f.content), signInMark, mark, 1)
	if hasAccounts {
		page = strings.Replace(page, accountMark, strings.Replace(accountMark, `""`, `"on"`, 1), 1)
	}
	return newFile("index.html", []byte(page), f.cache)
}

// The folders of the files. Their paths are the same in a URL, below the version, as in the repository, below edge:
// modules import each other by relative paths, in browsers and in Node.js.
const (
	pageFolder   = "web/static/"
	clientFolder = "client/js/"
)

// load returns all files of the page and of the JavaScript client by their URL path. The paths contain one hash of all
// files, so that versions are never mixed.
func load(static, client fs.FS) (map[string]*file, error) {
	contents := make(map[string][]byte)
	all := sha256.New()
	for _, folder := range []struct {
		fs.FS
		path string
	}{{static, pageFolder}, {client, clientFolder}} {
		err := fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			content, err := fs.ReadFile(folder, name)
			// The order is lexical. The lengths separate the files in the hash.
			fmt.Fprintf(all, "%q %d\n%s", name, len(content), content)
			contents[folder.path+name] = content
			return err
		})
		if err != nil {
			return nil, err
		}
	}

	version := "/s/" + hex.EncodeToString(all.Sum(nil)[:10]) + "/"

	files := make(map[string]*file, len(contents))
	var modules []string
	var err error
	for name, content := range contents {
		at := version + name
		cache := cacheForever
		fixedName, _ := strings.CutPrefix(name, pageFolder)
		switch {
		case name == pageFolder+"index.html":
			continue // the page, which contains the names of the others
		case slices.Contains(fixed, fixedName):
			at = "/" + fixedName
			cache = cacheRevalidate
			content = bytes.ReplaceAll(content, []byte(versionMark), []byte(version))
		case path.Ext(name) == ".mjs" && !slices.Contains(lazyFolders, path.Dir(name)):
			modules = append(modules, `<link rel="modulepreload" href="`+at+`">`)
		}
		if files[at], err = newFile(name, content, cache); err != nil {
			return nil, err
		}
	}

	slices.Sort(modules)
	page := strings.NewReplacer(versionMark, version, modulesMark,
		strings.Join(modules, "\n  ")).Replace(string(contents[pageFolder+"index.html"]))
	files["/"], err = newFile("index.html", []byte(page), cacheNever)
	return files, err
}
