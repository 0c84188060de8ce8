package connection

import (
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
)

func TestPongReachesItsCheckpointOnce(t *testing.T) {
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		p, reached := s.connect(t), make(chan string, 10)
		for _, number := range []string{"1", "2", "3"} {
			require.NoError(t, p.socket.Checkpoint(func() { reached <- number }))
			p.expectReply("\x89\x01" + number)
		}
		for _, payload := range []string{"", "beat", "4", "99999999999999999999999", "2", "2", "1"} {
			p.send(clientFrame(0x80|websocket.PongMessage, payload))
		}
		p.send(textFrame("end"))
		p.expect("end")
		require.Len(t, reached, 1)
		require.Equal(t, "2", <-reached)
	})
}

func TestOnlyTheLatestCheckpointsAreKept(t *testing.T) {
	var (
		c       checkpoints
		reached []int
	)
	for i := range maxCheckpoints + 1 {
		c.add(func() { reached = append(reached, i+1) })
	}
	c.reach(1)
	c.reach(2)
	require.Equal(t, []int{2}, reached)
}
