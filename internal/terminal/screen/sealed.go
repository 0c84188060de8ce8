package screen

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

// An encrypted conversation holds its events as the server has sent them. Its rows are made only from what
// decrypting them has yielded.

const (
	// openBatch is how many events are decrypted between two screens.
	openBatch = 100
	// maxSearched is how many of an encrypted conversation's latest events are searched.
	maxSearched = 5000

	searchingNote = "Searching on this device…"
	errDecrypting = userError("Decrypting…")
)

// sealedState is the part of a conversation that concerns encryption.
type sealedState struct {
	opened    map[event.ID]openedEvent
	warning   string
	checkedAt int // encryption.changes when the warning was requested

	isOpening, isSealing, isChecking bool // a request for that is running
}

// openedEvent is the result of decrypting an event.
type openedEvent struct {
	chate2e.Opened
	at      int  // encryption.changes before the attempt
	isStale bool // the message that it refers to was decrypted later, so the reference has yet to be checked
}

// openNext decrypts, in order, loaded events that are new or may have become readable.
func (m *model) openNext(c *conversation) tea.Cmd {
	s, changes := &c.sealed, m.encryption.changes
	if s.isOpening {
		return nil
	}

	var batch []*event.Event
	for _, e := range slices.Concat(c.events, c.window.changes) {
		o, ok := s.opened[e.ID()]
		isDue := !ok || o.isStale || (o.at != changes && o.MayChange())
		if len(batch) < openBatch && chate2e.NeedsOpening(e) && isDue {
			batch = append(batch, e)
		}
	}
	s.isOpening = batch != nil
	if !s.isOpening {
		return nil
	}

	return func() tea.Msg { // without a deadline, because it may have to wait for a connection
		results := m.openAll(m.ctx, batch, changes)
		return answerMsg(func(m *model) tea.Cmd {
			s.isOpening = false
			c.addOpened(results)
			for _, o := range results {
				m.people.want(namedIn(o.Event)...)
			}
			return nil
		})
	}
}

// openAll decrypts events. It runs in a request.
func (m *model) openAll(ctx context.Context, events []*event.Event, changes int) map[event.ID]openedEvent {
	results := make(map[event.ID]openedEvent, len(events))
	for _, e := range events {
		results[e.ID()] = openedEvent{Opened: m.encryption.Open(ctx, e, false), at: changes}
	}
	return results
}

// addOpened stores results of decryption, and drops the results for events that are no longer loaded.
func (c *conversation) addOpened(results map[event.ID]openedEvent) {
	before := c.sealed.opened
	c.sealed.opened = maps.Clone(results)
	for _, e := range slices.Concat(c.events, c.window.changes) {
		o, ok := before[e.ID()]
		if _, isNew := results[e.ID()]; ok && !isNew {
			target, isOpened := results[o.Event.Ref]
			o.isStale = o.isStale || (isOpened && target.Err == nil && o.Err == nil && !wasRead(before, o))
			c.sealed.opened[e.ID()] = o
		}
	}
	c.version++
}

// wasRead reports whether the message that o refers to is readable in opened.
func wasRead(opened map[event.ID]openedEvent, o openedEvent) bool {
	target, ok := opened[o.Event.Ref]
	return ok && target.Err == nil
}

