package auth

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBinarySecretThatBeginsLikeAMarkIsUnchanged(t *testing.T) {
	for _, data := range []string{"\xff\xfe\x00\x01\x02\x03", "\xff\xfe" + strings.Repeat("\x31\x4e", 16), "\xfe\xff\xd8\x00\x12", "\xff\xfe\x41", "\xef\xbb\xbf\x00\x80", "\xef\xbb\xbf\x9c"} {
		require.Equal(t, data, string(decodeSecret([]byte(data))))
	}
}
