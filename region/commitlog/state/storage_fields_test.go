package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestOutlineKeepsNothingOfThePreviousEvent(t *testing.T) {
	var outline event.Event
	for _, want := range []event.Event{
		{Stamp: event.Stamp{Epoch: 1, TS: 1e12, N: 300}, From: "ann", Kind: event.KindJoin, Text: "bob cyd"},
		{Stamp: event.Stamp{TS: 5}, From: "bob", Kind: event.KindMessage},
		{},
	} {
		encoded, err := logpb.FromEvent(&want).MarshalVT()
		require.NoError(t, err)
		require.NoError(t, decodeOutline(&outline, encoded))
		require.Equal(t, want, outline)
		require.Error(t, decodeOutline(&event.Event{}, encoded[:len(encoded)-1]))
	}
}
