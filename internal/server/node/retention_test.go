package node

import (
	"io/fs"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestAnExpiredMessageLeavesSearchAndFileStorage(t *testing.T) {
	const twoDays = 48 * time.Hour
	var wall clock.Settable
	ctx, cfg := t.Context(), testConfig(t)
	cfg.Files.To = t.TempDir()
	n, err := New(ctx, cfg, Options{Logger: quiet.Logger, Now: wall.Now})
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	require.NoError(t, n.Start(ctx))
	token, err := auth.Issue(auth.Key{Secret: []byte(strings.Repeat("s", 32))}, "ann", "", time.Now().Add(2*twoDays))
	require.NoError(t, err)
	url := "http://" + n.listeners.Edge.Addr().String()
	ann, err := client.New(client.Config{URLs: []string{url}, Token: client.StaticToken(token)})
	require.NoError(t, err)
	defer ann.Close()

	room, err := ann.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "plans"})
	require.NoError(t, err)
	file, err := ann.Upload(ctx, event.File{Name: "plan.txt", Size: 6}, strings.NewReader("secret"))
	require.NoError(t, err)
	_, err = ann.Send(ctx, wire.Send{Conv: room.ID, Kind: event.KindMessage, Text: "secret", Files: []string{file}})
	require.NoError(t, err)
	awaitKept := func(want bool) {
		require.Eventually(t, func() bool {
			found, err := ann.Search(ctx, wire.Search{Query: "secret", Limit: 10})
			stored, _ := fs.Glob(os.DirFS(cfg.Files.To), "*/"+file)
			return err == nil && len(found.Results) > 0 == want && len(stored) > 0 == want
		}, time.Minute, 250*time.Millisecond)
	}
	awaitKept(true)

	execute := func(command *logpb.Command) {
		_, err := n.region.ShardOf(room.ID).Execute(ctx, command)
		require.NoError(t, err)
	}
	execute(&logpb.Command{SetRetention: &logpb.Retention{Days: 1}})
	wall.Step(twoDays)
	n.steady.Confirm(wall.Now())
	execute(&logpb.Command{AdvanceRetention: twoDays.Milliseconds()})
	execute(&logpb.Command{ExpireEvents: [][]byte{room.ID[:]}})
	awaitKept(false)
	about, err := ann.Info(ctx, room.ID)
	require.NoError(t, err)
	require.Equal(t, 1, about.RetentionDays)
	require.Greater(t, about.ExpiredBefore, about.Last.Stamp.TS)
	require.False(t, about.Last.HasContent())
}
