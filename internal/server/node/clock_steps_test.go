package node

import (
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestClockStepsSetTheClock(t *testing.T) {
	t.Parallel()
	in, steps := io.Pipe()
	now := readClockSteps(in, slog.New(slog.DiscardHandler))
	_, err := io.WriteString(steps, "soon\n1h\n-3h\n")
	require.NoError(t, err)
	require.NoError(t, steps.Close())
	require.Eventually(t, func() bool {
		return now().Round(0).Sub(time.Now().Round(0)).Round(time.Hour) == -2*time.Hour
	}, time.Minute, 10*time.Millisecond)
}
