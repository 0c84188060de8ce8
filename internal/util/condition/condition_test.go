package condition

import (
	"testing"

	"github.com/stretchr/testify/require"
)

var broken = Kind{Name: "broken", Text: "cannot reach {subject}: {cause}"}

func TestCauseStaysOneLineOfText(t *testing.T) {
	c := broken.New("bb", "first {subject}\nsecond \xff\x1b[2J")
	require.Contains(t, c.Text, "cannot reach bb: first {subject}; second ?")
	require.NotContains(t, c.Text, "\x1b")
}

func TestSourcesAreEmptyWhileNothingIsWrong(t *testing.T) {
	require.Empty(t, broken.While(func() error { return nil })())
	require.Empty(t, broken.ForEach(func() map[string]error { return nil })())
	require.Empty(t, broken.Listing(func() []string { return nil })())
}
