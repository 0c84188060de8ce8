package scenarios

import (
	"archive/zip"
	"bytes"
	"io"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/transfer/exporter"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

func TestExportHasWhatOnlyTheDatabaseHas(t *testing.T) {
	slowtest.Mark(t, "check-archive")
	aa := worldtest.New(t, worldtest.Config{
		Regions:   []string{"aa"},
		Database:  storetest.New(t).Database(t),
		Configure: func(c *config.Config) { c.Log.Keep = time.Millisecond },
	}).Region("aa")
	ctx, ann := t.Context(), aa.SignIn("ann")
	room := ann.CreateRoom("minutes")
	file, err := ann.Upload(ctx, event.File{Name: "may.txt", Size: 3}, strings.NewReader("aye"))
	require.NoError(t, err)
	sent, err := ann.Send(ctx, wire.Send{Conv: room, Kind: event.KindMessage, Text: "old", Files: []string{file}})
	require.NoError(t, err)
	ann.Say(room, "new") // the log keeps the content of a conversation's last message
	require.NoError(t, retry.Until(ctx, func() (bool, error) {
		e, err := aa.Node().Region().ShardOf(room).Event(ctx, room, sent.ID)
		return err == nil && e.Stored, err
	}))

	body, err := aa.Admin().Export(ctx, exporter.Request{Room: room.String()})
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
