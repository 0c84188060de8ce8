package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// countTimeout bounds the time for which Adopt counts the events that a database lacks.
const countTimeout = 20 * time.Second

// Adoption says what it means to change to a database.
type Adoption struct {
	// IsOwn means that the database belongs to the commit log already. The other fields are then unset.
	IsOwn bool `json:"is_own,omitempty"`
	// Current names the commit log and its partition, and Found what the database has.
	Current string `json:"current,omitempty"`
	Found   string `json:"found,omitempty"`
	// Merges means that the database has another log's history and accounts, which the region would restore as its own.
	Merges bool `json:"merges,omitempty"`
	// MissingEvents counts the events whose content the log has trimmed, and the database lacks. MissingIn counts their
	// conversations. With IsMinimum, the time didn't suffice to count them all.
	MissingEvents int  `json:"missing_events"`
	MissingIn     int  `json:"missing_in"`
	IsMinimum     bool `json:"is_minimum,omitempty"`
}

// Adopt makes the node's database that of the commit log, in place of any other. With isDryRun, it changes nothing. It
// fails if another region is writing there, and may wait to find that out. It must be called after Follow.
func (s *Store) Adopt(ctx context.Context, isDryRun bool) (Adoption, error) {
	if isDryRun { // read-only credentials may start it, and it reads the whole log
		if !s.isPreviewing.CompareAndSwap(false, true) {
			return Adoption{}, errors.New("this node is already checking the database: try again in a minute")
		}
		defer s.isPreviewing.Store(false)
	}

	c := s.claims.Load()
	m, err := c.awaitSilence(ctx)
	if err != nil || m == nil {
		return Adoption{IsOwn: err == nil}, err
	}

	var want int
	err = s.runUnchecked(ctx, func(ctx context.Context, queries map[string]string) (err error) {
		want, err = s.wantedShards(ctx, queries, m.found, len(c.shards))
		return err
	})
	if err != nil {
		return Adoption{}, err
	}
	if want != len(c.shards) {
		return Adoption{}, fmt.Errorf("the database has %s, with %s shards: want a database without history, "+
			"or one with %d shards", m.found, m.found.describeShards(want), len(c.shards))
	}

	a := Adoption{Current: m.log.String(), Found: m.found.String()}
	a.Merges = len(m.found.origins()) > 0 && m.found.Log != m.log.name
	if err := s.countMissing(ctx, &a); err != nil || isDryRun {
		return a, err
	}

	id := cmp.Or(m.found.ID, newPartitionID()) // not the log's ID, which the former database keeps
	err = s.runUnchecked(ctx, func(ctx context.Context, queries map[string]string) error {
		return c.take(ctx, queries, m.log, m.found, id)
	})
	if err != nil {
		return a, err
	}
	return a, c.recheck(ctx)
}

// awaitSilence returns the mismatch once nobody writes to the partition, or nil if there is none.
func (c *claimChecker) awaitSilence(ctx context.Context) (*mismatchError, error) {
	for {
		err := c.recheck(ctx)
		m, isMismatch := errors.AsType[*mismatchError](err)
		switch {
		case !isMismatch:
			return nil, err
		case m.isSilent:
			return m, nil
		case m.isRunning:
			return nil, fmt.Errorf("the database has %s, which was written in the last %s: stop that region, "+
				"and try again after that time", m.found, c.s.silence())
		case !retry.Sleep(ctx, c.s.cfg.CheckInterval/5):
			return nil, ctx.Err()
		}
	}
}

// countMissing counts the trimmed events that the database lacks, whoever it belongs to.
func (s *Store) countMissing(ctx context.Context, a *Adoption) error {
	counting, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()

	for _, w := range *s.writers.Load() {
		err := w.countMissing(counting, a)
		if err != nil && counting.Err() != nil && ctx.Err() == nil {
			a.IsMinimum = true
			return nil
		}
		if err != nil {
			return fmt.Errorf("count what the database lacks: %w", err)
		}
	}
	return nil
}

// countMissing adds the shard's conversations to the counts. This node needn't lead the shard.
func (w *writer) countMissing(ctx context.Context, a *Adoption) (err error) {
	var previous event.Conv
	for place, more := []byte(nil), true; more; more = len(place) > 0 {
		var items []*logpb.ReplicationItem
		if items, place, err = w.shard.Reconcile(ctx, w.s.cfg.Region, place); err != nil {
			return err
		}

		for _, item := range items {
			conv, err := event.ConvFromBytes(item.GetSnapshot().GetConv())
			if err != nil || conv == previous { // another kind of item, or an empty room's second snapshot
				continue
			}
			previous = conv
			if err := w.countMissingIn(ctx, conv, a); err != nil {
				return err
			}
		}
	}
	return nil
}

// countMissingIn adds a conversation to the counts.
func (w *writer) countMissingIn(ctx context.Context, conv event.Conv, a *Adoption) error {
	view, err := w.shard.Conversation(ctx, conv)
	if err != nil || view == nil || view.Settings.IsDeleted() || !view.HasEvents() {
		return err
	}

	before := a.MissingEvents
	for page, err := range history.Pages(ctx, w.region.History.LogPage, conv, olderQuery(view, view.HistoryStart)) {
		if err != nil {
			return err
		}

		r := newContentReader(w.s.cfg.Region, conv, history.TrimmedIDs(page.Events), math.MaxInt)
		if len(r.ids) == 0 {
			continue
		}
		err := w.s.runUnchecked(ctx, func(ctx context.Context, queries map[string]string) error {
			b := &pgx.Batch{}
			r.queue(ctx)(b, queries)
			return w.s.pool.SendBatch(ctx, b).Close()
		})
		if err != nil {
			return err
		}

		missing := r.countMissing()
		if missing > 0 && a.MissingEvents == before {
			a.MissingIn++
		}
		a.MissingEvents += missing
	}
	return nil
}
