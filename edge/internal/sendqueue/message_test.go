package sendqueue

import (
	"testing"

	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/region/event"
)

// BenchmarkCountWritten measures the work of package latency for a delivery to one client.
func BenchmarkCountWritten(b *testing.B) {
	m := &Message{Event: &event.Event{Origin: "us-east.k3f9ab"}, Deliveries: &latency.DeliveryTimes{}}
	for b.Loop() {
		m.countWritten(clientWait{}, nil)
	}
}
