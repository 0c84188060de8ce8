package screen

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// currentPage is the fake's page of messages in their current state.
func currentPage(log []*event.Event, h wire.History) *wire.Page {
	type key struct {
		kind string
		ref  event.ID
	}
	changes := make(map[key][]*event.Event)
	for _, e := range log {
		changes[key{e.Kind, e.Ref}] = append(changes[key{e.Kind, e.Ref}], e)
	}
	isDeleted := func(e *event.Event) bool { return changes[key{event.KindDelete, e.ID()}] != nil }
	standing := func(kind string, ref event.ID) []*event.Event {
		return slices.DeleteFunc(slices.Clone(changes[key{kind, ref}]), isDeleted)
	}

	selected := slices.DeleteFunc(slices.Clone(log), func(e *event.Event) bool {
		return e.ID() != h.Before && (comesWithMessage(e) || isDeleted(e))
	})
	if !h.Reactions.IsZero() {
		selected = standing(event.KindReaction, h.Reactions)
	}

	end := len(selected)
	if i := slices.IndexFunc(log, func(e *event.Event) bool { return e.ID() == h.Around }); i >= 0 {
		at, _ := slices.BinarySearchFunc(selected, log[i], event.Order)
		end = min(end, at+h.Limit/2)
	}

	page := rawPage(selected[:end], h)
	page.Current, page.Newer = true, end < len(selected)
	for _, e := range page.Events {
		edits, reactions := standing(event.KindEdit, e.ID()), standing(event.KindReaction, e.ID())
		page.Events = slices.Concat(page.Events, edits[max(len(edits)-1, 0):], reactions[max(len(reactions)-100, 0):])
		page.Events = append(page.Events, changes[key{event.KindDup, e.ID()}]...)
		if len(reactions) > 100 {
			page.MoreReactions = append(page.MoreReactions, e.ID())
		}
	}
	slices.SortFunc(page.Events, event.Order)
	return page
}

// changed returns the events from..to of eu-west, as changes of its event ref.
func changed(kind string, ref uint64, from, to int) []*event.Event {
	events := written("eu-west", from, to, from)
	for _, e := range events {
		by(e, "bob", kind, event.ID{Origin: e.Origin, Seq: ref})
		if kind == event.KindReaction {
			e.From, e.Text = fmt.Sprint("user", e.Seq), "yes"
		}
	}
	return events
}

func TestChangesDoNotSlowOpeningARoom(t *testing.T) {
	erased := written("eu-west", 2, 1001, 2)
	for i, e := range erased {
		erased = append(erased, changed(event.KindDelete, e.Seq, 1002+i, 1002+i)...)
	}

	for want, past := range map[string][]*event.Event{
		"says 2001. (edited)": changed(event.KindEdit, 1, 2, 2001),
		"says 1.":             erased,
	} {
		perform(t, Config{}, func(t *testing.T, p *play) {
			p.store(append(written("eu-west", 1, 1, 1), past...)...)
			p.joinAt(nil, cursor(0, 2001))
			require.Contains(t, p.screen(), want)
			require.Equal(t, 1, p.asked)
			require.Equal(t, cursor(0, 2001), p.mark())
		})
	}
}

func TestLateEditDoesNotHideUnreadMessages(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.store(append(written("eu-west", 1, 300, 1), changed(event.KindEdit, 1, 301, 301)...)...)
		p.joinAt(nil, cursor(0, 301))
		require.Contains(t, p.screen(), "says 301. (edited)")
		read := int(p.mark().Get("eu-west.a"))
		p.look(func(m *model) { require.Equal(t, 300-read, m.unread()) })
	})
}

