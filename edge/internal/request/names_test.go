package request

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestErrorQuotesANameAsItIsSpelled(t *testing.T) {
	for name, want := range map[string]string{
		"田中\u3000太郎":         "田中\u3000太郎",
		"علی\u200cرضا":       "علی\u200cرضا",
		"a\"b\n\u202e\u200b": `a\"b\n\u202e\u200b`,
	} {
		require.Equal(t, want, escaped(name))
	}
}
