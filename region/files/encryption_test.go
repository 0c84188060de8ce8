package files

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/keyring"
)

const secret = "the merger is off "

// secretText returns text in which each offset is recognizable.
func secretText(size int) []byte {
	var text []byte
	for len(text) < size {
		text = fmt.Appendf(text, "%s%d ", secret, len(text))
	}
	return text[:size]
}

func newEncrypted(t *testing.T, b Bucket, keys ...byte) *Files {
	t.Helper()
	f := newFiles(t, b, nil)
	f.cfg.Keys = keyringtest.New(t, keys...)
	return f
}

func mustUpload(t *testing.T, f *Files, content []byte) string {
	t.Helper()
	u, err := upload(t, f, secret, "", content)
	require.NoError(t, err)
	return u.File.ID
}

func download(ctx context.Context, f *Files, id string) ([]byte, error) {
	_, content, err := f.Open(ctx, id)
	if err != nil {
		return nil, err
	}
	defer content.Close()
	return io.ReadAll(content)
}

func requireContent(t *testing.T, f *Files, id string, want []byte) {
	t.Helper()
	got, err := download(t.Context(), f, id)
	require.NoError(t, err)
	require.True(t, bytes.Equal(want, got), "got %d bytes, want %d", len(got), len(want))
}

func rawObject(t *testing.T, b Bucket, name string) []byte {
	t.Helper()
	object, err := b.Open(t.Context(), name)
	require.NoError(t, err)
	data, err := io.ReadAll(object)
	require.NoError(t, err)
	require.NoError(t, object.Close())
	return data
}

func putRaw(t *testing.T, b Bucket, name string, data []byte) {
	t.Helper()
	require.NoError(t, b.Put(t.Context(), name, newBytes(data), int64(len(data))))
}

// rawObjects returns the objects that may have content or metadata.
func rawObjects(t *testing.T, b Bucket) map[string][]byte {
	t.Helper()
	all := make(map[string][]byte)
	for _, dir := range []string{fileDir, copyDir, uploadDir} {
		for o, err := range b.List(t.Context(), dir) {
			require.NoError(t, err)
			all[o.Name] = rawObject(t, b, o.Name)
		}
	}
	return all
}

func requireEncrypted(t *testing.T, b Bucket, key byte, objects int) {
	t.Helper()
	all := rawObjects(t, b)
	require.Len(t, all, objects)
	for name, data := range all {
		got, _ := keyring.StreamKey(data[:keyring.HeaderSize])
		require.Equal(t, keyringtest.ID(key), got, name)
		require.False(t, bytes.Contains(data, []byte("merger")), name)
	}
}

// reencrypt makes the first key primary, runs a pass, and returns its last counts.
func reencrypt(t *testing.T, f *Files, keys ...byte) (counts keyring.Counts, err error) {
	t.Helper()
	keyringtest.Use(t, f.cfg.Keys, keys...)
	err = f.Reencrypt(t.Context(), keyringtest.ID(keys[0]), func(c keyring.Counts) {
		counts = keyring.Counts{}
		for key, n := range c {
			if n != 0 {
				counts[key] = n
			}
		}
	})
	return counts, err
}

