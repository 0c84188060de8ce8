package workload

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestHungBinaryTimesOut(t *testing.T) {
	nodes := &localNodes{binary: "sleep", timeout: time.Millisecond}
	require.ErrorIs(t, nodes.runCommand(t.Context(), "60"), context.DeadlineExceeded)

	_, err := nodes.startProcess(t.Context(), "60")
	require.ErrorContains(t, err, "not ready after 1ms")
}
