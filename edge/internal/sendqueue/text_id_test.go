package sendqueue

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// A voter or a region of any version sends only the English.
func TestErrorIsWrittenWithItsTextID(t *testing.T) {
	m := &Message{Frame: &wire.Error{Re: 7, Code: wire.CodeForbidden, Message: "bob is banned from this room."}}
	const want = `{"t":"error","re":7,"code":"forbidden","message":"bob is banned from this room.",` +
		`"text_id":"user_banned","text_args":{"user":"bob"}}`
	require.JSONEq(t, want, string(m.Text()))

	fromBinary, err := wire.ServerText(m.Binary())
	require.NoError(t, err)
	require.JSONEq(t, want, string(fromBinary))
}
