package search

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/internal/disk"
)

const (
	// pollInterval is how often the index is brought up to date. So a new message is found after about that time.
	pollInterval = 250 * time.Millisecond
	// maxRows and maxEvents bound the changes in one write.
	maxRows, maxEvents = 500, 500
	// flushInterval is how often the index is written to disk. After a crash, indexing resumes from the last flush, and
	// the log keeps its rows for an hour.
	flushInterval = 10 * time.Minute
	// cleanInterval is how often an index that is behind cleans a segment, so that purges can still finish.
	cleanInterval = time.Second
	// pausedInterval is the time between attempts while a disk or a database fails.
	pausedInterval = 2 * time.Second
)

// indexer keeps the index of one shard up to date, on its own goroutine.
type indexer struct {
	indexes *indexSet
	shard   *commitlog.Shard
	replica commitlog.Replica
	number  int
	dir     string
	disk    *disk.Disk // of dir; all indexes share it
	fetcher *fetcher
	stop    context.CancelFunc
	done    chan struct{}

	failure atomic.Pointer[error] // why the index is not kept up to date, or nil
	lastRow atomic.Uint64         // the last row of the shard
	// currentAt is when the index last had all rows of the shard, in Unix milliseconds.
	currentAt   atomic.Int64
	loggedError string    // the last error that was logged, until it clears; owned by run
	cleanedAt   time.Time // when the goroutine last cleaned a segment

	mu    sync.RWMutex // read-locked while the index is read
	index *index       // nil while it is not open; guarded by mu
}

func (x *indexSet) startIndexer(shard *commitlog.Shard) *indexer {
	ix := &indexer{
		indexes: x,
		shard:   shard,
		replica: shard.Replica(),
		number:  shard.Number(),
		dir:     filepath.Join(folderOf(shard), filepath.Base(shard.Dir())),
		disk:    x.disk,
		fetcher: newFetcher(x, shard.Number()),
		done:    make(chan struct{}),
	}

	ctx, cancel := context.WithCancel(context.Background())
	ix.stop = cancel
	go ix.run(ctx)
	return ix
}

// run keeps the index up to date until ctx or the shard ends. An index that cannot be used is removed, and built again.
func (ix *indexer) run(ctx context.Context) {
	defer close(ix.done)

	delays := retry.New(pollInterval, 10*time.Second)
	for {
		err := ix.update(ctx)
		ix.fetcher.stop()
		ix.close()
		if ix.hasEnded(ctx) {
			return
		}

		if needsRebuild(err) {
			ix.failure.Store(new(err)) // a copy: err changes below, while Status may read it
			ix.indexes.cfg.Logger.Info("rebuilding the search index", "shard", ix.number, "reason", err)
			err = os.RemoveAll(ix.dir)
		}
		if err != nil {
			ix.reportFailure(err)
		}
		if !delays.Wait(ctx) {
			return
		}
	}
}

// hasEnded reports whether the indexer was stopped or its shard was closed, as when the voter is removed.
func (ix *indexer) hasEnded(ctx context.Context) bool {
	return ctx.Err() != nil || ix.replica.Read(func(state.Reader) error { return nil }) != nil
}

// reportFailure records why the index is not kept up to date, and logs it once.
func (ix *indexer) reportFailure(err error) {
	ix.failure.Store(&err)
	if text := err.Error(); text != ix.loggedError {
		level := slog.LevelWarn
		if errors.Is(err, errEmptyLog) {
			level = slog.LevelInfo
		}
		ix.indexes.cfg.Logger.Log(context.Background(), level, "the search index is out of date: retrying",
			"shard", ix.number, "err", err)
		ix.loggedError = text
	}
}

// close closes the index, once nothing reads it.
func (ix *indexer) close() {
	if ix.index == nil { // only this goroutine changes it
		return
	}

	ix.index.endUse()
	ix.mu.Lock()
	defer ix.mu.Unlock()
	if err := ix.index.close(); err != nil {
		ix.indexes.cfg.Logger.Info("cannot close the search index", "shard", ix.number, "err", err)
	}
	ix.index = nil
}

// errEmptyLog means that the region has not started yet, or that this voter is about to get its log.
var errEmptyLog = fmt.Errorf("%w: this voter is waiting for its copy of the commit log", commitlog.ErrUnavailable)

// errOtherLog means that the index does not belong to the present log, or has another format.
var errOtherLog = errors.New("the index belongs to a different commit log or version")

// errStateBehind means that the state lacks changes which the index has. After a crash, Raft's log has them, and the
// voter applies them again once the shard has a leader.
var errStateBehind = errors.New("this voter is replaying the commit log after a crash")

// needsRebuild reports whether an index cannot be used any more after an error.
func needsRebuild(err error) bool {
	return errors.Is(err, errOtherLog) || errors.Is(err, errDamaged) || pebble.IsCorruptionError(err)
}

