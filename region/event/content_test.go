package event_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/eventtest"
	"github.com/parley-chat/parley/region/event"
)

// metadata are the fields of an Event that outlast its deletion, and that a database stores in plain text.
var metadata = []string{
	"Conv", "Origin", "Seq", "Stamp", "From", "Key", "Kind", "Ref", "Thread", "Members", "Before", "Basis", "Said",
	"Stored", "InThread", "Imported",
}

// changedFields returns the names of the fields in which two events differ.
func changedFields(a, b *event.Event) (names []string) {
	for field, value := range reflect.ValueOf(*a).Fields() {
		if !reflect.DeepEqual(value.Interface(), reflect.ValueOf(*b).FieldByIndex(field.Index).Interface()) {
			names = append(names, field.Name)
		}
	}
	return names
}

func TestEveryFieldIsContentOrMetadata(t *testing.T) {
	full := eventtest.FullMessage()
	content := changedFields(full, full.WithoutContent())
	for field := range reflect.TypeFor[event.Event]().Fields() {
		require.NotEqual(t, slices.Contains(metadata, field.Name), slices.Contains(content, field.Name),
			"want %s either in contentFields and in eventtest.FullMessage, or in metadata", field.Name)
	}
}

func TestWhatHappensToContent(t *testing.T) {
	full := eventtest.FullMessage()
	bare, trimmed := full.WithoutContent(), full.Trimmed()
	require.True(t, bare.IsBare())
	require.Equal(t, full, bare.WithContentOf(full))
	require.Equal(t, []string{"Said"}, changedFields(bare, full.Emptied()))
	require.Equal(t, full.Emptied(), trimmed.Emptied())

	require.Equal(t, []string{"Text", "Data", "Files", "Said", "Stored"}, changedFields(full, trimmed))
	require.Equal(t, []event.File{{ID: full.Files[0].ID}}, trimmed.Files)
	require.Equal(t, full, trimmed.Restored(full))
	require.Equal(t, []string{"Text", "Data", "Mentions"}, changedFields(full, full.WithEdit(bare)))
}

// HasContent decides replicated state, so these results must stay.
func TestHasContent(t *testing.T) {
	for _, e := range []event.Event{{Text: "a"}, {Data: []byte{0}}, {Files: []event.File{{}}}, {Mentions: []string{""}}} {
		require.True(t, e.HasContent(), e)
	}
	for _, e := range []event.Event{{}, {Data: []byte{}}, {Forwarded: "ann"}} {
		require.False(t, e.HasContent(), e)
	}
	require.False(t, (&event.Event{Forwarded: "ann"}).IsBare())
}