func TestNothingReadableReachesTheBucket(t *testing.T) {
	buckets(t, func(t *testing.T, b Bucket) {
		f, content := newEncrypted(t, b), secretText(3*chunkBytes+5)
		home := f.UploadsTo(us)
		keyringtest.Use(t, f.cfg.Keys, 1)
		u, err := home.Create(t.Context(), "ann", event.File{Name: secret, Size: int64(len(content))})
		require.NoError(t, err)
		id := u.File.ID
		require.NoError(t, home.Append(t.Context(), "ann", id, 0, content[:1000]))
		requireEncrypted(t, b, 1, 2)
		u, err = home.Find(t.Context(), "ann", id)
		require.NoError(t, err)
		require.EqualValues(t, 1000, u.Offset)

		keyringtest.Use(t, f.cfg.Keys, 2, 1)
		require.NoError(t, home.Append(t.Context(), "ann", id, 900, content[900:]))
		_, err = home.Finish(t.Context(), "ann", id)
		require.NoError(t, err)
		requireEncrypted(t, b, 2, 2)
		requireContent(t, f, id, content)
		usage, err := f.Usage(t.Context(), "ann")
		require.NoError(t, err)
		require.EqualValues(t, len(content), usage)

		_, object, err := f.Open(t.Context(), id)
		require.NoError(t, err)
		require.EqualValues(t, len(content), object.Size())
		for random, i := rand.New(rand.NewPCG(1, 2)), 0; i < 10; i++ {
			from := random.IntN(len(content))
			got := make([]byte, random.IntN(len(content)-from+1))
			_, err := object.Seek(int64(from), io.SeekStart)
			require.NoError(t, err)
			_, err = io.ReadFull(object, got)
			require.NoError(t, err)
			require.True(t, bytes.Equal(content[from:][:len(got)], got), "from %d", from)
		}
		require.NoError(t, object.Close())
	})
}

// spiedBucket counts the bytes that are read, and calls beforePut between reading an object's content and storing it.
type spiedBucket struct {
	Bucket

	read      int
	beforePut func(name string)
}

func (b *spiedBucket) Open(ctx context.Context, name string) (Object, error) {
	object, err := b.Bucket.Open(ctx, name)
	if err != nil || b.beforePut != nil {
		return object, err
	}
	return spiedObject{object, &b.read}, nil
}

func (b *spiedBucket) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	data, err := io.ReadAll(content)
	if err != nil {
		return err
	}
	b.beforePut(name)
	return b.Bucket.Put(ctx, name, newBytes(data), size)
}

type spiedObject struct {
	Object

	read *int
}

func (o spiedObject) Read(into []byte) (int, error) {
	n, err := o.Object.Read(into)
	*o.read += n
	return n, err
}

func TestARangeReadsOnlyItsChunks(t *testing.T) {
	b := &spiedBucket{Bucket: newFolder(t)}
	id := mustUpload(t, newEncrypted(t, b.Bucket, 1), make([]byte, 16*chunkBytes+1))
	_, object, err := newEncrypted(t, b, 1).Open(t.Context(), id)
	require.NoError(t, err)
	_, err = object.Seek(7*chunkBytes+10, io.SeekStart)
	require.NoError(t, err)
	_, err = io.CopyN(io.Discard, object, 1000)
	require.NoError(t, err)
	require.NoError(t, object.Close())
	require.Less(t, b.read, chunkBytes+2*startBytes)
}

func TestRotationMigratesFilesThatLookEncrypted(t *testing.T) {
	buckets(t, func(t *testing.T, b Bucket) {
		elsewhere := newFolder(t)
		lookalike := rawObject(t, elsewhere, fileDir+mustUpload(t, newEncrypted(t, elsewhere, 1), secretText(500)))
		f, other := newEncrypted(t, b), newEncrypted(t, b)
		other.cfg.Keys = f.cfg.Keys
		want := make(map[string][]byte)
		for _, content := range [][]byte{{'a'}, secretText(chunkBytes), lookalike} {
			want[mustUpload(t, f, content)] = content
		}
		putRaw(t, b, copyDir+"eu-west.orphan", secretText(300))
		const id = "us-east.1"
		early, _, err := other.SharedPath(t.Context(), id)
		require.NoError(t, err)
		exposed := rawObject(t, b, markerName)

		for _, keys := range [][]byte{{1}, {2, 1}, {0, 2}} {
			keyringtest.Use(t, f.cfg.Keys, keys...)
			for id, content := range want {
				requireContent(t, f, id, content)
			}
			counts, err := reencrypt(t, f, keys...)
			require.NoError(t, err)
			require.Equal(t, keyring.Counts{keyringtest.ID(keys[0]): 7}, counts)
			keyringtest.Use(t, f.cfg.Keys, keys[0])
			for id, content := range want {
				requireContent(t, f, id, content)
			}
			if keys[0] == 0 {
				continue
			}
			requireEncrypted(t, b, keys[0], 7)
			_, err = newEncrypted(t, b, 3).BucketID(t.Context())
			require.ErrorIs(t, err, keyring.ErrMissingKey)
			late, _, err := f.SharedPath(t.Context(), id)
			require.NoError(t, err)
			require.NotEqual(t, early, late)
			for _, signed := range []string{early, late} {
				_, err = other.CheckSignature(t.Context(), id, path.Base(signed))
				require.NoError(t, err)
			}
		}

		later := func() time.Time { return time.Now().Add(2 * urlPeriod) }
		putRaw(t, elsewhere, markerName, exposed)
		signed, _, err := newFiles(t, elsewhere, later).SharedPath(t.Context(), id)
		require.NoError(t, err)
		_, err = f.CheckSignature(t.Context(), id, path.Base(signed))
		require.ErrorIs(t, err, ErrNotFound, "the key that was stored as plaintext signs no later URL")
	})
}