// update opens the index, and writes what is new until ctx ends or the index cannot be used. needsRebuild tells whether
// a later call can use it.
func (ix *indexer) update(ctx context.Context) error {
	x, err := openIndex(ix.dir, ix.disk.Files(), ix.shard.Memory(), ix.indexes.cfg.Logger, func(err error) {
		ix.disk.ReportResult(ix.dir, err)
	})
	if err != nil {
		return err
	}
	if err := ix.checkOrigin(x); err != nil {
		x.endUse()
		return errors.Join(err, x.close())
	}

	const phases, stride = 16, 5 // spreads any number of shards
	x.headStart = x.limits.recent / phases * (ix.number * stride % phases)

	ix.mu.Lock()
	ix.index = x
	ix.mu.Unlock()

	for flushed := time.Now(); ctx.Err() == nil; {
		if damage := x.damage.Load(); damage != nil {
			return fmt.Errorf("%w: %w", errDamaged, *damage)
		}

		hasMore, err := ix.step(ctx, x)
		switch {
		case err == nil:
			ix.failure.Store(nil)
			ix.loggedError = ""
		case needsRebuild(err):
			return err
		case errors.Is(err, errStateBehind):
			ix.failure.Store(&err)
		default: // the disk fails, or the state was replaced
			if ix.hasEnded(ctx) {
				return err
			}
			ix.reportFailure(err)
			if !errors.Is(err, errEmptyLog) { // a move waits for the index of a new replica
				retry.Sleep(ctx, pausedInterval)
			}
		}

		if time.Since(flushed) > flushInterval && ix.checkDisk() == nil {
			if err := x.db.Flush(); err == nil {
				flushed = time.Now()
			}
		}
		if !hasMore {
			select {
			case <-clock.Tick(pollInterval):
			case <-ix.fetcher.wake:
			case <-ctx.Done():
			}
		}
	}

	return ctx.Err()
}

// step writes the next changes and fetched messages, and then does a chore. It reports whether work may be left.
func (ix *indexer) step(ctx context.Context, x *index) (hasMore bool, err error) {
	if err := ix.checkDisk(); err != nil {
		return false, err
	}

	m := x.meta.Load()
	if m.Format == 0 {
		if err := ix.skipToLastRow(x); err != nil {
			return false, err
		}
		m = x.meta.Load()
	}

	isLeading := ix.replica.IsLeading()
	now := time.Now().UnixMilli()
	rows, last, err := ix.replica.Rows(m.Row, knob.IndexedRows.Or(maxRows))
	isCompacted := errors.Is(err, state.ErrCompacted)
	switch {
	case err != nil && !isCompacted:
		return false, err
	case last < m.Row && isLeading:
		return false, errOtherLog
	case last < m.Row:
		return false, errStateBehind
	case isCompacted:
		ix.indexes.cfg.Logger.Info(
			"rows are missing from the commit log: checking the search index against all messages", "shard", ix.number)
		return true, ix.skipToLastRow(x)
	case m.Revision < revision: // addOlder compares the index with all messages
		b := x.batch()
		defer b.close()
		return true, b.commit(meta{Revision: revision, Origin: m.Origin, Row: m.Row, Messages: m.Messages})
	}

	ix.lastRow.Store(last)
	if len(rows) > 0 {
		if err := ix.indexes.pacer.run(ctx, func() error { return ix.addRows(x, rows) }); err != nil {
			return true, err
		}
	}

	isBehind := len(rows) > 0 && x.meta.Load().Row < last
	if isBehind {
		return ix.doChore(ctx, x, isBehind)
	}
	ix.currentAt.Store(now)

	hasPending, err := ix.addPending(ctx, x)
	if err != nil {
		return true, err
	}
	hasMore, err = ix.doChore(ctx, x, isBehind)
	return hasMore || hasPending, err
}

// doChore takes a step of the work that has a lower priority than rows. It reports whether any work may be left.
func (ix *indexer) doChore(ctx context.Context, x *index, isBehind bool) (hasMore bool, err error) {
	mayClean := !isBehind || time.Since(ix.cleanedAt) >= cleanInterval

	switch {
	case !isBehind && !x.meta.Load().IsComplete:
		return true, ix.indexes.pacer.run(ctx, func() error { return ix.addOlder(x) })
	case mayClean && !x.isClean():
		err := ix.indexes.pacer.run(ctx, x.clean)
		ix.cleanedAt = time.Now()
		return true, err
	}
	return isBehind, nil // rows that have arrived meanwhile wait for the next tick, and share its write
}

// skipToLastRow makes the index continue after the last row of the shard. addOlder then compares it with the earlier
// messages of the state.
func (ix *indexer) skipToLastRow(x *index) error {
	m := meta{Revision: revision, Messages: x.meta.Load().Messages}
	err := ix.replica.Read(func(r state.Reader) error {
		log, err := r.Meta()
		m.Origin = log.GetBootstrap().GetOrigin()
		m.Row = log.GetRows()
		return err
	})
	if err == nil && m.Origin == "" {
		err = errEmptyLog
	}
	if err != nil {
		return err
	}

	b := x.batch()
	defer b.close()
	return b.commit(m)
}

// checkOrigin returns errOtherLog if the log was bootstrapped again since the index was begun.
func (ix *indexer) checkOrigin(x *index) error {
	m := x.meta.Load()
	if m.Format == 0 {
		return nil
	}

	return ix.replica.Read(func(r state.Reader) error {
		log, err := r.Meta()
		if err == nil && (m.Format != format || m.Origin != log.GetBootstrap().GetOrigin()) {
			err = errOtherLog
		}
		return err
	})
}
