package store

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

var _ history.Database = (*Store)(nil)

// readTimeout is how long a read for a request may go without a response, or without the next row of content. After
// that the request fails with ErrUnavailable.
const readTimeout = 5 * time.Second

// Contents implements history.Database.
func (s *Store) Contents(ctx context.Context, conv event.Conv, ids []event.ID) (map[event.ID]history.Content, error) {
	found, _, err := s.LeadingContents(ctx, conv, ids, math.MaxInt)
	return found, err
}

// LeadingContents implements history.Database. It takes a single query unless content is missing.
func (s *Store) LeadingContents(
	ctx context.Context, conv event.Conv, ids []event.ID, bytes int,
) (_ map[event.ID]history.Content, examined int, _ error) {
	ctx, cancel := progress.WithTimeout(ctx, readTimeout)
	defer cancel()

	r := newContentReader(s.cfg.Region, conv, ids, bytes)
	err := s.read(ctx, r.queue(ctx))
	if err == nil && r.countMissing() > 0 {
		err = s.confirmMissing(ctx, r)
	}

	if err == nil {
		err = s.decryptContents(conv, r.encrypted, r.found)
	}
	if err != nil && !errors.Is(err, shard.ErrUnavailable) {
		err = fmt.Errorf("%w: the database: %w", shard.ErrUnavailable, err)
	}
	return r.found, r.examined, err
}

// confirmMissing reads the events again, together with the position. It returns errBehind if their absence proves
// nothing. The first read leaves the position out, because on CockroachDB it would wait for the writer.
func (s *Store) confirmMissing(ctx context.Context, r *contentReader) error {
	c := s.claims.Load()
	if c == nil {
		return nil
	}
	want, err := relianceOf(ctx, c.shards.Of(r.conv))
	if err != nil {
		return err
	}

	at, err := s.readAt(ctx, int(want.bootstrap.GetShard()), r.queue(ctx))
	if err == nil && r.countMissing() > 0 && !at.hasReached(want.bootstrap, want.Row) {
		return errBehind
	}
	return err
}

// prepareReads has a connection prepare the statements of a read, which then takes a single round trip.
func (s *Store) prepareReads(ctx context.Context) error {
	return s.read(ctx, newContentReader(s.cfg.Region, event.Conv{}, nil, 0).queue(ctx))
}

// contentReader reads the content of some events of a conversation, in their order, until it has some number of bytes.
type contentReader struct {
	region string
	conv   event.Conv
	ids    []event.ID
	bytes  int

	examined  int // of the leading ids
	found     map[event.ID]history.Content
	encrypted map[event.ID][]byte // for those in found that have yet to be decrypted
}

func newContentReader(region string, conv event.Conv, ids []event.ID, bytes int) *contentReader {
	return &contentReader{region: region, conv: conv, ids: ids, bytes: bytes}
}

// queue returns a function that queues the statement. Each row counts as progress of ctx.
func (r *contentReader) queue(ctx context.Context) queueFunc {
	origins := make([]string, len(r.ids))
	seqs := make([]int64, len(r.ids))
	for i, id := range r.ids {
		origins[i] = id.Origin
		seqs[i] = int64(id.Seq)
	}

	return func(b *pgx.Batch, queries map[string]string) {
		b.Queue(queries["read"], r.region, r.conv, origins, seqs, r.bytes).Query(func(rows pgx.Rows) error {
			r.examined = len(r.ids)
			r.found = make(map[event.ID]history.Content, len(r.ids))
			r.encrypted = make(map[event.ID][]byte)
			for rows.Next() {
				if err := r.scan(rows); err != nil {
					return err
				}
				progress.Report(ctx)
			}
			return rows.Err()
		})
	}
}

func (r *contentReader) scan(row pgx.Row) error {
	var (
		place, upto                int
		id                         event.ID
		text                       string
		raw, data, details, sealed []byte
	)
	if err := row.Scan(&place, &upto, &id.Origin, &id.Seq, &text, &raw, &data, &details, &sealed); err != nil {
		return err
	}
	_, other, err := decodeDetails(details)
	if err != nil {
		return err
	}

	if raw != nil {
		text = string(raw)
	}
	r.found[id] = history.Content{Stored: &event.Event{Text: text, Data: data, Files: other.Files}}
	if sealed != nil {
		r.encrypted[id] = sealed
	}
	if upto >= r.bytes {
		r.examined = place
	}
	return nil
}

// countMissing returns how many of the examined events the database lacks.
func (r *contentReader) countMissing() (missing int) {
	for _, id := range r.ids[:r.examined] {
		if _, isFound := r.found[id]; !isFound {
			missing++
		}
	}
	return missing
}

// decryptContents adds the content of encrypted events to found.
func (s *Store) decryptContents(conv event.Conv, sealed map[event.ID][]byte, found map[event.ID]history.Content) error {
	for id, content := range sealed {
		e := &event.Event{Conv: conv, Origin: id.Origin, Seq: id.Seq}
		if err := s.decryptEvent(e, content); err != nil {
			s.unreadableLog.Do(func() { s.cfg.Logger.Error("cannot decrypt a message in the database", "err", err) })
			return err
		}
		found[id] = history.Content{Stored: e}
	}
	return nil
}
