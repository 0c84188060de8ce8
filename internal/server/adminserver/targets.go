package adminserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

var (
	listTargetsRoute  = route{admin.ListTargetsPath, readAccess, operatorsOnly, jsonHandler((*Backend).listTargets)}
	removeTargetRoute = route{admin.RemoveTargetPath, fullAccess, operatorsOnly, jsonHandler((*Backend).removeTarget)}
)

const (
	// targetsTimeout is how long a request for the targets waits for the commit log.
	targetsTimeout = 3 * time.Second
	// targetsMaxAge is how long requests share one response, even one that is an error.
	targetsMaxAge = time.Second
)

// listTargets fails instead of returning a list that is known to be incomplete.
func (b *Backend) listTargets(ctx context.Context, _ struct{}) (all []admin.Target, _ error) {
	ctx, cancel := context.WithTimeout(ctx, targetsTimeout)
	defer cancel()

	lists, err := b.Region.Shards()[0].NodeLists(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot read the commit log: %w", err)
	}

	for _, list := range lists {
		for _, n := range list.GetNodes() {
			all = append(all, admin.Target{Region: list.GetRegion(), Node: n.GetName(), Address: n.GetAddress()})
		}
	}
	if !slices.ContainsFunc(all, func(t admin.Target) bool { return t.Region == b.RegionName }) {
		return nil, fmt.Errorf("%s lists no nodes: it is starting, or was removed", b.RegionName)
	}
	return all, nil
}

func (b *Backend) removeTarget(ctx context.Context, req admin.RemoveTargetRequest) (none struct{}, _ error) {
	if b.IsRunning(req.Node) {
		return none, fmt.Errorf("%s is running, and would list itself again: stop it first", req.Node)
	}
	return none, b.Unlist(ctx, req.Node)
}

// Unlist removes a node of this region from the targets.
func (b *Backend) Unlist(ctx context.Context, node string) error {
	ctx, cancel := context.WithTimeout(ctx, targetsTimeout)
	defer cancel()

	_, err := b.Region.Shards()[0].Execute(ctx, &logpb.Command{ListNode: &logpb.ListedNode{Name: node}})
	return err
}

// unlistFormerVoter removes a voter that was removed from the targets, unless it keeps running as an edge node.
func (b *Backend) unlistFormerVoter(ctx context.Context, node string) error {
	if b.IsRunning(node) {
		return nil
	}

	var refusal *coded.Error
	err := b.Unlist(ctx, node)
	isNotListed := errors.As(err, &refusal) && refusal.Code == coded.NotFound
	if err == nil || isNotListed {
		return nil
	}
	return fmt.Errorf("%s was removed from the voters, but may still be a Prometheus target: %w. "+
		"Run parley admin targets --remove %[1]s", node, err)
}

// targetGroup is an element of the response to Prometheus.
type targetGroup struct {
	Targets []string          `json:"targets"`
	Labels  map[string]string `json:"labels"`
}

// serveTargets serves GET /targets. After any status but 200, Prometheus keeps the targets that it has.
func (b *Backend) serveTargets(w http.ResponseWriter, r *http.Request) {
	body, err := b.targets.get(func() ([]byte, error) {
		return b.encodeTargets(context.WithoutCancel(r.Context())) // other requests wait for it too
	})
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(body) // the client may have disconnected
}

func (b *Backend) encodeTargets(ctx context.Context) ([]byte, error) {
	all, err := b.listTargets(ctx, struct{}{})
	if err != nil {
		return nil, err
	}

	groups := make([]targetGroup, len(all))
	for i, t := range all {
		groups[i] = targetGroup{
			Targets: []string{t.Address},
			Labels:  map[string]string{"__meta_parley_region": t.Region, "__meta_parley_node": t.Node},
		}
	}
	return json.Marshal(groups)
}

// targetsCache lets any number of requests share one read of the commit log. The zero value is ready to use.
type targetsCache struct {
	reads  singleflight.Group
	latest atomic.Pointer[targetsResponse]
}

type targetsResponse struct {
	body   []byte
	err    error
	readAt time.Time
}

// get returns a recent result of read, which must have a deadline.
func (c *targetsCache) get(read func() ([]byte, error)) ([]byte, error) {
	body, err, _ := c.reads.Do("", func() (any, error) {
		r := c.latest.Load()
		if r == nil || time.Since(r.readAt) >= targetsMaxAge {
			body, err := read()
			r = &targetsResponse{body: body, err: err, readAt: time.Now()}
			c.latest.Store(r)
		}
		return r.body, r.err
	})
	return body.([]byte), err
}
