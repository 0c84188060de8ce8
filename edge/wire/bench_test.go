package wire

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestAppendEventAllocatesNothing(t *testing.T) {
	e := sampleEvent()
	e.Data, e.Ref = []byte("some data"), e.ID()
	buf := make([]byte, 0, 4096)
	require.Zero(t, testing.AllocsPerRun(100, func() { buf = AppendEvent(buf[:0], e) }))
}

// benchEvent says text of ordinary characters with a quote and a line's end here and there.
func benchEvent(bytes int) *event.Event {
	e := sampleEvent()
	e.Key, e.Text = "3f0e6f4c-55a5-4a2e-9d6e-6ad1c3d1a9b0", strings.Repeat("as people write: \"yes\", and so on\n", bytes/30+1)[:bytes]
	return e
}

// BenchmarkEncode: what a server writes. An event is encoded once for all who get it.
func BenchmarkEncode(b *testing.B) {
	page := &Page{Re: 4, Conv: convA}
	for range 50 {
		page.Events = append(page.Events, benchEvent(256))
	}
	sent := &Sent{Re: 2, Conv: convA, ID: event.ID{Origin: "us-east.k3f9ab", Seq: 17}, Stamp: event.Stamp{TS: 1_790_000_000_123}}
	data := benchEvent(0)
	data.Data = make([]byte, 16<<10)
	for _, c := range []struct {
		name  string
		frame ServerFrame
	}{
		{"event/text=50", &Event{Event: benchEvent(50)}},
		{"event/text=256", &Event{Event: benchEvent(256)}},
		{"event/text=4096", &Event{Event: benchEvent(4096)}},
		{"event/data=16384", &Event{Event: data}},
		{"sent", sent},
		{"page/events=50", page},
	} {
		b.Run("frame="+c.name, func(b *testing.B) {
			buf := AppendServer(nil, c.frame)
			b.SetBytes(int64(len(buf)))
			b.ReportAllocs()
			for b.Loop() {
				buf = AppendServer(buf[:0], c.frame)
			}
		})
	}
}

// BenchmarkDecode: what a server reads, and what a client does.
func BenchmarkDecode(b *testing.B) {
	send := func(bytes int) []byte {
		return AppendClient(nil, &Send{ID: 77, Conv: convA, Key: "3f0e6f4c-55a5-4a2e-9d6e-6ad1c3d1a9b0", Kind: event.KindMessage, Text: benchEvent(bytes).Text})
	}
	watch := &Watch{ID: 2}
	for i := range MaxUsers {
		watch.Users = append(watch.Users, fmt.Sprintf("user-%04d", i))
	}
	client := func(msg []byte) error { _, err := DecodeClient(msg); return err }
	server := func(msg []byte) error { _, err := DecodeServer(msg); return err }
	for _, c := range []struct {
		name   string
		msg    []byte
		decode func([]byte) error
	}{
		{"send/text=50", send(50), client},
		{"send/text=256", send(256), client},
		{"send/text=4096", send(4096), client},
		{"ping", AppendClient(nil, &Ping{ID: 12}), client},
		{"watch/users=200", AppendClient(nil, watch), client},
		{"event/text=256", AppendEvent(nil, benchEvent(256)), server},
	} {
		b.Run("frame="+c.name, func(b *testing.B) {
			b.SetBytes(int64(len(c.msg)))
			b.ReportAllocs()
			for b.Loop() {
				if err := c.decode(c.msg); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkBinary: what the protobuf form adds to an event, once for all who get it, and to each message that is sent.
func BenchmarkBinary(b *testing.B) {
	send, err := ClientBinary(AppendClient(nil, &Send{ID: 77, Conv: convA, Key: "3f0e6f4c", Kind: event.KindMessage, Text: benchEvent(256).Text}))
	require.NoError(b, err)
	for _, c := range []struct {
		name string
		msg  []byte
		turn func([]byte) ([]byte, error)
	}{
		{"event", AppendEvent(nil, benchEvent(256)), ServerBinary},
		{"send", send, ClientText},
	} {
		b.Run("frame="+c.name, func(b *testing.B) {
			b.SetBytes(int64(len(c.msg)))
			b.ReportAllocs()
			for b.Loop() {
				if _, err := c.turn(c.msg); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkSizes reports the bytes of the most frequent frames in both encodings.
func BenchmarkSizes(b *testing.B) {
	for _, bytes := range []int{50, 256} {
		e := benchEvent(bytes)
		send := &Send{ID: 77, Conv: e.Conv, Key: e.Key, Text: e.Text}
		reportSizes(b, fmt.Sprintf("send/text=%d", bytes), AppendClient(nil, send), ClientBinary)
		reportSizes(b, fmt.Sprintf("event/text=%d", bytes), AppendEvent(nil, e), ServerBinary)
	}
	e := sampleEvent()
	reportSizes(b, "sent", AppendServer(nil, &Sent{Re: 77, Conv: e.Conv, ID: e.ID(), Stamp: e.Stamp}), ServerBinary)
}

func reportSizes(b *testing.B, name string, text []byte, toBinary func([]byte) ([]byte, error)) {
	b.Run("frame="+name, func(b *testing.B) {
		binary, err := toBinary(text)
		require.NoError(b, err)
		b.ReportMetric(0, "ns/op") // hides the time
		b.ReportMetric(float64(len(text)), "json-bytes")
		b.ReportMetric(float64(len(binary)), "proto-bytes")
	})
}
