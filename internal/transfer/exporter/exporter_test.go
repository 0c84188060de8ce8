package exporter

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
)

func TestAdministratorReadsOnlyWhatAllCurrentReplicasAllow(t *testing.T) {
	room := archive.Conversation{Kind: event.ConvRoom}
	open := replica{Conversation: room, IsCurrent: true, IsOpen: true}
	private := replica{Conversation: room, IsCurrent: true}
	wasOpen, wasPrivate := replica{Conversation: room, IsOpen: true}, replica{Conversation: room}
	direct := replica{Conversation: archive.Conversation{Kind: event.ConvDM}, IsCurrent: true, IsOpen: true}
	ann := Recipient{User: "ann", IsAdministrator: true}
	require.True(t, ann.mayRead([]replica{open, open, wasPrivate}))
	for _, replicas := range [][]replica{{private}, {open, private}, {private, wasOpen}, {wasOpen}, {direct}} {
		require.False(t, ann.mayRead(replicas), "%+v", replicas)
		require.True(t, Recipient{}.mayRead(replicas))
	}
}

func TestExpiredMessagesAreNotExportedBeforeTheyAreDeleted(t *testing.T) {
	at := func(kind string, ms int64) *event.Event { return &event.Event{Kind: kind, Stamp: event.Stamp{TS: ms}} }
	require.False(t, isExported(at(event.KindMessage, 99), nil, 100))
	require.True(t, isExported(at(event.KindMessage, 100), nil, 100))
	require.False(t, isExported(at(event.KindEdit, 200), at(event.KindMessage, 99), 100))
	require.True(t, isExported(at(event.KindEdit, 200), at(event.KindMessage, 100), 100))
	require.True(t, isExported(at(event.KindJoin, 99), nil, 100))
}

func TestEachPersonHasOneExportAtATime(t *testing.T) {
	ex := New(&hosting.Host{}, Sources{})
	require.NoError(t, ex.ownExports.TryAcquire("bob"))
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v1/export", http.NoBody)
	err := ex.Send(httptest.NewRecorder(), r, Request{User: "bob"}, Recipient{User: "bob"})
	require.Equal(t, coded.RateLimited, coded.CodeOf(err))
}
