package files

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/shard"
)

// A file of fourChunks has inSecondChunk in its second chunk, whether or not it is encrypted.
const fourChunks, inSecondChunk = 3*chunkBytes + 100, chunkBytes + 5000

// flipBit damages an object. A second call restores it.
func flipBit(t *testing.T, b Bucket, name string, offset int) {
	t.Helper()
	data := rawObject(t, b, name)
	data[offset] ^= 1
	putRaw(t, b, name, data)
}

// plainAndEncrypted runs a test with each kind of bucket, without and with a key.
func plainAndEncrypted(t *testing.T, test func(t *testing.T, f *Files, b Bucket)) {
	t.Helper()
	for key, mode := range []string{"plaintext", "encrypted"} {
		t.Run(mode, func(t *testing.T) {
			buckets(t, func(t *testing.T, b Bucket) { test(t, newEncrypted(t, b, byte(key)), b) })
		})
	}
}

func TestNoDamagedByteIsServed(t *testing.T) {
	plainAndEncrypted(t, func(t *testing.T, f *Files, b Bucket) {
		random := rand.New(rand.NewPCG(1, 2))
		for _, size := range []int{1, chunkBytes, chunkBytes + 1, 2 * chunkBytes, fourChunks} {
			content := secretText(size)
			id := mustUpload(t, f, content)
			good := rawObject(t, b, fileDir+id)
			for _, offset := range []int{0, random.IntN(len(good)), len(good) - 1} {
				flipped := bytes.Clone(good)
				flipped[offset] ^= 1
				for _, damaged := range [][]byte{flipped, good[:offset]} {
					putRaw(t, b, fileDir+id, damaged)
					got, err := download(t.Context(), f, id)
					require.ErrorIs(t, err, keyring.ErrCorrupt, "at %d of %d", offset, size)
					require.True(t, bytes.HasPrefix(content, got))
					putRaw(t, b, fileDir+id, good)
					requireContent(t, f, id, content)
				}
			}
		}
	})
}

func TestDamageInARangeIsReportedAndRemembered(t *testing.T) {
	plainAndEncrypted(t, func(t *testing.T, f *Files, b Bucket) {
		var logged bytes.Buffer
		f.damage.logger = slog.New(slog.NewTextHandler(&logged, nil))
		id := mustUpload(t, f, secretText(fourChunks))
		flipBit(t, b, fileDir+id, inSecondChunk)

		_, object, err := f.Open(t.Context(), id)
		require.NoError(t, err)
		defer object.Close()
		_, err = object.Seek(inSecondChunk, io.SeekStart)
		require.NoError(t, err)
		_, err = object.Read(make([]byte, 1))
		require.ErrorIs(t, err, keyring.ErrCorrupt)
		_, _, err = f.Open(t.Context(), id)
		require.ErrorIs(t, err, keyring.ErrCorrupt)

		require.Equal(t, 2, int(testutil.ToFloat64(f.metrics.damaged)))
		require.Equal(t, 1, strings.Count(logged.String(), `"a stored file is damaged" object=files/`+id))
	})
}

func TestNoFlippedBitChangesADescription(t *testing.T) {
	b := newFolder(t)
	f, random := newFiles(t, b, nil), rand.New(rand.NewPCG(3, 4))
	name := fileDir + mustUpload(t, f, secretText(10))
	want, err := f.describe(t.Context(), name)
	require.NoError(t, err)
	good := rawObject(t, b, name+infoSuffix)
	for offset := range good {
		damaged := bytes.Clone(good)
		damaged[offset] ^= 1 << random.IntN(8)
		putRaw(t, b, name+infoSuffix, damaged)
		if got, err := f.describe(t.Context(), name); !isDamage(err) {
			require.Equal(t, want, got, "%s", damaged)
		}
	}
}

func TestFilesAreReadableAcrossVersions(t *testing.T) {
	b, content := newFolder(t), secretText(fourChunks)
	f := newFiles(t, b, nil)
	id := mustUpload(t, f, content)
	require.Equal(t, content, rawObject(t, b, fileDir+id))

	var released struct {
		event.File

		User     string
		Uploaded int64
	}
	require.NoError(t, json.Unmarshal(rawObject(t, b, fileDir+id+infoSuffix), &released))
	info, err := json.Marshal(released)
	require.NoError(t, err)
	putRaw(t, b, fileDir+id+infoSuffix, info)
	requireContent(t, f, id, content)
}

