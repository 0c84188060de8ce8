package edge

import (
	"bytes"
	"context"
	"encoding/base64"
	"image"
	"image/jpeg"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/job"
)

// startWithFiles starts a node that stores files in a folder.
func startWithFiles(t *testing.T) (n *node, dir string) {
	t.Helper()
	dir = t.TempDir()
	withFiles, stop := filesIn(t, dir)
	n = start(t, withFiles)
	t.Cleanup(stop)
	return n, dir
}

// filesIn returns the change by which a node stores files in a folder, and the function that stops that.
func filesIn(t *testing.T, dir string) (change func(*Config), stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	change = func(c *Config) {
		c.Files = files.New(rpc.NewServer(), files.Config{Region: "us-east", Bucket: files.NewFolder(dir, 0), MaxBytes: 5 << 20, UserBytes: 8 << 20, CopyBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler)})
		leads := func(ctx context.Context, _ int) (<-chan struct{}, error) { return nil, ctx.Err() }
		go func() {
			defer close(ended)
			c.Files.Run(ctx, c.Region, &job.Runner{Leadership: leads, Logger: slog.New(slog.DiscardHandler)})
		}()
	}
	return change, func() {
		cancel()
		<-ended
	}
}

// tus sends a request of the tus protocol, and returns the answer without its body, and the body.
func (u *apiUser) tus(method, path, body string, header ...string) (*http.Response, string) {
	u.t.Helper()
	r, err := http.NewRequestWithContext(u.t.Context(), method, u.url+path, strings.NewReader(body))
	require.NoError(u.t, err)
	r.Header.Set("Authorization", "Bearer "+u.token)
	r.Header.Set("Tus-Resumable", "1.0.0")
	r.Header.Set("Content-Type", "application/offset+octet-stream")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	resp, err := (&http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}).Do(r)
	require.NoError(u.t, err)
	text, err := io.ReadAll(resp.Body)
	require.NoError(u.t, err)
	require.NoError(u.t, resp.Body.Close())
	return resp, string(text)
}

// create begins an upload, and returns its path.
func (u *apiUser) create(name, stated string, size int) string {
	u.t.Helper()
	encoded := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	resp, text := u.tus("POST", "/v1/files", "", "Upload-Length", strconv.Itoa(size), "Upload-Metadata", "filename "+encoded(name)+",filetype "+encoded(stated))
	require.Equal(u.t, http.StatusCreated, resp.StatusCode, text)
	require.Regexp(u.t, `^/v1/files/us-east\.[a-z0-9]+$`, resp.Header.Get("Location"))
	return resp.Header.Get("Location")
}

// upload returns the ID of a new file.
func (u *apiUser) upload(name, stated, content string) string {
	u.t.Helper()
	at := u.create(name, stated, len(content))
	resp, text := u.tus("PATCH", at, content, "Upload-Offset", "0")
	require.Equal(u.t, http.StatusNoContent, resp.StatusCode, text)
	return strings.TrimPrefix(at, "/v1/files/")
}

func photo(t testing.TB) string {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, jpeg.Encode(&out, image.NewGray(image.Rect(0, 0, 300, 200)), nil))
	return out.String()
}