func TestRotationWaitsForUnfinishedUploads(t *testing.T) {
	f := newEncrypted(t, newFolder(t))
	home, content := f.UploadsTo(us), secretText(2000)
	u, err := home.Create(t.Context(), "ann", event.File{Name: secret, Size: 2000})
	require.NoError(t, err)
	require.NoError(t, home.Append(t.Context(), "ann", u.File.ID, 0, content[:1000]))
	counts, err := reencrypt(t, f, 1)
	require.NoError(t, err)
	require.Equal(t, keyring.Counts{keyring.Plaintext: 2}, counts)

	require.NoError(t, home.Append(t.Context(), "ann", u.File.ID, 1000, content[1000:]))
	_, err = home.Finish(t.Context(), "ann", u.File.ID)
	require.NoError(t, err)
	requireContent(t, f, u.File.ID, content)
	counts, err = reencrypt(t, f, 1)
	require.NoError(t, err)
	require.Equal(t, keyring.Counts{keyringtest.ID(1): 2}, counts)
}

func TestRotationRevivesNoFile(t *testing.T) {
	for _, suffix := range []string{infoSuffix, ""} {
		b := &spiedBucket{Bucket: newFolder(t)}
		other := newEncrypted(t, b.Bucket, 1)
		id := mustUpload(t, other, secretText(100))
		b.beforePut = func(name string) {
			if name == fileDir+id+suffix {
				require.NoError(t, other.remove(t.Context(), id))
			}
		}
		_, err := reencrypt(t, newEncrypted(t, b), 2, 1)
		require.NoError(t, err)
		require.Empty(t, rawObjects(t, b))
	}
}

// eu gives a file up while it is rewritten, and takes it again just before the rotation takes its write back.
func TestRotationLosesNoFileThatIsStoredAgain(t *testing.T) {
	for object, suffix := range map[string]string{"description": infoSuffix, "content": ""} {
		t.Run(object, func(t *testing.T) {
			w, content := newWorld(t), secretText(100)
			site, file := w.sites[eu], w.sites[us].upload(content)
			site.cfg.Keys = keyringtest.New(t, 1)
			w.room(ap).send(file)
			w.setHomes(eu, "")
			w.work()

			name := fileDir + file.ID + suffix
			spied := &spiedBucket{Bucket: site.store, beforePut: func(written string) {
				if written == name {
					w.setHomes(us, "")
					w.work()
				}
			}}
			rotating := newEncrypted(t, &interruptedBucket{spied, name, func() {
				w.setHomes(eu, "")
				_ = w.sweepers[us].sweep(t.Context()) // eu doesn't confirm the file
			}})
			keyringtest.Use(t, site.cfg.Keys, 2, 1)
			_, err := reencrypt(t, rotating, 2, 1)
			require.NoError(t, err)
			w.work()
			w.requireKept(file, eu)
			requireContent(t, site.Files, file.ID, content)
			require.Empty(t, site.list(leavingDir))
		})
	}
}

