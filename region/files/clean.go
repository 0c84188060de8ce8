package files

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// deleteInterval is how often the files of deleted messages are removed.
	deleteInterval = time.Second
	// cleanInterval is how often uploads and copies are examined.
	cleanInterval = time.Hour
	// unsentTime is how long an unfinished upload is kept, and a file without a message.
	unsentTime = 24 * time.Hour
	// maxPrefetchBytes is the size up to which a region fetches a file with its message.
	maxPrefetchBytes = 8 << 20
	// maxPrefetchAge keeps a region that catches up from filling its cache with old files. Keepers receive old files
	// through a sweep.
	maxPrefetchAge = 7 * 24 * time.Hour
	// maxFetchRetries is how many times prefetch retries a failed fetch.
	maxFetchRetries = 5
)

var (
	deleteJob = job.Job{
		Name:     "files_deletion",
		Failure:  "cannot remove deleted files",
		Interval: deleteInterval,
		Delay:    deleteInterval,
	}
	cleanJob = job.Job{
		Name:     "files_cleanup",
		Failure:  "cannot clean up file storage",
		Interval: cleanInterval,
		Delay:    time.Second,
	}
	settleJob = job.Job{
		Name:     "files_replication",
		Failure:  "some files are not yet replicated to all regions that should store them",
		Interval: settleInterval,
		Delay:    time.Second,
	}
)

// Run brings files to the regions that keep them, removes those that are no longer needed, and fetches the files of new
// messages. It works while this node leads shards of the region's log. On every node, it also replaces damaged files,
// and checks whose the bucket is. It returns when ctx has ended.
func (f *Files) Run(ctx context.Context, r *region.Region, jobs *job.Runner) {
	f.region.Store(r)

	var onEveryNode sync.WaitGroup
	defer onEveryNode.Wait()
	onEveryNode.Go(func() { f.repairDamaged(ctx) })
	onEveryNode.Go(func() { f.watchClaims(ctx) })

	jobs.Leadership.RunPerShard(ctx, len(r.Shards()), func(ctx context.Context, number int) {
		var running sync.WaitGroup
		defer running.Wait()
		if number == 0 {
			running.Go(func() { f.renewClaim(ctx) })
			running.Go(func() { jobs.Run(ctx, cleanJob, f.Clean) })
			running.Go(func() {
				defer f.metrics.unsettled.Reset()
				jobs.Run(ctx, settleJob, newSweeper(f).step)
			})
		}

		shard := r.Shards()[number]
		running.Go(func() { f.follow(ctx, shard, &running) })
		jobs.Run(ctx, deleteJob, func(ctx context.Context) error { return f.removeDeleted(ctx, shard) }, "shard",
			number)
	})
}

// removeDeleted removes the files of deleted messages of a shard, in all regions. A file stays if another message has
// it. The log also lists the files of dropped replicas, whose cached copies are removed.
func (f *Files) removeDeleted(ctx context.Context, shard shard.Shard) error {
	for {
		ids, err := shard.DeletedFiles(ctx, 100)
		if err != nil || len(ids) == 0 {
			return err
		}

		err = f.eachFile(ctx, ids, func(x *findings) error { return f.removeIfUnneeded(ctx, x) })
		if err != nil && !isUnreadable(err) { // a sweep removes such a file once it is readable
			return err
		}

		result, err := shard.AppendSync(ctx, &logpb.Command{RemovedFiles: ids})
		if err != nil {
			return err
		}
		if result.Refusal != nil {
			return result.Refusal
		}
	}
}

// removeIfUnneeded handles the deletion of a message in this region: it removes the file if no other message uses it.
func (f *Files) removeIfUnneeded(ctx context.Context, x *findings) error {
	if x.isDeleted() {
		_, err := f.removeEverywhere(ctx, x)
		return err
	}

	self := f.cfg.Region
	if x.holdings[self].GetIsKept() && len(x.deleted) > 0 { // its other messages may call for other keepers
		return f.settleSoon(ctx, x.id)
	}
	if len(x.uses[self]) == 0 && x.isKeptOutside(self, f.regions()) {
		return f.removeFrom(ctx, copyDir, x.id)
	}
	return nil
}

// settleSoon marks a file for the sweeper, which retries until the file is settled. Unlike an upload's empty mark, this
// mark has one byte, so the sweeper doesn't wait for a message that this region may never get.
func (f *Files) settleSoon(ctx context.Context, id string) error {
	ctx, cancel := progress.WithTimeout(ctx, smallTimeout)
	defer cancel()
	return f.bucketError(f.unplacedVault().bucket.Put(ctx, unsentDir+id, newBytes([]byte{1}), 1))
}