// An interrupted upload continues. Members can open the file, by a URL that needs no token, until its message is deleted.
func TestFileIsSentOpenedAndDeleted(t *testing.T) {
	n, dir := startWithFiles(t)
	ben, _ := n.connect("ben")
	ann, welcome := n.connect("ann")
	require.Equal(t, int64(5<<20), welcome.Limits.FileBytes)
	conv := ann.room(ben)
	by, other, stranger := n.apiUser("ann"), n.apiUser("ben"), n.apiUser("cyd")

	content := photo(t)
	at := by.create(`C:\Urlaub\Grüße.jpg`, "image/jpeg", len(content))
	by.tus("PATCH", at, content[:1000], "Upload-Offset", "0")
	resp, _ := by.tus("HEAD", at, "")
	require.Equal(t, "1000", resp.Header.Get("Upload-Offset"))
	resp, _ = other.tus("HEAD", at, "")
	require.Equal(t, http.StatusNotFound, resp.StatusCode, "it belongs to another user")
	resp, text := by.tus("PATCH", at, content[1000:], "Upload-Offset", "1000")
	require.Equal(t, http.StatusNoContent, resp.StatusCode, text)
	id := strings.TrimPrefix(at, "/v1/files/")

	ann.send(&wire.Send{ID: 90, Conv: conv, Key: "k", Kind: event.KindMessage, Files: []string{id}})
	sent := answer[*wire.Sent](ann, 90)
	got := next[*wire.Event](ben).Event
	require.Len(t, got.Files, 1)
	require.NotEmpty(t, got.Files[0].Preview)
	got.Files[0].Preview = nil
	require.Equal(t, event.File{ID: id, Name: "Grüße.jpg", Type: "image/jpeg", Size: int64(len(content)), Width: 300, Height: 200}, got.Files[0])

	path := "/v1/conversations/" + conv.String() + "/files/" + id
	resp, _ = stranger.tus("GET", path, "")
	require.Equal(t, http.StatusNotFound, resp.StatusCode)
	resp, text = other.tus("GET", path, "")
	require.Equal(t, http.StatusFound, resp.StatusCode, text)
	signed := resp.Header.Get("Location")
	require.Equal(t, signed, other.must("GET", path+"?redirect=false", "")["url"])
	stranger.token = "none"
	resp, text = stranger.tus("GET", signed, "", "Range", "bytes=2-9")
	require.Equal(t, http.StatusPartialContent, resp.StatusCode, text)
	require.Equal(t, content[2:10], text)
	require.Contains(t, resp.Header.Get("Cache-Control"), "immutable")
	require.Equal(t, `inline; filename="Gr__e.jpg"; filename*=UTF-8''Gr%C3%BC%C3%9Fe.jpg`, resp.Header.Get("Content-Disposition"))
	resp, _ = stranger.tus("GET", signed[:len(signed)-1]+"x", "")
	require.Equal(t, http.StatusNotFound, resp.StatusCode)

	ann.send(&wire.Send{ID: 91, Conv: conv, Key: "d", Kind: event.KindDelete, Ref: sent.ID})
	answer[*wire.Sent](ann, 91)
	resp, _ = other.tus("GET", path, "")
	require.Equal(t, http.StatusNotFound, resp.StatusCode)
	require.Eventually(t, func() bool {
		left, err := filepath.Glob(filepath.Join(dir, "files", "*"))
		return err == nil && len(left) == 0
	}, time.Minute, 10*time.Millisecond)
}

func TestMembersShareTheURLOfACDN(t *testing.T) {
	withFiles, stop := filesIn(t, t.TempDir())
	n := start(t, func(c *Config) { withFiles(c); c.FilesURL = "https://cdn.example.net" })
	t.Cleanup(stop)
	ben, _ := n.connect("ben")
	ann, _ := n.connect("ann")
	conv, by := ann.room(ben), n.apiUser("ann")
	id := by.upload("a.txt", "", "north")
	ann.send(&wire.Send{ID: 90, Conv: conv, Key: "k", Kind: event.KindMessage, Files: []string{id}})
	answer[*wire.Sent](ann, 90)

	ask := "/v1/conversations/" + conv.String() + "/files/" + id + "?redirect=false"
	url := by.must("GET", ask, "")["url"].(string)
	require.Equal(t, url, n.apiUser("ben").must("GET", ask, "")["url"])
	resp, body := by.tus("GET", strings.TrimPrefix(url, "https://cdn.example.net"), "")
	require.Equal(t, "north", body)
	require.Regexp(t, `^public, max-age=\d+, immutable$`, resp.Header.Get("Cache-Control"))
}

func TestFileURLOfABotEndsWithItsToken(t *testing.T) {
	n, _ := startWithFiles(t)
	n.connect("ann")
	bot := n.apiUser("ann").bot(`{"name":"scans"}`)
	id := bot.upload("a.txt", "", "north")
	bot.must("POST", "/v1/conversations/@Ann/messages", `{"files":[{"id":"`+id+`"}]}`)
	url := bot.must("GET", "/v1/conversations/@Ann/files/"+id+"?redirect=false", "")["url"].(string)
	_, body := bot.tus("GET", url, "")
	require.Equal(t, "north", body)

	revocation := &logpb.Revocation{User: "ann:scans", Upto: time.Now().Unix()}
	require.NoError(t, n.server.region.Accounts.Revoke(t.Context(), revocation))
	resp, _ := bot.tus("GET", url, "")
	require.Equal(t, http.StatusNotFound, resp.StatusCode)
}