func TestEditsDoNotChangeTheUnreadCountOrWhereARoomOpens(t *testing.T) {
	for _, before := range []int{0, 10} {
		perform(t, Config{}, func(t *testing.T, p *play) {
			events := append(written("eu-west", 1, 40, 1), changed(event.KindEdit, 40, 41, 1200)...)
			about := *room
			if before > 0 {
				about.Head, about.Unread = cursor(0, uint64(before)), &wire.Unread{Messages: before}
			}
			p.store(events[:before]...)
			p.join(dm, &about)
			p.deliver(events[before:]...)
			require.Regexp(t, `# plans +40 │`, p.screen())

			p.keys("alt+up")
			require.Contains(t, p.screen(), "says 1.")
		})
	}
}

func TestLiveEditsDoNotDisplaceTheirMessage(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.look(func(m *model) { m.maxOpenEvents = 50 })
		p.join(room)
		for _, e := range append(written("eu-west", 1, 1, 1), changed(event.KindEdit, 1, 2, 80)...) {
			p.arrive(e)
		}
		require.Contains(t, p.screen(), "says 80. (edited)")
		require.Equal(t, 2, p.asked)
	})
}

func TestEditsDuringTheRequestForUnreadMessagesNeedNoOther(t *testing.T) {
	c := newConversation(room.ID)
	c.addDelivered(changed(event.KindEdit, 1, 10, 10)[0], "alice")
	c.addUnreadPage(&wire.Page{Current: true}, cursor(0, 9))
	require.True(t, c.isListed())
}

func TestFurtherReactionsAreFetchedForVisibleMessages(t *testing.T) {
	for n, want := range map[int]string{450: "yes 450\n", 1200: "yes 1100 …\n"} {
		perform(t, Config{}, func(t *testing.T, p *play) {
			p.store(append(written("eu-west", 1, 45, 1), changed(event.KindReaction, 1, 46, 45+n)...)...)
			p.joinAt(cursor(0, uint64(45+n)), cursor(0, uint64(45+n)))
			require.Equal(t, 1, p.asked)

			p.keys("pgup", "pgup")
			require.Contains(t, p.screen(), want)
		})
	}
}

func TestEditFromAnEarlierPageSurvivesScrollingDown(t *testing.T) {
	log := slices.Concat(written("eu-west", 1, 5, 1), changed(event.KindEdit, 1, 6, 6), written("eu-west", 7, 8, 7))
	c := newConversation(room.ID)
	c.addEarlierPage(currentPage(log, wire.History{Limit: 6}).Events, true)
	c.trimAround(4)
	c.addEarlierPage(currentPage(log, wire.History{Before: c.oldest, Limit: 6}).Events, false)
	c.addLaterPage(rawPage(log, wire.History{After: c.window.upto, Onward: true, Limit: 6}).Events, false)

	require.False(t, c.window.isCut)
	require.Equal(t, ids(log), ids(c.events))
}

func TestLiveEditMayNameADupFromAPage(t *testing.T) {
	for name, limit := range map[string]int{"at the end": maxOpen, "far back": 8} {
		log := append(written("eu-west", 1, 20, 1), changed(event.KindDup, 1, 21, 21)...)
		c := newConversation(room.ID)
		c.addEarlierPage(currentPage(log, wire.History{Limit: 20}).Events, false)
		c.trimAround(limit)

		c.addDelivered(changed(event.KindEdit, 21, 22, 22)[0], "alice")
		require.Equal(t, "eu-west says 22.", c.rows()[0].text, name)
	}
}

func TestEncryptedEditMayNameADupFromAPage(t *testing.T) {
	performEncrypted(t, func(t *testing.T, p *play, _ *fakeKeys) {
		first := sealedBy("bob", event.KindMessage, 1, "Pay 1111", event.ID{})
		dup := sealedBy("bob", event.KindDup, 2, "", first.ID())
		p.look(func(m *model) { m.currentConversation().addEarlierPage([]*event.Event{first, dup}, false) })

		p.deliver(sealedBy("bob", event.KindEdit, 3, "Pay 2222", dup.ID()))
		require.Contains(t, p.screen(), "Pay 2222 (edited)")
		require.NotContains(t, p.screen(), "1111")
	})
}
