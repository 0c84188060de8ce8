package screen

import (
	"math"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/region/event"
)

// row is a message or a change of members, with the effect of all events that refer to it.
type row struct {
	*event.Event
	saidAt    int64 // when it was written, in Unix milliseconds: see timesOf
	text      string
	mentions  []string // of the text
	edited    bool
	deleted   bool
	quoted    *row       // the message that it answers, if that is loaded
	reactions []reaction // in the order of the first reaction of each kind

	// These are for encrypted conversations.
	fileKeys   []e2e.File
	remark     string // is shown below the text
	aside      string // likewise, but it is no cause for alarm
	keyWarning string // a key of keyLabels, if the sender's current key didn't sign it
	unreadable error  // why there is no text
}

// reaction is a text with which users have reacted.
type reaction struct {
	text string
	by   []reactor // a user may be listed more than once

	// If the server has counted, these replace by.
	total int
	mine  []event.ID
}

// count returns the number of users who have reacted.
func (x reaction) count() int {
	if x.total > 0 {
		return x.total
	}

	users := make(map[string]bool)
	for _, y := range x.by {
		users[y.from] = true
	}
	return len(users)
}

// reactor is a user who has reacted, and the event, which is deleted to remove the reaction.
type reactor struct {
	from string
	id   event.ID
}

// maxAliases bounds the length of a chain of duplicates.
const maxAliases = 16

// visibleEvents has the events of a conversation without duplicates.
type visibleEvents struct {
	events []*event.Event
	alias  map[event.ID]event.ID // from a duplicate to the event that replaces it
}

// withoutDuplicates removes events that are marked as duplicates, and later events with the same sender and key.
func withoutDuplicates(events []*event.Event) visibleEvents {
	type author struct{ from, key string }
	s := visibleEvents{alias: make(map[event.ID]event.ID)}
	first := make(map[author]event.ID, len(events))
	for _, e := range events {
		if e.Kind == event.KindDup {
			s.alias[e.ID()] = e.Ref
			continue
		}

		if !e.ServerMade() {
			k := author{e.From, e.Key}
			if id, copied := first[k]; copied {
				s.alias[e.ID()] = id
				continue
			}
			first[k] = e.ID()
		}
		s.events = append(s.events, e)
	}

	return s
}

func (s visibleEvents) resolve(id event.ID) event.ID {
	for range maxAliases {
		to, ok := s.alias[id]
		if !ok {
			break
		}
		id = to
	}
	return id
}

// rowsOf returns the rows for events in order. The result depends only on the events, and not on when they arrived.
// The log has checked permissions.
func rowsOf(events []*event.Event) []*row {
	s := withoutDuplicates(events)
	var rows []*row
	messages := make(map[event.ID]*row)
	calls := make(map[string]bool) // by key
	times := timesOf(s.events)

	for i, e := range s.events {
		if e.Imported && e.Seq > 1 && (e.ServerMade() || e.ChangesRoom()) {
			continue // the import has done that, not a person
		}
		switch e.Kind {
		case event.KindMessage:
			r := &row{Event: e, saidAt: times[i], text: e.Text, mentions: e.Mentions, deleted: !e.HasContent()}
			messages[e.ID()] = r
			rows = append(rows, r)
		case event.KindJoin, event.KindLeave, event.KindRename, event.KindTopic, event.KindRole, event.KindPin:
			rows = append(rows, &row{Event: e, saidAt: times[i], text: e.Text})
		case event.KindCallStarted, event.KindCallMissed, event.KindCallDeclined, event.KindCallEnded:
			if _, ok := e.Call(); ok && !calls[e.Key] { // both users may have reported the end
				calls[e.Key] = true
				rows = append(rows, &row{Event: e, saidAt: times[i], text: e.Text})
			}
		case event.KindSetting:
			if client.RoomChange(e) != "" {
				rows = append(rows, &row{Event: e, saidAt: times[i], text: e.Text})
			}
		}
	}

	reactionRows := make(map[event.ID]*row) // the row of each reaction, by the reaction's ID
	for _, e := range s.events {
		if e.Ref.IsZero() {
			continue
		}

		ref := s.resolve(e.Ref)
		target := messages[ref]
		switch {
		case e.Kind == event.KindMessage && target != nil:
			messages[e.ID()].quoted = target
		case e.Kind == event.KindEdit && target != nil:
			target.text, target.mentions, target.edited = e.Text, e.Mentions, true
		case e.Kind == event.KindDelete && target != nil:
			target.deleted = true
		case e.Kind == event.KindDelete && reactionRows[ref] == nil: // of a call, or a topic whose author was erased
			rows = slices.DeleteFunc(rows, func(r *row) bool {
				return (r.Kind == event.KindTopic || r.IsCall()) && r.ID() == ref
			})
		case e.Kind == event.KindDelete:
			reactionRows[ref].removeReaction(ref)
		case e.Kind == event.KindReaction && target != nil && e.Text != "":
			reactionRows[e.ID()] = target
			target.react(e)
		}
	}

	return rows
}

// timesOf returns when events in order were written. If a wrong clock has stamped an event far in the future, its
// time is capped at the time of the next epoch's first event.
func timesOf(events []*event.Event) []int64 {
	times, latest := make([]int64, len(events)), int64(math.MaxInt64)
	for i, e := range slices.Backward(events) {
		if i+1 < len(events) && e.Stamp.Epoch < events[i+1].Stamp.Epoch {
			latest = min(latest, times[i+1])
		}
		times[i] = min(e.Stamp.TS, latest)
	}
	return times
}

func (r *row) react(e *event.Event) {
	by := reactor{e.From, e.ID()}
	i := slices.IndexFunc(r.reactions, func(x reaction) bool { return sameReaction(x.text, e.Text) })
	if i < 0 {
		r.reactions = append(r.reactions, reaction{text: e.Text, by: []reactor{by}})
		return
	}
	x := &r.reactions[i]
	x.by = append(x.by, by)
}

// sameReaction reports whether two reactions count as the same. Emoji may differ in their variation selectors.
func sameReaction(a, b string) bool {
	plain := strings.NewReplacer("\ufe0e", "", "\ufe0f", "")
	return a == b || plain.Replace(a) == plain.Replace(b)
}

// removeReaction removes a reaction.
func (r *row) removeReaction(id event.ID) {
	for i := range r.reactions {
		x := &r.reactions[i]
		x.by = slices.DeleteFunc(x.by, func(y reactor) bool { return y.id == id })
	}
	r.reactions = slices.DeleteFunc(r.reactions, func(x reaction) bool { return len(x.by) == 0 })
}

// reactionsOf returns the events of the signed-in user's reactions with a text.
func (r *row) reactionsOf(user, text string) (ids []event.ID) {
	for _, x := range r.reactions {
		if !sameReaction(x.text, text) {
			continue
		}

		ids = append(ids, x.mine...)
		for _, y := range x.by {
			if y.from == user {
				ids = append(ids, y.id)
			}
		}
	}
	return ids
}
