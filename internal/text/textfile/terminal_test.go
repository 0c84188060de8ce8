package textfile

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// terminal reports the end of its input once, as after Ctrl-D, and then has more.
type terminal struct {
	hasEnded bool
	rest     io.Reader
}

func (t *terminal) Read(p []byte) (int, error) {
	if !t.hasEnded {
		t.hasEnded = true
		return 0, io.EOF
	}
	return t.rest.Read(p)
}

func TestReaderEndsAtAnInitialCtrlD(t *testing.T) {
	text, err := io.ReadAll(NewReader(&terminal{rest: strings.NewReader("typed later")}))
	require.NoError(t, err)
	require.Empty(t, text)
}
