package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// A region whose entry version is below state.MinVersion is too old: this region neither reads its log nor calls it.
// The two keep greeting each other, because a standby takes over from a region that is silent.

// versionTimeout bounds the request for the version of a region's log.
const versionTimeout = 2 * time.Second

// CheckVersions asks the configured regions for their entry versions, and returns an error if one is too old. It
// ignores regions that don't answer.
func CheckVersions(ctx context.Context, cfg Config) error {
	l, err := New(cfg)
	if err != nil {
		return err
	}

	for _, a := range l.askVersions(ctx) {
		if err := a.From.checkVersion(); err != nil {
			return errors.Join(err, l.Close())
		}
	}
	return errors.Join(ctx.Err(), l.Close())
}

// Unreachable implements peers.Links.
func (l *Links) Unreachable(ctx context.Context) map[string]error {
	errs := make(map[string]error)
	for _, a := range l.askVersions(ctx) {
		if a.Err != nil {
			errs[a.From.name] = a.Err
		}
	}
	return errs
}

// askVersions asks all regions for their entry versions, without waiting for those that are down.
func (l *Links) askVersions(ctx context.Context) []fanout.Answer[*peer, uint32] {
	return fanout.Each(ctx, askTimeout, l.sortedPeers(), func(ctx context.Context, p *peer) (uint32, error) {
		ctx, cancel, err := p.whileReachable(ctx)
		if err != nil {
			return 0, cmp.Or(p.checkVersion(), plainError(err, noAnswer))
		}
		defer cancel()

		version, err := p.askVersion(ctx)
		return version, cmp.Or(err, p.checkVersion())
	})
}

// watchVersion asks for the version of the region's log until the region reports the latest version.
func (p *peer) watchVersion() {
	for delays := newDelays(); ; {
		if !p.isDown() {
			p.refreshVersion(p.ctx)
		}
		if p.version() >= state.Version || !delays.Wait(p.ctx) {
			return
		}
	}
}

// refreshVersion updates the region's version, unless one of its shards has no leader.
func (p *peer) refreshVersion(ctx context.Context) {
	ctx, cancel := progress.WithTimeout(ctx, versionTimeout)
	defer cancel()
	_, _ = p.askVersion(ctx) // the last known version stays
}

// askVersion returns the lowest entry version of the region's shards, and remembers it.
func (p *peer) askVersion(ctx context.Context) (uint32, error) {
	reply, err := p.client.Greet(ctx, &linkpb.GreetRequest{Version: true})
	if err != nil {
		return 0, plainError(p.fromStatus(err), noAnswer)
	}

	version := max(reply.GetVersion(), 1) // a region that reports none is too old, not unknown
	p.mu.Lock()
	defer p.mu.Unlock()
	p.info.Version = version
	return version, nil
}

// version returns the region's last known entry version, or 0.
func (p *peer) version() uint32 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.info.Version
}

// checkVersion returns an error if the region is known to be too old.
func (p *peer) checkVersion() error {
	if version := p.version(); version != 0 && version < state.MinVersion {
		return fmt.Errorf("region %s is too old to run beside this release, which needs entry version %d",
			p.name, state.MinVersion)
	}
	return nil
}
