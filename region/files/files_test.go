package files

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/s3"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
)

// store is a bucket that a test can take away.
type store struct {
	Bucket

	stop, start func()
}

// stores runs a test with folders and, among the slow tests, with real S3 servers.
func stores(t *testing.T, test func(t *testing.T, newStore func(*testing.T) store)) {
	t.Helper()
	t.Run("folder", func(t *testing.T) { test(t, newFolder) })
	t.Run("s3", func(t *testing.T) {
		slowtest.Mark(t, "check-files")
		t.Parallel() // requests to a stopped server take seconds
		test(t, startS3)
	})
}

// buckets is stores for a test with one bucket.
func buckets(t *testing.T, test func(t *testing.T, b Bucket)) {
	t.Helper()
	stores(t, func(t *testing.T, newStore func(*testing.T) store) { test(t, newStore(t)) })
}

func newFolder(t *testing.T) store {
	t.Helper()
	dir := t.TempDir()
	return store{
		Bucket: NewFolder(dir, 0),
		stop:   func() { require.NoError(t, os.Rename(dir, dir+"-away")) },
		start:  func() { require.NoError(t, os.Rename(dir+"-away", dir)) },
	}
}

func startS3(t *testing.T) store {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address := free.Addr().String()
	require.NoError(t, free.Close())
	sidecar, dir := t.TempDir(), t.TempDir()
	var server *exec.Cmd
	start := func() {
		server = exec.Command("versitygw", "--access", "operator", "--secret", "not-for-the-log", "--port", address, "posix", "--sidecar", sidecar, dir)
		server.Env = []string{"PATH=" + os.Getenv("PATH")}
		require.NoError(t, server.Start())
		require.Eventually(t, func() bool {
			conn, err := net.Dial("tcp", address)
			return err == nil && conn.Close() == nil
		}, time.Minute, 10*time.Millisecond, "the server listens")
	}
	stop := func() {
		if server.Process != nil {
			_ = server.Process.Kill() // the test may have stopped it
			_ = server.Wait()
		}
	}
	t.Cleanup(stop)
	start()
	file := filepath.Join(t.TempDir(), "credentials")
	require.NoError(t, os.WriteFile(file, []byte("[default]\naws_access_key_id = operator\naws_secret_access_key = not-for-the-log\n"), 0o600))
	b, err := s3.Open(s3.Config{Address: "s3://chat/us-east/", Endpoint: "http://" + address, CredentialsFile: file})
	require.NoError(t, err)
	require.NoError(t, b.MakeBucket(t.Context(), "chat", minio.MakeBucketOptions{}))
	return store{NewS3(b), stop, start}
}

