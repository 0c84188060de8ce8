package worldtest

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/retry"
)

// Patience is how long a World waits for anything before it fails the test.
const Patience = 3 * time.Minute

// isEager makes Poll repeat its checks every few milliseconds: see "Waiting" in the package's comment.
var isEager = os.Getenv("WORLD_EAGER") != ""

// WaitLinked waits until every running region has read the commit logs of all other running regions to their ends.
// Reading a row can write another one, for a region that was checked earlier. So no log may grow during the check.
//
// Work that follows from those rows may still be under way, such as sending a conversation to a member's new home.
func (w *World) WaitLinked() {
	w.t.Helper()
	w.WaitUntil("all links have caught up", func(ctx context.Context) error {
		before := w.logEnds(ctx)
		if err := w.CheckLinks(ctx); err != nil {
			return err
		}
		if after := w.logEnds(ctx); !slices.Equal(before, after) {
			return fmt.Errorf("the commit logs have grown from %v to %v", before, after)
		}
		return nil
	})
}

// logEnds returns the last row of each shard of each running region.
func (w *World) logEnds(ctx context.Context) (ends []uint64) {
	for _, r := range w.Regions {
		if !r.IsRunning() {
			continue
		}
		for _, sh := range r.Node().Region().Shards() {
			end, _ := sh.LastRow(ctx) // CheckLinks reports a shard that doesn't respond
			ends = append(ends, end)
		}
	}
	return ends
}

// CheckLinks returns an error unless every running region has read all other running regions' commit logs. It checks
// one region after another.
func (w *World) CheckLinks(ctx context.Context) error {
	for _, r := range w.Regions {
		if !r.IsRunning() {
			continue
		}
		for _, link := range r.Node().Links().Statuses(ctx) {
			if !w.Region(link.Region).IsRunning() {
				continue
			}

			if link.Err != nil {
				return fmt.Errorf("%s reads %s: %w", r.Name, link.Region, link.Err)
			}
			if link.Node == "" || link.Lag > 0 || link.IsCongested {
				return fmt.Errorf("%s is %d rows behind %s, or has no response from it", r.Name, link.Lag, link.Region)
			}
		}
	}
	return nil
}

// WaitUntil repeats a check until it passes. After Patience, it fails the test with the last error.
func (w *World) WaitUntil(what string, check func(context.Context) error) {
	w.t.Helper()
	require.NoError(w.t, Poll(w.t.Context(), check), "waiting until %s", what)
}

// Eventually is WaitUntil for a condition without an explanation.
func (w *World) Eventually(what string, holds func() bool) {
	w.t.Helper()
	w.WaitUntil(what, func(context.Context) error {
		if holds() {
			return nil
		}
		return context.DeadlineExceeded
	})
}

// Poll repeats a check until it passes, or returns its last error after Patience.
func Poll(ctx context.Context, check func(context.Context) error) error {
	delays := retry.New(10*time.Millisecond, time.Second)
	if isEager {
		delays = retry.New(time.Millisecond, 4*time.Millisecond)
	}

	deadline := time.Now().Add(Patience)
	for {
		attempt, cancel := context.WithTimeout(ctx, Patience)
		err := check(attempt)
		cancel()
		if err == nil || time.Now().After(deadline) || !delays.Wait(ctx) {
			return err
		}
	}
}
