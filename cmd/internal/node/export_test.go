package node

import (
	"archive/zip"
	"bytes"
	"io"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cmd/internal/admin"
	"github.com/parley-chat/parley/cmd/internal/archive"
	"github.com/parley-chat/parley/config/slowtest"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/retry"
	"github.com/parley-chat/parley/region/store"
	"github.com/parley-chat/parley/region/store/storetest"
)

func TestExportHasWhatOnlyTheDatabaseHas(t *testing.T) {
	slowtest.Mark(t, "check-archive")
	ctx, cfg := t.Context(), testConfig(t)
	cfg.Store.URL, cfg.Log.Keep, cfg.Files.To = storetest.New(t).Database(t), time.Millisecond, t.TempDir()
	_, err := store.Migrate(ctx, cfg.Store.URL, store.Regions{Names: []string{cfg.Region}})
	require.NoError(t, err)
	n, err := New(ctx, cfg, quiet)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	require.NoError(t, n.Start(ctx))
	token, err := auth.Issue(auth.Key{Secret: bytes.Repeat([]byte("s"), 32)}, "ann", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	urls := []string{"http://" + n.listeners.Edge.Addr().String()}
	ann, err := client.New(client.Config{URLs: urls, Token: client.StaticToken(token)})
	require.NoError(t, err)
	defer ann.Close()
	room, err := ann.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "minutes"})
	require.NoError(t, err)
	file, err := ann.Upload(ctx, event.File{Name: "may.txt", Size: 3}, strings.NewReader("aye"))
	require.NoError(t, err)
	sent, err := ann.Send(ctx, wire.Send{Conv: room.ID, Kind: event.KindMessage, Text: "old", Files: []string{file}})
	require.NoError(t, err)
	// The log keeps the content of a conversation's last message.
	_, err = ann.Send(ctx, wire.Send{Conv: room.ID, Kind: event.KindMessage, Text: "new"})
	require.NoError(t, err)
	require.NoError(t, retry.Until(ctx, func() (bool, error) {
		e, err := n.region.ShardOf(room.ID).Event(ctx, room.ID, sent.ID)
		return err == nil && e.Stored, err
	}))

	operator := admin.Client{URL: "http://" + n.listeners.Admin.Addr().String()}
	body, err := operator.Export(ctx, admin.ExportRequest{Room: room.ID.String()})
	require.NoError(t, err)
	content, err := io.ReadAll(body)
	require.NoError(t, err)
	require.NoError(t, body.Close())
	exported, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	require.NoError(t, err)
	m, err := archive.ReadManifest(exported)
	require.NoError(t, err)
	require.Equal(t, []any{true, 1}, []any{m.Complete, m.Files})
	page, err := fs.ReadFile(exported, m.Conversations[0].Pages[0])
	require.NoError(t, err)
	require.Regexp(t, `(?s)"text": "old".*"name": "may.txt"`, string(page))
}
