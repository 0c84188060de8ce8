package archive

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestCallsAreDescribedInWords(t *testing.T) {
	t.Parallel()
	l := linesOf([]Event{{From: "ann", Kind: event.KindCallEnded, Text: "video 125"}})[0]
	require.Equal(t, "ended a video call after 2:05", l.Action)
	require.Empty(t, l.Text)
}