func TestADamagedPieceIsSentAgain(t *testing.T) {
	plainAndEncrypted(t, func(t *testing.T, f *Files, b Bucket) {
		const half = fourChunks / 2
		ctx, home, content := t.Context(), f.UploadsTo(us), secretText(fourChunks)
		for damaged := range 2 {
			u, err := home.Create(ctx, "ann", event.File{Name: "a", Size: fourChunks})
			require.NoError(t, err)
			id := u.File.ID
			require.NoError(t, home.Append(ctx, "ann", id, 0, content[:half]))
			require.NoError(t, home.Append(ctx, "ann", id, half, content[half:]))
			r, err := f.listPieces(ctx, description{File: u.File})
			require.NoError(t, err)
			flipBit(t, b, r.pieces[damaged].Name, 5000)

			_, err = home.Finish(ctx, "ann", id)
			require.ErrorIs(t, err, shard.ErrUnavailable)
			u, err = home.Find(ctx, "ann", id)
			require.NoError(t, err)
			require.EqualValues(t, damaged*half, u.Offset)
			require.NoError(t, home.Append(ctx, "ann", id, u.Offset, content[u.Offset:]))
			_, err = home.Finish(ctx, "ann", id)
			require.NoError(t, err)
			requireContent(t, f, id, content)
		}
	})
}

func TestRotationSkipsOnlyTheDamagedFile(t *testing.T) {
	plainAndEncrypted(t, func(t *testing.T, f *Files, b Bucket) {
		name := fileDir + mustUpload(t, f, secretText(fourChunks))
		mustUpload(t, f, secretText(10))
		flipBit(t, b, name, inSecondChunk)
		counts, err := reencrypt(t, f, 2, 1)
		require.ErrorContains(t, err, name)
		require.EqualValues(t, 1, counts.Remaining(keyringtest.ID(2)))
		require.Len(t, f.damage.repairs, 1)

		flipBit(t, b, name, inSecondChunk)
		_, err = reencrypt(t, f, 2, 1)
		require.NoError(t, err)
		requireEncrypted(t, b, 2, 4)
	})
}

func TestDamageThatAnEarlierVersionEncryptedIsDetected(t *testing.T) {
	f := newEncrypted(t, newFolder(t), 1)
	id := mustUpload(t, f, []byte("pay 100"))
	require.NoError(t, f.vault().put(t.Context(), fileDir+id, strings.NewReader("pay 900"), 7))
	_, err := download(t.Context(), f, id)
	require.ErrorIs(t, err, errChecksum)
}

func TestBackupsAndRestoresSkipOnlyDamagedFiles(t *testing.T) {
	plainAndEncrypted(t, func(t *testing.T, f *Files, b Bucket) {
		var logged bytes.Buffer
		f.logger = slog.New(slog.NewTextHandler(&logged, nil))
		ctx, backup, content := t.Context(), newFolder(t), secretText(fourChunks)
		send := func() string {
			id := mustUpload(t, f, content)
			require.NoError(t, b.Remove(ctx, unsentDir+id))
			return id
		}
		backUp := func(to Sink) []string {
			ids, err := f.BackUp(ctx, to, nil)
			require.NoError(t, err)
			return ids
		}
		copied := send()
		backUp(backup)
		good, fresh := send(), send()
		flipBit(t, b, fileDir+fresh, inSecondChunk)
		flipBit(t, b, fileDir+copied, inSecondChunk)
		for damaged := rawObject(t, b, fileDir+copied); ; putRaw(t, b, fileDir+copied, damaged) { // clocks are coarse
			kept, err := listObjects(ctx, b)
			require.NoError(t, err)
			have, err := listObjects(ctx, backup)
			require.NoError(t, err)
			if kept[copied].Written.After(have[copied+infoSuffix].Written) {
				break
			}
		}

		ids := []string{copied, good}
		require.ElementsMatch(t, ids, backUp(backup))
		require.Contains(t, logged.String(), copied+" has_earlier_copy=true")
		require.Contains(t, logged.String(), fresh+" has_earlier_copy=false")
		require.Equal(t, []string{good}, backUp(streamSink{newFolder(t)}))

		flipBit(t, backup, fileDir+good, inSecondChunk)
		verified := Verify(ctx, backup, f.cfg.Keys, ids)
		require.NoError(t, verified[0].Err)
		require.ErrorIs(t, verified[1].Err, keyring.ErrCorrupt)
		to := newFolder(t)
		require.NoError(t, CheckRestore(ctx, backup, to, f.cfg.Keys, ids))
		restored, err := Restore(ctx, backup, to, f.cfg.Keys, ids, f.logger)
		require.NoError(t, err)
		require.Equal(t, 1, restored)
		require.Len(t, rawObjects(t, to), 2)
		require.Contains(t, logged.String(), `"cannot restore a damaged file" file=`+good)

		// The documented remedies.
		for _, name := range []string{fileDir + copied, fileDir + copied + infoSuffix} {
			require.NoError(t, copyObject(ctx, backup, b, name))
		}
		requireContent(t, f, copied, content)
		require.NoError(t, backup.Remove(ctx, fileDir+good))
		backUp(backup)
		require.NoError(t, Verify(ctx, backup, f.cfg.Keys, ids)[1].Err)
	})
}

