package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/cockroach-go/v2/crdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

// errPositionMoved means that another node has written to the database: a former leader or the present one.
var errPositionMoved = errors.New("another node wrote to the database")

// writer writes one shard of the region's log to the database.
type writer struct {
	s                *Store
	region           *region.Region
	number           int // of the shard
	shard            shard.Shard
	log              *slog.Logger
	olderEventsAdded job.Signal
	pacer            *pacer

	isLeader      atomic.Bool   // this node writes the shard
	writtenUpTo   atomic.Uint64 // last row written
	assumedUpTo   atomic.Uint64 // last row written according to the log; 0 once the database has answered
	trimmedUpTo   atomic.Uint64 // last row whose content was trimmed from the log
	isBacklogFull atomic.Bool   // the backlog has reached MaxBacklogBytes
	isReady       atomic.Bool   // see Store.IsReady

	failure    atomic.Pointer[error]  // the error that stops writing; nil while rows are written
	task       atomic.Pointer[string] // see beginTask; nil if there is none
	progressAt clock.AtomicTime       // see noteProgress

	arrivals      arrivals
	unrestored    unrestoredSet
	leftovers     leftovers
	missingEvents atomic.Int64 // see Backlog.Missing
}

// Follow writes the shards of the region's log that this node leads, until Close. It must be called only once.
func (s *Store) Follow(r *region.Region, leadership shard.LeadershipFunc) {
	claims := newClaimChecker(s, r.Shards())
	s.claims.Store(claims)

	var writers []*writer
	for i, shard := range r.Shards() {
		writers = append(writers, &writer{
			s:                s,
			region:           r,
			number:           i,
			shard:            shard,
			log:              s.cfg.Logger.With("shard", i),
			olderEventsAdded: job.NewSignal(),
			pacer:            newPacer(s.cfg.WriteInterval),
		})
	}
	s.writers.Store(&writers)

	rotation := s.cfg.Keyring.Track("database", 1)
	for i, w := range writers {
		s.running.Go(func() {
			leadership.RunWhileLeader(s.ctx, i, func(ctx context.Context) {
				w.resumeBacklog(ctx)
				w.isLeader.Store(true)
				defer w.isLeader.Store(false)

				var background sync.WaitGroup
				defer background.Wait()
				defer w.isReady.Store(false)
				background.Go(func() { s.cfg.Jobs.Run(ctx, expireJob, w.expireRound, "shard", i) })
				background.Go(func() { w.checkBacklog(ctx) })
				if i == 0 {
					background.Go(func() { rotation.Run(ctx, 0, s.rotate) })
				}
				if s.cfg.KeepContent > 0 {
					background.Go(func() { w.trimContent(ctx) })
				}

				w.retry(ctx, "cannot write to the database: retrying", func(ctx context.Context) error {
					err := w.follow(ctx)
					w.failure.Store(&err)
					return err
				})
			})
		})
	}

	s.running.Go(func() { claims.run(s.ctx) })
	s.running.Go(func() { s.watchLocks(s.ctx) })
}

// backlogInterval is how often the backlog is checked.
const backlogInterval = 250 * time.Millisecond

// checkBacklog updates arrivals and isBacklogFull until ctx ends.
func (w *writer) checkBacklog(ctx context.Context) {
	defer w.isBacklogFull.Store(false)
	for {
		if end, err := w.shard.LastRow(ctx); err == nil {
			w.arrivals.observe(w.backlogStart(), end, time.Now())
		}
		if w.s.cfg.MaxBacklogBytes > 0 {
			w.checkBacklogSize(ctx)
		}

		select {
		case <-clock.Tick(backlogInterval):
		case <-ctx.Done():
			return
		}
	}
}

// checkBacklogSize updates isBacklogFull, and logs a change.
func (w *writer) checkBacklogSize(ctx context.Context) {
	bytes, err := w.shard.BytesAfter(ctx, w.writtenUpTo.Load())
	if err != nil {
		return
	}

	if bytes >= w.s.cfg.MaxBacklogBytes/4 {
		w.pacer.hurry.Send()
	}

	isFull := bytes >= w.s.cfg.MaxBacklogBytes
	wasFull := w.isBacklogFull.Swap(isFull)
	switch {
	case isFull && !wasFull:
		w.log.Error("rejecting messages: the database backlog is full. Restore access to the database",
			"waiting_bytes", bytes, "unflushed_bytes", w.s.cfg.MaxBacklogBytes)
	case wasFull && !isFull:
		w.log.Info("accepting messages again", "waiting_bytes", bytes)
	}
}

// relogInterval is how often a lasting error is logged again.
const relogInterval = 10 * time.Minute

