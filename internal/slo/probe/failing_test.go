package probe

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

func TestFailingNeedsConsecutiveFailuresThatCount(t *testing.T) {
	down, rejected := errors.New("connection refused"), &wire.Error{Code: wire.CodeUnauthenticated}
	for name, c := range map[string]struct {
		rounds    []error
		servedBy  string
		isFailing bool
	}{
		"one failure":       {rounds: []error{nil, down}},
		"two failures":      {rounds: []error{nil, down, down}, isFailing: true},
		"not consecutive":   {rounds: []error{nil, down, nil, down}},
		"a recovery":        {rounds: []error{nil, down, down, nil}},
		"it never answered": {rounds: []error{down, down, down}},
		"skipped":           {rounds: []error{nil, down, down, rejected, rejected}},
		"a standby serves":  {rounds: []error{nil, down, down}, servedBy: "a"},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				const every = 10 * time.Second
				m := NewMonitor(MonitorConfig{
					Region: "a",
					Targets: func() map[string]Target {
						return map[string]Target{"b": {URL: "http://b", ServedBy: c.servedBy}}
					},
					Record: &memoryRecord{earlier: map[string]string{}, added: make(map[string][]string)},
					Now:    time.Now,
					Logger: slog.New(slog.DiscardHandler),
				})
				first := time.Now().Truncate(every).Add(every)
				m.exchange = func(context.Context, *Settings, string, string, event.Conv) error {
					return c.rounds[time.Since(first)/every]
				}
				m.SetSettings(Settings{Every: every})

				ctx, stop := context.WithCancel(t.Context())
				stopped := make(chan struct{})
				go func() {
					defer close(stopped)
					m.Run(ctx)
				}()
				time.Sleep(time.Until(first) + time.Duration(len(c.rounds))*every - time.Second) // virtual time
				failing := m.Failing()
				stop()
				<-stopped

				require.Equal(t, c.isFailing, failing["b"] != nil)
				if c.isFailing {
					require.ErrorIs(t, failing["b"], down)
				}
				require.Empty(t, m.Failing(), "after the node has stopped probing")
			})
		})
	}
}
