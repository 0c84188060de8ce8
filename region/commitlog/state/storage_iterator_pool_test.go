package state

import (
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/region/commitlog/engine"
)

func TestPooledIteratorsReadTheSameAsTheirSnapshot(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	s := rs.at("aa")
	db := engine.Pebble(s.DB)
	keys := rapid.SliceOfN(rapid.ByteRange(0xf0, 0xf2), 1, 3)

	// read gets a key and scans it as a prefix, with further reads while those are open.
	var read func(t *rapid.T, r Reader, keys [][]byte) []string
	read = func(t *rapid.T, r Reader, keys [][]byte) (found []string) {
		if len(keys) == 0 {
			return nil
		}
		visit := func(key, value []byte) error {
			found = append(found, read(t, r, keys[1:])...)
			found = append(found, string(key), string(value))
			return nil
		}
		require.NoError(t, r.lookUp(keys[0], visit))
		require.NoError(t, r.scan(keys[0], keyAfter(keys[0]), func(key, value []byte) (bool, error) {
			return len(found) < 10, visit(key, value)
		}))
		return found
	}

	rapid.Check(t, func(t *rapid.T) {
		snapshot := s.Snapshot()
		pooled, done := snapshot.consistent()
		for i := range 10 {
			require.NoError(t, db.Set(keys.Draw(t, "set"), []byte{byte(i)}, pebble.NoSync))
			require.NoError(t, db.Delete(keys.Draw(t, "delete"), pebble.NoSync))
			nested := rapid.SliceOfN(keys, 1, 2).Draw(t, "read")
			require.Equal(t, read(t, snapshot.Reader, nested), read(t, pooled, nested))
		}

		if rapid.IntRange(0, 9).Draw(t, "flush") == 9 {
			require.NoError(t, db.Flush())
		}
		require.NoError(t, done())
		require.NoError(t, snapshot.Close())
	})
}
