package files

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
)

// A bucket belongs to one commit log. Any other log would erase, re-encrypt, back up and serve files that aren't its
// own. So a log keeps renewing a claim in the bucket, under its first origin, which recoveries preserve. The bucket is
// unavailable to a log that finds another log's claim.
//
// A region that starts over has a new log, and still needs its files. So a log takes over from a silent log of the
// same region, if it can be that log's successor. But it may also have started without its disk, or belong to another
// installation while the bucket's owner is down. So the earlier claim stays, and the takeover lasts only until that
// claim is renewed.
//
// Claims aren't part of the marker, which may be encrypted with another installation's key. Each log writes only its
// own claim, so the bucket needs no conditional writes.

const (
	// renewInterval is how often the leader of shard 0 renews the claim.
	renewInterval = 10 * time.Second
	// claimSilence is how long a node must see a claim unchanged before its log takes over.
	claimSilence = 3 * renewInterval
	// newLogTime is how long after its bootstrap a log can take over whatever the date of the other claim is, which may
	// be from a wrong clock.
	newLogTime = 10 * time.Minute
	// recheckInterval is how often every node reads the claims.
	recheckInterval = time.Minute
)

// claim says that a log uses the bucket.
type claim struct {
	Renewed int64 `json:"renewed"` // in Unix milliseconds
	// Replaces has the claims that the log has taken over from: their Renewed at that time, by first origin.
	Replaces map[string]int64 `json:"replaces,omitempty"`
}

// claims are the claims in a bucket, by first origin.
type claims map[string]claim

func claimName(log string) string { return claimDir + log + infoSuffix }