// A thumbnail needs the signature of its file, and goes with it although the node has cached it.
func TestThumbnailIsServedWhileItsFileIs(t *testing.T) {
	n, _ := startWithFiles(t)
	ann, _ := n.connect("ann")
	conv, by := ann.room(), n.apiUser("ann")
	var wide bytes.Buffer
	require.NoError(t, jpeg.Encode(&wide, image.NewGray(image.Rect(0, 0, 2880, 64)), nil))
	large, small := by.upload("a.jpg", "", wide.String()), by.upload("b.jpg", "", photo(t))
	ann.send(&wire.Send{ID: 90, Conv: conv, Key: "k", Kind: event.KindMessage, Files: []string{large, small}})
	sent := answer[*wire.Sent](ann, 90)
	signed := func(id string) string {
		resp, _ := by.tus("GET", "/v1/conversations/"+conv.String()+"/files/"+id, "")
		return resp.Header.Get("Location")
	}
	path := signed(large) + "/thumbnail"
	resp, body := by.tus("GET", path, "")
	about, err := jpeg.DecodeConfig(strings.NewReader(body))
	require.NoError(t, err)
	require.Equal(t, []int{720, 16}, []int{about.Width, about.Height})
	require.Contains(t, resp.Header.Get("Cache-Control"), "immutable")
	resp, body = by.tus("GET", signed(large), "", "If-None-Match", resp.Header.Get("ETag"))
	require.Equal(t, wide.String(), body, resp.Status)
	_, body = by.tus("GET", signed(small)+"/thumbnail", "")
	require.Equal(t, photo(t), body)
	resp, _ = by.tus("GET", signed(large)+"0/thumbnail", "")
	require.Equal(t, http.StatusNotFound, resp.StatusCode)

	ann.send(&wire.Send{ID: 91, Conv: conv, Key: "d", Kind: event.KindDelete, Ref: sent.ID})
	answer[*wire.Sent](ann, 91)
	require.Eventually(t, func() bool {
		resp, _ := by.tus("GET", path, "")
		return resp.StatusCode == http.StatusNotFound
	}, time.Minute, 50*time.Millisecond)
}

// Erasing a user removes the files that they have sent, and no others.
func TestErasureRemovesFiles(t *testing.T) {
	n, dir := startWithFiles(t)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	conv := ann.room(ben)
	ids := make(map[string]string)
	for _, p := range []*peer{ann, ben} {
		ids[p.name] = n.apiUser(p.name).upload("notes.txt", "text/plain", "notes of "+p.name)
		p.send(&wire.Send{ID: 90, Conv: conv, Key: "k", Kind: event.KindMessage, Files: []string{ids[p.name]}})
		answer[*wire.Sent](p, 90)
	}
	_, err := n.server.region.Eraser.Erase(t.Context(), "ann", false)
	require.NoError(t, err)
	reader, path := n.apiUser("ben"), "/v1/conversations/"+conv.String()+"/files/"
	resp, _ := reader.tus("GET", path+ids["ann"], "")
	require.Equal(t, http.StatusNotFound, resp.StatusCode)
	require.Eventually(t, func() bool {
		left, err := filepath.Glob(filepath.Join(dir, "files", ids["ann"]+"*"))
		return err == nil && len(left) == 0
	}, time.Minute, 10*time.Millisecond)
	resp, _ = reader.tus("GET", path+ids["ben"], "")
	require.Equal(t, http.StatusFound, resp.StatusCode)
}

