package node

import (
	"bufio"
	"io"
	"log/slog"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
)

// readClockSteps returns a clock that in can set. Each line of in has a duration: the clock is set forward by it, or
// back if it is negative. Drills need this, because all nodes on a machine share its clock. The goroutine ends when in
// ends.
func readClockSteps(in io.Reader, log *slog.Logger) func() time.Time {
	var c clock.Settable
	go func() {
		for lines := bufio.NewScanner(in); lines.Scan(); {
			step, err := time.ParseDuration(lines.Text())
			if err != nil {
				log.Error("--clock-steps: want durations such as 2s or -1h", "err", err)
				continue
			}
			log.Warn("clock stepped by --clock-steps", "step", step)
			c.Step(step)
		}
	}()
	return c.Now
}
