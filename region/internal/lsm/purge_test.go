package lsm

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/purgetest"
)

// database is a Pebble database with small tables.
type database struct {
	*pebble.DB
	t   *testing.T
	dir string
}

// quiet is a logger without Pebble's remarks.
type quiet struct{ pebble.Logger }

func (quiet) Infof(string, ...any) {}

func open(t *testing.T) database {
	t.Helper()
	d := database{t: t, dir: t.TempDir()}
	opts := &pebble.Options{
		DisableWAL: true, MaxManifestFileSize: ManifestBytes, FormatMajorVersion: pebble.FormatTableFormatV6,
		LBaseMaxBytes: 16 << 10, L0CompactionThreshold: 2, Logger: quiet{pebble.DefaultLogger},
		DisableTableStats: true, // no compaction removes tombstones by chance
	}
	for i := range opts.TargetFileSizes {
		opts.TargetFileSizes[i] = 16 << 10
	}
	var err error
	d.DB, err = pebble.Open(d.dir, opts)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, d.Close()) })
	return d
}

func (d database) set(key, value string) {
	require.NoError(d.t, d.Set([]byte(key), []byte(value), pebble.NoSync))
}

func (d database) delete(key string) { require.NoError(d.t, d.Delete([]byte(key), pebble.NoSync)) }

func (d database) flush() { require.NoError(d.t, d.Flush()) }

// purge is Purge in small steps.
func (d database) purge(ctx context.Context) error {
	return purge{db: d.DB, fs: vfs.Default, dir: d.dir, stepBytes: 48 << 10}.run(ctx)
}

func TestPurgeRemovesObsoleteDataFromAllFiles(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(d database){
		"an overwritten value": func(d database) {
			d.set("key", "secret")
			d.flush()
			d.set("key", "")
		},
		"a compressed value": func(d database) {
			d.set("key", strings.Repeat("secre,", 50)+strings.Repeat("secret", 50))
			d.flush()
			require.NotEmpty(d.t, purgetest.Find(d.t, d.dir, strings.Repeat("secret", 50)))
			d.delete("key")
		},
		"a key in the manifest": func(d database) {
			d.set("secret", "")
			d.flush()
			d.delete("secret")
		},
		"a tombstone that overlaps nothing": func(d database) {
			d.set("secret", "")
			d.delete("secret")
			d.flush()
		},
		"a version that a snapshot needed": func(d database) {
			d.set("key", "secret")
			snapshot := d.NewSnapshot()
			d.set("key", "")
			d.flush()
			require.NoError(d.t, snapshot.Close())
		},
		"a deleted range": func(d database) {
			d.set("key", "secret")
			d.set("other", "")
			d.flush()
			require.NoError(d.t, d.DeleteRange([]byte("k"), []byte("l"), pebble.NoSync))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := open(t)
			write(d)
			require.NotEmpty(t, purgetest.Find(t, d.dir, "secret"))
			require.NoError(t, d.purge(t.Context()))
			require.Empty(t, purgetest.Find(t, d.dir, "secret"))
		})
	}
}

func TestPurgeOfSeveralLevelsKeepsLiveData(t *testing.T) {
	t.Parallel()
	d, random := open(t), rand.New(rand.NewPCG(1, 1))
	live, secrets := make(map[string]string), []string(nil)
	for range 10 {
		for range 200 {
			key, value := fmt.Sprintf("%016x", random.Uint64()), fmt.Sprintf("%x", random.Perm(40))
			live[key], secrets = value, append(secrets, key+"secret")
			d.set(key, value)
			d.set(key+"secret", "secret")
		}
		d.flush()
	}
	for _, key := range secrets {
		d.delete(key)
	}
	require.Greater(t, len(purgetest.Find(t, d.dir, "secret")), 5)
	require.NoError(t, d.purge(t.Context()))
	require.Empty(t, purgetest.Find(t, d.dir, "secret"))
	it, err := d.NewIter(nil)
	require.NoError(t, err)
	found := make(map[string]string)
	for ok := it.First(); ok; ok = it.Next() {
		found[string(it.Key())] = string(it.Value())
	}
	require.NoError(t, it.Close())
	require.Equal(t, live, found)
}

func TestPurgeDoesNotSucceedWhileAReaderHoldsTheData(t *testing.T) {
	t.Parallel()
	for name, read := range map[string]func(d database) (release func() error){
		"snapshot": func(d database) func() error { return d.NewSnapshot().Close },
		"iterator": func(d database) func() error {
			it, err := d.NewIter(nil)
			require.NoError(d.t, err)
			return it.Close
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := open(t)
			d.set("key", "secret")
			d.flush()
			release := read(d)
			d.delete("key")
			ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
			defer cancel()
			require.ErrorIs(t, d.purge(ctx), context.DeadlineExceeded)
			require.NoError(t, release())
			require.NoError(t, d.purge(t.Context()))
			require.Empty(t, purgetest.Find(t, d.dir, "secret"))
		})
	}
}
