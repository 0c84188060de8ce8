package archive

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestUndoIsNotAttributedToItsSender(t *testing.T) {
	l := linesOf([]Event{{From: "ann", Kind: event.KindLeave, Text: "cid", Data: []byte(event.Undo)}})[0]
	require.Equal(t, "cid was removed because of a conflicting change in another region", l.From+l.Action+l.Text)
}
