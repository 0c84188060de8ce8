package scenarios

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/s3"
	"github.com/parley-chat/parley/internal/util/s3/s3test"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
)

// fileLink is the speed of the narrow links that files and backups cross.
const fileLink = 256 * wan.Kbit

// contentTaking returns random bytes that take some time on a fileLink.
func contentTaking(d time.Duration) []byte {
	content := make([]byte, int(d.Seconds())*int(fileLink/8))
	_, _ = rand.NewChaCha8([32]byte{}).Read(content) // never fails
	return content
}

// dialFrom returns a function that connects from a region.
func dialFrom(network *wan.WAN, region string) s3.DialFunc {
	return func(ctx context.Context, _, address string) (net.Conn, error) {
		return network.Region(region).Dial(ctx, address)
	}
}

// requireEndsAfterCut cuts the link between aa and bb during a transfer, which must then fail within a limit.
func requireEndsAfterCut(t *testing.T, network *wan.WAN, limit time.Duration, transfer func() error) {
	t.Helper()
	cutAt := time.Now().Add(20 * time.Second)
	time.AfterFunc(time.Until(cutAt), func() { _ = network.Cut("aa", "bb") }) // both exist
	require.Error(t, transfer())
	require.WithinRange(t, time.Now(), cutAt, cutAt.Add(limit+5*time.Second))
}

// startDistantS3 starts a store in bb, and returns the configuration for a client in aa.
func startDistantS3(t *testing.T) (s3.Config, *wan.WAN) {
	delays, err := wan.Load("20ms", []string{"aa", "bb"})
	require.NoError(t, err)
	network := wan.New(transporttest.NewMemory(), delays, wan.Config{})
	require.NoError(t, network.SetBandwidth("aa", "bb", fileLink))
	port, err := network.Region("bb").Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	server := &http.Server{Handler: s3test.New(s3test.Quirks{}), ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(port) }()                       // until it is closed
	t.Cleanup(func() { _, _ = server.Close(), network.Close() }) // they never fail
	cfg := s3.Config{
		Address:         "s3://chat/parley",
		Endpoint:        "http://" + port.Addr().String(),
		CredentialsFile: filepath.Join(t.TempDir(), "credentials"),
		Dial:            dialFrom(network, "aa"),
	}
	const credentials = "[default]\naws_access_key_id = a\naws_secret_access_key = b\n"
	require.NoError(t, os.WriteFile(cfg.CredentialsFile, []byte(credentials), 0o600))
	return cfg, network
}

func TestFilesCrossNarrowLinkToS3(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		cfg, network := startDistantS3(t)
		bucket, err := s3.Open(cfg)
		require.NoError(t, err)
		f := files.New(rpc.NewServer(), files.Config{
			Region: "aa", Bucket: files.NewS3(bucket), MaxBytes: 16 << 20, Logger: slog.New(slog.DiscardHandler),
		})
		ctx, home, content := t.Context(), f.UploadsTo("aa"), contentTaking(8*time.Minute)
		upload := func() (files.Upload, error) {
			u, err := home.Create(ctx, "ann", event.File{Name: "a", Size: int64(len(content))})
			require.NoError(t, err)
			for offset := 0; offset < len(content); offset += files.PieceBytes {
				piece := content[offset:min(offset+files.PieceBytes, len(content))]
				if err := home.Append(ctx, "ann", u.File.ID, int64(offset), piece); err != nil {
					return u, err
				}
			}
			return home.Finish(ctx, "ann", u.File.ID)
		}
		u, err := upload()
		require.NoError(t, err)
		_, stored, err := f.Open(ctx, u.File.ID)
		require.NoError(t, err)
		defer stored.Close()
		_, err = io.CopyN(io.Discard, stored, 1)
		require.NoError(t, err)
		time.Sleep(3 * time.Minute) // virtual time: a reader that pauses is no stall of the store
		got, err := io.ReadAll(stored)
		require.NoError(t, err)
		require.True(t, bytes.Equal(content[1:], got))

		requireEndsAfterCut(t, network, 20*time.Second, func() error {
			_, err := upload()
			return err
		})
	})
}

func TestBackupCrossesNarrowLinkToS3AndBack(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		cfg, network := startDistantS3(t)
		target, err := backup.NewS3(cfg)
		require.NoError(t, err)
		content := contentTaking(3 * time.Minute)
		write := func() error {
			_, err := target.Write(t.Context(), "first", "aa", "", 1, func(int) (io.ReadCloser, int64, error) {
				return io.NopCloser(bytes.NewReader(content)), int64(len(content)), nil
			})
			return err
		}
		var got []byte
		read := func() (err error) {
			got, err = fs.ReadFile(target.Open(t.Context(), "first"), "shard-0")
			return err
		}
		require.NoError(t, write())
		require.NoError(t, read())
		require.True(t, bytes.Equal(content, got))

		requireEndsAfterCut(t, network, time.Minute, read)
		network.ResetAll()
		require.NoError(t, network.SetBandwidth("aa", "bb", fileLink))
		requireEndsAfterCut(t, network, time.Minute+5*time.Second, write) // it tries to remove its files
	})
}
