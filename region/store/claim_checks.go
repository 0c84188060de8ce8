package store

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

// Every node keeps checking that its database is the log's (claim_rules.go), and remembers the claim that it has
// accepted. Each transaction begins by comparing the claim with that one, so it notices a database that was replaced
// behind the same URL. A node that leads a shard also writes and renews the claim.

const (
	// defaultCheckInterval is the default of Config.CheckInterval.
	defaultCheckInterval = 5 * time.Second
	// silentChecks is for how many intervals a partition must stay unchanged before its writer counts as gone. That
	// outlasts an election or a quick restart.
	silentChecks = 6
	// idLength is the number of characters in a partition's ID, each of which has five random bits.
	idLength = 12
)

// claimChecker checks whose partition a store has.
type claimChecker struct {
	s      *Store
	shards shard.Set

	verdict atomic.Pointer[verdict]      // of the latest check that has reached one; nil before
	next    atomic.Pointer[pendingCheck] // the check that hasn't begun
	failure atomic.Pointer[error]        // see Store.Failure
	wake    job.Signal
	fatal   chan error // see Store.Fatal

	sighting *sighting // only for run; nil unless the latest check has found another log's partition
}

// verdict is the result of a check.
type verdict struct {
	log      logIdentity
	found    partition      // only the claim, if the log holds it
	mismatch *mismatchError // nil if the partition may be used
}

// pendingCheck lets callers wait for a check.
type pendingCheck struct {
	done chan struct{}
	err  error // set before done is closed
}

// sighting is what a node has seen of another log's partition, without a failed check in between.
type sighting struct {
	partition

	since      time.Time // when it first looked like this
	hasChanged bool
}

// mismatchError means that the database isn't the log's, or not yet. It wraps shard.ErrUnavailable.
type mismatchError struct {
	log         logIdentity
	found       partition
	mayTakeOver bool
	isInDoubt   bool // the log could take the partition over, but an idle region may be using it
	isRunning   bool // another log has been seen writing there, and hasn't gone silent since
	isSilent    bool
}

// Error has no times or counts, because status merges the shards that have the same reason.
func (e *mismatchError) Error() string {
	remedy := "correct store.url or, to change the database, run parley admin adopt-database"
	switch {
	case e.isRunning:
		remedy = "a running region writes there, so correct store.url or stop that region"
	case e.isInDoubt:
		remedy = "an earlier release wrote there, and may still be running, so correct store.url or, if that region " +
			"is gone, run parley admin adopt-database"
	case e.mayTakeOver:
		remedy = "this region takes it over once no other has written there for a while"
	}
	return fmt.Sprintf("wrong database: it has %s, but this region has %s: %s", e.found, e.log, remedy)
}

func (e *mismatchError) Unwrap() error { return shard.ErrUnavailable }

func newClaimChecker(s *Store, shards shard.Set) *claimChecker {
	c := &claimChecker{s: s, shards: shards, wake: job.NewSignal(), fatal: make(chan error, 1)}
	c.next.Store(&pendingCheck{done: make(chan struct{})})
	return c
}

// run checks the partition until ctx ends. It also connects and prepares for reads, so that the first read of a distant
// database needn't, and can't be interrupted in that by its deadline.
func (c *claimChecker) run(ctx context.Context) {
	var preparing sync.Once
	for {
		pending := c.next.Swap(&pendingCheck{done: make(chan struct{})})
		pending.err = c.s.runUnchecked(ctx, c.check)
		if _, isMismatch := errors.AsType[*mismatchError](pending.err); !isMismatch {
			c.sighting = nil
		}
		if errors.Is(pending.err, shard.ErrUnavailable) { // a mismatch, or a commit log without a leader
			c.failure.Store(nil)
		} else {
			c.failure.Store(&pending.err)
		}
		close(pending.done)

		if pending.err == nil {
			preparing.Do(func() { c.s.running.Go(func() { _ = c.s.prepareReads(ctx) }) }) // otherwise a read does it
		}
		if pending.err == nil && c.s.isLeader() {
			_ = c.s.runUnchecked(ctx, c.renew) // the writers report what keeps them from writing
		}

		select {
		case <-clock.Tick(c.s.cfg.CheckInterval):
		case <-c.wake:
		case <-ctx.Done():
			return
		}
	}
}

