// Package model tests the web client's state code against real nodes in two regions, and compares what it would show
// with a fold of the raw events. model.mjs draws the steps from a seed. The script and the nodes share one virtual
// clock, which stands still while the script runs.
package model

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/knob"
)

var (
	firstSeed = flag.Int("seed", 100, "the first seed of TestMoreSeeds")
	seedCount = flag.Int("seeds", 40, "the number of seeds of TestMoreSeeds")
)

func TestScreenEqualsTheModel(t *testing.T) {
	for _, seed := range []int{2, 3} {
		runSeed(t, seed)
	}
}

func TestMoreSeeds(t *testing.T) {
	slowtest.Mark(t, "check-web")
	for i := range *seedCount {
		runSeed(t, *firstSeed+i)
	}
}

func runSeed(t *testing.T, seed int) {
	t.Run(strconv.Itoa(seed), func(t *testing.T) {
		programtest.Need(t, "node")
		hastenRetention(t)
		if output, err := play(t, exec.CommandContext(t.Context(), "node", "model.mjs", strconv.Itoa(seed))); err != nil {
			t.Errorf("model.mjs: %v\n%s", err, output)
		}
	})
}

// hastenRetention lets the nodes' retention clock catch up with the days that a script skips.
func hastenRetention(t *testing.T) {
	knob.RetentionSpeed.Turn(10_000)
	t.Cleanup(func() { knob.RetentionSpeed.Turn(0) })
}

// play runs model.mjs against new nodes. It returns the script's report, and its error if it has failed.
func play(t *testing.T, script *exec.Cmd) (output string, _ error) {
	var report bytes.Buffer
	script.Stderr = &report
	requests, scriptsRequests, err := os.Pipe()
	require.NoError(t, err)
	defer requests.Close()
	scriptsReplies, replies, err := os.Pipe()
	require.NoError(t, err)

	script.ExtraFiles = []*os.File{scriptsRequests, scriptsReplies}
	require.NoError(t, errors.Join(script.Start(), scriptsRequests.Close(), scriptsReplies.Close()))

	cfg := worldtest.Config{Regions: []string{"aa", "bb"}, Shards: 1, Delay: 40 * time.Millisecond}
	cfg.Configure = func(c *config.Config) {
		c.Limits.SendBurst = 10_000
		c.Limits.RequestBurst = 10_000
		c.Limits.ChangeBurst = 10_000
	}
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		newBridge(t, w).serve(json.NewDecoder(requests), json.NewEncoder(replies))
	})

	_ = replies.Close()
	err = script.Wait()
	return report.String(), err
}
