package files

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

// hangingRegion sends the first byte of a file, and then only the heartbeats of its connection.
type hangingRegion struct {
	filespb.UnimplementedFilesServer
}

func (hangingRegion) Read(q *filespb.ReadRequest, to grpc.ServerStreamingServer[filespb.Part]) error {
	file := event.File{ID: q.GetId(), Name: "a", Type: "text/plain", Size: 2}
	for _, part := range []*filespb.Part{{File: fromFile(file)}, {Data: []byte("a")}} {
		if err := to.Send(part); err != nil {
			return err
		}
	}
	<-to.Context().Done()
	return context.Canceled
}

func TestRemoteFileWaitsForItsReaderButNotForRegionThatHangs(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		network, server := transporttest.NewMemory(), rpc.NewServer()
		filespb.RegisterFilesServer(server, hangingRegion{})
		port, err := network.Listen(t.Context(), "eu-west:1")
		require.NoError(t, err)
		go func() { _ = server.Serve(port) }() // until it is stopped
		defer server.Stop()
		conn, err := rpc.Dial(network, "eu-west:1")
		require.NoError(t, err)
		defer conn.Close()
		f := newFiles(t, newFolder(t), nil)
		f.cfg.Conn = func(string) (grpc.ClientConnInterface, error) { return linkConn{conn}, nil }

		_, content, err := f.readFrom(t.Context(), eu, &filespb.ReadRequest{Id: "eu-west.1"})
		require.NoError(t, err)
		defer content.Close()
		time.Sleep(3 * partTimeout) // virtual time
		began := time.Now()
		got, err := io.ReadAll(content)
		require.Equal(t, "a", string(got))
		require.ErrorIs(t, err, shard.ErrUnavailable)
		require.Equal(t, partTimeout, time.Since(began))
	})
}
