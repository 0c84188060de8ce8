package admin

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
)

// DrainProgressPath is the path of the command below.
const DrainProgressPath = "/drain/progress"

const (
	// drainInterval is how often AwaitDrain counts the clients, and drainCheckInterval how often it repeats the checks.
	drainInterval, drainCheckInterval = time.Second, 5 * time.Second
	// arrivalsWindow is how long AwaitDrain watches an empty region for new clients.
	arrivalsWindow = 3 * time.Second
	// drainPatience is how long AwaitDrain waits for the next client to leave, or for the region to respond.
	drainPatience = 15 * time.Second
)

// DrainedRegion is a request that only names a region.
type DrainedRegion struct {
	Region string `json:"region"`
}

// DrainProgress is how far the drain of a region has got.
type DrainProgress struct {
	Clients  int    `json:"clients"`
	Arrivals uint64 `json:"arrivals"`          // since the nodes started
	Waiting  string `json:"waiting,omitempty"` // why more clients are about to leave
}

// AwaitDrain waits until the clients of a drained region have left or have stopped leaving, and until whatever would
// pass by itself has passed. It then returns whether the region can be stopped. After timeout, it returns what still
// stands in the way. It reports each change of its progress.
func (c *Client) AwaitDrain(
	ctx context.Context, region string, timeout time.Duration, onProgress func(string),
) (DrainVerdict, error) {
	w := &drainWait{client: c, region: region, deadline: time.Now().Add(timeout), onProgress: onProgress}
	if err := w.awaitClients(ctx); err != nil {
		return DrainVerdict{}, err
	}

	for {
		w.report("checking what depends on " + region)
		v, err := c.CheckDrain(ctx, region, time.Until(w.deadline))
		if err != nil {
			return v, err
		}
		if len(v.Pending) == 0 || len(v.Obstacles) > 0 || time.Until(w.deadline) < drainCheckInterval {
			w.addArrivals(&v)
			return v, nil
		}

		w.report("waiting, because " + v.Pending[0])
		if !retry.Sleep(ctx, drainCheckInterval) {
			return v, ctx.Err()
		}
	}
}

// drainWait is one call of AwaitDrain.
type drainWait struct {
	client     *Client
	region     string
	deadline   time.Time
	onProgress func(string)

	reported string
	arrived  uint64        // the clients that have connected since the last one left
	watched  time.Duration // the length of that period
}

// awaitClients returns once no client has left for a while.
func (w *drainWait) awaitClients(ctx context.Context) error {
	fewest := DrainProgress{Clients: math.MaxInt}
	fewestAt := time.Now()
	for answeredAt := time.Now(); retry.Sleep(ctx, drainInterval); {
		p, err := call[DrainProgress](ctx, w.client, DrainProgressPath, DrainedRegion{w.region})
		if err != nil && time.Since(answeredAt) > drainPatience {
			return fmt.Errorf("the drain is recorded, but its progress is unknown: %w", err)
		}
		if err != nil {
			continue
		}

		answeredAt = time.Now()
		if p.Waiting != "" || p.Clients < fewest.Clients || p.Arrivals < fewest.Arrivals { // or a node has restarted
			fewest = p
			fewestAt = answeredAt
		}
		w.arrived = p.Arrivals - fewest.Arrivals
		w.watched = time.Since(fewestAt)

		if p.Waiting != "" {
			w.report(p.Waiting)
		} else {
			w.report(fmt.Sprint("clients that remain: ", p.Clients))
		}
		isEmpty := p.Clients == 0 && w.watched >= arrivalsWindow
		if isEmpty || w.watched >= drainPatience || answeredAt.After(w.deadline) {
			return nil
		}
	}
	return ctx.Err()
}

// addArrivals warns of the clients that have kept connecting.
func (w *drainWait) addArrivals(v *DrainVerdict) {
	if w.arrived > 0 {
		v.Warnings = append(v.Warnings, fmt.Sprintf("clients keep arriving, %d in %v: check that the health check of "+
			"the shared name is /readyz?dns, and look for clients that use the region's own name",
			w.arrived, w.watched.Round(time.Second)))
	}
}

func (w *drainWait) report(text string) {
	if text != w.reported {
		w.reported = text
		w.onProgress(text)
	}
}