// remove removes a file, whether it is kept or cached.
func (f *Files) remove(ctx context.Context, id string) error {
	if err := f.removeFrom(ctx, fileDir, id); err != nil {
		return err
	}
	return f.removeFrom(ctx, copyDir, id)
}

// removeFrom removes a file from one folder of the bucket. The description names the charge, so it is removed after the
// content. A rotation may write the content again in between: see rotate.go.
func (f *Files) removeFrom(ctx context.Context, dir, id string) error {
	ctx, cancel := progress.WithTimeout(ctx, pieceTimeout)
	defer cancel()

	if dir == fileDir {
		f.forget(id)
		f.refundFile(ctx, id)
	}

	for _, name := range []string{dir + id, dir + id + infoSuffix, dir + id} {
		if err := f.cfg.Bucket.Remove(ctx, name); err != nil {
			return f.bucketError(err)
		}
	}
	return nil
}

// follow reads the rows of a shard from now on. It requests the files of messages, and tells the sweeper of moves. If
// it misses a file, the region fetches the file when a user opens it or a holder sweeps.
func (f *Files) follow(ctx context.Context, shard shard.Shard, prefetches *sync.WaitGroup) {
	for delays := retry.New(deleteInterval, time.Minute); ctx.Err() == nil; delays.Wait(ctx) {
		end, err := shard.LastRow(ctx)
		if err != nil {
			continue
		}
		feed, err := shard.Feed(ctx, end, "")
		if err != nil {
			continue
		}

		f.homesChanged.Store(true) // a user may have moved before this feed began
		for err == nil {
			batch, failure := feed.Next(ctx)
			for _, row := range batch.Rows {
				switch change := row.Change.(type) {
				case *state.EventAdded:
					f.requestFiles(ctx, change, prefetches)
				case *state.RecordChanged:
					if u, _ := change.Record.(*logpb.UserHome); u.GetMoves() > 0 { // a first home changes no keeper
						f.homesChanged.Store(true)
					}
				}
			}
			err = failure
		}
		feed.Close()
	}
}

// requestFiles requests the files of a message, except those beyond the sender's share of the queue.
func (f *Files) requestFiles(ctx context.Context, added *state.EventAdded, prefetches *sync.WaitGroup) {
	e := added.Event
	if e.Forwarded == "" && f.cfg.Now().Sub(time.UnixMilli(e.Stamp.TS)) > maxPrefetchAge {
		return
	}

	if len(e.Files) == 0 {
		return
	}

	payer := f.payerOf(ctx, e.From)
	for _, file := range e.Files {
		if f.prefetchQueue.TryAcquire(payer) != nil {
			return
		}

		prefetches.Go(func() { // ends with ctx
			defer f.prefetchQueue.Release(payer)
			// The file's keepers must record the new conversation. Otherwise, deleting the original message while this
			// region is unreachable would remove the file.
			if e.Forwarded != "" && event.RegionOf(e.Origin) == f.cfg.Region {
				_ = f.settleSoon(ctx, file.ID) // otherwise they find out within settledTime
			}

			if f.prefetching.Acquire(ctx, payer) == nil {
				defer f.prefetching.Release(payer)
				f.prefetch(ctx, file, !added.IsBackfilled) // old files would take the link that a backfill spares
			}
		})
	}
}

// prefetch fetches the file of a message, and tries again for a short time.
func (f *Files) prefetch(ctx context.Context, file event.File, mayCache bool) {
	err := f.fetchIfWanted(ctx, file, mayCache)
	delays := retry.New(deleteInterval/4, deleteInterval)
	for range maxFetchRetries { // the link may have only just recovered
		if !errors.Is(err, shard.ErrUnavailable) || !delays.Wait(ctx) {
			break
		}
		err = f.fetchIfWanted(ctx, file, mayCache)
	}

	if err != nil && ctx.Err() == nil {
		f.logger.Info("cannot prefetch a file: it will be fetched when a user opens it", "file", file.ID, "err", err)
	}
}

