package history

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// No single source can count the reactions to a message: their texts may be in the database, and one person's reactions
// may be on both sides of a history start. So a node pages through them, and all of its readers share the result.

const (
	maxTallies     = 32          // messages whose reactions a node remembers
	maxTallied     = 20_000      // reactions to one message. If it has more, it has no totals
	tallyPage      = 1000        // events per read
	tallyPageBytes = 256 << 10   // bytes per read
	tallyLifetime  = time.Minute // because no event announces that content was lost or restored

	// These bound the size of Totals.
	maxCounts, maxCountedText, maxOwnReactions = 50, 64, 10
)

// Totals says how many people have reacted to a message.
type Totals struct {
	Upto   event.Cursor // all events up to here are reflected, and perhaps later deletions
	Counts []Count      // the most frequent first
	More   bool         // some reactions are left out, because they are too many or too long
}

// Count is the number of people who have reacted with one text.
type Count struct {
	Text   string // without variation selectors
	People int
	Own    []event.ID // the reader's reactions
}

// tallyKey identifies a message.
type tallyKey struct {
	conv    event.Conv
	message event.ID
}

// sharedTally lets one reader at a time use a tally. Readers that have waited usually find the work done.
type sharedTally struct {
	turn  chan struct{} // has an element while the tally is in use
	tally tally
}