// retry repeats operation after each error, with increasing delays, until ctx ends. It logs message with the errors.
func (w *writer) retry(ctx context.Context, message string, operation func(context.Context) error) {
	delays := retry.New(100*time.Millisecond, 10*time.Second)
	var (
		logged   string // the latest error that was logged
		loggedAt time.Time
	)
	for {
		start := time.Now()
		err := operation(ctx)
		if ctx.Err() != nil {
			return
		}

		if errors.Is(err, errPositionMoved) || time.Since(start) > delays.MaxInterval {
			delays.Reset()
			logged = ""
		}
		wait := delays.NextBackOff()
		if w.s.Mismatch() != nil { // an attempt then costs nothing, and a restore must follow a takeover at once
			wait = min(wait, backlogInterval)
		}

		var notLeader *commitlog.NotLeader
		switch text := fmt.Sprint(err); {
		case errors.As(err, &notLeader):
			w.log.Info(message, "err", err)
		case text != logged || time.Since(loggedAt) > relogInterval:
			w.log.Warn(message, "err", err)
			logged = text
			loggedAt = time.Now()
		}

		if !retry.Sleep(ctx, wait) {
			return
		}
	}
}

// follow writes rows, starting at the position in the database, until an error occurs.
func (w *writer) follow(ctx context.Context) error {
	if err := w.s.prepareWrites(ctx); err != nil {
		return err
	}

	lastWritten := w.writtenUpTo.Load()
	at, err := w.s.position(ctx, w.number)
	if err != nil {
		return err
	}
	w.writtenUpTo.Store(min(w.writtenUpTo.Load(), at.row)) // the log must not trim what a restored database lacks

	bootstrap, err := w.shard.Bootstrap(ctx)
	if err != nil {
		return err
	}
	if at.origin != bootstrap.GetOrigin() || at.row < lastWritten {
		w.isReady.Store(false) // a restored database has rows that no sweep has seen
	}

	check := &logpb.PositionCheck{
		Reader:  "the database",
		Origin:  at.origin,
		Row:     at.row,
		Tenure:  at.tenure,
		Tenures: []byte(at.tenures),
	}
	if err := w.shard.CheckPosition(ctx, bootstrap, check); err != nil {
		return err
	}

	after := at.row
	if at.origin != bootstrap.GetOrigin() {
		after = 0 // read a log with a new bootstrap from its first row
	}
	mustRestore := at.origin != bootstrap.GetOrigin() && at.origin != ""
	if mustRestore {
		if err := w.restoreLog(ctx, bootstrap.GetInUse()); err != nil {
			return fmt.Errorf("restore the commit log from the database: %w", err)
		}
	}

	if err := w.checkEncryption(ctx); err != nil {
		return err
	}
	if err := w.loadMarks(ctx); err != nil {
		return err
	}
	defer w.startJob(ctx, restoreJob, w.retryUnrestored)()
	if err := cmp.Or(w.reportRestore(ctx, after), w.resetLeftovers(ctx)); err != nil {
		return err
	}

	trimmed, err := w.lastTrimmedRow(ctx)
	if err != nil {
		return err
	}
	if after < trimmed {
		if at, err = w.copyState(ctx, at, trimmed); err != nil {
			return err
		}
		after = at.row
	}

	feed, err := w.shard.Feed(ctx, after, "")
	if err != nil {
		return err
	}
	defer feed.Close()
	w.writtenUpTo.Store(after)
	w.assumedUpTo.Store(0)

	wasReady := w.isReady.Swap(true)
	if !wasReady {
		w.region.History.Sweep(w.number)
	}
	defer w.startOlderCopies(ctx)()

	if err := w.startRecords(ctx, at, mustRestore); err != nil {
		return err
	}
	if err := w.confirmRecords(ctx); err != nil { // for a log that needed no restore, or had it before its upgrade
		return err
	}

	for {
		b, err := feed.Next(ctx)
		if err != nil {
			return err
		}

		if err := w.deleteLeftovers(ctx, at); err != nil {
			return err
		}
		if len(b.Rows) == 0 {
			// The database may have been restored since the last row.
			if stored, err := w.s.position(ctx, w.number); err != nil {
				return err
			} else if stored != at {
				return errPositionMoved
			}
			w.noteProgress()
			continue
		}

		end, err := w.shard.LastRow(ctx)
		if err != nil {
			return err
		}
		next, err := w.advance(ctx, at, bootstrap.GetOrigin(), b.Upto, b.Tenure)
		if err != nil {
			return err
		}
		if err := w.write(ctx, b, at, next); err != nil {
			return err
		}

		at = next
		w.noteProgress()
		w.writtenUpTo.Store(at.row)

		if at.row >= end {
			w.pacer.pause(ctx)
		}
	}
}