// fetchIfWanted fetches a file that this region lacks, if the region is a keeper or may cache a small file.
func (f *Files) fetchIfWanted(ctx context.Context, file event.File, mayCache bool) error {
	if _, err := f.describe(ctx, fileDir+file.ID); !errors.Is(err, ErrNotFound) {
		return err
	}

	x := f.locateUses(ctx, file.ID)
	owner, err := f.homesOf(ctx, x.owner())
	if err != nil {
		return err
	}

	if slices.Contains(f.keepers(x, owner), f.cfg.Region) {
		_, err := f.answerSettle(ctx, file.ID)
		return err
	}

	// A trimmed message has only the file's ID.
	if !mayCache || file.Size == 0 || file.Size > min(maxPrefetchBytes, f.cfg.CopyBytes/16) {
		return nil
	}
	if _, err := f.describe(ctx, copyDir+file.ID); !errors.Is(err, ErrNotFound) {
		return err
	}
	return f.Fetch(ctx, file.ID)
}

// Clean removes uploads and files that were not sent within a day, and the oldest cached copies above the limit.
func (f *Files) Clean(ctx context.Context) error {
	return errors.Join(f.cleanUploads(ctx), f.cleanUnsent(ctx), f.cleanCopies(ctx), f.auditCharges(ctx))
}

func (f *Files) isOld(o Stored) bool { return f.cfg.Now().Sub(o.Written) > unsentTime }

func (f *Files) cleanUploads(ctx context.Context) error {
	for o, err := range f.cfg.Bucket.List(ctx, uploadDir) {
		if err == nil && f.isOld(o) {
			err = f.expire(ctx, o.Name)
		}
		if err != nil {
			return f.bucketError(err)
		}
	}
	return nil
}

// cleanUnsent removes files for which no region has a message. A log that is younger than a file may have lost the
// message, or not have recovered it yet, and keeps the file.
func (f *Files) cleanUnsent(ctx context.Context) error {
	r, err := f.startedRegion()
	if err != nil {
		return err
	}
	bootstrap, err := r.Shards()[0].Bootstrap(ctx)
	if err != nil {
		return err
	}
	founded := event.Founded(bootstrap.GetOrigin())

	var ids []string
	for o, err := range f.cfg.Bucket.List(ctx, unsentDir) {
		if err != nil {
			return f.bucketError(err)
		}
		if id := strings.TrimPrefix(o.Name, unsentDir); f.isOld(o) && HomeOf(id) != "" {
			ids = append(ids, id)
		}
	}

	return f.eachFile(ctx, ids, func(x *findings) error {
		d, err := f.describe(ctx, fileDir+x.id)
		switch {
		case errors.Is(err, ErrNotFound): // an interrupted Finish leaves content without a description
			err = f.removeFrom(ctx, fileDir, x.id)
		case err != nil || d.Uploaded < founded:
		case x.isUsed() || len(x.deleted) > 0 || len(d.Convs) > 0: // sweeps handle files that were sent
		default:
			if err = x.failure(""); err == nil { // the user may have moved, and sent it there
				err = f.remove(ctx, x.id)
			}
		}
		if err != nil {
			return err
		}

		return f.bucketError(f.cfg.Bucket.Remove(ctx, unsentDir+x.id))
	})
}

// cleanCopies removes the oldest cached copies above the limit. A copy that may be the last one stays, and does not
// count. Such copies can't pile up, because no more arrive while their keepers are unreachable.
func (f *Files) cleanCopies(ctx context.Context) error {
	var all []Stored
	var bytes int64
	limit := f.cfg.CopyBytes
	if primary, _ := f.cfg.Keys.Primary(); primary != keyring.Plaintext { // so that the largest copy still fits
		limit = keyring.EncryptedSize(limit)
	}

	for o, err := range f.cfg.Bucket.List(ctx, copyDir) {
		if err != nil {
			return f.bucketError(err)
		}

		o.Name = strings.TrimPrefix(o.Name, copyDir)
		if HomeOf(o.Name) == "" { // a description
			continue
		}
		if o.Bytes > limit { // the limit was lowered: this copy goes first, so that it does not displace all others
			o.Written = time.Time{}
		}
		all = append(all, o)
		bytes = bytes + o.Bytes
	}
	slices.SortFunc(all, func(a, b Stored) int {
		return cmp.Or(a.Written.Compare(b.Written), strings.Compare(a.Name, b.Name))
	})

	f.copied.Store(0)
	var oldest []string
	for _, o := range all {
		if bytes <= limit {
			break
		}
		oldest = append(oldest, o.Name)
		bytes = bytes - o.Bytes
	}

	return f.eachFile(ctx, oldest, func(x *findings) error {
		self := f.cfg.Region
		isOnlyCached := x.holdings[self] != nil && !x.holdings[self].GetIsKept()
		if isOnlyCached && !x.isKeptOutside(self, f.regions()) && (x.isUsed() || x.failure("") != nil) {
			return nil
		}
		return f.removeFrom(ctx, copyDir, x.id)
	})
}
