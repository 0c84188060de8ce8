package export

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/rabbitmqtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// All events are in the queue, in the order of their conversation, although the server was stopped and killed under load,
// and had no queue at first.
func TestRabbitMQGetsAllEventsInOrder(t *testing.T) {
	slowtest.Mark(t, "check-export")
	server, r := rabbitmqtest.Start(t), newTestRegion(t)
	r.SetTargets([]Target{
		{Name: "one", URL: "amqp://guest@" + server.Address, Secret: "guest", Queue: "events"},
		{Name: "many", URL: "amqp://guest@" + server.Address, Secret: "guest", Queue: "batches", Batch: true},
	})
	r.begun("one", "many")
	const rooms = 20
	end := make(chan struct{})
	var said sync.WaitGroup
	var load sync.RWMutex // nothing is said while it is locked
	want := make([][]string, rooms)
	for i := range rooms {
		said.Go(func() {
			room, joined := r.room()
			want[i] = []string{room.String(), joined}
			for n := 0; ; n++ {
				select {
				case <-end:
					return
				case <-time.After(5 * time.Millisecond):
				}
				load.RLock()
				r.say(room, fmt.Sprint(n))
				load.RUnlock()
				want[i] = append(want[i], fmt.Sprint("message ", n))
			}
		})
	}
	for known := false; !known; retry.Sleep(t.Context(), 10*time.Millisecond) {
		for shard := range r.Shards() {
			for _, b := range r.Backlogs(t.Context(), shard) {
				known = known || b.Err != nil && strings.Contains(b.Err.Error(), `queue "events" does not exist`)
			}
		}
	}
	connection := server.Dial()
	channel, err := connection.Channel()
	require.NoError(t, err)
	for _, queue := range []string{"events", "batches"} {
		_, err = channel.QueueDeclare(queue, true, false, false, false, nil)
		require.NoError(t, err)
	}
	require.NoError(t, connection.Close())
	for _, how := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL, syscall.SIGKILL} {
		retry.Sleep(t.Context(), 3*time.Second) // under load
		server.Stop(how)
		retry.Sleep(t.Context(), 3*time.Second)
		load.Lock() // a slow start would leave more events than the test can wait for
		server.Restart()
		load.Unlock()
	}
	close(end)
	said.Wait()
	began := time.Now()
	for _, queue := range []string{"batches", "events"} {
		total, repeated := receiveAll(t, server, queue, want)
		t.Logf("%s: %d events, %d of them repeated; the last ones arrived %s after the load", queue, total, repeated, time.Since(began).Round(time.Millisecond))
	}
}

// receiveAll reads a queue until it has had all events. For each conversation, want has its ID and what was said.
func receiveAll(t *testing.T, server *rabbitmqtest.Server, queue string, want [][]string) (total, repeated int) {
	t.Helper()
	connection, received := server.Dial(), newInbox(t)
	defer func() { _ = connection.Close() }()
	channel, err := connection.Channel()
	require.NoError(t, err)
	deliveries, err := channel.Consume(queue, "", true, false, false, false, nil)
	require.NoError(t, err)
	for _, all := range want {
		total += len(all) - 1
	}
	for len(received.ids) < total {
		select {
		case d := <-deliveries:
			events := make([]cloudEvent, 1)
			if d.ContentType == batchContentType {
				require.NoError(t, json.Unmarshal(d.Body, &events))
			} else {
				require.NoError(t, json.Unmarshal(d.Body, &events[0]))
			}
			require.Equal(t, events[0].ID, d.MessageId)
			received.add(events...)
		case <-time.After(time.Minute):
			t.Fatalf("%d events have not arrived in %s", total-len(received.ids), queue)
		}
	}
	for _, all := range want {
		require.Equal(t, all[1:], received.events[all[0]])
	}
	return total, received.total - total
}

// BenchmarkRabbitMQ sends events of one conversation, and of a hundred: go test -bench RabbitMQ ./region/export -rabbitmq.
func BenchmarkRabbitMQ(b *testing.B) {
	slowtest.Mark(b, "check-export")
	server := rabbitmqtest.Start(b)
	connection := server.Dial()
	channel, err := connection.Channel()
	require.NoError(b, err)
	_, err = channel.QueueDeclare("events", true, false, false, false, nil)
	require.NoError(b, err)
	require.NoError(b, connection.Close())
	for i := range 4 {
		isBatch, convs := i%2 == 1, make([]event.Conv, 1+99*(i/2))
		for i := range convs {
			convs[i] = event.NewRoom()
		}
		b.Run(fmt.Sprintf("conversations=%d/batch=%t", len(convs), isBatch), func(b *testing.B) {
			s, err := connectAMQP(b.Context(), Target{URL: "amqp://guest@" + server.Address, Secret: "guest", Queue: "events", Batch: isBatch}, "bench")
			require.NoError(b, err)
			defer s.close()
			messages := make([]*message, b.N)
			for i := range messages {
				messages[i] = &message{conv: convs[i%len(convs)], id: fmt.Sprint(i), kind: "message", body: bytes.Repeat([]byte{'x'}, 400)}
			}
			b.ResetTimer()
			require.NoError(b, s.send(b.Context(), messages))
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "events/s")
		})
	}
}