// decryptedRows is rowsOf for an encrypted conversation. An unreadable message has the reason instead of its text, and
// an unreadable edit or reaction leaves a remark below its message.
func decryptedRows(conv event.Conv, events []*event.Event, opened map[event.ID]openedEvent) []*row {
	events = slices.DeleteFunc(slices.Clone(events), func(e *event.Event) bool { return e.Conv != conv })
	var (
		shown   []*event.Event
		copies  = withoutDuplicates(events)
		results = make(map[event.ID]chate2e.Opened)
		remarks = make(map[event.ID]string)
		quotes  = make(map[event.ID]string) // of doubtful reactions
		asides  = make(map[event.ID]string) // of reactions under a former key
	)

	for _, e := range events {
		if !chate2e.NeedsOpening(e) {
			shown = append(shown, e)
			continue
		}
		o := opened[e.ID()].Opened
		if o.Event == nil {
			o = chate2e.Unreadable(e, errDecrypting)
		}

		ref := copies.resolve(o.Event.Ref)
		switch target, isLoaded := results[ref]; {
		case e.Kind == event.KindMessage && o.Err != nil:
			results[e.ID()], o.Event = o, new(*o.Event)
			o.Event.Text = "unreadable" // or it would count as deleted
		case e.Kind == event.KindMessage:
			results[e.ID()], remarks[e.ID()] = o, o.Remark
		case o.IsOutdated() || opened[e.ID()].Event == nil:
			continue
		case o.IsRepeated && copies.resolve(e.ID()) != e.ID(): // the first copy is loaded
			continue
		case o.Err != nil:
			remarks[ref] = joinRemarks(target.Remark, "The "+e.Kind+" from "+e.From+" can't be read. "+errorText(o.Err))
			continue
		case e.Kind == event.KindEdit && (!isLoaded || target.Event.From != e.From):
			continue
		case e.Kind == event.KindReaction && o.IsDoubtful():
			quotes[ref] = joinRemarks(quotes[ref], o.Quote())
			continue
		case e.Kind == event.KindReaction && o.Warning != "":
			asides[ref] = joinRemarks(asides[ref], o.Quote())
		case o.Warning != "" && o.Warning != target.Warning:
			remarks[ref] = joinRemarks(target.Remark, o.Quote()) // it mustn't replace what is more trustworthy
			continue
		case e.Kind == event.KindEdit:
			remarks[ref] = cmp.Or(target.Remark, o.Remark)
		}
		shown = append(shown, o.Event)
	}

	rows := rowsOf(shown)
	for _, r := range rows {
		o := results[r.ID()]
		r.remark = joinRemarks(remarks[r.ID()], quotes[r.ID()])
		r.aside = asides[r.ID()]
		if o.Err == nil && keyLabels[o.Warning] != "" {
			r.keyWarning = o.Warning
		}
		r.fileKeys, r.unreadable = o.Files, o.Err
		if o.Err != nil {
			r.text, r.mentions, r.edited, r.remark = "", nil, false, ""
		}
	}

	return rows
}

// keyLabels has the warnings that a reset puts on all earlier messages, in short for a quote.
var keyLabels = map[string]string{
	e2e.WarningFormerKey:     "(Earlier key) ",
	e2e.WarningUnverifiedKey: "(Unverified key) ",
}

// warnOncePerRun leaves a key warning only on the first of each run of messages, as an aside if it is a former key. A
// sender's run ends with the day, or with a message of theirs that lacks the same warning.
func warnOncePerRun(rows []*row) {
	day := func(r *row) string { return time.UnixMilli(r.saidAt).Format(time.DateOnly) }
	firsts := make(map[string]*row) // of each sender's latest run
	others := make(map[*row]int)    // how many messages follow a run's first

	for _, r := range rows {
		switch first := firsts[r.From]; {
		case r.Kind != event.KindMessage || r.deleted:
		case r.keyWarning == "":
			delete(firsts, r.From)
		case first != nil && first.keyWarning == r.keyWarning && day(first) == day(r):
			others[first]++
		default:
			firsts[r.From], others[r] = r, 0
		}
		if r.keyWarning != "" {
			r.remark = strings.TrimSpace(strings.Replace(r.remark, e2e.WarningText(r.keyWarning), "", 1))
		}
	}

	for r, n := range others {
		text := e2e.WarningText(r.keyWarning)
		if n == 1 {
			text += " This also applies to their next message."
		} else if n > 1 {
			text += fmt.Sprintf(" This also applies to their next %d messages.", n)
		}

		if r.keyWarning == e2e.WarningFormerKey {
			r.aside = joinRemarks(text, r.aside)
		} else {
			r.remark = joinRemarks(text, r.remark)
		}
	}
}

func joinRemarks(a, b string) string { return strings.TrimSpace(a + " " + b) }

// draftOf returns what is to be encrypted of an outgoing event, without its new files.
func (c *conversation) draftOf(o *outgoing) (*e2e.Draft, error) {
	d := &e2e.Draft{Conv: o.Conv, Key: o.Key, Kind: o.Kind, Text: o.Text, InThread: o.InThread}
	d.Mentions = append([]string{}, o.Mentions...) // if nil, names in doubt would be taken from the text
	if o.Ref.IsZero() {
		return d, nil
	}
	r := c.row(o.Ref)
	if r == nil || r.unreadable != nil {
		return nil, userError("That message isn't available anymore. Press Esc, and select it again.")
	}
	d.Ref = r.Event
	if o.Kind == event.KindEdit {
		d.Files, d.Forwarded = r.fileKeys, r.Forwarded // a pin shows only the latest edit
	}
	return d, nil
}