// keptTwice returns a world in which us and its standby eu keep a file that ap may cache.
func keptTwice(t *testing.T) (w *world, file event.File, content []byte) {
	t.Helper()
	w, content = newWorld(t), secretText(fourChunks)
	w.setHomes(us, eu)
	file = w.sites[us].upload(content)
	w.room(us, eu, ap).send(file)
	w.work()
	w.requireKept(file, us, eu)
	return w, file, content
}

func TestACopyContinuesFromAnIntactRegion(t *testing.T) {
	w, file, content := keptTwice(t)
	flipBit(t, w.sites[us].store, fileDir+file.ID, inSecondChunk)
	requireContent(t, w.sites[ap].Files, file.ID, content)
}

func TestDamagedContentIsReplacedFromAnotherRegion(t *testing.T) {
	w, file, content := keptTwice(t)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	leadsNothing := func(ctx context.Context, _ int) (<-chan struct{}, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	for _, damaged := range [][2]string{{eu, fileDir}, {ap, copyDir}} {
		s, name := w.sites[damaged[0]], damaged[1]+file.ID
		running.Go(func() { s.Run(ctx, s.region.Load(), &job.Runner{Leadership: leadsNothing}) })
		requireContent(t, s.Files, file.ID, content)
		flipBit(t, s.store, name, inSecondChunk)
		s.requireError(file.ID, errChecksum)
		require.Eventually(t, func() bool {
			s.damage.mu.Lock()
			defer s.damage.mu.Unlock()
			return len(s.damage.found) == 0
		}, time.Minute, time.Millisecond)
		require.Equal(t, content, rawObject(t, s.store, name))
	}
	w.requireKept(file, us, eu)
}

func TestAMoveKeepsTheIntactCopy(t *testing.T) {
	for home, dir := range map[string]string{eu: fileDir, ap: copyDir} {
		t.Run(home, func(t *testing.T) {
			w, file, content := keptTwice(t)
			requireContent(t, w.sites[home].Files, file.ID, content)
			flipBit(t, w.sites[home].store, dir+file.ID, inSecondChunk)
			w.setHomes(home, "")
			w.work()
			w.requireKept(file, home)
			requireContent(t, w.sites[home].Files, file.ID, content)
		})
	}
}

func TestADamagedFileIsNotCopiedAndHoldsUpNoOther(t *testing.T) {
	w := newWorld(t)
	home, room := w.sites[us], w.room(us, eu)
	damaged, other := home.upload(secretText(fourChunks)), home.upload(secretText(10))
	room.send(damaged)
	room.send(other)
	flipBit(t, home.store, fileDir+damaged.ID, inSecondChunk)
	w.setHomes(eu, "")
	require.ErrorContains(t, w.sweepers[us].sweep(t.Context()), damaged.ID)
	w.requireKept(damaged, us)
	w.requireKept(other, eu)
	w.sites[eu].requireError(damaged.ID, shard.ErrUnavailable)
	require.Empty(t, w.holders(copyDir, damaged))
}

func TestADamagedDescriptionHoldsUpNoFileOfAnotherRegion(t *testing.T) {
	w, damaged, _ := keptTwice(t)
	other := w.sites[us].upload(secretText(10))
	w.room(us, eu).send(other)
	flipBit(t, w.sites[eu].store, fileDir+damaged.ID+infoSuffix, 10)
	w.setHomes(eu, "")
	require.ErrorContains(t, w.sweepers[us].sweep(t.Context()), damaged.ID)
	w.requireKept(other, eu)
	w.requireKept(damaged, us, eu)
}

func TestAFileWithADamagedDescriptionRemainsInALeavingRegion(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload(secretText(10))
	w.room(eu).send(file)
	flipBit(t, w.sites[us].store, fileDir+file.ID+infoSuffix, 10)
	w.setHomes(eu, "")
	d, err := w.sites[eu].Depending(t.Context(), us, false)
	require.NoError(t, err)
	require.Equal(t, Dependence{Remaining: 1}, d)
}

func TestARepairRejectsContentThatFailsTheKnownChecksums(t *testing.T) {
	w, file, content := keptTwice(t)
	ctx, name, home, standby := t.Context(), fileDir+file.ID, w.sites[us], w.sites[eu]
	d, err := standby.describe(ctx, name)
	require.NoError(t, err)
	d.Checksums = nil // an earlier version has copied the file, with its damage
	require.NoError(t, standby.write(ctx, name+infoSuffix, d))
	flipBit(t, home.store, name, inSecondChunk)
	flipBit(t, standby.store, name, inSecondChunk)

	require.ErrorIs(t, home.repair(ctx, name), errChecksum)
	home.requireError(file.ID, errChecksum)

	flipBit(t, standby.store, name, inSecondChunk)
	require.NoError(t, home.repair(ctx, name))
	requireContent(t, home.Files, file.ID, content)
}

func TestAFormerKeeperGivesUpItsDamagedFile(t *testing.T) {
	w, file, content := keptTwice(t)
	flipBit(t, w.sites[us].store, fileDir+file.ID, inSecondChunk)
	w.setHomes(eu, "")
	w.sites[us].requireError(file.ID, errChecksum)
	w.work()
	w.requireKept(file, eu)
	requireContent(t, w.sites[us].Files, file.ID, content)
}

// misreadingBucket flips a bit in one read of an object.
type misreadingBucket struct {
	Bucket

	name      string
	goodReads int // before that one
}

func (b *misreadingBucket) Open(ctx context.Context, name string) (Object, error) {
	object, err := b.Bucket.Open(ctx, name)
	if err != nil || name != b.name {
		return object, err
	}
	data, err := io.ReadAll(object)
	if b.goodReads == 0 {
		data[10] ^= 1
	}
	b.goodReads--
	return localObject{io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))), object}, err
}

