package scenarios

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// The client itself checks the order within each conversation.
func TestLiveMessagesDoNotWaitForTheReplayOfOtherRooms(t *testing.T) {
	const rooms, missed, kbits = 20, 400, 400
	run(t, worldtest.Config{Delay: 100 * time.Millisecond, Configure: withoutSendLimit}, func(t *testing.T, w *world) {
		ann, amy := w.aa.nodes.SignIn("ann"), w.aa.nodes.SignIn("amy")
		quiet, busy := ann.CreateRoom("quiet", amy), make([]event.Conv, rooms)
		for i := range busy {
			busy[i] = ann.CreateRoom(fmt.Sprint("busy ", i), amy)
		}
		w.Eventually("amy has joined all rooms", func() bool { return len(amy.Received()) == 1+rooms })
		cursors := amy.Cursors()
		amy.Close()
		ann.Say(quiet, "the oldest of the missed messages")
		time.Sleep(time.Second) // virtual time
		var sending errgroup.Group
		sending.SetLimit(100)
		for i := range rooms * missed {
			sending.Go(func() error {
				send := wire.Send{Conv: busy[i%rooms], Kind: event.KindMessage, Text: strings.Repeat("x", 150)}
				_, err := ann.Send(w.ctx, send)
				return err
			})
		}
		require.NoError(t, sending.Wait())

		for _, entry := range []*site{w.aa, w.bb} { // bb relays
			var bytes, replayed atomic.Int64
			arrived := make(chan struct{}, 1)
			amy = w.connectSlowly(entry, "amy", kbits, client.Config{Cursors: cursors, Handlers: client.Handlers{
				Frame: func(msg []byte) { bytes.Add(int64(len(msg))) },
				Event: func(e *event.Event) {
					if e.Conv != quiet {
						replayed.Add(1)
					} else if e.Text == "live" {
						arrived <- struct{}{}
					}
				},
			}})
			start, longest := time.Now(), time.Duration(0)
			for replayed.Load() < rooms*missed && w.ctx.Err() == nil {
				time.Sleep(500 * time.Millisecond) // virtual time
				sentAt := time.Now()
				ann.Say(quiet, "live")
				select {
				case <-arrived:
				case <-w.ctx.Done():
				}
				longest = max(longest, time.Since(sentAt))
			}
			took, needed := time.Since(start), time.Duration(bytes.Load())*8*time.Millisecond/kbits
			t.Logf("through %s: %d bytes took %v, and live messages up to %v", entry.Name(), bytes.Load(), took, longest)
			require.Less(t, longest, 2*time.Second)
			require.Less(t, took, needed*11/10, "the replay uses the link's speed")
			cursors[quiet] = amy.Cursors()[quiet]
			amy.Close()
		}
		require.Contains(t, w.get(w.aa.nodes.Admin().URL+"/metrics"),
			`parley_request_seconds_bucket{node="aa-1",region="aa",what="resume",le="1"} 2`,
			"the latency of a resume leaves out the client's network")
	})
}
