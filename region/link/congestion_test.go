package link

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// TLS hides both that a large record is arriving, and that more small ones are queued.
func TestARequestWaitsBehindTLSRecordsOfAnySize(t *testing.T) {
	for _, size := range []int{1000, 200_000} {
		clocktest.Bubble(t, func(t *testing.T) {
			w := startDetourWorld(t, us, eu)
			p := w.nodes[us].allPeers()[eu]
			stream, err := p.client.Travel(t.Context())
			require.NoError(t, err)
			require.NoError(t, stream.Send(&linkpb.RelayedFrames{EntryPoint: &linkpb.EntryPoint{}}))
			for range 200_000 / size {
				require.NoError(t, stream.Send(&linkpb.RelayedFrames{Frames: [][]byte{make([]byte, size)}}))
				time.Sleep(100 * time.Microsecond) // virtual time; each is echoed in a record of its own
			}
			require.NoError(t, w.SetBandwidth(us, eu, 32*wan.Kbit)) // only the echoes have yet to leave
			time.Sleep(time.Second)                                 // virtual time

			ctx, cancel := progress.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			start := time.Now()
			_, err = p.greet(ctx)
			require.NoError(t, err, "behind frames of %d bytes", size)
			require.Greater(t, time.Since(start), 30*time.Second)
		})
	}
}

func TestStatusExplainsALateResponse(t *testing.T) {
	const forever = time.Hour
	for name, c := range map[string]struct {
		greetsFor                   time.Duration // how long greetings are answered; the positions never are
		isLoaded, dropsLargePackets bool
		want                        string
	}{
		"no leader":             {greetsFor: forever, want: noRemoteLeader},
		"no leader under load":  {greetsFor: forever, isLoaded: true, want: noRemoteLeader},
		"silence":               {want: noAnswer},
		"behind a backlog":      {isLoaded: true, want: errLagUnknown.Error()},
		"as a backlog begins":   {greetsFor: 100 * time.Millisecond, isLoaded: true, want: errLagUnknown.Error()},
		"behind a large packet": {isLoaded: true, dropsLargePackets: true, want: noAnswer},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				askAt := time.Now().Add(20 * time.Second) // a test of the packet size takes over 10 s
				w := newDetourWorld(t, us, eu)
				w.start(us, 0)
				w.start(eu, 0, func(_ transport.Identity, _ string, request any) error {
					if q, isProbe := request.(*linkpb.ProbeRequest); isProbe && len(q.GetPadding()) > 0 {
						<-t.Context().Done()
					}
					q, isGreeting := request.(*linkpb.GreetRequest)
					if isGreeting && (q.GetLastRows() || time.Since(askAt) > c.greetsFor) {
						<-t.Context().Done()
					}
					return nil
				})
				conn := w.nodes[us].allPeers()[eu].conn
				if c.dropsLargePackets {
					conn.Route().NoteStall()
				}
				time.Sleep(time.Until(askAt)) // virtual time
				require.Equal(t, c.dropsLargePackets, conn.DirectDropsLargePackets())
				if c.isLoaded {
					conn.Pace().NoteLoad()
				}

				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				s := w.nodes[us].Statuses(ctx)[0]
				require.EqualError(t, s.Err, c.want)
				require.Equal(t, c.want == errLagUnknown.Error(), s.IsCongested)
				require.Equal(t, s.IsCongested, conn.Pace().IsCongested(), "what routing is told")
			})
		})
	}
}

func TestStatusOfAReadyLinkHasTheURLBeforeTheFirstPeriodicGreeting(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		askAt := time.Now().Add(time.Second)
		w := newDetourWorld(t, us, eu)
		w.start(eu, 0, func(_ transport.Identity, _ string, request any) error {
			if _, isGreeting := request.(*linkpb.GreetRequest); isGreeting && time.Now().Before(askAt) {
				<-t.Context().Done()
			}
			return nil
		})
		w.start(us, 0)
		time.Sleep(time.Until(askAt)) // virtual time
		require.Empty(t, w.nodes[us].URLs())

		s := w.nodes[us].Statuses(t.Context())[0]
		require.NoError(t, s.Err)
		require.Equal(t, "https://"+eu+".example.net", s.URL)
		require.Equal(t, map[string]string{eu: s.URL}, w.nodes[us].URLs())
	})
}
