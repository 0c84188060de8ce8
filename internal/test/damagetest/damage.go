package damagetest

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Kind is a way in which a file is damaged.
type Kind string

// The kinds of damage.
const (
	FlipBit    Kind = "flip a bit"
	ZeroSector Kind = "zero a sector"
	ZeroRest   Kind = "zero the rest"
	Truncate   Kind = "truncate"
	Delete     Kind = "delete"
)

// Kinds has all kinds of damage.
var Kinds = []Kind{FlipBit, ZeroSector, ZeroRest, Truncate, Delete}

const sectorBytes = 512

// At damages a file at an offset. It writes in place, so that a process with the open file sees the damage.
func (k Kind) At(t testing.TB, name string, offset int) {
	t.Helper()
	data := read(t, name)
	switch k {
	case FlipBit:
		write(t, name, offset, []byte{data[offset] ^ 8})
	case ZeroSector:
		offset -= offset % sectorBytes
		write(t, name, offset, make([]byte, min(sectorBytes, len(data)-offset)))
	case ZeroRest:
		write(t, name, offset, make([]byte, len(data)-offset))
	case Truncate:
		require.NoError(t, os.Truncate(name, int64(offset)))
	case Delete:
		require.NoError(t, os.Remove(name))
	}
}

// Anywhere damages a file at one of its bytes that aren't zero, and returns the offset. It deletes a file without any.
func (k Kind) Anywhere(t testing.TB, name string, random *rand.Rand) int {
	t.Helper()
	var used []int
	for offset, b := range read(t, name) {
		if b != 0 {
			used = append(used, offset)
		}
	}
	if len(used) == 0 {
		Delete.At(t, name, 0)
		return 0
	}

	offset := used[random.IntN(len(used))]
	k.At(t, name, offset)
	return offset
}

// AtText damages the first file that matches a pattern and has a text, where that text begins. It returns the file.
func (k Kind) AtText(t testing.TB, pattern, text string) string {
	t.Helper()
	for _, name := range Glob(t, pattern) {
		if offset := bytes.Index(read(t, name), []byte(text)); offset >= 0 {
			k.At(t, name, offset)
			return name
		}
	}
	t.Fatalf("%q is not in %s", text, pattern)
	return ""
}

// Glob returns the files that match a pattern, of which there must be one.
func Glob(t testing.TB, pattern string) []string {
	t.Helper()
	names, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, names, pattern)
	return names
}

func read(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(name)
	require.NoError(t, err)
	return data
}

func write(t testing.TB, name string, offset int, data []byte) {
	t.Helper()
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	require.NoError(t, err)
	_, err = f.WriteAt(data, int64(offset))
	require.NoError(t, errors.Join(err, f.Close()))
}
