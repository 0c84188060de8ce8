package peers

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// Links connects to the other regions. If a region is unreachable, the error wraps shard.ErrUnavailable.
type Links interface {
	// Names returns the names of the other regions, sorted.
	Names() []string
	// Info returns what a region last reported about itself. It sends no request.
	Info(region string) Info
	// LastRows returns the last row that concerns this region, in each shard of another region.
	LastRows(ctx context.Context, region string) ([]uint64, error)
	// Positions returns the positions of a region. It fails while a shard of that region has no leader.
	Positions(ctx context.Context, region string) (Positions, error)
	// Unreachable asks all regions for their entry version. It returns an error for each one that doesn't answer for
	// all of its shards, or is too old.
	Unreachable(ctx context.Context) map[string]error
	// IsAway reports whether a region has been down for so long that new users are registered without asking it.
	IsAway(region string) bool
	// Conn returns a connection to any node of a region, for a Caller.
	Conn(region string) (grpc.ClientConnInterface, error)

	// FillGaps fetches the events of a conversation that this region has recorded as lost, if the sources have them.
	FillGaps(ctx context.Context, conv event.Conv, sources ...string) error
	// CopyNames merges the accounts, profiles and bindings of a region's shard into this region's.
	CopyNames(ctx context.Context, region string, shard int) error
}

// Info is what another region last sent about itself.
type Info struct {
	IsKnown     bool              // it has answered since this node started
	SilentSince time.Time         // of the first unanswered request since its last response; zero while it responds
	Standby     string            // of that region, or ""
	Failovers   []*logpb.Failover // the regions whose standby it is
	Version     uint32            // of the entries that its log writes, as last known; 0 if unknown
	Zones       []string          // its zones.Zones.Holdings
	AnsweredAt  time.Time         // the time of its latest answer; before that, when the link began
	RoundTrip   time.Duration     // over the direct link; 0 if unknown
	// ReroutedAt is when the path to it last changed, or the current time while another path remains to be tried. A
	// request that began earlier and got no answer says nothing about the region.
	ReroutedAt time.Time
	// Reachable has the regions that it reaches, each with the lost regions whose users are served there.
	Reachable map[string][]string
	// Links has the regions that it links.
	Links []string
	// ImpairedSince is since when its answers have said that it can't serve all of its users, or zero.
	ImpairedSince time.Time
	// LostLogs has the origins of this region's logs that were removed as lost, as far as it knows.
	LostLogs []string
}

// Positions are the positions of another region, by shard.
type Positions struct {
	LastRows []uint64 // the last row of its own log that concerns this region
	ReadRows []uint64 // the last row of this region's log that it has replicated; nil if unknown
}

// Peers are the other regions, as one region sees them.
type Peers struct {
	Links

	name   string // of this region
	shards shard.Set
	roster atomic.Pointer[roster] // nil before the first Refresh
}

// New returns the peers of the named region. links may be nil for a region that never has any.
func New(name string, shards shard.Set, links Links) *Peers {
	if links == nil {
		links = noLinks{}
	}
	return &Peers{Links: links, name: name, shards: shards}
}

// OwnRegion returns the name of this region.
func (p *Peers) OwnRegion() string { return p.name }

// Caller returns this region as a sender of calls.
func (p *Peers) Caller() regioncall.Caller { return regioncall.NewCaller(p.name, p.Conn, p.All) }

// noLinks names no region.
type noLinks struct{ Links }

func (noLinks) Names() []string  { return nil }
func (noLinks) Info(string) Info { return Info{} }

func (noLinks) Conn(region string) (grpc.ClientConnInterface, error) {
	return nil, fmt.Errorf("%w: no link to region %q is configured", shard.ErrUnavailable, region)
}

// IsStandalone reports whether this region was created without Links, and thus never has peers.
func (p *Peers) IsStandalone() bool {
	_, isStandalone := p.Links.(noLinks)
	return isStandalone
}

// respondTimeout is how long Responds waits.
const respondTimeout = 3 * time.Second

// Responds reports whether the commit log of a region responds to a request. It may take a few seconds.
func (p *Peers) Responds(ctx context.Context, region string) bool {
	ctx, cancel := progress.WithTimeout(ctx, respondTimeout)
	defer cancel()
	_, err := p.Positions(ctx, region)
	return err == nil
}

// IsSilent is the opposite of Responds, but returns at once if the region is already known not to respond.
func (p *Peers) IsSilent(ctx context.Context, region string) bool {
	return !p.IsStandalone() && (!p.Info(region).SilentSince.IsZero() || !p.Responds(ctx, region))
}

// WaitReplicated waits until this region has replicated all rows that another region has now, or until ctx is done.
func (p *Peers) WaitReplicated(ctx context.Context, region string) error {
	var ends []uint64
	return retry.Until(ctx, func() (bool, error) {
		if ends == nil {
			var err error
			if ends, err = p.LastRows(ctx, region); err != nil {
				return false, err
			}
		}

		for i, sh := range p.shards {
			at, err := sh.LinkPosition(ctx, region)
			if err != nil || i >= len(ends) || at.GetRow() < ends[i] {
				return false, err
			}
		}
		return true, nil
	})
}

// HasReconciled reports whether the shard of a user has reconciled with all other regions. Until then, a commit log
// that was bootstrapped again may lack what the other regions know about the user.
func (p *Peers) HasReconciled(ctx context.Context, user string) (bool, error) {
	for _, name := range p.Names() {
		at, err := p.shards.OfUser(user).LinkPosition(ctx, name)
		if err != nil || at.GetOrigin() == "" {
			return false, err
		}
	}
	return true, nil
}
