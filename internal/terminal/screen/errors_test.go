package screen

import (
	"context"
	"fmt"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

func TestErrorsAreWholeSentences(t *testing.T) {
	refusal := func(code, message string) error { return &wire.Error{Code: code, Message: message} }
	for want, err := range map[string]error{
		"Select a message first.":                           errNoMessageChosen,
		"No such user.":                                     refusal(wire.CodeNotFound, "members: no such user"),
		"bob isn't in this room.":                           refusal(wire.CodeNotFound, "bob isn't in this room."),
		"That's too long. Shorten it and try again.":        refusal(wire.CodeTooLarge, "name: 257 bytes: want at most 256"),
		"This room is full.":                                refusal(wire.CodeTooLarge, "This room is full."),
		"Something went wrong.":                             refusal(wire.CodeForbidden, ""),
		"The server didn't respond. Check your connection.": fmt.Errorf("%w: %w", client.ErrUnanswered, context.Canceled),
	} {
		require.Equal(t, want, errorText(err))
	}
}

func TestOfflineTextKeepsOnlyTheRootCause(t *testing.T) {
	err := fmt.Errorf("cannot connect to ws://chat.test/v1/ws: %w", fmt.Errorf("dial tcp: %w", syscall.ECONNREFUSED))
	require.Equal(t, "Can't reach the server (connection refused).", offlineText(err))
	require.Equal(t, "The node is draining.", offlineText(userError(sentence("the node is draining"))))
}
