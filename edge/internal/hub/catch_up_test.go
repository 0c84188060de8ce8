package hub

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/event"
)

func TestInterruptionCoversOnlyMessagesThatAListeningClientMissed(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	for name, test := range map[string]struct {
		listeningMS int64
		age         time.Duration
		kind        string
		from        string
		want        bool
	}{
		"a missed message":      {10_000, 9 * time.Second, event.KindMessage, "bob", true},
		"before it listened":    {10_000, 11 * time.Second, event.KindMessage, "bob", false},
		"after the welcome":     {10_000, -time.Second, event.KindMessage, "bob", false},
		"its own message":       {10_000, time.Second, event.KindMessage, "alice", false},
		"an edit":               {10_000, time.Second, event.KindEdit, "bob", false},
		"a client that was off": {0, time.Second, event.KindMessage, "bob", false},
		"an excessive claim":    {math.MaxInt64, slo.MaxInterruption + time.Second, event.KindMessage, "bob", false},
	} {
		e := &event.Event{Stamp: event.Stamp{TS: now.Add(-test.age).UnixMilli()}, Kind: test.kind, From: test.from}
		assert.Equal(t, test.want, interruptionOf(test.listeningMS, now).covers(e, "alice"), name)
	}
}
