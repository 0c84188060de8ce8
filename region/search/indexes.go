package search

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/cpu"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/internal/disk"
)

// Config configures Indexes.
type Config struct {
	// Shards returns the shards that this node holds now.
	Shards func() []*commitlog.Shard
	// Dir is the folder of the log. Indexes in it whose shard the node does not hold are removed.
	Dir string
	// History has the content that was removed from the log. What it returns with an error must be valid too.
	History history.ContentSource
	Logger  *slog.Logger

	isUnpaced bool // see pacer; for benchmarks
}

// Indexes keeps an index for each shard of a node. It is an interface to hide Pebble's types: see
// engine/reader.go.
type Indexes interface {
	prometheus.Collector
	// Status returns the status of the indexes, or false if there are none.
	Status() (s Status, ok bool)
	// Progress returns how much of a shard's index is built, from 0 to 1.
	Progress(shard int) float64
	// Purge removes the words of deleted messages from the files of a shard's index.
	Purge(ctx context.Context, shard *commitlog.Shard, d commitlog.Deletion) error
	// Close stops indexing. Call it before closing the log.
	Close()
}

// indexSet implements Indexes.
type indexSet struct {
	cfg     Config
	stop    context.CancelFunc
	running sync.WaitGroup
	pacer   *pacer
	// searches has a slot for each search that runs, so that searches leave CPU time for the commit log.
	searches *admission.Queue
	fetches  *semaphore.Weighted // see maxFetches

	wake chan struct{} // has a signal when the shards may have changed
	disk *disk.Disk    // shared by all indexes; nil until the first index starts. Owned by run

	mu       sync.Mutex
	indexers []*indexer // ordered by shard; the slice is never modified. Guarded by mu; only run replaces it
}

// checkInterval is how often the node checks which shards it holds.
const checkInterval = time.Second

// Start starts to index the shards of this node's log. Close ends it.
func Start(cfg Config) Indexes { return startIndexSet(cfg) }

func startIndexSet(cfg Config) *indexSet {
	slots := max(1, cpu.Count()/2)
	x := &indexSet{
		cfg:      cfg,
		pacer:    newPacer(cfg.isUnpaced),
		searches: admission.NewDiskQueue(slots, max(1, slots/2), maxSearchesOnDisk),
		fetches:  semaphore.NewWeighted(maxFetches),
		wake:     make(chan struct{}, 1),
	}

	ctx, cancel := context.WithCancel(context.Background())
	x.stop = cancel
	x.running.Go(func() { x.run(ctx) })
	return x
}

// run gives each shard that the node holds an index, and deletes all others, until ctx ends.
func (x *indexSet) run(ctx context.Context) {
	failures := retry.NewFailureLog(x.cfg.Logger, "cannot create or delete a search index")
	var followed []*commitlog.Shard
	for isCurrent := false; ; {
		if shards := x.cfg.Shards(); !isCurrent || !slices.Equal(shards, followed) {
			if !x.stopOthers(ctx, shards) {
				return
			}
			err := errors.Join(x.removeUnused(shards), x.startMissing(shards))
			failures.Record(err)
			followed = shards
			isCurrent = err == nil
		}

		select {
		case <-clock.Tick(checkInterval):
		case <-x.wake:
		case <-ctx.Done():
			return
		}
	}
}

// current returns the running indexers.
func (x *indexSet) current() []*indexer {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.indexers
}

func (x *indexSet) setIndexers(indexers []*indexer) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.indexers = indexers
}

// indexerOf returns the indexer of a shard, or nil.
func (x *indexSet) indexerOf(shard *commitlog.Shard) *indexer {
	for _, ix := range x.current() {
		if ix.shard == shard {
			return ix
		}
	}
	return nil
}

// folderOf returns the folder with the indexes, next to the shards' folders. The log may move these aside.
func folderOf(shard *commitlog.Shard) string {
	return filepath.Join(filepath.Dir(shard.Dir()), folderName)
}

// stopOthers stops the indexers of all but the given shards. It returns false if ctx ends before they have stopped.
func (x *indexSet) stopOthers(ctx context.Context, shards []*commitlog.Shard) bool {
	var kept []*indexer
	for _, ix := range x.current() {
		if slices.Contains(shards, ix.shard) {
			kept = append(kept, ix)
			continue
		}

		ix.stop()
		select {
		case <-ix.done:
		case <-ctx.Done():
			return false
		}
		x.disk.ReportResult(ix.dir, nil) // a write that failed there is never retried
	}

	x.setIndexers(kept)
	return true
}

// removeUnused deletes the indexes of all but the given shards. No deletion would reach them.
func (x *indexSet) removeUnused(shards []*commitlog.Shard) error {
	if x.cfg.Dir == "" {
		return nil
	}
	if len(shards) == 0 {
		return RemoveIndexes(x.cfg.Dir)
	}

	dir := filepath.Join(x.cfg.Dir, folderName)
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	for _, f := range files {
		if !slices.ContainsFunc(shards, func(s *commitlog.Shard) bool { return filepath.Base(s.Dir()) == f.Name() }) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, f.Name())))
		}
	}
	return err
}

// startMissing starts an indexer for each shard that has none.
func (x *indexSet) startMissing(shards []*commitlog.Shard) error {
	if x.disk == nil && len(shards) > 0 {
		_, reserve := shards[0].DiskSpace()
		watched, err := disk.Watch(disk.Config{
			Dir:      filepath.Dir(shards[0].Dir()),
			Reserve:  2 * reserve, // the log needs its reserve, so the indexes stop first
			RetryAll: true,
			Logger:   slog.New(slog.DiscardHandler),
		})
		if err != nil {
			return err
		}
		x.disk = watched
	}

	indexers := make([]*indexer, len(shards))
	for i, shard := range shards {
		indexers[i] = x.indexerOf(shard)
		if indexers[i] == nil {
			indexers[i] = x.startIndexer(shard)
			shard.SetIndex(indexers[i])
		}
	}

	x.setIndexers(indexers)
	return nil
}

// closeTimeout is how long closing the indexes may take. On a failing disk, closing would otherwise hang forever. The
// next start then continues as after a crash.
const closeTimeout = 3 * time.Second

func (x *indexSet) closeFollowers() {
	followers := x.current()
	x.setIndexers(nil)
	for _, ix := range followers {
		ix.stop()
	}

	timeout := time.After(closeTimeout)
	for _, ix := range followers {
		select {
		case <-ix.done:
		case <-timeout:
			x.cfg.Logger.Warn("timed out closing the search index", "shard", ix.number, "err", ix.disk.Err())
			return
		}
	}

	if x.disk != nil {
		_ = x.disk.Close() // cannot fail
	}
}

// Close ends the indexes. It must be called before the log is closed.
func (x *indexSet) Close() {
	x.stop()
	x.running.Wait()
	x.closeFollowers()
}

// errPaused means that the index waits for its disk.
var errPaused = errors.New("indexing is waiting for the disk")

// checkDisk returns an error while the disk must not be written.
func (ix *indexer) checkDisk() error {
	if err := ix.disk.Err(); err != nil {
		return fmt.Errorf("%w: %w", errPaused, err)
	}
	if ix.disk.IsLow() {
		free, reserve := ix.disk.Space()
		return fmt.Errorf("%w: %d MiB free, but %d MiB are reserved for the commit log",
			errPaused, free>>20, reserve>>20)
	}
	return nil
}
