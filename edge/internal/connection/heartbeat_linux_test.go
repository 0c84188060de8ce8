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
	large := []*sendqueue.Message{randomMessage(1, 15_000)} // for 10 s
	require.NoError(t, s.Write(large))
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
		require.NoError(t, s.Write(large))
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
