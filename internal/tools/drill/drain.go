package drill

import (
	"context"
	"fmt"
	"net/http"
	"syscall"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/retry"
)

// drainRegion follows the manual's steps for maintenance, from another region: it drains a region, stops it for an
// outage, and puts it back. Users whose clients know only that region wait for it, whatever the drain's verdict is.
func drainRegion(ctx context.Context, w *world, r *region) error {
	other := w.regions[0]
	if other == r {
		other = w.regions[1]
	}
	api := &admin.Client{URL: "http://" + other.nodes[0].Admin}

	if err := api.Drain(ctx, admin.DrainRequest{Region: r.name, Reason: "a drill"}); err != nil {
		return err
	}
	if _, err := api.AwaitDrain(ctx, r.name, w.outage/2, func(string) {}); err != nil {
		return err
	}
	if err := r.checkWithdrawn(ctx); err != nil {
		return err
	}

	for _, n := range r.nodes {
		n.signal(syscall.SIGTERM)
	}
	for _, n := range r.nodes {
		n.wait()
	}
	retry.Sleep(ctx, w.outage)

	for _, n := range r.nodes {
		if err := n.start(); err != nil {
			return err
		}
	}
	return api.Drain(ctx, admin.DrainRequest{Region: r.name, Undo: true})
}

// checkWithdrawn returns an error unless each node is ready, but fails the check for DNS.
func (r *region) checkWithdrawn(ctx context.Context) error {
	for _, n := range r.nodes {
		for path, want := range map[string]int{"/readyz": http.StatusOK, "/readyz?dns": http.StatusServiceUnavailable} {
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.Edge+path, nil)
			if err != nil {
				return err
			}
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				return err
			}

			_ = response.Body.Close() // only the status matters
			if response.StatusCode != want {
				return fmt.Errorf("%s answers %s with %s during its drain, want %d",
					n.Name, path, response.Status, want)
			}
		}
	}
	return nil
}
