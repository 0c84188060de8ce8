package tuning

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExtraProcsRespectTheOperatorAndAQuota(t *testing.T) {
	t.Parallel()
	require.Equal(t, 4, procsFor(2, 2, false))
	require.Zero(t, procsFor(2, 2, true), "GOMAXPROCS is set")
	require.Zero(t, procsFor(2, 64, false), "the control group has a quota")
}
