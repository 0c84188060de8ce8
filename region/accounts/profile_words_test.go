package accounts

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Names are found by the beginnings of their words, whatever their case and accents.
func TestWordsIgnoreCaseAndAccents(t *testing.T) {
	require.Equal(t, []string{"ake", "lodz", "o", "strasse"}, nameWords("Åke O’ŁÓDŹ, Straße"))
	require.Subset(t, ProfileWords("王小明", "li"), []string{"li", "明", "王小明", "小明"})
}
