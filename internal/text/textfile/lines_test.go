package textfile

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLinesLeaveOutCommentsAndKeepTheirNumbers(t *testing.T) {
	lines := Lines("#a\r\n b # c\r\n\n\t# d\r\ufeff#e\n\u00a0\u200b#f\ng#h\u200b")
	require.Equal(t, []Line{{2, "b # c"}, {7, "g#h"}}, lines)
	require.Equal(t, []string{"b", "g"}, []string{lines[0].Value(), lines[1].Value()})
}

func TestSecretMayLookLikeAComment(t *testing.T) {
	for text, want := range map[string]string{
		"":                          "",
		" pass # word\r\n":          "pass # word",
		"#password\n":               "#password",
		"# mail\n#old\nnew\n# 2026": "new",
		"# wrapped\nYWJj\r\nZGVm\n": "YWJj\nZGVm",
	} {
		require.Equal(t, want, Secret(text), text)
	}
}
