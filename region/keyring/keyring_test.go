package keyring_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/keyring"
)

func TestValueDecryptsOnlyWithItsKeyAndName(t *testing.T) {
	ciphertext, err := keyringtest.New(t, 1).Encrypt(keyringtest.ID(1), []byte("hello"), "a")
	require.NoError(t, err)
	assert.Len(t, ciphertext, 5+keyring.Overhead)
	assert.Equal(t, keyringtest.ID(1), keyring.KeyOf(ciphertext))

	k := keyringtest.New(t, 2, 1)
	plain, err := k.Decrypt(ciphertext, "a")
	require.NoError(t, err)
	assert.Equal(t, "hello", string(plain))
	_, err = k.Decrypt(ciphertext, "b")
	require.ErrorIs(t, err, keyring.ErrCorrupt)
	_, err = k.Decrypt(ciphertext[:7], "a")
	require.ErrorIs(t, err, keyring.ErrCorrupt)

	keyringtest.Use(t, k, 2)
	_, err = k.Decrypt(ciphertext, "a")
	require.EqualError(t, err,
		fmt.Sprintf("encryption key %s is missing: add it to encryption.key_file", keyringtest.ID(1)))
	require.NoError(t, testutil.CollectAndCompare(k, strings.NewReader(`
# HELP parley_decryption_failures_total Stored data that could not be decrypted.
# TYPE parley_decryption_failures_total counter
parley_decryption_failures_total{reason="corrupt"} 2
parley_decryption_failures_total{reason="missing_key"} 1
`), "parley_decryption_failures_total"))
}

func TestStoredFormatsStillDecrypt(t *testing.T) {
	k := keyringtest.New(t, 1)
	value, err := os.ReadFile("testdata/value")
	require.NoError(t, err)
	plain, err := k.Decrypt(value, "a")
	require.NoError(t, err)
	assert.Equal(t, "hello", string(plain))
	stream, err := os.ReadFile("testdata/stream")
	require.NoError(t, err)
	require.NoError(t, errors.Join(readBothWays(k, stream, "a")...))
}

func TestPrimaryFailsRatherThanFallBackToPlaintext(t *testing.T) {
	k := keyring.New(nil)
	_, err := k.Primary()
	require.Error(t, err, "the region hasn't been asked yet")
	k.SetPrimary(keyringtest.ID(1))
	k.SetDisabled()
	_, err = k.Primary()
	require.ErrorIs(t, err, keyring.ErrMissingKey)
}

func TestBadKeyFilesAreRejectedWithoutQuotingThem(t *testing.T) {
	key := strings.Split(string(keyringtest.Keys(1).Text()), "\n")[1]
	for text, want := range map[string]string{
		"# nothing\n":      "no keys: want a file from parley keyring create",
		key + "\nc2VjcmV0": "line 2: want a key of 32 bytes in base64",
		key + "\r\n" + key: fmt.Sprintf("line 2: key %s is listed twice", keyringtest.ID(1)),
	} {
		_, err := keyring.ParseKeys(text)
		assert.EqualError(t, err, want)
	}
}

func TestReplacedFileKeepsItsModeAndLinks(t *testing.T) {
	file, link := filepath.Join(t.TempDir(), "keys"), filepath.Join(t.TempDir(), "link")
	require.NoError(t, keyringtest.Keys(1).Create(file))
	require.ErrorIs(t, keyringtest.Keys(2).Create(file), os.ErrExist)
	require.NoError(t, errors.Join(os.Chmod(file, 0o640), os.Symlink(file, link)))
	require.NoError(t, keyringtest.Keys(0, 2, 1).Replace(link))
	keys, err := keyring.ReadKeys(file)
	require.NoError(t, err)
	assert.Equal(t, keyringtest.Keys(0, 2, 1).Text(), keys.Text())
	info, err := os.Stat(file)
	require.NoError(t, err)
	assert.EqualValues(t, 0o640, info.Mode())
}

func TestRotationRepeatsUntilASettledCountHasNoOtherKey(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		k, failure := keyringtest.New(t), errors.New("unreachable")
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		rotation, results := k.Track("files", 1), make(chan error)
		go rotation.Run(ctx, 0, func(ctx context.Context, primary keyring.ID, report func(keyring.Counts)) error {
			select {
			case err := <-results:
				if err == nil {
					report(keyring.Counts{primary: 3, keyringtest.ID(9): 1})
				}
				return err
			case <-ctx.Done():
				return ctx.Err()
			}
		})
		led := func() []keyring.PartProgress {
			synctest.Wait()
			return k.Progress()[0].Led
		}
		assert.Empty(t, led(), "the region has never encrypted")

		k.SetKeys(keyringtest.Keys(1), keyringtest.ID(9))
		k.SetPrimary(keyringtest.ID(1))
		results <- failure
		assert.Equal(t, []keyring.PartProgress{{Primary: keyringtest.ID(1), Err: failure}}, led())
		results <- nil
		done := keyring.PartProgress{Primary: keyringtest.ID(1), Counts: keyring.Counts{keyringtest.ID(1): 3}}
		assert.Equal(t, []keyring.PartProgress{done}, led())
		results <- nil
		done.IsSettled = true
		assert.Equal(t, []keyring.PartProgress{done}, led())
		settledAt := time.Now()
		results <- nil
		assert.Equal(t, 24*time.Hour, time.Since(settledAt))

		keyringtest.Use(t, k, 2, 1)
		assert.Equal(t, []keyring.PartProgress{{Primary: keyringtest.ID(2)}}, led())
		cancel()
		assert.Empty(t, led())
	})
}

func BenchmarkEncryptAndDecryptMessage(b *testing.B) {
	k, id, text := keyringtest.New(b, 1), keyringtest.ID(1), make([]byte, 200)
	b.ReportAllocs()
	for b.Loop() {
		ciphertext, err := k.Encrypt(id, text, "events/us-east/room/us-east.1/1")
		if err == nil {
			_, err = k.Decrypt(ciphertext, "events/us-east/room/us-east.1/1")
		}
		if err != nil {
			b.Fatal(err)
		}
	}
}
