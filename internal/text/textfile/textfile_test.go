package textfile

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"

	"github.com/stretchr/testify/require"
)

// encode returns text in UTF-16 with a byte order mark.
func encode(text string, high, low int) string {
	out := make([]byte, 0, 2*len(text)+2)
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		pair := [2]byte{}
		pair[high], pair[low] = byte(unit>>8), byte(unit)
		out = append(out, pair[:]...)
	}
	return string(out)
}

func TestTextIsReadInEveryEncodingThatHasAMark(t *testing.T) {
	const text = "Grüße\r\n\tund mehr 👍\n"
	for name, data := range map[string]string{
		"plain": text, "UTF-8": "\ufeff" + text, "UTF-16, little endian": encode(text, 1, 0), "UTF-16, big endian": encode(text, 0, 1),
	} {
		require.Equal(t, text, string(Decode([]byte(data))), name)
		read, err := io.ReadAll(NewReader(iotest.OneByteReader(strings.NewReader(data))))
		require.NoError(t, err)
		require.Equal(t, text, string(read), name)
	}
}

func TestReaderHoldsBackNoLine(t *testing.T) {
	for _, line := range []string{"a\n", "\n", "é\n", "\uff01\n", "\ufeffa\n", encode("a\n", 1, 0)} {
		r, w := io.Pipe()
		go func() { _, _ = w.Write([]byte(line)) }() // the pipe stays open
		read, err := bufio.NewReader(NewReader(r)).ReadString('\n')
		require.NoError(t, err)
		require.Equal(t, strings.TrimPrefix(string(Decode([]byte(line))), "\ufeff"), read)
		require.NoError(t, r.Close())
	}
}
