package keyringtest

import (
	"bytes"
	"encoding/base64"
	"testing"

	"github.com/parley-chat/parley/region/keyring"
)

// New returns a keyring with these keys. The first is primary. Without any, the region has never encrypted.
func New(t testing.TB, numbers ...byte) *keyring.Keyring {
	t.Helper()
	k := keyring.New(nil)
	Use(t, k, numbers...)
	return k
}

// Use replaces the keys of k, and makes the first primary. Without any, the primary key stays.
func Use(t testing.TB, k *keyring.Keyring, numbers ...byte) {
	t.Helper()
	k.SetKeys(Keys(numbers...))
	if len(numbers) == 0 {
		k.SetDisabled()
	} else {
		k.SetPrimary(ID(numbers[0]))
	}
}

// ID returns the ID of a key.
func ID(number byte) keyring.ID { return Keys(number).First() }

// Keys returns the lines of a key file.
func Keys(numbers ...byte) (keys keyring.Keys) {
	for _, number := range numbers {
		line := "plaintext"
		if number != 0 {
			line = base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{number}, 32))
		}
		parsed, err := keyring.ParseKeys(line)
		if err != nil {
			panic(err)
		}
		keys = append(keys, parsed...)
	}
	return keys
}
