package keyring_test

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/region/keyring"
)

const chunk = 64 << 10

func encryptStream(t testing.TB, k *keyring.Keyring, size int) (plain, encrypted []byte) {
	t.Helper()
	plain = make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(plain)
	r, err := k.EncryptReader(keyringtest.ID(1), bytes.NewReader(plain), "a")
	require.NoError(t, err)
	encrypted, err = io.ReadAll(r)
	require.NoError(t, err)
	return plain, encrypted
}

// readBothWays decrypts a stream sequentially and with random access, and returns the two errors.
func readBothWays(k *keyring.Keyring, encrypted []byte, name string) []error {
	r, err := k.DecryptReader(bytes.NewReader(encrypted), name)
	if err == nil {
		_, err = io.Copy(io.Discard, r)
	}
	at, errAt := k.DecryptReaderAt(bytes.NewReader(encrypted), int64(len(encrypted)), name)
	if errAt == nil {
		_, errAt = io.Copy(io.Discard, at)
	}
	return []error{err, errAt}
}

func TestStreamsHaveKnownSizesAndRandomAccess(t *testing.T) {
	k := keyringtest.New(t, 2, 1)
	for _, size := range []int{0, 1, chunk - 1, chunk, chunk + 1, 2 * chunk} {
		plain, encrypted := encryptStream(t, k, size)
		assert.Len(t, encrypted, int(keyring.EncryptedSize(int64(size))))
		assert.EqualValues(t, size, keyring.PlaintextSize(int64(len(encrypted))))
		id, isStream := keyring.StreamKey(encrypted[:keyring.HeaderSize])
		assert.True(t, isStream)
		assert.Equal(t, keyringtest.ID(1), id)

		r, err := k.DecryptReader(bytes.NewReader(encrypted), "a")
		require.NoError(t, err)
		all, err := io.ReadAll(r)
		require.NoError(t, err)
		assert.Equal(t, plain, all)

		at, err := k.DecryptReaderAt(bytes.NewReader(encrypted), int64(len(encrypted)), "a")
		require.NoError(t, err)
		_, err = at.Seek(int64(size/3), io.SeekStart)
		require.NoError(t, err)
		rest, err := io.ReadAll(at)
		require.NoError(t, err)
		assert.Equal(t, plain[size/3:], rest)
	}
	_, isStream := keyring.StreamKey([]byte("age-encryption.org/v1\n-> X25519 abc\n"))
	assert.False(t, isStream)
}

func TestStreamsThatWereAlteredMovedOrCutAreCorrupt(t *testing.T) {
	k := keyringtest.New(t, 1)
	_, encrypted := encryptStream(t, k, chunk+10)
	altered := bytes.Clone(encrypted)
	altered[1000] ^= 1
	for name, errs := range map[string][]error{
		"altered":           readBothWays(k, altered, "a"),
		"moved":             readBothWays(k, encrypted, "b"),
		"cut after a chunk": readBothWays(k, encrypted[:keyring.EncryptedSize(chunk)], "a"),
		"only a header":     readBothWays(k, encrypted[:keyring.HeaderSize], "a"),
		"empty":             readBothWays(k, nil, "a"),
	} {
		for _, err := range errs {
			require.ErrorIs(t, err, keyring.ErrCorrupt, name)
			require.NotErrorIs(t, err, io.EOF, name)
		}
	}
}

func TestMissingKeysAndFailingStorageAreNotCorruption(t *testing.T) {
	k := keyringtest.New(t, 1)
	_, encrypted := encryptStream(t, k, 10)
	for _, other := range []*keyring.Keyring{nil, keyringtest.New(t, 2)} {
		for _, err := range readBothWays(other, encrypted, "a") {
			require.ErrorIs(t, err, keyring.ErrMissingKey)
			require.NotErrorIs(t, err, keyring.ErrCorrupt)
		}
	}
	timeout := errors.New("timeout")
	_, err := k.DecryptReader(io.MultiReader(bytes.NewReader(encrypted[:50]), iotest.ErrReader(timeout)), "a")
	assert.Equal(t, timeout, err)
}

func BenchmarkDecryptStream(b *testing.B) {
	k := keyringtest.New(b, 1)
	plain, encrypted := encryptStream(b, k, 4<<20)
	b.SetBytes(int64(len(plain)))
	b.ReportAllocs()
	for b.Loop() {
		r, err := k.DecryptReader(bytes.NewReader(encrypted), "a")
		require.NoError(b, err)
		_, err = io.Copy(io.Discard, r)
		require.NoError(b, err)
	}
}
