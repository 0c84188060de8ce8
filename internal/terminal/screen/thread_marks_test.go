package screen

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

func TestMentionsThatAreSeenBehindSkippedMessagesClearOnOtherDevices(t *testing.T) {
	inWorld(t, func(t *testing.T, w *worldtest.World) {
		phone, bob := w.Region("us-east").SignIn("alice"), w.Region("us-east").SignIn("bob")
		conv := bob.CreateRoom("plans", phone)
		mention := func(text string, ref event.ID) event.ID {
			return send(t, bob, wire.Send{Conv: conv, Text: text, Ref: ref, Mentions: []string{"alice"}})
		}

		// The phone has read the room, but not the reply that stays in her thread.
		hers := phone.Say(conv, "hers")
		hidden := send(t, bob, wire.Send{Conv: conv, Text: "hidden", Ref: hers, InThread: true})
		roomOnly := &wire.Mark{Conv: conv, Upto: event.Cursor(nil).With(hidden.Origin, hidden.Seq), RoomOnly: true}
		require.NoError(t, phone.SendFrame(wire.AppendClient(nil, roomOnly)))
		w.Eventually("the room is read", func() bool {
			about, err := phone.Info(t.Context(), conv)
			return err == nil && about.Read.Covers(roomOnly.Upto)
		})

		alice := openTerminal(t, clientOf(w, "alice", "us-east"))
		alice.shows("hidden")
		alice.play.msgs <- tea.BlurMsg{}
		plain, skipped := bob.Say(conv, "plain"), mention("skipped", event.ID{})
		fillScreen(bob, conv)
		alone, reply := mention("alone", event.ID{}), mention("reply", plain)
		mention("it would cover the skipped mention", skipped)
		mention("it would cover the hidden reply", hers)
		alice.shows("it would cover the hidden reply")
		alice.play.msgs <- tea.FocusMsg{}

		var unread *wire.Unread
		w.WaitUntil("the earliest mention on the screen is read", func(ctx context.Context) error {
			about, err := phone.Info(ctx, conv)
			if err != nil {
				return err
			}
			if unread = about.Unread; !slices.Contains(unread.ReadAhead, alone) {
				return fmt.Errorf("the phone has %+v", unread)
			}
			return nil
		})
		require.ElementsMatch(t, []event.ID{alone, reply}, unread.ReadAhead)
		require.Equal(t, 3, unread.Mentions)
		require.Equal(t, 46, unread.Messages)
	})
}

// directMessages returns the messages from..to of a direct conversation.
func directMessages(from, to int) []*event.Event {
	events := written("eu-west", from, to, from)
	for _, e := range events {
		e.Conv = dm.ID
	}
	return events
}

func TestThreadMarksAreLimitedAndSurviveAnOutage(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.threadMarkErr = client.ErrClosed
		p.join(dm)
		p.deliver(directMessages(1, 30)...)
		settle()
		require.Contains(t, p.screen(), "new messages above")
		for _, e := range directMessages(31, 200) {
			p.deliver(e)
			settle()
		}

		p.fake.mu.Lock()
		p.threadMarkErr = nil
		p.fake.mu.Unlock()
		<-time.After(retryPage)
		synctest.Wait()
		require.Len(t, p.threadMarks, maxThreadMarks)
		require.Empty(t, p.marks)
	})
}

func TestReadingInOrderNeedsNoThreadMarks(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(dm)
		for _, e := range directMessages(1, 30) {
			p.deliver(e)
			<-time.After(settleTime / 3)
		}
		settle()
		require.Equal(t, cursor(0, 30), p.mark())
		require.Empty(t, p.threadMarks)
	})
}
