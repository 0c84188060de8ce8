package screen

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

var numbered = regexp.MustCompile(`message (\d+)\b`)

// numbers are those of the messages that are shown.
func (p *play) numbers() (out []int) {
	for _, found := range numbered.FindAllStringSubmatch(p.screen(), -1) {
		n, err := strconv.Atoi(found[1])
		require.NoError(p.t, err)
		out = append(out, n)
	}
	return out
}

// Whoever reads far back stays where they are, whatever comes meanwhile, and finds all of it on the way down. No more than so
// much is held.
func TestScrolledBackViewStaysAndIsBounded(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		say := func(i int) *event.Event { return bob(room.ID, uint64(i), fmt.Sprintf("message %d.", i)) }
		for i := range 600 {
			p.logs[room.ID] = append(p.logs[room.ID], say(i+1))
		}
		p.look(func(m *model) { m.maxOpenEvents = 150 })
		p.join(room)
		holds := func() {
			p.look(func(m *model) { require.LessOrEqual(t, len(m.currentConversation().events), 2*m.maxOpenEvents) })
		}
		for !slices.Contains(p.numbers(), 1) {
			p.keys("pgup")
			holds()
		}
		p.keys("home")
		shown := p.numbers()
		for i := 601; i <= 900; i++ {
			e := say(i)
			if i == 650 {
				e = by(bob(room.ID, 650, "message 3, mended."), "bob", event.KindEdit, event.ID{Origin: e.Origin, Seq: 3})
			}
			p.deliver(e)
		}
		require.Equal(t, shown, p.numbers())
		require.Contains(t, p.screen(), "message 3, mended. (edited)", "what is read shows as it stands now")
		holds()

		seen := map[int]bool{650: true}
		for page := 0; !seen[900]; page++ {
			require.Less(t, page, 100)
			last := 0
			for _, n := range p.numbers() {
				require.Greater(t, n, last)
				last, seen[n] = n, true
			}
			p.keys("pgdown")
			holds()
		}
		require.Len(t, seen, 900, "%v", slices.Sorted(maps.Keys(seen)))
		p.deliver(say(901))
		require.Contains(t, p.screen(), "message 901.", "the end is followed")
	})
}

// Whatever comes in whatever order, what is held is a piece of the conversation without a hole.
func TestEventWindowHasNoHoles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const limit, pageOf = 16, 5
		f := newFake(newInbox())
		var log []*event.Event
		seqs, last := map[string]uint64{}, map[string]int64{}
		now := int64(0)
		th := newConversation(event.Conv{})
		deliver := func() {
			origin := rapid.SampledFrom([]string{"eu-west", "us-east", "ap-south"}).Draw(t, "origin")
			seqs[origin]++
			now++ // some come late, yet no origin goes back
			ts := max(now-rapid.Int64Range(0, 12).Draw(t, "late"), last[origin]+1)
			last[origin] = ts
			e := &event.Event{Origin: origin, Seq: seqs[origin], Stamp: event.Stamp{TS: ts}, From: "bob", Key: fmt.Sprint(origin, seqs[origin]), Kind: event.KindMessage, Text: "x"}
			i, _ := slices.BinarySearchFunc(log, e, event.Order)
			log = slices.Insert(log, i, e)
			f.logs[event.Conv{}] = log
			th.addDelivered(e, "alice")
		}
		page := func(h wire.History) ([]*event.Event, bool) {
			h.Limit = pageOf
			got, _ := f.History(nil, h) //nolint:staticcheck // the fake looks at none
			return got.Events, got.More
		}
		for range 30 {
			deliver()
		}
		th.clear()
		th.addEarlierPage(page(wire.History{}))
		t.Repeat(map[string]func(*rapid.T){
			"live": func(*rapid.T) { deliver(); th.trimAround(limit) },
			"look": func(t *rapid.T) { th.scroll = scroll{id: rapid.SampledFrom(th.events).Draw(t, "at").ID()} },
			"older": func(*rapid.T) {
				if !th.hasFirstPage {
					th.addEarlierPage(page(wire.History{Before: th.oldest}))
					th.trimAround(limit)
				}
			},
			"newer": func(*rapid.T) {
				if th.window.isCut {
					th.addLaterPage(page(wire.History{After: th.window.upto, Onward: true}))
					th.trimAround(limit)
				}
			},
			"latest": func(*rapid.T) { th.clear(); th.addEarlierPage(page(wire.History{})) },
			"": func(t *rapid.T) {
				at := func(in []*event.Event) int {
					return slices.IndexFunc(in, func(e *event.Event) bool { return e.ID() == th.oldest })
				}
				require.GreaterOrEqual(t, at(th.events), 0)
				held, want := th.events[at(th.events):], log[at(log):]
				if th.window.isCut {
					want = want[:min(len(held), len(want))]
				}
				require.Equal(t, ids(want), ids(held))
				require.LessOrEqual(t, len(th.events), limit)
			},
		})
	})
}

func ids(events []*event.Event) string {
	var b strings.Builder
	for _, e := range events {
		fmt.Fprintf(&b, "%s ", e.ID())
	}
	return b.String()
}

// Whenever and however often events come, the same rows are shown of them, and each (sender, key) once.
func TestRowsDoNotDependOnArrival(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var events []*event.Event
		seqs := map[string]uint64{}
		for i := range rapid.IntRange(1, 20).Draw(t, "events") {
			origin := rapid.SampledFrom([]string{"eu-west", "us-east"}).Draw(t, "origin")
			seqs[origin]++
			e := &event.Event{Origin: origin, Seq: seqs[origin], Stamp: event.Stamp{TS: int64(i / 2), N: uint16(i)},
				From: rapid.SampledFrom([]string{"ann", "bob"}).Draw(t, "from"),
				Key:  rapid.SampledFrom([]string{"1", "2", "3", "4", "5", "6"}).Draw(t, "key"),
				Kind: rapid.SampledFrom([]string{event.KindMessage, event.KindMessage, event.KindEdit, event.KindDelete, event.KindReaction, event.KindJoin, event.KindDup}).Draw(t, "kind"),
				Text: rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "text")}
			if len(events) > 0 && (e.Kind != event.KindMessage || rapid.Bool().Draw(t, "answer")) {
				e.Ref = rapid.SampledFrom(events).Draw(t, "ref").ID()
			}
			events = append(events, e)
		}
		want, got := newConversation(event.Conv{}), newConversation(event.Conv{})
		for _, e := range events {
			want.addEvent(e)
		}
		for _, e := range rapid.Permutation(append(events, events[:len(events)/2]...)).Draw(t, "arrival") {
			got.addEvent(e)
			got.rows()
		}
		require.Equal(t, outline(t, want.rows()), outline(t, got.rows()))
		require.Len(t, got.events, len(events))
	})
}

// outline is all that is shown of rows.
func outline(t *rapid.T, rows []*row) string {
	var b strings.Builder
	seen := map[string]bool{}
	for _, r := range rows {
		fmt.Fprintf(&b, "%s %s %s %q %v %v", r.ID(), r.From, r.Kind, r.text, r.edited, r.deleted)
		if r.quoted != nil {
			fmt.Fprintf(&b, " re %s", r.quoted.ID())
		}
		fmt.Fprintf(&b, " %v\n", r.reactions)
		if !r.ServerMade() {
			require.False(t, seen[r.From+r.Key], "shown twice")
			seen[r.From+r.Key] = true
		}
	}
	return b.String()
}