func TestALongWriteEndsWithItsKey(t *testing.T) {
	f := newEncrypted(t, newFolder(t), 1)
	from, to := io.Pipe()
	go func() {
		_, _ = to.Write([]byte("a"))
		f.cfg.Keys.SetKeys(keyringtest.Keys(2, 1))
		f.cfg.Keys.SetPrimary(keyringtest.ID(2))
		_ = to.Close()
	}()
	require.ErrorIs(t, f.vault().put(t.Context(), fileDir+"us-east.1", from, 1), keyring.ErrPrimaryChanged)
	_, err := f.cfg.Bucket.Open(t.Context(), fileDir+"us-east.1")
	require.ErrorIs(t, err, fs.ErrNotExist)
}

func TestUnreadableFilesAreErrorsAndStay(t *testing.T) {
	b, content := newFolder(t), secretText(2*chunkBytes+100)
	f := newEncrypted(t, b, 1)
	id, twin := mustUpload(t, f, content), mustUpload(t, f, content)
	good, info := rawObject(t, b, fileDir+id), rawObject(t, b, fileDir+id+infoSuffix)
	flipped := bytes.Clone(good)
	flipped[1000] ^= 1
	for name, damage := range map[string]struct{ content, info []byte }{
		"truncated":                    {good[:len(good)-1], info},
		"truncated to its plain size":  {good[:len(content)], info},
		"truncated at a chunk":         {good[:keyring.EncryptedSize(chunkBytes)], info},
		"altered":                      {flipped, info},
		"swapped":                      {rawObject(t, b, fileDir+twin), info},
		"with a swapped description":   {good, rawObject(t, b, fileDir+twin+infoSuffix)},
		"with a truncated description": {good, info[:20]},
	} {
		putRaw(t, b, fileDir+id, damage.content)
		putRaw(t, b, fileDir+id+infoSuffix, damage.info)
		keyringtest.Use(t, f.cfg.Keys, 2, 1)
		_, err := download(t.Context(), f, id)
		require.ErrorIs(t, err, keyring.ErrCorrupt, name)
		require.ErrorContains(t, err, id, name)
		counts, err := reencrypt(t, f, 2, 1)
		require.ErrorIs(t, err, keyring.ErrCorrupt, name)
		require.Positive(t, counts.Remaining(keyringtest.ID(2)), name)
		require.True(t, bytes.Equal(damage.content, rawObject(t, b, fileDir+id)), name)
	}
	putRaw(t, b, fileDir+id, good)
	putRaw(t, b, fileDir+id+infoSuffix, info)
	keyringtest.Use(t, f.cfg.Keys, 2)
	requireContent(t, f, twin, content)

	before := rawObjects(t, b)
	counts, err := reencrypt(t, f, 3)
	require.ErrorIs(t, err, keyring.ErrMissingKey)
	require.EqualValues(t, 4, counts.Remaining(keyringtest.ID(3)))
	_, err = download(t.Context(), f, twin)
	require.ErrorContains(t, err, keyringtest.ID(2).String())
	require.Error(t, f.EraseUploads(t.Context(), "ann"))
	require.Equal(t, before, rawObjects(t, b))
}

