package hub

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestSentWaitsOnlyForAnEventThatIsAboutToCome(t *testing.T) {
	for name, members := range map[string]int{"small room": 2, "large room": limits.LargeRoom} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				h, conv, c := newTestHub(), event.NewRoom(), &recorder{}
				sender := newTestSubscriber(t, h, guest(0), c, false)
				for i := range members {
					u := &user{name: guest(i), conversations: make(map[event.Conv]*localConversation)}
					if h.addLocalMemberLocked(0, u, conv, event.ConvRoom, nil); i == 0 {
						u.sessions, sender.local = []*Subscriber{sender}, u
					}
				}
				sent := func(seq uint64) *wire.Sent {
					return &wire.Sent{Conv: conv, ID: event.ID{Origin: "x.1", Seq: seq}}
				}
				deliver := func(seqs ...uint64) {
					var b commitlog.Batch
					for _, seq := range seqs {
						e := &event.Event{Conv: conv, Origin: "x.1", Seq: seq, Kind: event.KindMessage}
						b.Rows = append(b.Rows, &state.Row{Change: &state.EventAdded{Event: e}})
					}
					h.Apply(0, b)
				}
				expect := func(wantWrites, wantMessages int, why string) {
					synctest.Wait()
					writes, messages, _ := c.counts()
					require.Equal(t, [2]int{wantWrites, wantMessages}, [2]int{writes, messages}, why)
				}

				sender.Acknowledge(sent(1))
				expect(0, 0, "it waits for the event")
				deliver(1, 2)
				expect(1, 3, "it shares a write with the batch")
				sender.Acknowledge(sent(2))
				expect(2, 4, "the event came first")
				duplicate, elsewhere := sent(3), sent(3)
				duplicate.Dup, elsewhere.Conv = true, event.NewRoom()
				sender.Acknowledge(duplicate)
				expect(3, 5, "a duplicate has no event")
				sender.Acknowledge(elsewhere)
				expect(4, 6, "the hub does not deliver the conversation")
				sender.Acknowledge(sent(3))
				time.Sleep(10 * time.Millisecond) // virtual time
				expect(5, 7, "the feed lags")
			})
		})
	}
}