// sealNext encrypts and sends a conversation's first event that waits for that. One at a time keeps them in order.
func (m *model) sealNext(c *conversation) tea.Cmd {
	i := slices.IndexFunc(c.outgoing, func(o *outgoing) bool { return o.awaitsSeal })
	if i < 0 || c.sealed.isSealing {
		return nil
	}

	o := c.outgoing[i]
	draft := *o.draft
	c.sealed.isSealing = true

	return func() tea.Msg { // without a deadline, because it may have to wait for a connection
		f, skipped, err := m.encryption.Seal(m.ctx, draft)
		return answerMsg(func(m *model) tea.Cmd {
			c.sealed.isSealing, o.awaitsSeal = false, false
			if len(skipped) > 0 {
				c.sealed.checkedAt = 0
			}

			if err == nil {
				o.sealed = &f
				err = m.send(o)
			}
			if err != nil {
				return m.handleOutcome(outcomeMsg{o.Conv, o.Key, err})
			}
			return nil
		})
	}
}

// searchSealed searches the open conversation on this device, so that the server never sees the query.
func (m *model) searchSealed(c *conversation, words []string) tea.Cmd {
	m.showNote(searchingNote)
	title := "Results in " + m.title(c.conv) + " for " + oneLine(strings.Join(words, " "))

	// A retry continues where the previous attempt has stopped.
	var events []*event.Event
	next := wire.History{Conv: c.conv, Limit: wire.MaxPage, Current: true}
	return m.showResults(title, func(ctx context.Context, _ bool) (results, error) {
		loaded := len(events)
		more, isPartial := true, false
		for more && !isPartial && len(events) < maxSearched {
			page, err := m.client.History(ctx, next)
			if isUnavailable(err) && len(events) > loaded {
				isPartial = true
				break
			}
			if err != nil {
				return results{}, err
			}

			more, isPartial = page.More && len(page.Events) > 0, page.OlderUnavailable
			if more {
				next.Before = page.Events[0].ID()
			}
			events = slices.Concat(page.Events, events)
		}

		slices.SortFunc(events, event.Order) // a page's changes may follow later pages
		rows := decryptedRows(c.conv, events, m.openAll(ctx, events, 0))
		return results{isPartial: isPartial, lines: func() (lines []string) {
			for _, r := range slices.Backward(rows) {
				if r.has(words) && !c.hasExpired(r.Event) {
					latest := *r.Event
					latest.Text, latest.Mentions = r.text, r.mentions
					if r.remark != "" { // first, so that it is read before the text
						latest.Text = "(" + r.remark + ") " + r.text
					}
					lines = append(lines, m.listLine(&latest, ""))
				}
			}
			if lines == nil {
				lines = []string{"No results"}
			}
			if isPartial {
				lines = append(lines, "Older messages are temporarily unavailable, so results may be incomplete.")
			} else if more {
				lines = append(lines, "Only the latest messages were searched.")
			}
			if slices.ContainsFunc(rows, func(r *row) bool { return r.unreadable != nil && !r.deleted }) {
				lines = append(lines, "Messages that this device can't read weren't searched.")
			}
			return lines
		}}, nil
	})
}

// has reports whether a readable message has all words in its text or its files' names. from:USER names its sender.
func (r *row) has(words []string) bool {
	if r.Kind != event.KindMessage || r.deleted || r.unreadable != nil {
		return false
	}
	text := r.text
	for _, f := range r.Files {
		text += "\n" + f.Name
	}
	return !slices.ContainsFunc(words, func(word string) bool {
		if user, ok := strings.CutPrefix(word, "from:"); ok {
			return !strings.EqualFold(strings.TrimPrefix(user, "@"), r.From)
		}
		return !strings.Contains(fold.Text(text), fold.Text(strings.Trim(word, `"`)))
	})
}

// openSummaries replaces pinned messages of an encrypted conversation with their text, or with why they have none. It
// runs in a request.
func (m *model) openSummaries(ctx context.Context, conv event.Conv, events []*event.Event) (opened []*event.Event) {
	for _, e := range events {
		if e.Conv != conv || e.Kind != event.KindMessage { // it would pass unchecked
			continue
		}
		o := m.encryption.Open(ctx, e, true)
		shown := *o.Event
		if o.Err != nil {
			shown.Text = "(" + errorText(o.Err) + ")"
		} else if o.Remark != "" {
			shown.Text += " (" + o.Remark + ")"
		}
		opened = append(opened, &shown)
	}
	return opened
}
