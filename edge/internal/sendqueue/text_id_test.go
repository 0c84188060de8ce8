package sendqueue

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
)

func TestErrorIsWrittenWithItsTextID(t *testing.T) {
	frame := errorframe.New(coded.Forbidden, sentence.UserBanned("bob"))
	frame.Re = 7
	m := &Message{Frame: frame}
	const want = `{"t":"error","re":7,"code":"forbidden","message":"bob is banned from this room.",` +
		`"text_id":"user_banned","text_args":{"user":"bob"}}`
	require.JSONEq(t, want, string(m.Text()))

	fromBinary, err := wire.ServerText(m.Binary())
	require.NoError(t, err)
	require.JSONEq(t, want, string(fromBinary))
}
