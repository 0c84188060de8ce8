package drill

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// residentPause is the time between two messages of a resident.
const residentPause = 200 * time.Millisecond

// resident is a client that is connected to the affected node when a fault begins. The users of the conversation are
// wherever earlier faults have sent them, so they may not notice what the clients of one node do.
type resident struct {
	app  *client.Client
	room event.Conv
}

// newResident connects the owner of some belongings to a node of their home region. It knows the other nodes too.
func (w *world) newResident(ctx context.Context, b *belongings, at *node) (*resident, error) {
	app, err := w.connect(b.owner, b.home.name, []*region{b.home.startingAt(at)}, true, client.Handlers{})
	if err != nil {
		return nil, err
	}
	if _, err := app.Connected(ctx); err != nil {
		app.Close()
		return nil, fmt.Errorf("%s cannot sign in: %w", b.owner, err)
	}
	retry.Sleep(ctx, residentPause) // it learns the addresses of the other regions after connecting
	return &resident{app: app, room: b.room}, nil
}

// talk sends one message after the other for a duration, and returns the longest wait for an acknowledgement.
func (r *resident) talk(ctx context.Context, duration time.Duration) (longest time.Duration, _ error) {
	for end := time.Now().Add(duration); time.Now().Before(end) && retry.Sleep(ctx, residentPause); {
		began := time.Now()
		if _, err := r.app.Send(ctx, wire.Send{Conv: r.room, Kind: event.KindMessage, Text: "still here"}); err != nil {
			return longest, fmt.Errorf("a client on the affected node cannot send: %w", err)
		}
		longest = max(longest, time.Since(began))
	}
	return longest, nil
}
