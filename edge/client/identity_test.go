package client

import (
	"context"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestTokenOfAnotherUserEndsTheClient(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.cut()
		result := make(chan error, 1)
		require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "from alice"}, func(_ *wire.Sent, err error) { result <- err }))

		p = s.accept()
		p.send(&wire.Welcome{
			Re: next[*wire.Hello](p).ID, User: "bob", Session: "s", Region: "us-east", Home: "us-east", Node: "us-east-1", HeartbeatMS: 20_000,
		})
		synctest.Wait()
		require.Empty(t, p.frames)
		require.ErrorIs(t, c.Err(), ErrUserChanged)
		require.ErrorIs(t, <-result, ErrUserChanged)
	})
}

func TestFilesAreNeverTransferredAsAnotherUser(t *testing.T) {
	ctx := t.Context()
	var signedIn atomic.Value
	signedIn.Store("ann")
	ann := enter(t, startNode(t), "ann", func(cfg *Config) {
		cfg.Token = func(context.Context) (string, error) { return TokenOf(signedIn.Load().(string)), nil }
	})
	room, err := ann.Create(ctx, wire.Create{Kind: event.ConvRoom})
	require.NoError(t, err)
	upload := func() (string, error) {
		return ann.Upload(ctx, event.File{Name: "a", Size: 5}, strings.NewReader("hello"))
	}

	// While her token is valid, the file is hers.
	signedIn.Store("bob")
	id, err := upload()
	require.NoError(t, err)
	_, err = ann.Send(ctx, wire.Send{Conv: room.ID, Files: []string{id}})
	require.NoError(t, err)

	// Her own next token replaces an expired one.
	signedIn.Store("ann")
	require.NoError(t, ann.confirmToken("expired", "ann"))
	file, err := ann.Download(ctx, room.ID, id)
	require.NoError(t, err)
	content, err := io.ReadAll(file)
	require.NoError(t, err)
	require.NoError(t, file.Close())
	require.Equal(t, "hello", string(content))

	// His ends the client.
	signedIn.Store("bob")
	require.NoError(t, ann.confirmToken("expired", "ann"))
	_, err = upload()
	require.ErrorIs(t, err, ErrUserChanged)
	<-ann.Done()
}