func TestAMisreadDescriptionIsNeitherBackedUpNorRewritten(t *testing.T) {
	for goodReads := range 4 {
		ctx, b, backup := t.Context(), &misreadingBucket{Bucket: newFolder(t)}, newFolder(t)
		f := newEncrypted(t, b, 0)
		id := mustUpload(t, f, secretText(10))
		require.NoError(t, b.Remove(ctx, unsentDir+id))

		b.name, b.goodReads = fileDir+id+infoSuffix, goodReads
		ids, err := f.BackUp(ctx, backup, nil)
		require.NoError(t, err)
		for _, verified := range Verify(ctx, backup, nil, ids) {
			require.NoError(t, verified.Err)
		}

		b.goodReads = goodReads
		_, _ = reencrypt(t, f, 1) // fails if it uses the bad read
		b.name = ""
		requireContent(t, f, id, secretText(10))
	}
}

// BenchmarkChecksums computes the checksums of a file, and reads it from a folder without and with them.
func BenchmarkChecksums(b *testing.B) {
	const size, name = 8 << 20, fileDir + "us-east.1"
	content, v := secretText(size), vault{bucket: NewFolder(b.TempDir(), 0)}
	require.NoError(b, v.put(b.Context(), name, newBytes(content), size))
	compute := func() checksums {
		var c checksummer
		for part := range slices.Chunk(content, 32<<10) {
			_, _ = c.Write(part)
		}
		return c.sums
	}
	b.Run("compute", func(b *testing.B) {
		b.SetBytes(size)
		for b.Loop() {
			compute()
		}
	})
	for _, sums := range []checksums{nil, compute()} {
		b.Run(fmt.Sprint("read/verified=", sums != nil), func(b *testing.B) {
			b.SetBytes(size)
			for b.Loop() {
				object, err := v.openFile(b.Context(), name, description{File: event.File{Size: size}, Checksums: sums})
				require.NoError(b, err)
				_, err = io.Copy(struct{ io.Writer }{io.Discard}, object) // with the buffer of a download
				require.NoError(b, err)
				require.NoError(b, object.Close())
			}
		})
	}
}