// A file has the type of its content, and no file runs as a page. Text is sent while the store is away.
func TestBadFilesAreRefused(t *testing.T) {
	n, dir := startWithFiles(t)
	ann, _ := n.connect("ann")
	conv := ann.room()
	by := n.apiUser("ann")
	const page = "<!DOCTYPE html><script>alert(1)</script>"
	for _, stated := range []string{"image/png", "video/mp4", "application/pdf", "text/plain"} {
		file, err := n.server.cfg.Files.Uploaded(t.Context(), by.upload("a", stated, page), "ann")
		require.NoError(t, err)
		require.Equal(t, "text/html", file.Type, stated)
	}
	resp, text := by.tus("POST", "/v1/files", "", "Upload-Length", strconv.Itoa(5<<20+1))
	require.Equal(t, http.StatusRequestEntityTooLarge, resp.StatusCode, text)

	resp, _ = by.tus("HEAD", "/v1/files/..%2Fparley-files", "")
	require.Equal(t, http.StatusNotFound, resp.StatusCode)

	resp, _ = by.tus("POST", "/v1/files", page, "Upload-Length", strconv.Itoa(len(page)), "Upload-Metadata", "filename "+base64.StdEncoding.EncodeToString([]byte("../../x.html")))
	require.Equal(t, strconv.Itoa(len(page)), resp.Header.Get("Upload-Offset"), "the first request may have the content")
	id := strings.TrimPrefix(resp.Header.Get("Location"), "/v1/files/")
	ann.send(&wire.Send{ID: 90, Conv: conv, Key: "k", Kind: event.KindMessage, Files: []string{id}})
	answer[*wire.Sent](ann, 90)
	resp, _ = by.tus("GET", "/v1/conversations/"+conv.String()+"/files/"+id, "")
	resp, text = by.tus("GET", resp.Header.Get("Location"), "")
	require.Equal(t, page, text)
	require.Equal(t, "application/octet-stream", resp.Header.Get("Content-Type"))
	require.Equal(t, `attachment; filename="x.html"`, resp.Header.Get("Content-Disposition"))
	ann.send(&wire.Send{ID: 91, Conv: conv, Key: "l", Kind: event.KindMessage, Files: []string{"us-east.none"}})
	require.Equal(t, wire.CodeNotFound, answer[*wire.Error](ann, 91).Code)

	require.NoError(t, os.Rename(dir, dir+"-away"))
	resp, text = by.tus("POST", "/v1/files", "", "Upload-Length", "1")
	require.Equal(t, http.StatusServiceUnavailable, resp.StatusCode, text)
	require.Equal(t, "5", resp.Header.Get("Retry-After"))
	ann.say(conv, "hello")
	answer[*wire.Sent](ann, ann.id)
	require.NoError(t, os.Rename(dir+"-away", dir))
}

func TestADamagedFileAndItsThumbnailAreNotServed(t *testing.T) {
	n, dir := startWithFiles(t)
	ann, _ := n.connect("ann")
	conv, by := ann.room(), n.apiUser("ann")
	sendDamaged := func(content string) (signed string) {
		id := by.upload("a", "", content)
		ann.send(&wire.Send{ID: 90, Conv: conv, Key: id, Kind: event.KindMessage, Files: []string{id}})
		answer[*wire.Sent](ann, 90)
		damaged := []byte(content)
		damaged[len(damaged)-1] ^= 1
		require.NoError(t, os.WriteFile(filepath.Join(dir, "files", id), damaged, 0o600))
		resp, _ := by.tus("GET", "/v1/conversations/"+conv.String()+"/files/"+id, "")
		return resp.Header.Get("Location")
	}
	var wide bytes.Buffer
	require.NoError(t, jpeg.Encode(&wide, image.NewGray(image.Rect(0, 0, 2880, 64)), nil))
	large := wide.String() + strings.Repeat("x", 100<<10)

	begun := sendDamaged(large)
	r, err := http.NewRequestWithContext(t.Context(), "GET", by.url+begun, nil)
	require.NoError(t, err)
	resp, err := http.DefaultClient.Do(r)
	require.NoError(t, err)
	_, err = io.ReadAll(resp.Body)
	require.ErrorIs(t, err, io.ErrUnexpectedEOF)
	require.NoError(t, resp.Body.Close())

	for _, path := range []string{begun, sendDamaged("pay 100"), sendDamaged(large) + "/thumbnail"} {
		resp, _ := by.tus("GET", path, "")
		require.Equal(t, http.StatusServiceUnavailable, resp.StatusCode, path)
	}
}