// startJob runs a job for the shard in the background, until stop is called.
func (w *writer) startJob(ctx context.Context, j job.Job, attempt func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { w.s.cfg.Jobs.Run(ctx, j, attempt, "shard", w.number) })
	return func() {
		cancel()
		running.Wait()
	}
}

// advance returns the position that follows at. It reads the log's tenures only when a new tenure has begun.
func (w *writer) advance(ctx context.Context, at position, origin string, row, tenure uint64) (position, error) {
	next := position{origin: origin, row: row, tenure: tenure, tenures: at.tenures}
	if tenure == at.tenure {
		return next, nil
	}

	err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) error {
		tenures, err := l.Tenures(tenure)
		next.tenures = string(tenures)
		return err
	})
	return next, err
}

// write writes a batch of rows and the position after them.
func (w *writer) write(ctx context.Context, b commitlog.Batch, at, next position) (err error) {
	c := newChanges(w.s.cfg.Region)
	for _, r := range b.Rows {
		if err := c.add(ctx, w.shard, r); err != nil {
			return err
		}
	}

	if err := w.keepUnrestored(ctx, c); err != nil {
		return err
	}
	if err := w.leaveToLog(ctx, c); err != nil {
		return err
	}
	if c.records, err = w.changedRecords(ctx, b.Rows); err != nil {
		return err
	}
	if err := w.keepLeftoversIfRestored(ctx, c, b.Rows[0].N); err != nil {
		return err
	}

	return w.writeChanges(ctx, c, at, next)
}

// writeChanges writes changes and the position after them.
func (w *writer) writeChanges(ctx context.Context, c *changes, at, next position) error {
	if err := w.checkPlace(ctx); err != nil {
		return err
	}
	if err := w.s.encrypt(c); err != nil {
		return err
	}

	if err := w.applyInBatches(ctx, c, at); err != nil {
		return err
	}
	if err := w.s.encrypt(c); err != nil { // the batches may have outlasted the key
		return err
	}

	err := w.s.transact(ctx, func(b *pgx.Batch, queries map[string]string) {
		w.queuePosition(b, queries, at, next)
		c.queue(b, queries, w.number)
		w.queueRecords(b, queries, c.records)
		if len(c.toCopyAgain) > 0 {
			b.Queue(queries["older_again"], w.s.cfg.Region, w.number, slices.Collect(maps.Keys(c.toCopyAgain)))
		}
	})

	if err == nil && len(c.toCopyAgain) > 0 {
		w.olderEventsAdded.Send()
	}
	return err
}

// checkPlace returns an error if the shard has pinned rooms that the database may not hold. It is called between
// reading the log and writing what was read. The rows then wait in the log, as for a database that is unavailable:
// skipping only the pinned rooms' rows would lose their content when the log trims it.
func (w *writer) checkPlace(ctx context.Context) error {
	return w.shard.CheckStorage(ctx, w.s.cfg.Place())
}

// queuePosition adds the statement that moves the position. It changes no row if another node has moved the position.
func (w *writer) queuePosition(b *pgx.Batch, queries map[string]string, at, next position) {
	b.Queue(queries["written"], w.s.cfg.Region, w.number, next.origin, int64(next.row), at.origin, int64(at.row),
		int64(next.tenure), []byte(next.tenures))
}

// transact is runBatch for statements of which the first must change a row. Otherwise it returns errPositionMoved.
func (s *Store) transact(ctx context.Context, queue queueFunc) error {
	return s.runBatch(ctx, func(b *pgx.Batch, queries map[string]string) {
		first := b.Len()
		queue(b, queries)
		b.QueuedQueries[first].Exec(func(tag pgconn.CommandTag) error {
			if tag.RowsAffected() == 0 {
				return errPositionMoved
			}
			return nil
		})
	})
}

// runBatch runs statements in one explicit transaction, with the callbacks that are set on them. It calls queue for
// each attempt.
//
// A nil error means that the server has confirmed the COMMIT, on PostgreSQL and CockroachDB alike. After any other
// error the transaction may have been committed: the caller must read again what it depends on, such as the position.
// Serialization failures are certain not to be committed, and are retried here.
func (s *Store) runBatch(ctx context.Context, queue queueFunc) error {
	return s.query(ctx, func(ctx context.Context, queries map[string]string) error {
		return crdb.ExecuteCtx(ctx, func(ctx context.Context, _ ...any) error {
			b := s.newBatch(ctx, queries) // a batch remembers the connection on which it was sent
			queue(b, queries)
			err := s.inTransaction(ctx, func(tx pgx.Tx) error { return tx.SendBatch(ctx, b).Close() })
			if err != nil && !errors.Is(err, errPositionMoved) {
				return fmt.Errorf("store: %w", err)
			}
			return err
		})
	})
}
