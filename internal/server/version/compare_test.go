package version

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVersionsAreOrderedByReleaseAndThenByCommit(t *testing.T) {
	const early, late = "-20270101085712-e5e7fac39c7d", "-20270102085712-05e7fac39c7d+dirty"
	for _, c := range []struct {
		a, b    string
		isOlder bool
	}{
		{"v1.9.0", "v1.10.0", true},
		{"v1.2.1" + late, "v1.3.0" + early, true},
		{"v1.3.0" + early, "v1.3.0" + late, true},
		{"v1.3.0" + early, "v1.3.0" + early, false},
		{"v1.3.0", "v1.3.0" + early, false},
		{"unknown", "v1.3.0", false},
	} {
		require.Equal(t, c.isOlder, IsOlder(c.a, c.b), "%+v", c)
		require.False(t, IsOlder(c.b, c.a), "%+v", c)
	}
}