// renew shows other logs that the region is running. It is an operationFunc.
func (c *claimChecker) renew(ctx context.Context, queries map[string]string) error {
	held := c.verdict.Load().found
	_, err := c.s.pool.Exec(ctx, queries["claim_renew"], c.s.cfg.Region, held.ID, held.Log)
	return err
}

// recheck waits for a check that begins after the call, and returns its error.
func (c *claimChecker) recheck(ctx context.Context) error {
	pending := c.next.Load()
	c.wake.Send()
	select {
	case <-pending.done:
		return pending.err
	case <-ctx.Done():
		return fmt.Errorf("store: check whose database it is: %w", ctx.Err())
	case <-c.s.ctx.Done():
		return c.s.ctx.Err()
	}
}

// check reaches a verdict, and returns its mismatch or why there is no verdict. It is an operationFunc.
func (c *claimChecker) check(ctx context.Context, queries map[string]string) error {
	for {
		v, err := c.judge(ctx, queries)
		if errors.Is(err, errClaimChanged) {
			continue // another leader was faster
		}
		if err != nil {
			return err
		}

		c.publish(v)
		if v.mismatch != nil {
			return v.mismatch
		}
		return nil
	}
}

// judge decides whether the log may use the partition. If this node writes, it also claims the partition.
func (c *claimChecker) judge(ctx context.Context, queries map[string]string) (v verdict, err error) {
	isWriter := c.s.isLeader()
	if v.log, err = identityOf(ctx, c.shards); err != nil {
		return v, err
	}
	if v.found.claim, err = c.s.readClaim(ctx, queries); err != nil {
		return v, err
	}
	if v.log.holds(v.found.claim) {
		return v, nil
	}

	if v.found, err = c.s.readPartition(ctx, queries); err != nil {
		return v, err
	}
	right, err := v.log.rightTo(ctx, v.found, c.shards)
	if err != nil {
		return v, err
	}

	if right != mayUse {
		mismatch := c.observe(v.log, v.found)
		if right == mayTakeOver {
			fits, err := c.requireSameShards(ctx, queries, v.found)
			if err != nil {
				return v, err
			}
			mismatch.isInDoubt = fits && v.found.mayHideItsWriter()
			mismatch.mayTakeOver = fits && !mismatch.isInDoubt
		}
		if !mismatch.mayTakeOver || !mismatch.isSilent || !isWriter {
			v.mismatch = mismatch
			return v, nil
		}
		c.s.cfg.Logger.Info("taking over the database's partition from a silent commit log", "found", v.found.String())
	}
	if !isWriter {
		return v, nil
	}

	id := cmp.Or(v.found.ID, v.log.partition.GetId(), newPartitionID())
	if err := c.take(ctx, queries, v.log, v.found, id); err != nil {
		return v, err
	}
	return c.judge(ctx, queries)
}

// observe records a look at another log's partition, and returns the mismatch.
func (c *claimChecker) observe(log logIdentity, p partition) *mismatchError {
	if c.sighting == nil || !p.isUnchanged(c.sighting.partition) {
		c.sighting = &sighting{partition: p, since: time.Now(), hasChanged: c.sighting != nil}
	}

	isSilent := p.isEmpty() || time.Since(c.sighting.since) >= c.s.silence()
	return &mismatchError{log: log, found: p, isSilent: isSilent, isRunning: c.sighting.hasChanged && !isSilent}
}

// requireSameShards reports whether the log can restore a partition, and otherwise has the node stop.
func (c *claimChecker) requireSameShards(ctx context.Context, queries map[string]string, p partition) (bool, error) {
	want, err := c.s.wantedShards(ctx, queries, p, len(c.shards))
	if err != nil {
		return false, err
	}

	if want != len(c.shards) && len(c.fatal) == 0 {
		c.fatal <- &ShardsError{Has: len(c.shards), Want: want, found: p}
	}
	return want == len(c.shards), nil
}

