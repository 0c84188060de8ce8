package linechat

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestEarlyEventsArePrintedOnce(t *testing.T) {
	var out strings.Builder
	c := &Chat{cfg: Config{Out: &out}, stalled: make(map[event.Conv]bool)}
	message := func(seq uint64) *event.Event {
		return &event.Event{Origin: "aa.1", Seq: seq, From: "ann", Kind: event.KindMessage, Text: fmt.Sprint(seq)}
	}

	c.handleStall(event.Conv{}, true)
	c.handleEarly(message(2))
	c.handleEarly(message(3))
	c.handleStall(event.Conv{}, true) // after a reconnect
	c.handleEarly(message(5))
	require.Len(t, c.early, 2)

	for seq := range uint64(5) {
		c.handleDelivered(message(seq + 1))
	}
	c.handleStall(event.Conv{}, false)
	require.Regexp(t, `^-- .*unavailable.*\n.* 2\n.* 3\n.* 5\n.* 1\n.* 4\n-- no longer.*\n$`, out.String())
	require.Empty(t, c.early)
}
