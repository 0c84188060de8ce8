package raftlog

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/internal/disk"
)

// file builds the content of a segment file.
type file struct {
	data []byte
	from int // where the next commit's checksum starts
}

func newFile() *file {
	f := &file{data: make([]byte, fileHeader)}
	binary.LittleEndian.PutUint32(f.data, 0x58eb6b0d)
	return f
}

func (f *file) frame(kind byte, payload string) *file {
	var head [frameHeader]byte
	head[0] = kind
	binary.LittleEndian.PutUint32(head[4:], uint32(len(payload)))
	f.data = append(append(f.data, head[:]...), payload...)
	for len(f.data)%frameAlign != 0 {
		f.data = append(f.data, 0)
	}
	return f
}

func (f *file) commit() *file {
	var head [frameHeader]byte
	head[0] = frameCommit
	binary.LittleEndian.PutUint32(head[4:], disk.Checksum(f.data[f.from:]))
	f.data = append(f.data, head[:]...)
	f.from = len(f.data)
	return f
}

func TestCommittedFindsTheLastWholeCommit(t *testing.T) {
	one := len(newFile().frame(frameEntry, "one").commit().data)
	for name, tc := range map[string]struct {
		data []byte
		want int
	}{
		"nothing":        {nil, 0},
		"zeros":          {make([]byte, 4096), 0},
		"a torn header":  {[]byte{1, 2, 3}, 0},
		"one":            {newFile().frame(frameEntry, "one").commit().data, one},
		"preallocated":   {append(newFile().frame(frameEntry, "one").commit().data, make([]byte, 1000)...), one},
		"no commit yet":  {newFile().frame(frameEntry, "one").data, 0},
		"an entry after": {newFile().frame(frameEntry, "one").commit().frame(frameEntry, "two").data, one},
		"a torn second": {func() []byte {
			f := newFile().frame(frameEntry, "one").commit().frame(frameEntry, "two").commit()
			f.data[one+frameHeader] ^= 1
			return f.data
		}(), one},
		"a torn first": {func() []byte {
			f := newFile().frame(frameEntry, "one").commit()
			f.data[fileHeader+frameHeader] ^= 1
			return f.data
		}(), 0},
		"a length beyond the end": {func() []byte {
			f := newFile().frame(frameEntry, "one").commit().frame(frameEntry, "two")
			binary.LittleEndian.PutUint32(f.data[one+4:], 1<<31)
			return f.data
		}(), one},
		"remnants after a whole one": {append(newFile().frame(frameEntry, "one").commit().data,
			frameCommit, 0, 0, 0, 9, 9, 9, 9, frameEntry, 0, 0, 0, 0, 0, 0, 0), one},
	} {
		got := scan(tc.data, 1)
		require.NoError(t, got.hole, name)
		require.NoError(t, got.brokenTail, name)
		require.Equal(t, tc.want, got.end, name)
	}
}

func TestOnlyDamageToTheLastCommitPassesForATornWrite(t *testing.T) {
	f := newFile()
	for _, payload := range []string{"\x01 pay", "\x02 100", "\x03 dollars"} {
		f.frame(frameEntry, payload).commit()
	}
	last := len(f.data)
	f.frame(frameEntry, "\x04 to").frame(frameEntry, "\x05 Ben").commit()

	for bit := range 8 * len(f.data) {
		f.data[bit/8] ^= 1 << (bit % 8)
		got := scan(f.data, 1)
		f.data[bit/8] ^= 1 << (bit % 8)
		if bit/8 < last {
			require.Error(t, got.hole, "bit %d", bit)
			require.EqualValues(t, 5, got.last, "bit %d", bit)
		} else {
			require.NoError(t, got.hole, "bit %d", bit)
			require.Equal(t, last, got.end, "bit %d", bit)
		}
	}
}

func TestCommitInsideATornEntryIsNoDamage(t *testing.T) {
	forged := (&file{}).frame(frameEntry, "\x01").commit().data
	got := scan(newFile().frame(frameEntry, "\x01").commit().frame(frameEntry, "\x02 quote:"+string(forged)).data, 1)
	require.NoError(t, got.hole)
	require.EqualValues(t, 1, got.last)
}

func FuzzCommitted(f *testing.F) {
	f.Add(newFile().frame(frameEntry, "one").commit().frame(frameIndex, "12345678").commit().data)
	f.Add(make([]byte, 100))
	f.Fuzz(func(t *testing.T, data []byte) {
		end := scan(data, 1).end
		require.LessOrEqual(t, end, len(data))
		// What stands behind the end plays no part.
		again := scan(append(append([]byte(nil), data[:end]...), make([]byte, len(data)-end)...), 1).end
		require.Equal(t, end, again)
	})
}