func TestBackupsOfFilesAreEncrypted(t *testing.T) {
	f, backup, content := newEncrypted(t, newFolder(t)), newFolder(t), secretText(chunkBytes+100)
	ids := []string{mustUpload(t, f, content), mustUpload(t, f, content)}
	backUp := func() error {
		for _, id := range ids {
			require.NoError(t, f.cfg.Bucket.Remove(t.Context(), unsentDir+id))
		}
		_, err := f.BackUp(t.Context(), backup, func(*logpb.Zone) bool { return true })
		return err
	}
	keyringtest.Use(t, f.cfg.Keys, 1)
	require.NoError(t, backUp())
	requireEncrypted(t, backup, 1, 4) // although the bucket isn't migrated yet

	_, err := reencrypt(t, f, 2, 1)
	require.NoError(t, err)
	f.cfg.Keys.SetKeys(keyringtest.Keys(2), keyringtest.ID(1))
	require.NoError(t, backUp())
	requireEncrypted(t, backup, 2, 4) // the copies with the lost key are replaced

	putRaw(t, f.cfg.Bucket, fileDir+ids[0], []byte("damaged"))
	require.NoError(t, backUp())
	to, starting := newFolder(t), keyring.New(keyringtest.Keys(2))
	require.ErrorIs(t, CheckRestore(t.Context(), backup, to, nil, ids), keyring.ErrMissingKey)
	require.NoError(t, CheckRestore(t.Context(), backup, to, starting, ids))
	_, err = Restore(t.Context(), backup, to, starting, ids, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	requireEncrypted(t, to, 2, 4)
	requireContent(t, newEncrypted(t, to, 2), ids[0], content)

	altered := rawObject(t, backup, fileDir+ids[0])
	altered[1000] ^= 1
	putRaw(t, backup, fileDir+ids[0], altered)
	require.ErrorIs(t, Verify(t.Context(), backup, starting, ids)[0].Err, keyring.ErrCorrupt)
}

// streamSink is a Sink that, like an archive, fails after half an object.
type streamSink struct{ Sink }

func (s streamSink) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if s.Sink.Put(ctx, name, content, size) != nil {
		return io.ErrShortWrite
	}
	return nil
}

func TestADamagedFileFailsNoBackup(t *testing.T) {
	f, earlier, content := newEncrypted(t, newFolder(t), 1), newFolder(t), secretText(chunkBytes+100)
	send := func() string {
		id := mustUpload(t, f, content)
		require.NoError(t, f.cfg.Bucket.Remove(t.Context(), unsentDir+id))
		return id
	}
	backUp := func(to Sink) []string {
		ids, err := f.BackUp(t.Context(), to, func(*logpb.Zone) bool { return true })
		require.NoError(t, err)
		return ids
	}
	copied := send()
	backUp(earlier)
	good, altered := send(), send()
	putRaw(t, f.cfg.Bucket, fileDir+copied+infoSuffix, []byte("damaged"))
	data := rawObject(t, f.cfg.Bucket, fileDir+altered)
	data[1000] ^= 1
	putRaw(t, f.cfg.Bucket, fileDir+altered, data)

	require.ElementsMatch(t, []string{copied, good}, backUp(earlier))
	requireContent(t, newEncrypted(t, earlier, 1), copied, content)
	stream := newFolder(t)
	require.Equal(t, []string{good}, backUp(streamSink{stream}))
	requireContent(t, newEncrypted(t, stream, 1), good, content)

	keyringtest.Use(t, f.cfg.Keys, 2)
	_, err := f.BackUp(t.Context(), newFolder(t), nil)
	require.ErrorIs(t, err, keyring.ErrMissingKey)
}

func TestAnUnreadableDescriptionHoldsUpNoOtherFile(t *testing.T) {
	w := newWorld(t)
	home, room := w.sites[us], w.room(us)
	damaged, other := home.upload(secretText(10)), home.upload(secretText(10))
	messages := []event.ID{room.send(damaged), room.send(other)}
	w.work()
	name := fileDir + damaged.ID + infoSuffix
	info := rawObject(t, home.store, name)
	putRaw(t, home.store, name, []byte("damaged"))
	for _, message := range messages {
		room.delete(message)
	}

	require.NoError(t, home.removeDeleted(t.Context(), home.shard))
	w.requireGone(other)
	require.ErrorIs(t, newSweeper(home.Files).sweep(t.Context()), keyring.ErrCorrupt)
	require.Len(t, rawObjects(t, home.store), 2)

	putRaw(t, home.store, name, info)
	require.NoError(t, newSweeper(home.Files).sweep(t.Context()))
	w.requireGone(damaged)
}

func TestErasureContinuesAfterAnUnreadableDescription(t *testing.T) {
	f := newEncrypted(t, newFolder(t), 1)
	ids := []string{mustUpload(t, f, secretText(10)), mustUpload(t, f, secretText(10))}
	putRaw(t, f.cfg.Bucket, fileDir+min(ids[0], ids[1])+infoSuffix, []byte("damaged"))
	require.ErrorIs(t, f.EraseUploads(t.Context(), "ann"), keyring.ErrCorrupt)
	require.NotContains(t, rawObjects(t, f.cfg.Bucket), fileDir+max(ids[0], ids[1]))
}