// readClaims returns the claims in a bucket. It skips a damaged claim, which its log replaces if it still runs.
func readClaims(ctx context.Context, b Bucket) (claims, error) {
	ctx, cancel := progress.WithTimeout(ctx, smallTimeout)
	defer cancel()

	all := make(claims)
	for o, err := range b.List(ctx, claimDir) {
		if err != nil {
			return nil, err
		}
		log := strings.TrimSuffix(strings.TrimPrefix(o.Name, claimDir), infoSuffix)
		if event.CheckOrigin(log) != nil {
			continue
		}

		object, err := b.Open(ctx, o.Name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		data, err := io.ReadAll(object)
		if err := errors.Join(err, object.Close()); err != nil {
			return nil, err
		}

		var c claim
		if json.Unmarshal(data, &c) == nil {
			all[log] = c
		}
	}

	return all, nil
}

// rivalsOf returns the logs whose claims keep a log from using the bucket, sorted.
func (all claims) rivalsOf(log string) (rivals []string) {
	own, hasClaim := all[log]
	for _, other := range slices.Sorted(maps.Keys(all)) {
		replaced, isPredecessor := own.Replaces[other]
		_, isSuccessor := all[other].Replaces[log]
		switch {
		case other == log:
		case isPredecessor && replaced == all[other].Renewed: // it has stayed silent
		case isSuccessor && !isPredecessor && hasClaim: // it gives way to this log
		default:
			rivals = append(rivals, other)
		}
	}
	return rivals
}

// claimedError means that a bucket belongs to another log.
type claimedError struct {
	bucket     string
	log, rival string
	isWaiting  bool // the log is about to take over, unless the rival turns out to be running
}

func (e *claimedError) Error() string {
	remedy := fmt.Sprintf("give each region its own storage or, if %s is gone for good, delete %s there",
		e.rival, claimName(e.rival))
	if e.isWaiting {
		remedy = fmt.Sprintf("waiting %s to see whether %s is still running", claimSilence, e.rival)
	}
	return fmt.Sprintf("%s belongs to commit log %s, but this region has %s: %s", e.bucket, e.rival, e.log, remedy)
}

// claimedBucket is a Bucket that is unavailable while it belongs to another log, and until that is known.
type claimedBucket struct {
	bucket Bucket
	log    func(context.Context) (commitlog.LogID, error)
	now    func() time.Time

	mu        sync.Mutex
	isOwn     bool                // by the latest check that could read the claims
	refusal   error               // likewise; a *claimedError or nil
	sightings map[string]sighting // by rival
}

var _ Bucket = (*claimedBucket)(nil)

// sighting is what a node has seen of a rival's claim.
type sighting struct {
	renewed    int64
	since      time.Time // when the node first read that value
	hasChanged bool      // the node has read another value before
}

// renewal is the next claim of a log that may use the bucket.
type renewal struct {
	claim

	log        string // its first origin
	isTakeover bool   // the stored claim doesn't replace all rivals yet
}

// check reads the claims, and decides whether the log may use the bucket. It writes nothing. If the claims or the log
// are unavailable, the earlier decision stands.
func (b *claimedBucket) check(ctx context.Context) (renewal, error) {
	asking, cancel := context.WithTimeout(ctx, smallTimeout)
	defer cancel()
	log, err := b.log(asking)
	if err != nil {
		return renewal{}, err
	}
	all, err := readClaims(ctx, b.bucket)
	if err != nil {
		return renewal{}, err
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	b.refusal = b.decide(log, all)
	b.isOwn = b.refusal == nil
	if !b.isOwn {
		return renewal{}, b.refusal
	}

	next := renewal{claim: claim{Renewed: b.now().UnixMilli(), Replaces: map[string]int64{}}, log: log.FirstOrigin}
	maps.Copy(next.Replaces, all[next.log].Replaces)
	for _, rival := range all.rivalsOf(next.log) {
		next.Replaces[rival] = all[rival].Renewed
		next.isTakeover = true
	}
	return next, nil
}

// decide records the claims of a log's rivals, and returns a *claimedError unless the log can take over from all of
// them. The caller holds b.mu.
func (b *claimedBucket) decide(log commitlog.LogID, all claims) (refusal error) {
	now := b.now()
	isNew := now.Sub(time.UnixMilli(log.BootstrappedAt)) < newLogTime

	earlier := b.sightings
	b.sightings = make(map[string]sighting)
	for _, rival := range all.rivalsOf(log.FirstOrigin) {
		seen, wasSeen := earlier[rival]
		if !wasSeen || seen.renewed != all[rival].Renewed {
			seen = sighting{renewed: all[rival].Renewed, since: now, hasChanged: wasSeen}
		}
		b.sightings[rival] = seen

		isSameRegion := event.RegionOf(rival) == event.RegionOf(log.FirstOrigin)
		maySucceed := isSameRegion && (isNew || seen.renewed <= log.BootstrappedAt)
		if maySucceed && now.Sub(seen.since) >= claimSilence {
			continue
		}

		isWaiting := maySucceed && !seen.hasChanged
		if refusal == nil || !isWaiting {
			refusal = &claimedError{bucket: b.String(), log: log.FirstOrigin, rival: rival, isWaiting: isWaiting}
		}
	}

	return refusal
}

// renew writes the log's claim, unless the bucket belongs to another log.
func (b *claimedBucket) renew(ctx context.Context) error {
	next, err := b.check(ctx)
	if err != nil {
		return err
	}
	return b.write(ctx, next)
}

// recheck returns an error unless the log may use the bucket now. It records a takeover, so that no other node has to
// wait for it.
func (b *claimedBucket) recheck(ctx context.Context) error {
	next, err := b.check(ctx)
	if next.isTakeover {
		_ = b.write(ctx, next) // otherwise the next renewal records it
	}
	return err
}

func (b *claimedBucket) write(ctx context.Context, next renewal) error {
	ctx, cancel := progress.WithTimeout(ctx, smallTimeout)
	defer cancel()
	data, _ := json.Marshal(next.claim) // only plain fields
	return b.bucket.Put(ctx, claimName(next.log), newBytes(data), int64(len(data)))
}

// admit returns an error unless the log may use the bucket. That doesn't depend on its own claim, so that files can be
// read and removed while the bucket is full. A nil receiver admits any log.
func (b *claimedBucket) admit(ctx context.Context) error {
	if b == nil {
		return nil
	}

	b.mu.Lock()
	isOwn := b.isOwn
	b.mu.Unlock()
	if isOwn {
		return nil
	}
	return b.recheck(ctx)
}

// problem returns a *claimedError if the bucket is known to belong to another log. The receiver may be nil.
func (b *claimedBucket) problem() error {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.refusal
}

// Put implements Bucket.
func (b *claimedBucket) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if err := b.admit(ctx); err != nil {
		return err
	}
	return b.bucket.Put(ctx, name, content, size)
}

// Create implements Bucket.
func (b *claimedBucket) Create(ctx context.Context, name string, content []byte) error {
	if err := b.admit(ctx); err != nil {
		return err
	}
	return b.bucket.Create(ctx, name, content)
}

// Open implements Bucket.
func (b *claimedBucket) Open(ctx context.Context, name string) (Object, error) {
	if err := b.admit(ctx); err != nil {
		return nil, err
	}
	return b.bucket.Open(ctx, name)
}

// Remove implements Bucket.
func (b *claimedBucket) Remove(ctx context.Context, name string) error {
	if err := b.admit(ctx); err != nil {
		return err
	}
	return b.bucket.Remove(ctx, name)
}

// List implements Bucket.
func (b *claimedBucket) List(ctx context.Context, prefix string) iter.Seq2[Stored, error] {
	return func(yield func(Stored, error) bool) {
		if err := b.admit(ctx); err != nil {
			yield(Stored{}, err)
			return
		}
		b.bucket.List(ctx, prefix)(yield)
	}
}

// String implements Bucket.
func (b *claimedBucket) String() string { return b.bucket.String() }

// renewClaim keeps renewing the log's claim until ctx ends.
func (f *Files) renewClaim(ctx context.Context) {
	for f.claimed != nil && ctx.Err() == nil {
		_ = f.bucketError(f.claimed.renew(ctx)) // bucketError counts and logs a failure
		retry.Sleep(ctx, clock.UntilTick(renewInterval))
	}
}

// watchClaims keeps checking whose the bucket is until ctx ends.
func (f *Files) watchClaims(ctx context.Context) {
	for f.claimed != nil && retry.Sleep(ctx, clock.UntilTick(recheckInterval)) {
		_ = f.claimed.recheck(ctx) // WriteProblem reports a refusal
	}
}

// CheckClaims returns an error if a bucket is known to belong to another log than the one with the given first origin.
// It writes nothing.
func CheckClaims(ctx context.Context, b Bucket, log string) error {
	all, _ := readClaims(ctx, b) // a node starts while its bucket is unavailable
	if rivals := all.rivalsOf(log); len(rivals) > 0 {
		return &claimedError{bucket: b.String(), log: log, rival: rivals[0]}
	}
	return nil
}

// AwaitClaims returns an error unless a log that is being recovered will be able to use a bucket. If the log has to
// take over from another, it waits until that is decided. It writes nothing. firstOrigin identifies the log, and is
// called only if the bucket has claims. If it returns "", the check passes.
func AwaitClaims(ctx context.Context, b Bucket, firstOrigin func() string) error {
	all, err := readClaims(ctx, b)
	if err != nil || len(all) == 0 {
		return err
	}
	log := commitlog.LogID{FirstOrigin: firstOrigin(), BootstrappedAt: time.Now().UnixMilli()}
	if log.FirstOrigin == "" {
		return nil
	}

	claimed := &claimedBucket{
		bucket: b,
		log:    func(context.Context) (commitlog.LogID, error) { return log, nil },
		now:    time.Now,
	}
	for {
		_, err := claimed.check(ctx)
		refusal, isRefused := errors.AsType[*claimedError](err)
		if !isRefused || !refusal.isWaiting || !retry.Sleep(ctx, time.Second) {
			return err
		}
	}
}
