package search

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const (
	// maxRanked is how many matches are ranked to select the best. They are roughly the latest matches.
	maxRanked = 10_000
	// maxReads bounds the messages that one search compares, which takes about a second.
	maxReads = 1_000_000
	// maxDelay is how long the index may lack rows of the log before a search says that messages may be missing.
	maxDelay = 2 * time.Second
	// maxSearchesOnDisk bounds the searches that wait for the disk. Each can have a few megabytes of lists.
	maxSearchesOnDisk = 16
)

// errTooMany means that a search needs more than maxReads.
var errTooMany = coded.New(coded.BadRequest, sentence.SearchTooBroad)

var _ commitlog.Index = (*indexer)(nil)

// Find implements commitlog.Index.
func (ix *indexer) Find(ctx context.Context, r state.Reader, s commitlog.Search) (found commitlog.Found, err error) {
	q, err := parse(s.Query)
	if refusal, ok := errors.AsType[*coded.Error](err); ok {
		return commitlog.Found{Refusal: refusal}, nil
	}
	if err := ix.checkDisk(); err != nil {
		return commitlog.Found{Failure: err.Error()}, nil
	}

	person, err := r.PersonBehind(s.User)
	if err != nil {
		return found, err
	}
	ticket, err := ix.indexes.searches.Wait(ctx, person)
	if err != nil {
		return found, err
	}
	defer ticket.Leave()
	ticket.Watch(ctx)
	r = r.WithSteps(ticket.Step)

	if !ix.mu.TryRLock() {
		return commitlog.Found{Failure: "the index is opening"}, nil
	}
	defer ix.mu.RUnlock()
	if ix.index == nil {
		return commitlog.Found{Failure: "the index is opening"}, nil
	}

	isBehind := time.Since(time.UnixMilli(ix.currentAt.Load())) > maxDelay
	found.IsIncomplete = isBehind || ix.index.meta.Load().built() < 1

	convs, err := conversations(r, s)
	if err != nil {
		return found, err
	}
	convs = slices.DeleteFunc(convs, func(v *state.View) bool { return !q.includes(v, s.User) })
	found.HasConversation = len(convs) > 0

	if err = ix.find(ctx, ticket, r, q, s, convs, &found); err == nil {
		addEarlier(&found, q, s, convs)
	}
	if errors.Is(err, errTooMany) {
		return commitlog.Found{Refusal: errTooMany}, nil
	}
	if errors.Is(err, errDamaged) {
		return commitlog.Found{Failure: "the index is corrupt and is being rebuilt"}, nil
	}
	return found, err
}

// conversations returns the conversations in which a user searches, the latest active first.
func conversations(r state.Reader, s commitlog.Search) ([]*state.View, error) {
	if len(s.Convs) == 0 {
		return r.Conversations(s.User, 0)
	}

	var views []*state.View
	for _, conv := range s.Convs {
		v, err := r.View(conv, s.User)
		if err != nil {
			return nil, err
		}
		if v != nil {
			views = append(views, v)
		}
	}

	slices.SortFunc(views, func(a, b *state.View) int { return b.Active.CompareTime(a.Active) })
	return views, nil
}

// addEarlier adds the conversations whose messages below the history start may belong to the page that was found.
func addEarlier(found *commitlog.Found, q *query, s commitlog.Search, convs []*state.View) {
	var oldest int64 // the time of the last message, if the page is full and sorted newest first
	if !s.Best && len(found.Messages) == s.Limit {
		oldest = found.Messages[s.Limit-1].Message.Stamp.TS
	}

	for _, v := range convs {
		latest := v.HistoryStartStamp.TS
		if v.HistoryStartStamp.Epoch > 0 { // earlier epochs may have later times
			latest = math.MaxInt64
		}
		switch {
		case len(v.HistoryStart) == 0 || latest < q.since || slices.Contains(s.AskedRegions, v.HistoryRegion):
		case latest < oldest:
			found.More = true // its earlier messages belong to a later page
		default:
			if found.Earlier == nil {
				found.Earlier = make(map[string][]event.Conv)
			}
			found.Earlier[v.HistoryRegion] = append(found.Earlier[v.HistoryRegion], v.ID)
		}
	}
}

// find adds the messages of the next page.
func (ix *indexer) find(
	ctx context.Context, ticket *admission.Ticket, r state.Reader, q *query, s commitlog.Search, convs []*state.View,
	found *commitlog.Found,
) (err error) {
	scan, err := ix.index.newScan(ctx, q, s.Best, convs)
	if err != nil {
		return ix.index.checkDamage(err)
	}
	defer func() { err = errors.Join(err, scan.close()) }()
	scan.ticket = ticket

	for found.More = true; found.More && len(found.Messages) < s.Limit; {
		hits, more, err := scan.page(s.After, s.Limit-len(found.Messages))
		if err != nil {
			return ix.index.checkDamage(err)
		}

		found.More = more
		for _, h := range hits {
			s.After = h.sortKey
			m, err := h.message(r, s.User)
			if err != nil {
				return err
			}
			if m != nil {
				found.Messages = append(found.Messages, *m)
			}
		}
	}

	return nil
}

// includes reports whether the query includes a conversation. A user sees a direct conversation under the other user's
// name.
func (q *query) includes(v *state.View, user string) bool {
	return len(q.in) == 0 || slices.ContainsFunc(q.in, func(name string) bool {
		switch {
		case name == v.ID.String():
			return true
		case v.Kind == event.ConvDM:
			return v.ID == event.Direct(user, strings.TrimPrefix(name, "@"))
		}
		return fold.Name(name) == fold.Name(v.Name)
	})
}

// message reads the message of a hit. It returns nil if the message was deleted, or if the user was removed meanwhile.
func (h *hit) message(r state.Reader, user string) (*commitlog.FoundMessage, error) {
	e, err := r.Event(h.conv, h.id)
	if err != nil || e == nil || e.Kind != event.KindMessage || e.IsDeleted() {
		return nil, err
	}
	if isGone, err := r.IsGone(e); err != nil || isGone {
		return nil, err
	}

	edit, err := r.LatestEditOf(e)
	if err != nil {
		return nil, err
	}
	if err := r.CheckMember(h.conv, user); errors.As(err, new(*coded.Error)) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}

	return &commitlog.FoundMessage{Message: e, Edit: edit, SortKey: h.sortKey}, nil
}

// IsSortKey reports whether a key has the length of a result's sort key. With best, the best matches come first.
func IsSortKey(key []byte, best bool) bool {
	size := placeBytes + len(event.Conv{})
	if best {
		size++
	}
	return len(key) == size
}
