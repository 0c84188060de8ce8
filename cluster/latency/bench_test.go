package latency

import (
	"log/slog"
	"testing"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func newTally(tb testing.TB) *Recorder {
	tb.Helper()
	return New(rpc.NewServer(), Config{Region: "us-east", Node: "us-east-1", Members: gossip.NewSolo(gossip.Node{Name: "us-east-1"}), Logger: slog.New(slog.DiscardHandler)})
}

// BenchmarkEvent measures what the measurement adds to an event from another region, on a node and on the leader of
// the shard. A delivery to one client takes some 10 µs: see BenchmarkFanOut in package edge.
func BenchmarkEvent(b *testing.B) {
	const rows = 512
	rec := newTally(b)
	deliveries := &DeliveryTimes{now: time.Now}
	deliveries.RowsRead(0)
	k := &collector{recorder: rec}
	k.start(0)
	batch := make([]*state.Row, rows)
	for i := range batch {
		batch[i] = &state.Row{Change: &state.EventAdded{Event: &event.Event{Origin: "eu-west.k3f9ab"}, Trace: &logpb.DeliveryTrace{Commit: 500, Link: 40_000, Write: 600}}}
	}
	r := &reporter{recorder: rec}
	rec.deliveries, rec.collectors, rec.reporters = []*DeliveryTimes{deliveries}, []*collector{k}, []*reporter{r}
	rec.cluster = soloCluster{}
	close(rec.started)
	b.ReportAllocs()
	n := uint64(0)
	for b.Loop() {
		n++
		deliveries.AddPending(n)
		deliveries.Delivered(n, 0)
		batch[n%rows].Change.(*state.EventAdded).Trace.AcceptedAt = time.Now().UnixMicro() - 42_000
		if n%rows == 0 {
			k.addRows(batch)
			r.report(b.Context(), reportInterval)
			k.countReported(rec.cfg.Members.Nodes())
			k.markPersisted(k.countedUpTo)
		}
	}
}

// BenchmarkRequest measures what the measurement adds to a request.
func BenchmarkRequest(b *testing.B) {
	rec := newTally(b)
	b.ReportAllocs()
	for b.Loop() {
		rec.Succeeded(slo.Send, rec.Now())
	}
}
