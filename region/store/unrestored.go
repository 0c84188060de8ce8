package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
)

// A restore sets aside each conversation, user and record that it can't bring back, and goes on. A row in the table
// records marks each of them until a retry succeeds, so that the next leader knows them too.

const (
	// markPrefix begins the keys of the rows that mark unrestored subjects. No table of the state uses it.
	markPrefix = "\x01"
	// maxNamed is how many unrestored subjects the status of a shard names.
	maxNamed = 5
)

// badDataError means that something in the database can't be restored as it is, although the database and the log work.
type badDataError struct{ error }

// Unwrap returns the reason.
func (e badDataError) Unwrap() error { return e.error }

func isBadData(err error) bool { return errors.As(err, new(badDataError)) }

// The kinds of subjects.
const kindConversation, kindUser, kindRecord = 'c', 'u', 'r'

// subject is something that is restored on its own.
type subject struct {
	kind byte
	id   string // the bytes of a conversation's ID, a user's name or a record's key
}

func (s subject) markKey() []byte { return append([]byte{markPrefix[0], s.kind}, s.id...) }

// String names the subject for an operator.
func (s subject) String() string {
	switch s.kind {
	case kindConversation:
		conv, _ := event.ConvFromBytes([]byte(s.id)) // the retry reports an invalid ID
		return "conversation " + conv.String()
	case kindUser:
		return "user " + s.id
	}
	return fmt.Sprintf("record %q", s.id)
}

// unrestoredSet has the subjects that are set aside, with the reasons. It is safe for concurrent use.
type unrestoredSet struct {
	mu      sync.Mutex
	reasons map[subject]string
}

// reason returns why a subject is set aside, or "" if it isn't.
func (u *unrestoredSet) reason(s subject) string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.reasons[s]
}

// set records why a subject is set aside, or with "" that it no longer is.
func (u *unrestoredSet) set(s subject, reason string) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if u.reasons == nil {
		u.reasons = make(map[subject]string)
	}
	u.reasons[s] = reason
	if reason == "" {
		delete(u.reasons, s)
	}
}

// subjects returns the subjects in no order.
func (u *unrestoredSet) subjects() []subject {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Collect(maps.Keys(u.reasons))
}

// describe returns the number of subjects, and the first maxNamed with their reasons.
func (u *unrestoredSet) describe() (count uint64, named []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for s, reason := range u.reasons {
		named = append(named, s.String()+": "+reason)
	}
	slices.Sort(named)
	return uint64(len(named)), named[:min(len(named), maxNamed)]
}

// recordOutcome records how an attempt to restore a subject has ended. It returns the attempt's error unless that is
// about bad data.
func (w *writer) recordOutcome(ctx context.Context, s subject, outcome error) error {
	switch known := w.unrestored.reason(s); {
	case outcome == nil && known != "":
		w.log.Info("restored from the database after all", "what", s)
		return w.mark(ctx, s, "")
	case !isBadData(outcome):
		return outcome
	case outcome.Error() != known:
		w.log.Error("cannot restore from the database: continuing with the rest", "what", s, "err", outcome)
		return w.mark(ctx, s, outcome.Error())
	}
	return nil
}

// mark is unrestoredSet.set, in the table too. The row doesn't have the reason, which the next attempt finds again.
func (w *writer) mark(ctx context.Context, s subject, reason string) error {
	c := newChanges(w.s.cfg.Region)
	if reason == "" {
		c.records.removed = [][]byte{s.markKey()}
	} else {
		c.records.add(s.markKey(), []byte("unrestored"), 0)
	}
	if err := errors.Join(w.checkEncryption(ctx), w.s.encrypt(c)); err != nil {
		return err
	}

	err := w.s.transact(ctx, func(b *pgx.Batch, queries map[string]string) { w.queueRecords(b, queries, c.records) })
	if err != nil && !errors.Is(err, errPositionMoved) { // here errPositionMoved means that the row was gone already
		return err
	}

	w.unrestored.set(s, reason)
	return nil
}

// loadMarks adds the subjects that an earlier leader has set aside.
func (w *writer) loadMarks(ctx context.Context) error {
	for from, more := []byte(markPrefix), true; more; {
		page, err := w.readRecords(ctx, []byte(markPrefix), from)
		if err != nil {
			return err
		}

		for _, r := range page {
			s := subject{kind: r.key[1], id: string(r.key[2:])}
			from = append(s.markKey(), 0)
			if w.unrestored.reason(s) == "" {
				w.unrestored.set(s, "an earlier attempt failed")
			}
		}
		more = len(page) == restoreRows
	}
	return nil
}

var restoreJob = job.Job{
	Name:     "database_restore",
	Failure:  "cannot restore everything from the database: retrying",
	Interval: time.Minute,
}

// retryUnrestored makes one attempt at each subject that is set aside, and fails if any remains.
func (w *writer) retryUnrestored(ctx context.Context) (failure error) {
	for _, s := range w.unrestored.subjects() {
		failure = cmp.Or(failure, w.recordOutcome(ctx, s, w.restoreSubject(ctx, s)))
	}

	if _, named := w.unrestored.describe(); failure == nil && len(named) > 0 {
		return errors.New(named[0])
	}
	return failure
}

func (w *writer) restoreSubject(ctx context.Context, s subject) error {
	switch s.kind {
	case kindConversation:
		conv, err := event.ConvFromBytes([]byte(s.id))
		if err != nil {
			return badDataError{err}
		}
		return w.restoreAgain(ctx, conv)
	case kindUser:
		return w.restoreUser(ctx, s.id)
	}
	return w.restoreRecord(ctx, []byte(s.id))
}

// keepUnrestored keeps changes from dropping a conversation that is set aside, unless it is a deleted room. The log
// may know it only from an old backup, and the database may have the only copy of its later events.
func (w *writer) keepUnrestored(ctx context.Context, c *changes) (err error) {
	c.dropped = slices.DeleteFunc(c.dropped, func(conv event.Conv) bool {
		if w.unrestored.reason(subject{kindConversation, string(conv[:])}) == "" {
			return false
		}
		view, readErr := w.shard.Conversation(ctx, conv)
		err = errors.Join(err, readErr)
		return view == nil || !view.Settings.IsDeleted()
	})
	return err
}