func newFiles(t *testing.T, b Bucket, now func() time.Time) *Files {
	t.Helper()
	return New(rpc.NewServer(), Config{Region: "us-east", Bucket: b, MaxBytes: 10 << 20, CopyBytes: 1 << 20, Now: now, Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
}

// upload uploads a file in pieces.
func upload(t *testing.T, f *Files, name, stated string, content []byte) (Upload, error) {
	t.Helper()
	home := f.UploadsTo("us-east")
	u, err := home.Create(t.Context(), "ann", event.File{Name: name, Type: stated, Size: int64(len(content))})
	require.NoError(t, err)
	for offset := 0; offset < len(content); offset += PieceBytes {
		if err := home.Append(t.Context(), "ann", u.File.ID, int64(offset), content[offset:min(offset+PieceBytes, len(content))]); err != nil {
			return u, err
		}
	}
	return home.Finish(t.Context(), "ann", u.File.ID)
}

// Any node continues an upload, and the file has all of its content. Nodes with the same bucket see the same marker.
func TestUploadContinuesOnAnotherNode(t *testing.T) {
	buckets(t, func(t *testing.T, b Bucket) {
		first, second := newFiles(t, b, nil), newFiles(t, b, nil)
		content := bytes.Repeat([]byte("0123456789abcdef"), PieceBytes/8)
		u, err := first.UploadsTo("us-east").Create(t.Context(), "ann", event.File{Name: "a.bin", Size: int64(len(content))})
		require.NoError(t, err)
		require.NoError(t, first.UploadsTo("us-east").Append(t.Context(), "ann", u.File.ID, 0, content[:1000]))
		home := second.UploadsTo("us-east")
		u, err = home.Find(t.Context(), "ann", u.File.ID)
		require.NoError(t, err)
		require.Equal(t, int64(1000), u.Offset)
		_, err = home.Finish(t.Context(), "ann", u.File.ID)
		require.ErrorIs(t, err, ErrRefused, "it is not complete")
		for offset := 1000; offset < len(content); {
			end := min(offset+PieceBytes, len(content))
			require.NoError(t, home.Append(t.Context(), "ann", u.File.ID, int64(offset), content[offset:end]))
			offset = end
		}
		u, err = home.Find(t.Context(), "ann", u.File.ID)
		require.NoError(t, err)
		require.Less(t, u.Offset, u.File.Size, "the last byte is sent again, and then the upload is finished")
		for range 2 { // the answer to the first attempt may be lost
			u, err = home.Finish(t.Context(), "ann", u.File.ID)
			require.NoError(t, err)
			require.True(t, u.Finished)
		}
		_, object, err := first.Open(t.Context(), u.File.ID)
		require.NoError(t, err)
		_, err = object.Seek(PieceBytes, io.SeekStart)
		require.NoError(t, err)
		got, err := io.ReadAll(object)
		require.NoError(t, errors.Join(err, object.Close()))
		require.True(t, bytes.Equal(content[PieceBytes:], got))

		one, err := first.BucketID(t.Context())
		require.NoError(t, err)
		other, err := second.BucketID(t.Context())
		require.NoError(t, err)
		require.Equal(t, one, other)
		path, _, err := first.SharedPath(t.Context(), u.File.ID)
		require.NoError(t, err)
		_, err = second.CheckSignature(t.Context(), u.File.ID, path[strings.LastIndex(path, "/")+1:])
		require.NoError(t, err)
	})
}

// Files that no message has, and unfinished uploads, are removed after a day.
func TestUnsentFilesAreRemovedAfterADay(t *testing.T) {
	buckets(t, func(t *testing.T, b Bucket) {
		log := regiontest.OpenLog(t, commitlog.Config{Region: "us-east"})
		var later atomic.Int64
		f := newFiles(t, b, func() time.Time { return time.Now().Add(time.Duration(later.Load())) })
		f.region.Store(region.New("us-east", log.Set, nil))
		u, err := upload(t, f, "a", "", []byte("never sent"))
		require.NoError(t, err)
		_, err = f.UploadsTo("us-east").Create(t.Context(), "ann", event.File{Name: "b", Size: 5})
		require.NoError(t, err)
		count := func() (n int) {
			for _, dir := range []string{fileDir, unsentDir, uploadDir} {
				for _, err := range b.List(t.Context(), dir) {
					require.NoError(t, err)
					n++
				}
			}
			return n
		}
		require.NoError(t, f.Clean(t.Context()))
		require.Equal(t, 4, count())
		later.Store(int64(25 * time.Hour))
		require.NoError(t, f.Clean(t.Context()))
		require.Zero(t, count())
		_, _, err = f.Open(t.Context(), u.File.ID)
		require.ErrorIs(t, err, ErrNotFound)
	})
}

func TestTypeFitsTheContent(t *testing.T) {
	f := &Files{cfg: Config{Types: []string{"image/*", "audio/*", "text/csv", "text/html", "application/pdf", "application/zip", "application/json", "application/x-own"}}}
	const noise = "\x07\x00\x9c\x01\xfe\x02\x83\x00"
	png, mp4 := "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR", "\x00\x00\x00\x18ftypmp42\x00\x00\x00\x00mp42isom"
	for _, c := range []struct{ stated, content, want string }{
		{unknownType, png, "image/png"},
		{"image/jpeg", png, "image/png"},
		{"image/png", "<svg xmlns='http://www.w3.org/2000/svg'></svg>", "image/svg+xml"}, // which no browser shows
		{"image/png", "<html>", "text/html"},
		{"application/pdf", "hello", ""},
		{"application/pdf", "%PDF-1.7\n", "application/pdf"},
		{"audio/mp4", mp4, "audio/mp4"},
		{"video/mp4", mp4, ""}, // not permitted
		{"text/csv", "a,b\n1,2\n", "text/csv"},
		{"text/csv", "<html>", "text/html"},
		{"text/plain", "hello", ""},
		{"application/zip", "PK\x03\x04" + noise, "application/zip"},
		{"application/zip", noise, ""},
		{"application/zip", "hello", ""},
		{"application/json", noise, ""},
		{"application/json", "// with a comment\n{}", "application/json"},
		{"text/csv", "a\x00,\x00b\x00", "text/csv"}, // UTF-16
		{"application/x-own", noise, "application/x-own"},
	} {
		got, err := f.typeOf(c.stated, []byte(c.content))
		require.Equal(t, c.want, got, "%s with %q: %v", c.stated, c.content, err)
		require.Equal(t, c.want == "", errors.Is(err, ErrRefused))
	}
	got, err := (&Files{}).typeOf("application/x-zip-compressed", []byte(noise))
	require.NoError(t, err)
	require.Equal(t, unknownType, got, "where all types are permitted")
}

func TestNoFileIsRefusedForItsGuessedType(t *testing.T) {
	const mp4 = "\x00\x00\x00\x18ftypmp42\x00\x00\x00\x00mp42isom"
	for _, c := range []struct{ name, guess, content, allowed, want string }{
		{"go.mod", "audio/x-mod", "module example.com/a\n", "", "text/plain"},
		{"answer.ts", "video/mp2t", "export const answer = 42;\n", "", "text/plain"},
		{"stream.ts", "video/mp2t", "G@\x00\x10\x00\x00\xb0\r", "", unknownType},
		{"list.m3u", "audio/x-mpegurl", "#EXTM3U\na.mp3\n", "", "application/vnd.apple.mpegurl"},
		{"photo.cr2", "image/x-canon-cr2", "\x07\x00\x9c\x01", "", unknownType},
		{"error.pdf", "application/pdf", "Not found", "", "text/plain"},
		{"song.mp4", "video/mp4", "fLaC\x00\x00\x00\x22", "", "audio/flac"},
		{"clip.avi", "video/x-msvideo", mp4, "", "video/mp4"},
		{"memo.m4a", "audio/x-m4a", mp4, "", "audio/mp4"},
		{"notes.txt", "Text Document", "hello", "", "text/plain"},
		{"main.go", "text/x-go", "package main\n", "text/plain", "text/plain"},
		{"memo.m4a", "audio/x-m4a", mp4, "video/*", "video/mp4"},
	} {
		f := &Files{cfg: Config{Types: strings.Fields(c.allowed)}}
		got, err := f.typeOf(parseType(c.guess), []byte(c.content))
		require.NoError(t, err, c.name)
		require.Equal(t, c.want, got, c.name)
	}
}

func TestNameIsTextAndNoPath(t *testing.T) {
	for name, want := range map[string]string{
		"a b.txt": "a b.txt", "../../etc/passwd": "passwd", `C:\x\Grüße 🎉.png`: "Grüße 🎉.png", "": "file", "..": "file", "/": "file", "a\x00\r\nb": "ab",
		"invoice\u202Efdp.exe": "invoicefdp.exe", "\xff": "\uFFFD", strings.Repeat("é", 200) + ".jpeg": strings.Repeat("é", 125) + ".jpeg",
	} {
		require.Equal(t, want, cleanName(name))
	}
	_, disposition := Headers(event.File{Name: `a"b%.png`, Type: "image/png"})
	require.Equal(t, `inline; filename="a_b_.png"; filename*=UTF-8''a%22b%25.png`, disposition)
	kind, disposition := Headers(event.File{Name: "a.svg", Type: "image/svg+xml"})
	require.Equal(t, []string{unknownType, `attachment; filename="a.svg"`}, []string{kind, disposition})
}

// A phone stores photos as its camera is held, and says how to turn them.
func TestPreviewIsTurnedAsThePhoto(t *testing.T) {
	from := image.NewRGBA(image.Rect(0, 0, 80, 40)) // the left half is red
	for y := range 40 {
		for x := range 80 {
			c := color.RGBA{B: 255, A: 255}
			if x < 40 {
				c = color.RGBA{R: 255, A: 255}
			}
			from.SetRGBA(x, y, c)
		}
	}
	var out bytes.Buffer
	require.NoError(t, jpeg.Encode(&out, from, nil))
	exif := append([]byte("Exif\x00\x00MM\x00*\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01"), 0, 6, 0, 0) // a quarter turn to the right
	segment := append(binary.BigEndian.AppendUint16([]byte{0xff, 0xe1}, uint16(len(exif)+2)), exif...)
	photo := append(append([]byte{0xff, 0xd8}, segment...), out.Bytes()[2:]...)

	f := newFiles(t, NewFolder(t.TempDir(), 0), nil)
	u, err := upload(t, f, "a.jpg", "image/jpeg", photo)
	require.NoError(t, err)
	require.Equal(t, []int{40, 80}, []int{u.File.Width, u.File.Height})
	small, err := jpeg.Decode(bytes.NewReader(u.File.Preview))
	require.NoError(t, err)
	require.Equal(t, image.Pt(20, 40), small.Bounds().Size())
	r, _, b, _ := small.At(10, 5).RGBA()
	require.Greater(t, r, b, "the left half is at the top")
	require.LessOrEqual(t, len(u.File.Preview), event.MaxPreview)
}

func TestSizeLimitIsShownWithoutAnExponent(t *testing.T) {
	t.Parallel()
	for n, want := range map[int64]string{100: "100 bytes", 1536: "1.5 KB", 100 << 20: "100 MB", 50 << 30: "50 GB"} {
		require.Equal(t, "This file is too large. The limit is "+want+".", tooLarge(n).Message)
	}
}
