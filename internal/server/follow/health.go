package follow

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/regioncall"
)

// Trouble in any region sends its clients to others, and a move waits for every region. So visits count, and homes
// follow users, only while all regions are healthy.

var healthCall = regioncall.DeclareJSON("follow/health", (*Follower).checkHealthHere, healthTimeout)

const (
	// settleTime is how long after an outage clients may still arrive in the wrong region.
	settleTime = time.Minute
	// healthTimeout bounds the wait for a region's verdict on itself.
	healthTimeout = 5 * time.Second
	// maxFailedProbes is how many recent probes of a healthy region may have failed.
	maxFailedProbes = 1
)

// healthCache has the latest result of CheckHealth.
type healthCache struct {
	mu        sync.Mutex
	checkedAt time.Time
	isHealthy bool
}

// CountsVisits reports whether connections through other regions say where their users are. It asks the other regions
// at most once in settleTime.
func (f *Follower) CountsVisits(ctx context.Context) bool {
	if f.checkCalm() != nil {
		return false
	}

	c := &f.health
	c.mu.Lock()
	isHealthy, isCurrent := c.isHealthy, time.Since(c.checkedAt) < f.settleTime()
	c.mu.Unlock()
	if isCurrent {
		return isHealthy
	}

	isHealthy = f.CheckHealth(ctx) == nil
	c.mu.Lock()
	defer c.mu.Unlock()
	c.checkedAt, c.isHealthy = time.Now(), isHealthy
	return isHealthy
}

// settleTime returns the constant, or less if days are short.
func (f *Follower) settleTime() time.Duration {
	return min(settleTime, homes.Day(f.settings.Load().Period))
}

// checkCalm returns an error if this node has noticed an outage, or has only just started.
func (f *Follower) checkCalm() error {
	if f.Region.Failovers.CalmFor() < f.settleTime() {
		return errors.New("a region is unreachable, drained or served by its standby, or has only just recovered")
	}
	return nil
}

// CheckHealth returns the first reason why a region isn't healthy.
func (f *Follower) CheckHealth(ctx context.Context) error {
	for _, a := range healthCall.Everywhere(ctx, f, struct{}{}) {
		if a.Err != nil {
			return fmt.Errorf("%s: %w", a.From, a.Err)
		}
	}
	return nil
}

func (f *Follower) checkHealthHere(ctx context.Context, _ struct{}) (none struct{}, _ error) {
	if err := errors.Join(f.checkCalm(), f.ClockError()); err != nil {
		return none, err
	}

	for _, sh := range f.Region.Shards() {
		switch bootstrap, err := sh.Bootstrap(ctx); {
		case err != nil:
			return none, err
		case bootstrap.GetNewUsersHome() != "":
			return none, errors.New("it is being emptied")
		}
	}

	// Links can work while a load balancer or all edge nodes are down.
	failed, err := f.FailedProbes(ctx)
	for _, region := range f.Links.Names() {
		if failed[region] > maxFailedProbes {
			return none, fmt.Errorf("its probes of %s fail", region)
		}
	}
	return none, err
}
