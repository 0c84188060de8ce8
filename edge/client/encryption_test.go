package client

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestPlainContentForAnEncryptedConversationStaysInTheClient(t *testing.T) {
	c, err := New(Config{
		URLs: []string{"http://127.0.0.1"},
		Token: func(ctx context.Context) (string, error) { // so that it never connects
			<-ctx.Done()
			return "", ctx.Err()
		},
	})
	require.NoError(t, err)
	defer c.Close()
	conv, forbidden := event.EncryptedDirect("alice", "bob"), &wire.Error{Code: wire.CodeForbidden}
	id := event.ID{Origin: "us-east.a1", Seq: 1}

	require.ErrorIs(t, c.Post(wire.Send{Conv: conv, Text: "secret"}, nil), forbidden)
	require.ErrorIs(t, c.Post(wire.Send{Conv: conv, Forward: wire.Original{Conv: conv, Ref: id}}, nil), forbidden)
	_, err = c.Send(t.Context(), wire.Send{Conv: conv, Kind: event.KindReaction, Ref: id, Text: "👍"})
	require.ErrorIs(t, err, forbidden)
	_, err = c.UploadFor(t.Context(), conv, event.File{Name: "plan.txt", Size: 6}, strings.NewReader("secret"))
	require.ErrorIs(t, err, forbidden)
	require.NoError(t, c.Post(wire.Send{Conv: conv, Kind: event.KindDelete, Ref: id}, nil))
}
