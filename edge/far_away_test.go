package edge

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// BenchmarkFarAway measures a page of 200 messages, and a resume after 900, for a client at a round trip of 100 ms.
// The emulated network holds as much as the kernel does with the limit that package connection sets, and without it.
func BenchmarkFarAway(b *testing.B) {
	const oneWay, missed = 50 * time.Millisecond, 900
	for _, buffer := range []int{128 << 10, 4 << 20} {
		b.Run(fmt.Sprint(buffer>>10, "KiB"), func(b *testing.B) {
			table, err := wan.Load(oneWay.String(), []string{"us-east", "ap-south"})
			require.NoError(b, err)
			// The network releases data when it arrives, and TCP when the confirmation is back: after twice the time.
			w := wan.New(transport.TCP(), table, wan.Config{BufferBytes: buffer / 2})
			b.Cleanup(func() { require.NoError(b, w.Close()) })
			l, err := w.Region("us-east").Listen(b.Context(), "127.0.0.1:0")
			require.NoError(b, err)
			far := w.Region("ap-south")
			n := startOn(b, l, &websocket.Dialer{NetDialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return far.Dial(ctx, addr) }}, nil)
			ann, _ := n.connect("ann")
			conv := ann.room()
			require.NoError(b, ann.ws.Close())
			var writing errgroup.Group
			for i := range missed {
				writing.Go(func() error {
					m := &logpb.Event{Conv: conv[:], From: "ann", Key: fmt.Sprint(i), Kind: event.KindMessage, Text: strings.Repeat("word ", 50)}
					_, err := n.server.region.ShardOf(conv).AppendSync(b.Context(), &logpb.Command{PostEvent: m})
					return err
				})
			}
			require.NoError(b, writing.Wait())
			ann, _ = n.connect("ann")
			var page, resume time.Duration
			for b.Loop() {
				begin := time.Now()
				ann.id++
				ann.send(&wire.History{ID: ann.id, Conv: conv, Limit: wire.MaxPage})
				require.Len(b, answer[*wire.Page](ann, ann.id).Events, wire.MaxPage)
				page += time.Since(begin)
				begin = time.Now()
				again, _ := n.connect("ann", wire.ConvCursor{Conv: conv})
				for range missed {
					next[*wire.Event](again)
				}
				resume += time.Since(begin)
				require.NoError(b, again.ws.Close())
			}
			b.ReportMetric(float64(page.Milliseconds())/float64(b.N), "page-ms")
			b.ReportMetric(float64(resume.Milliseconds())/float64(b.N), "resume-ms")
		})
	}
}
