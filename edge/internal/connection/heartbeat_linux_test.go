package connection

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
)

// Only the frames before the first unanswered ping give a client more time.
func TestSilentClientIsClosedAlthoughFramesKeepComing(t *testing.T) {
	t.Parallel()
	const interval = time.Second
	s, client := writeSetup{stalledTimeout: time.Minute}.connect(t)
	require.NoError(t, s.Write([]*sendqueue.Message{randomMessage(1, 15_000)})) // for 10 s
	pinged := make(chan struct{})
	client.SetPingHandler(func(string) error {
		pinged <- struct{}{}
		return nil
	})
	go func() {
		defer close(pinged)
		for err := error(nil); err == nil; {
			_, _, err = client.ReadMessage()
		}
	}()
	pings := 0
	for now := s.lastReceivedAt.Load(); pings < 100; pings++ {
		now = now.Add(interval)
		s.Heartbeat(now, interval)
		if _, isOpen := <-pinged; !isOpen {
			break
		}
		require.NoError(t, s.Write([]*sendqueue.Message{randomMessage(1, 3000)})) // for 2 s
	}
	require.Equal(t, 11, pings)
}

func TestFramesBeforeAnAnsweredPingGiveNoMoreTime(t *testing.T) {
	t.Parallel()
	const interval = time.Second
	for name, ping := range map[string]func(*Socket){
		"heartbeat":  func(s *Socket) { s.Heartbeat(time.Now(), interval) },
		"checkpoint": func(s *Socket) { _ = s.Checkpoint(func() {}) },
	} {
		t.Run(name, func(t *testing.T) {
			s, client := writeSetup{stalledTimeout: time.Minute}.connect(t)
			large := []*sendqueue.Message{randomMessage(1, 15_000)} // for 10 s
			require.NoError(t, s.Write(large))
			expectMessages(t, client, large)
			ping(s)
			client.SetPingHandler(func(payload string) error {
				s.recordReceipt()
				require.NoError(t, s.handlePong(payload))
				return io.EOF // the client vanishes
			})
			_, _, err := client.ReadMessage()
			require.ErrorIs(t, err, io.EOF)
			require.NoError(t, s.conn.writeFrames(nil)) // waits for the end of the ping's write

			answeredAt := s.lastReceivedAt.Load()
			s.Heartbeat(answeredAt.Add(interval), interval)
			require.WithinRange(t, s.pong.due, answeredAt, answeredAt.Add(2*interval))
		})
	}
}

func TestOnlyTheFramesBeforeTheNextPingOfABurstGiveMoreTime(t *testing.T) {
	t.Parallel()
	const interval = 30 * time.Second
	for name, c := range map[string]struct {
		frames, frameBytes int
		answers            int // before the client vanishes
		want               time.Duration
	}{
		"small frames":                    {frames: 400, frameBytes: 1000, answers: 2, want: 54 * time.Second},
		"large frames that are unread":    {frames: 3, frameBytes: 100_000, answers: 1, want: 110 * time.Second},
		"large frames that were all read": {frames: 3, frameBytes: 100_000, answers: 3, want: 0},
	} {
		t.Run(name, func(t *testing.T) {
			s, client := writeSetup{stalledTimeout: 5 * time.Minute}.connect(t)
			pings := make(chan string, c.frames)
			client.SetPingHandler(func(payload string) error {
				pings <- payload
				return nil
			})
			go func() {
				for err := error(nil); err == nil; {
					_, _, err = client.ReadMessage()
				}
			}()
			for i := range c.frames {
				require.NoError(t, s.Write([]*sendqueue.Message{randomMessage(i, c.frameBytes)}))
			}
			for range c.answers {
				require.NoError(t, s.handlePong(<-pings))
			}
			now := s.lastReceivedAt.Load().Add(interval)
			s.Heartbeat(now, interval)
			require.Equal(t, c.want, s.pong.due.Sub(now).Truncate(time.Second))
		})
	}
}