// take claims a partition under an ID, and then records that in the log. If it is interrupted in between, the claim
// makes the partition the log's own.
func (c *claimChecker) take(
	ctx context.Context, queries map[string]string, log logIdentity, p partition, id string,
) error {
	if next := (claim{ID: id, Log: log.name, Shards: len(c.shards)}); next != p.claim {
		if err := c.s.writeClaim(ctx, queries, p, next); err != nil {
			return err
		}
	}
	if log.partition.GetId() == id {
		return nil
	}

	use := &logpb.Partition{Id: id, Origins: p.origins(), Replaces: log.partition.GetId()}
	_, err := c.shards[0].Execute(ctx, &logpb.Command{UsePartition: use})
	return err
}

func newPartitionID() string { return strings.ToLower(rand.Text()[:idLength]) }

// publish stores a verdict, and logs a change.
func (c *claimChecker) publish(v verdict) {
	var was *mismatchError
	if earlier := c.verdict.Swap(&v); earlier != nil {
		was = earlier.mismatch
	}

	switch {
	case v.mismatch != nil && (was == nil || was.Error() != v.mismatch.Error()):
		c.s.cfg.Logger.Error("not using the database", "err", v.mismatch)
	case v.mismatch == nil && was != nil:
		c.s.cfg.Logger.Info("the database belongs to the commit log now", "log", v.log.String())
	}
}

// accepted returns the claim that transactions must find. It waits for the first verdict.
func (c *claimChecker) accepted(ctx context.Context) (claim, error) {
	if c.verdict.Load() == nil {
		if err := c.recheck(ctx); err != nil {
			return claim{}, err
		}
	}

	v := c.verdict.Load()
	if v.mismatch != nil {
		return claim{}, v.mismatch
	}
	return v.found.claim, nil
}

// silence is how long a partition must stay unchanged before its writer counts as gone.
func (s *Store) silence() time.Duration { return silentChecks * s.cfg.CheckInterval }

// prepareWrites makes sure that the log holds the partition, and that every table has one. This node must lead a shard.
func (s *Store) prepareWrites(ctx context.Context) error {
	c := s.claims.Load()
	return s.query(ctx, func(ctx context.Context, queries map[string]string) error {
		if v := c.verdict.Load(); !v.log.holds(v.found.claim) {
			if err := c.recheck(ctx); err != nil {
				return err
			}
		}
		return s.createPartitions(ctx, queries)
	})
}

// Mismatch returns an error that names both sides while the database is known not to be the log's. The store then
// neither reads nor writes.
func (s *Store) Mismatch() error {
	if c := s.claims.Load(); c != nil {
		if v := c.verdict.Load(); v != nil && v.mismatch != nil {
			return v.mismatch
		}
	}
	return nil
}

// Failure returns the error of the latest check if that couldn't read the database. Every node checks, even if it has
// nothing to read or write.
func (s *Store) Failure() error {
	if c := s.claims.Load(); c != nil {
		if err := c.failure.Load(); err != nil {
			return *err
		}
	}
	return nil
}

// Fatal delivers a *ShardsError, with which the node must stop serving. It must be called after Follow.
func (s *Store) Fatal() <-chan error { return s.claims.Load().fatal }

// AwaitAdoption waits while a new log is about to take over a partition, so that its node doesn't serve without the
// restrictions that the partition has. It doesn't wait for an unavailable database, or for a running region to stop. It
// returns the error of Fatal, if there is one by then. It must be called after Follow.
func (s *Store) AwaitAdoption(ctx context.Context) error {
	c := s.claims.Load()
	ctx, cancel := context.WithTimeout(ctx, 2*s.silence())
	defer cancel()

	for c.isAboutToAdopt(ctx) && retry.Sleep(ctx, s.cfg.CheckInterval/5) {
	}

	select {
	case err := <-c.fatal:
		return err
	default:
		return nil
	}
}

// isAboutToAdopt reports whether a new log has found a partition, and only has to wait for its silence.
func (c *claimChecker) isAboutToAdopt(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	if log, err := identityOf(ctx, c.shards); err != nil || !log.mayAdopt {
		return false
	}

	mismatch, ok := errors.AsType[*mismatchError](c.recheck(ctx))
	return ok && mismatch.mayTakeOver && !mismatch.isRunning
}
