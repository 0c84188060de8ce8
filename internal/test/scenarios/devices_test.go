package scenarios

import (
	"fmt"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// device is a client at one node, which need not be in its user's home. It also records notices.
type device struct {
	*worldtest.User

	w       *world
	notices chan wire.ServerFrame
}

// connect signs a user in at a node, with a client that accepts calls.
func (w *world) connect(user, url string) *device {
	w.t.Helper()
	d := &device{w: w, notices: make(chan wire.ServerFrame, 1000)}
	d.User = w.Connect(user, client.Config{
		URLs:     []string{url},
		Token:    client.StaticToken(w.Token(user, w.homeOf(user).Name())),
		Calls:    true,
		Handlers: client.Handlers{Notice: func(f wire.ServerFrame) { d.notices <- f }},
	})
	welcome, err := d.Connected(w.ctx)
	require.NoError(w.t, err)
	require.True(w.t, welcome.Calls)
	return d
}

// openDirect creates the direct conversation with another user.
func (d *device) openDirect(with string) event.Conv {
	d.w.t.Helper()
	direct, err := d.Create(d.w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{with}})
	require.NoError(d.w.t, err)
	return direct.ID
}

// waitForEvents waits until the device has received at least n events of a conversation, and returns them.
func (d *device) waitForEvents(conv event.Conv, n int) (events []*event.Event) {
	d.w.t.Helper()
	d.w.Eventually(fmt.Sprintf("%s receives %d events", d.Name, n), func() bool {
		events = slices.DeleteFunc(d.Received(), func(e *event.Event) bool { return e.Conv != conv })
		return len(events) >= n
	})
	return events
}

// waitUntilOnline waits for the notice that a watched user is online, and skips others.
func (d *device) waitUntilOnline(user string) {
	d.w.t.Helper()
	d.w.Eventually(d.Name+" sees "+user+" online", func() bool {
		return takeNotice(d, func(f *wire.Presence) bool { return f.User == user && f.Status == wire.Online }) != nil
	})
}

// takeNotice consumes the notices that have arrived, up to a wanted one. It returns that notice, or nil.
func takeNotice[F wire.ServerFrame](d *device, isWanted func(F) bool) (none F) {
	for len(d.notices) > 0 {
		if f, ok := (<-d.notices).(F); ok && isWanted(f) {
			return f
		}
	}
	return none
}
