package e2e

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// interruptedServer calls a function after each request that a reset makes. Its error replaces the response.
type interruptedServer struct {
	server
	after func(ctx context.Context, request any) error
}

func (s interruptedServer) List(ctx context.Context, f wire.List) (*wire.Conversations, error) {
	return must(s.server.List(ctx, f)), s.after(ctx, f)
}

func (s interruptedServer) Records(ctx context.Context, f wire.GetRecords) (*wire.Records, error) {
	return must(s.server.Records(ctx, f)), s.after(ctx, f)
}

func (s interruptedServer) AddRecords(ctx context.Context, f wire.AddRecords) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := s.server.AddRecords(ctx, f); err != nil {
		return err
	}
	return s.after(ctx, f)
}

func TestResetThatIsInterruptedAtAnyRequestLosesNoMessageAndNoRoom(t *testing.T) {
	for name, interrupt := range map[string]func(context.CancelFunc){
		"crash":  func(context.CancelFunc) { runtime.Goexit() },
		"cancel": func(cancel context.CancelFunc) { cancel() },
	} {
		t.Run(name, func(t *testing.T) {
			for n, isInterrupted := 1, true; isInterrupted; n++ {
				w := newWorld(t)
				alice, bob := w.user("alice"), w.user("bob")
				notes, direct := alice.room(), bob.direct("alice")
				ctx, cancel := context.WithCancel(t.Context())
				requests := 0
				alice.server = interruptedServer{alice.server, func(context.Context, any) error {
					if requests++; requests == n {
						interrupt(cancel)
					}
					return ctx.Err()
				}}
				var process sync.WaitGroup
				process.Go(func() { _, _ = alice.Reset(ctx) })
				process.Wait()
				cancel()
				isInterrupted = requests >= n

				require.NoError(t, bob.AcceptKey(must(bob.Person(t.Context(), "alice"))))
				meanwhile := bob.say(direct, "meanwhile")
				if alice = alice.restart(); alice.state() != Ready { // the response to the upload was lost
					must(alice.Reset(t.Context()))
				}
				_, err := alice.Open(t.Context(), meanwhile)
				require.NoError(t, err, "request %d", n)
				_, _, err = alice.Send(t.Context(), Draft{Conv: notes, Text: "still mine"})
				require.NoError(t, err, "request %d", n)
			}
		})
	}
}

func TestSlowRoomsDoNotPreventAReset(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		alice := newWorld(t).user("alice")
		alice.server = interruptedServer{alice.server, func(ctx context.Context, request any) error {
			if _, ok := request.(wire.List); ok {
				<-ctx.Done()
			}
			return ctx.Err()
		}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, err := alice.Reset(ctx)
		require.NoError(t, err)
		require.Equal(t, Ready, alice.state())
	})
}