// takeTurn waits for the reader that is using the tally, which may itself be waiting for the disk or the database.
func (s *sharedTally) takeTurn(ctx context.Context) error {
	defer admission.LeaveIfSlow(ctx)()
	select {
	case s.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// tally counts the reactions to a message. If a reader gives up, the next one continues.
type tally struct {
	expires time.Time
	upto    event.Cursor
	scan    *reactionScan // what remains to be read to reach upto, or nil

	events      int
	votes       map[vote][]event.ID
	voteOf      map[event.ID]vote
	people      map[string]int // by text
	hasLongText bool
}

// vote is what counts once.
type vote struct{ user, text string }

// reactionScan is a backward pass over the reactions that a tally lacks.
type reactionScan struct {
	counted event.Cursor // the tally has these already
	oldest  *event.Event // it lacks none before this one; nil if unknown
	before  event.ID     // where the next page ends
	limit   int
}

// ReactionTotals counts the reactions to a message for a user, whose membership the caller must check. It returns nil
// if they are encrypted or too many. It fails like Read.
func (h *History) ReactionTotals(ctx context.Context, conv event.Conv, message event.ID, user string) (*Totals, error) {
	if conv.IsEncrypted() {
		return nil, nil
	}

	c, err := h.shards.Of(conv).Conversation(ctx, conv)
	if err != nil {
		return nil, err
	}
	if c == nil || c.Settings.IsDeleted() || c.Settings.IsHidden() {
		return nil, state.NotMember(conv)
	}

	key := tallyKey{conv, message}
	shared := h.tallyOf(key)
	if err := shared.takeTurn(ctx); err != nil {
		return nil, err
	}
	defer func() { <-shared.turn }()

	t := &shared.tally
	if !time.Now().Before(t.expires) {
		t.restart(c.Head)
	}
	for err == nil && t.events <= maxTallied {
		switch {
		case t.scan != nil:
			err = t.readPage(ctx, h.Read, key)
		case !t.upto.Covers(c.Head):
			err = t.advance(ctx, h.shards.Of(conv), conv)
		default:
			return t.totalsFor(user), nil
		}
	}
	if isRefusal(err) {
		*t = tally{} // the scan's position may no longer exist
	}
	return nil, err
}

// tallyOf returns a message's tally, which may be new.
func (h *History) tallyOf(key tallyKey) *sharedTally {
	shared := &sharedTally{turn: make(chan struct{}, 1)}
	cached, _ := h.tallies.Get(key)
	if cached == nil {
		cached, _, _ = h.tallies.PeekOrAdd(key, shared)
	}
	if known, ok := cached.(*sharedTally); ok {
		return known
	}
	return shared
}

// restart prepares to count all reactions up to a cursor.
func (t *tally) restart(upto event.Cursor) {
	*t = tally{
		expires: time.Now().Add(tallyLifetime),
		upto:    upto,
		scan:    &reactionScan{limit: tallyPage},
		votes:   make(map[vote][]event.ID),
		voteOf:  make(map[event.ID]vote),
		people:  make(map[string]int),
	}
}

// advance prepares to count the reactions up to the conversation's head. In doubt, it starts over.
func (t *tally) advance(ctx context.Context, sh shard.Shard, conv event.Conv) error {
	c, err := sh.Conversation(ctx, conv) // the latest head also satisfies the readers that are waiting
	if err != nil {
		return err
	}
	if c == nil || t.upto.Covers(c.Head) {
		return shard.ErrUnavailable // the replica has been dropped meanwhile
	}

	q := state.Query{Forward: true, After: t.upto, Upto: c.Head, Limit: tallyPage, Bytes: tallyPageBytes}
	page, err := sh.Page(ctx, conv, q)
	if err != nil {
		return err
	}

	isComplete := uint64(len(page.Events)) == t.upto.Count(c.Head)
	if !isComplete || !t.applyDeletions(ctx, sh, page.Events) {
		t.restart(c.Head)
		return nil
	}

	if i := slices.IndexFunc(page.Events, func(e *event.Event) bool { return e.Kind == event.KindReaction }); i >= 0 {
		t.scan = &reactionScan{counted: t.upto, oldest: page.Events[i], limit: state.MaxReactions}
	}
	t.upto = c.Head
	return nil
}

// applyDeletions subtracts the reactions that some events delete. It returns false if duplicates may be involved,
// because deleting one copy deletes the others.
func (t *tally) applyDeletions(ctx context.Context, sh shard.Shard, events []*event.Event) bool {
	for _, e := range events {
		if e.Kind == event.KindDup {
			return false
		}
		if e.Kind != event.KindDelete || t.removeOnly(e.Ref) {
			continue
		}

		target, err := sh.Event(ctx, e.Conv, e.Ref)
		if err != nil || target == nil || target.Kind != event.KindMessage {
			return false
		}
	}
	return true
}

// removeOnly subtracts a reaction if it is the only one of its vote, and reports whether it was.
func (t *tally) removeOnly(id event.ID) bool {
	v := t.voteOf[id]
	if len(t.votes[v]) != 1 {
		return false
	}

	delete(t.voteOf, id)
	delete(t.votes, v)
	t.events--
	t.people[v.text]--
	if t.people[v.text] == 0 {
		delete(t.people, v.text)
	}
	return true
}

// readPage counts the next page of t.scan.
func (t *tally) readPage(ctx context.Context, read Reader, key tallyKey) error {
	if err := ctx.Err(); err != nil {
		return err
	}

	scan := t.scan
	page, err := read(ctx, key.conv, Query{
		Select:      state.Entries,
		ReactionsTo: key.message,
		Before:      scan.before,
		Upto:        t.upto,
		Limit:       scan.limit,
		Bytes:       tallyPageBytes,
	})
	if err != nil {
		return err
	}

	for _, e := range page.Events {
		if scan.counted.Get(e.Origin) < e.Seq {
			t.add(e)
		}
	}

	isLast := !page.More || len(page.Events) == 0
	if isLast || (scan.oldest != nil && event.Order(page.Events[0], scan.oldest) <= 0) {
		t.scan = nil
	} else {
		scan.before = page.Events[0].ID()
	}
	return nil
}

var withoutVariationSelectors = strings.NewReplacer("\ufe0e", "", "\ufe0f", "")

// add counts a reaction, unless it has turned out to be deleted or lost.
func (t *tally) add(e *event.Event) {
	t.events++
	if e.Kind != event.KindReaction || e.Text == "" {
		return
	}

	v := vote{user: e.From, text: withoutVariationSelectors.Replace(e.Text)}
	if len(v.text) > maxCountedText {
		t.hasLongText = true
		return
	}

	ids := t.votes[v]
	if len(ids) == 0 {
		t.people[v.text]++
	}
	if len(ids) < maxOwnReactions {
		t.votes[v] = append(ids, e.ID())
		t.voteOf[e.ID()] = v
	}
}

// totalsFor returns a user's own reactions and the most frequent others.
func (t *tally) totalsFor(user string) *Totals {
	var own, others []Count
	for text, people := range t.people {
		if ids := t.votes[vote{user, text}]; len(ids) > 0 {
			own = append(own, Count{Text: text, People: people, Own: slices.Clone(ids)})
		} else {
			others = append(others, Count{Text: text, People: people})
		}
	}

	byFrequency := func(a, b Count) int { return cmp.Or(b.People-a.People, strings.Compare(a.Text, b.Text)) }
	slices.SortFunc(own, byFrequency)
	slices.SortFunc(others, byFrequency)
	counts := slices.Concat(own, others)[:min(len(t.people), maxCounts)]
	slices.SortFunc(counts, byFrequency)

	return &Totals{Upto: t.upto, Counts: counts, More: t.hasLongText || len(counts) < len(t.people)}
}
