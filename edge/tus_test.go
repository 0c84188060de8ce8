package edge

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
)

func TestUploadWithOverriddenMethods(t *testing.T) {
	t.Parallel()
	n, _ := startWithFiles(t)
	ann := n.apiUser("ann")
	const override = "X-HTTP-Method-Override"
	at := ann.create("a.txt", "text/plain", 5)
	resp, text := ann.tus("POST", at, "hel", override, "PATCH", "Upload-Offset", "0")
	require.Equal(t, http.StatusNoContent, resp.StatusCode, text)
	for _, actual := range []string{"POST", "GET", "DELETE"} {
		resp, _ = ann.tus(actual, at, "", override, "HEAD")
		require.Equal(t, "3", resp.Header.Get("Upload-Offset"), actual)
	}
	resp, _ = ann.tus("POST", at, "", override, "PUT")
	require.Equal(t, http.StatusMethodNotAllowed, resp.StatusCode)
	resp, _ = ann.tus("POST", at, "", override, "DELETE", "Tus-Resumable", "0.2.2")
	require.Equal(t, http.StatusPreconditionFailed, resp.StatusCode)
	require.Equal(t, "1.0.0", resp.Header.Get("Tus-Version"))

	session, _ := n.connect("ann")
	reader := *ann
	reader.token = session.addBot("reader", wire.AccessRead)
	resp, _ = reader.tus("OPTIONS", "/v1/files", "", override, "POST", "Upload-Length", "1")
	require.Equal(t, http.StatusForbidden, resp.StatusCode, "the policy is that of the method in the header")
	resp, _ = ann.tus("GET", "/v1/openapi.json", "", override, "DELETE")
	require.Equal(t, http.StatusOK, resp.StatusCode, "other routes ignore the header")

	resp, _ = ann.tus("POST", at, "", override, "DELETE")
	require.Equal(t, http.StatusNoContent, resp.StatusCode)
	resp, _ = ann.tus("POST", at, "", override, "HEAD")
	require.Equal(t, http.StatusNotFound, resp.StatusCode)
}

// slowStorage takes three minutes to write the content of a file.
type slowStorage struct{ files.Bucket }

func (b slowStorage) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if strings.HasPrefix(name, "files/") && !strings.HasSuffix(name, ".json") && !retry.Sleep(ctx, 3*time.Minute) {
		return ctx.Err()
	}
	return b.Bucket.Put(ctx, name, content, size)
}

func TestSlowAssemblyCompletes(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		store := files.New(rpc.NewServer(), files.Config{
			Region:   "us-east",
			Bucket:   slowStorage{files.NewFolder(t.TempDir(), 0)},
			MaxBytes: 5,
			Logger:   slog.New(slog.DiscardHandler),
		})
		n := startPipes(t, func(c *Config) { c.Files = store })
		create := func() string {
			u, err := store.UploadsTo("us-east").Create(t.Context(), "ann", event.File{Name: "a", Size: 5})
			require.NoError(t, err)
			return "/v1/files/" + u.File.ID
		}
		patch := func(at, offset, content string) rawRequest {
			r := n.begin("PATCH", at, token(t, "ann"), len(content),
				"Tus-Resumable: 1.0.0", "Content-Type: application/offset+octet-stream", "Upload-Offset: "+offset)
			_, err := io.WriteString(r.conn, content)
			require.NoError(t, err)
			return r
		}
		require.Equal(t, http.StatusNoContent, patch(create(), "0", "hello").response().StatusCode, "a patient client")

		at, began := create(), time.Now()
		cut := patch(at, "0", "hello")
		<-time.After(time.Minute) // as long as nginx waits
		require.NoError(t, cut.conn.Close())
		require.Equal(t, "4", n.begin("HEAD", at, token(t, "ann"), 0).response().Header.Get("Upload-Offset"))
		require.Equal(t, "5", patch(at, "4", "o").response().Header.Get("Upload-Offset"))
		require.Equal(t, 3*time.Minute, time.Since(began), "the first assembly has continued")
		<-time.After(time.Minute) // package tusd keeps a goroutine for a while after each request
	})
}