func TestRegionsKeepAndRepairFilesWithTheirOwnKeys(t *testing.T) {
	slowtest.Mark(t, "check-files")
	w, content := newWorld(t), secretText(1000)
	home, standby := w.sites[us], w.sites[eu]
	home.cfg.Keys, standby.cfg.Keys = keyringtest.New(t, 1), keyringtest.New(t, 2)
	w.setHomes(us, eu)
	room, file := w.room(us, eu, ap), home.upload(content)
	message := room.send(file)
	w.work()
	requireEncrypted(t, home.store, 1, 2)
	requireEncrypted(t, standby.store, 2, 2)
	requireContent(t, w.sites[ap].Files, file.ID, content)
	require.Equal(t, content, rawObject(t, w.sites[ap].store, copyDir+file.ID), "this region has no key")

	putRaw(t, standby.store, fileDir+file.ID, rawObject(t, standby.store, fileDir+file.ID)[:500])
	standby.cfg.Now = func() time.Time { return time.Now().Add(2 * unsentTime) }
	w.setHomes(eu, "")
	w.work()
	w.requireKept(file, eu)
	requireContent(t, standby.Files, file.ID, content)

	before := rawObjects(t, standby.store)
	keyringtest.Use(t, standby.cfg.Keys, 3)
	require.NoError(t, standby.settleSoon(t.Context(), file.ID))
	require.Error(t, newSweeper(standby.Files).step(t.Context()))
	require.Error(t, standby.Clean(t.Context()))
	require.Equal(t, before, rawObjects(t, standby.store))

	standby.cfg.Keys.SetKeys(keyringtest.Keys(3), keyringtest.ID(2))
	_, err := standby.answerSettle(t.Context(), file.ID)
	require.NoError(t, err)
	requireEncrypted(t, standby.store, 3, 2) // from the cached copy in the third region
	require.NoError(t, standby.Reencrypt(t.Context(), keyringtest.ID(3), func(keyring.Counts) {}))
	_, err = newEncrypted(t, standby.store, 3).BucketID(t.Context())
	require.NoError(t, err)
	room.delete(message)
	w.work()
	w.requireGone(file)
}

// BenchmarkEncryption stores and reads a file in a folder.
func BenchmarkEncryption(b *testing.B) {
	const size, id = 8 << 20, "us-east.1"
	content := strings.Repeat("x", size)
	for key, mode := range []string{"plaintext", "encrypted"} {
		f := New(rpc.NewServer(), Config{
			Region: us,
			Bucket: NewFolder(b.TempDir(), 0),
			Keys:   keyringtest.New(b, byte(key)),
			Logger: slog.New(slog.DiscardHandler),
		})
		write := func(b *testing.B) {
			sums, err := f.putContent(b.Context(), fileDir+id, strings.NewReader(content), size, nil)
			require.NoError(b, err)
			require.NoError(b, f.write(b.Context(), fileDir+id+infoSuffix, description{File: event.File{Size: size}, Checksums: sums}))
		}
		read := func(offset, length int64) func(*testing.B) {
			return func(b *testing.B) {
				_, object, err := f.Open(b.Context(), id)
				require.NoError(b, err)
				_, err = object.Seek(offset, io.SeekStart)
				require.NoError(b, err)
				_, err = io.CopyN(struct{ io.Writer }{io.Discard}, object, length) // with the buffer of a download
				require.NoError(b, err)
				require.NoError(b, object.Close())
			}
		}
		write(b)
		for _, task := range []struct {
			name  string
			bytes int64
			run   func(*testing.B)
		}{{"write", size, write}, {"read", size, read(0, size)}, {"range", 4 << 10, read(size/2, 4<<10)}} {
			b.Run(mode+"/"+task.name, func(b *testing.B) {
				b.ReportAllocs()
				b.SetBytes(task.bytes)
				for b.Loop() {
					task.run(b)
				}
			})
		}
	}
}
