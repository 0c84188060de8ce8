package escape

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOutputCannotControlTheTerminal(t *testing.T) {
	var out bytes.Buffer
	e := &Writer{To: &out}
	for _, part := range []string{"a\x1b[2J\tü", "\xc2", "\x9b\n", "\u202e👩\u200d🚀\x7f"} {
		n, err := e.Write([]byte(part))
		require.NoError(t, err)
		require.Len(t, part, n)
	}
	require.Equal(t, `a\u001b[2J`+"\tü"+`\u009b`+"\n"+`\u202e`+"👩\u200d🚀"+`\u007f`, out.String())
}
