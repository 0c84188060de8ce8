package request

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestReactionsDoNotDisplaceTheAuthorsOfMessages(t *testing.T) {
	events := []*event.Event{{Kind: event.KindLeave, From: event.Administrator}}
	for i := range 2 * wire.MaxPage {
		events = append(events, &event.Event{Kind: event.KindReaction, From: fmt.Sprint("fan", i)})
	}

	users := authorsOf(append(events, &event.Event{Kind: event.KindMessage, From: "ann"}))
	require.Len(t, users, wire.MaxPage)
	require.Equal(t, "ann", users[0])
}
