package files

import (
	"context"
	"errors"
	"io"
	"path"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Both installations have a region us-east, and a user ann.
func TestAnotherInstallationCannotUseTheBucket(t *testing.T) {
	t.Parallel()
	const content = "hello"
	attempts := map[string]func(t *testing.T, staging *site, id string) error{
		"download": func(_ *testing.T, staging *site, id string) error {
			_, err := staging.download(id)
			return err
		},
		"attach": func(t *testing.T, staging *site, id string) error {
			_, err := staging.Uploaded(t.Context(), id, "ann")
			return err
		},
		"sign": func(t *testing.T, staging *site, id string) error {
			_, _, err := staging.SharedPath(t.Context(), id)
			return err
		},
		"upload": func(t *testing.T, staging *site, _ string) error {
			_, err := staging.UploadsTo(us).Create(t.Context(), "ann", event.File{Name: "a", Size: 5})
			return err
		},
		"erase": func(t *testing.T, staging *site, _ string) error { return staging.EraseUploads(t.Context(), "ann") },
		"clean": func(t *testing.T, staging *site, _ string) error {
			staging.cfg.Now = func() time.Time { return time.Now().Add(2 * unsentTime) }
			return staging.Clean(t.Context())
		},
		"encrypt": func(t *testing.T, staging *site, _ string) error {
			staging.cfg.Keys = keyringtest.New(t)
			_, err := reencrypt(t, staging.Files, 1)
			return err
		},
		"back up": func(t *testing.T, staging *site, _ string) error {
			_, err := staging.BackUp(t.Context(), newFolder(t), func(*logpb.Zone) bool { return true })
			return err
		},
	}

	for name, attempt := range attempts {
		t.Run(name, func(t *testing.T) {
			bucket := newFolder(t)
			production, staging := startSite(t, us, bucket), startSite(t, us, bucket)
			require.NoError(t, production.claimed.renew(t.Context()))
			file := production.sent([]byte(content))
			before := rawObjects(t, bucket)

			err := attempt(t, staging, file.ID)
			require.Equal(t, before, rawObjects(t, bucket))
			require.ErrorAs(t, err, new(*claimedError))
			production.requireContent(file.ID, content)
			require.NoError(t, production.WriteProblem())
		})
	}
}

// useBucket restarts a region's file storage with another bucket.
func (w *world) useBucket(name string, s store) {
	x := w.sites[name]
	x.store = s
	x.claimed = &claimedBucket{bucket: s, log: x.cfg.Log, now: time.Now}
	x.cfg.Bucket = x.claimed
	x.marker.Store(nil)
}

// A keeper must not confirm a file in a bucket from which another log can remove it.
func TestRegionGivesNoFileUpToAKeeperWithAnotherLogsBucket(t *testing.T) {
	for _, owner := range []string{"another region's", "another installation's"} {
		t.Run(owner, func(t *testing.T) {
			w := newWorld(t)
			other := w.sites[us]
			if owner == "another installation's" {
				other = startSite(t, eu, newFolder(t))
			}
			require.NoError(t, other.claimed.renew(t.Context()))
			own := w.sites[eu].store
			w.useBucket(eu, other.store)

			file := w.sites[us].upload([]byte("hello"))
			w.room(ap).send(file)
			w.setHomes(eu, "")
			require.NoError(t, w.sweepers[us].sweep(t.Context()))
			require.Contains(t, w.holders(fileDir, file), us)
			_, err := w.sites[us].Depending(t.Context(), us, false)
			require.ErrorIs(t, err, shard.ErrUnavailable, "the file counts as neither safe nor lost")

			w.useBucket(eu, own)
			w.work()
			w.requireKept(file, eu)
		})
	}
}

// An empty bucket can't be told from the replacement of a lost one. The manual says how to get its files back.
func TestFilesFromAMistakenBucketCanBeCopiedBack(t *testing.T) {
	w := newWorld(t)
	own, mistaken := w.sites[eu].store, newFolder(t)
	w.useBucket(eu, mistaken)
	file := w.sites[us].upload([]byte("hello"))
	w.room(ap).send(file)
	w.setHomes(eu, "")
	w.work()

	w.useBucket(eu, own)
	w.requireKept(file)
	for _, dir := range []string{fileDir, unsentDir, usageDir} {
		for o, err := range mistaken.List(t.Context(), dir) {
			require.NoError(t, err)
			require.NoError(t, copyObject(t.Context(), mistaken, own, o.Name))
		}
	}
	w.requireKept(file, eu)
	w.sites[ap].requireContent(file.ID, "hello")
}

// claimant is a region's log and its only node, in virtual time.
type claimant struct {
	*Files

	t    *testing.T
	log  commitlog.LogID
	skew time.Duration
	stop func()
}

// newClaimant bootstraps a log now, and starts its node.
func newClaimant(t *testing.T, region string, b Bucket) *claimant {
	time.Sleep(time.Second) // virtual time, for another origin
	log := commitlog.LogID{FirstOrigin: event.NewOrigin(region, time.Now()), BootstrappedAt: time.Now().UnixMilli()}
	c := &claimant{t: t, log: log}
	c.start(b)
	return c
}

func (c *claimant) start(b Bucket) {
	log, skew := c.log, c.skew
	c.Files = newFiles(c.t, b, nil)
	c.claimed = &claimedBucket{
		bucket: b,
		log:    func(context.Context) (commitlog.LogID, error) { return log, nil },
		now:    func() time.Time { return time.Now().Add(skew) },
	}
	c.cfg.Bucket = c.claimed

	ctx, cancel := context.WithCancel(c.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		c.renewClaim(ctx)
	}()
	c.stop = func() {
		cancel()
		<-done
	}
	c.t.Cleanup(c.stop)
	time.Sleep(time.Second) // virtual time, for the first renewal
}

// requireUses checks whether the node can use its bucket after some virtual time.
func (c *claimant) requireUses(after time.Duration, want bool) {
	c.t.Helper()
	time.Sleep(after) // virtual time
	_, _, err := c.SharedPath(c.t.Context(), "us-east.1")
	c.CheckWritable(c.t.Context())
	if want {
		require.NoError(c.t, errors.Join(err, c.WriteProblem()))
		return
	}
	require.ErrorIs(c.t, err, shard.ErrUnavailable)
	require.ErrorContains(c.t, c.WriteProblem(), "but this region has "+c.log.FirstOrigin)
}

// takeoverTime is how long a takeover takes at most.
const takeoverTime = claimSilence + 2*renewInterval

// withOwner runs a test in virtual time, with a bucket that a running log has claimed.
func withOwner(t *testing.T, test func(t *testing.T, b Bucket, owner *claimant)) {
	clocktest.Bubble(t, func(t *testing.T) {
		b := NewFolder(t.TempDir(), 0)
		owner := newClaimant(t, us, b)
		owner.requireUses(time.Minute, true)
		test(t, b, owner)
	})
}

func TestNewLogDoesNotTakeOverFromARunningOne(t *testing.T) {
	for _, skew := range []time.Duration{0, time.Hour, -time.Hour} {
		withOwner(t, func(t *testing.T, b Bucket, production *claimant) {
			production.stop()
			production.skew = skew
			production.start(b)

			staging := newClaimant(t, us, b)
			for range 2 * takeoverTime / time.Second {
				staging.requireUses(time.Second, false)
			}
			require.EqualError(t, staging.WriteProblem(), b.String()+" belongs to commit log "+
				production.log.FirstOrigin+", but this region has "+staging.log.FirstOrigin+
				": give each region its own storage or, if "+production.log.FirstOrigin+
				" is gone for good, delete claims/"+production.log.FirstOrigin+".json there")
			production.requireUses(0, true)
		})
	}
}

func TestRegionThatStartsOverGetsItsBucket(t *testing.T) {
	for _, skew := range []time.Duration{0, 15 * time.Minute, -time.Hour} {
		withOwner(t, func(t *testing.T, b Bucket, lost *claimant) {
			lost.stop()
			lost.skew = skew
			lost.start(b)
			signed, _, err := lost.SharedPath(t.Context(), "us-east.1")
			require.NoError(t, err)

			for range 2 {
				lost.stop()
				next := newClaimant(t, us, b)
				next.requireUses(claimSilence/2, false)
				next.requireUses(takeoverTime, true)
				_, err = next.CheckSignature(t.Context(), "us-east.1", path.Base(signed))
				require.NoError(t, err)
				lost = next
			}

			lost.stop()
			time.Sleep(2 * newLogTime) // virtual time
			lost.start(b)
			lost.requireUses(0, true)
		})
	}
}

func TestTakeoverByAnyNodeSurvivesARestart(t *testing.T) {
	withOwner(t, func(t *testing.T, b Bucket, lost *claimant) {
		lost.stop()
		next := newClaimant(t, us, b)
		next.stop() // it no longer leads
		next.requireUses(claimSilence, true)

		next.start(b)
		next.requireUses(0, true)
	})
}

func TestRegionThatStartedOverGetsItsBucketLater(t *testing.T) {
	withOwner(t, func(t *testing.T, b Bucket, lost *claimant) {
		lost.stop()
		next := newClaimant(t, us, NewFolder(t.TempDir(), 0))
		next.stop()
		time.Sleep(2 * newLogTime) // virtual time
		next.start(b)
		next.requireUses(takeoverTime, true)
	})
}

// The new log has started without its disk, or belongs to another installation.
func TestEarlierLogGetsItsBucketBackAtOnce(t *testing.T) {
	for _, isRecovered := range []bool{false, true} {
		withOwner(t, func(t *testing.T, b Bucket, owner *claimant) {
			owner.stop()
			accident := newClaimant(t, us, b)
			accident.requireUses(takeoverTime, true)

			if isRecovered {
				owner.log.BootstrappedAt = time.Now().UnixMilli()
			}
			owner.start(b)
			owner.requireUses(0, true)
			accident.requireUses(renewInterval, false)

			time.Sleep(newLogTime) // virtual time
			owner.stop()
			accident.requireUses(2*takeoverTime, false)
		})
	}
}

func TestOutageGivesTheBucketToNoLogThatRanBesideItsOwner(t *testing.T) {
	withOwner(t, func(t *testing.T, b Bucket, production *claimant) {
		staging := newClaimant(t, us, NewFolder(t.TempDir(), 0))
		staging.stop()
		time.Sleep(newLogTime) // virtual time
		production.stop()
		staging.start(b)
		staging.requireUses(2*takeoverTime, false)
	})
}

func TestAnotherRegionGetsTheBucketOnlyFromAnOperator(t *testing.T) {
	withOwner(t, func(t *testing.T, b Bucket, owner *claimant) {
		owner.stop()
		other := newClaimant(t, eu, b)
		other.requireUses(2*takeoverTime, false)

		require.NoError(t, b.Remove(t.Context(), claimName(owner.log.FirstOrigin)))
		other.requireUses(renewInterval, true)
		owner.start(b)
		owner.requireUses(2*takeoverTime, false)
	})
}

func TestLogWhoseClaimWasDeletedDoesNotDisplaceItsSuccessor(t *testing.T) {
	withOwner(t, func(t *testing.T, b Bucket, old *claimant) {
		old.stop()
		kept := newClaimant(t, us, b)
		kept.requireUses(takeoverTime, true)
		require.NoError(t, b.Remove(t.Context(), claimName(old.log.FirstOrigin)))

		old.start(b)
		old.requireUses(2*takeoverTime, false)
		kept.requireUses(0, true)
	})
}

func TestLogsThatTakeOverFromEachOtherAtOnceAreRivals(t *testing.T) {
	all := claims{
		"us.a": {Renewed: 2, Replaces: map[string]int64{"us.b": 1}},
		"us.b": {Renewed: 2, Replaces: map[string]int64{"us.a": 1}},
	}
	require.Equal(t, []string{"us.b"}, all.rivalsOf("us.a"))
	require.Equal(t, []string{"us.a"}, all.rivalsOf("us.b"))
}

func TestNodeThatDoesNotLeadNoticesTheEarlierLog(t *testing.T) {
	withOwner(t, func(t *testing.T, b Bucket, owner *claimant) {
		owner.stop()
		accident := newClaimant(t, us, b)
		accident.requireUses(takeoverTime, true)
		accident.stop()
		go accident.watchClaims(t.Context())

		owner.start(b)
		accident.requireUses(recheckInterval, false)
	})
}

// fullBucket rejects all writes.
type fullBucket struct{ Bucket }

func (fullBucket) Put(context.Context, string, io.Reader, int64) error {
	return errors.New("the disk is full")
}

// The bucket is from an earlier version, or its claim is damaged.
func TestLogNeedsNoClaimOfItsOwn(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		b := NewFolder(t.TempDir(), 0)
		id := mustUpload(t, newFiles(t, b, nil), []byte("hello"))
		c := newClaimant(t, us, fullBucket{b})
		requireContent(t, c.Files, id, []byte("hello"))

		c.stop()
		putRaw(t, b, claimName(c.log.FirstOrigin), []byte("\x00\x00"))
		c.start(b)
		require.Error(t, CheckClaims(t.Context(), b, "us-east.other"), "the claim was written again")
	})
}

func TestRecoveryWaitsOnlyForAnotherLogsClaim(t *testing.T) {
	withOwner(t, func(t *testing.T, b Bucket, owner *claimant) {
		await := func(log string) (time.Duration, error) {
			began := time.Now()
			err := AwaitClaims(t.Context(), b, func() string { return log })
			return time.Since(began), err
		}

		took, err := await(owner.log.FirstOrigin)
		require.NoError(t, err)
		require.Zero(t, took)

		_, err = await("us-east.other")
		require.ErrorContains(t, err, "belongs to commit log "+owner.log.FirstOrigin)

		owner.stop()
		took, err = await("us-east.other")
		require.NoError(t, err)
		require.Equal(t, claimSilence, took)
	})
}
