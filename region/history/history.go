package history

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru"
	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// History reads the events of a region's conversations.
type History struct {
	regioncall.Caller

	name     string
	shards   shard.Set
	peers    *peers.Peers
	zones    *zones.Zones
	database Database // nil without a database

	log        *slog.Logger
	missingLog rate.Sometimes // limits the log messages about content that is copied as missing

	backfillers []atomic.Pointer[backfiller] // by shard; nil unless this node leads it
	diskSpace   DiskSpace                    // may be nil

	restored sync.Map                 // the keys are the restoredShard values that are known
	erasures atomic.Pointer[Erasures] // the latest result of Erasures, which is never modified
	slowAt   sync.Map                 // by region, the time.Time when it last exceeded linkContentTimeout
	pacers   sync.Map                 // by region, its *pacer
	tallies  *lru.Cache               // from tallyKey to *sharedTally
}

// New returns the History of the named region.
func New(name string, shards shard.Set, p *peers.Peers, z *zones.Zones) *History {
	tallies, _ := lru.New(maxTallies) // it fails only without a size
	return &History{
		Caller:      p.Caller(),
		name:        name,
		shards:      shards,
		peers:       p,
		zones:       z,
		backfillers: make([]atomic.Pointer[backfiller], len(shards)),
		log:         slog.New(slog.DiscardHandler),
		missingLog:  rate.Sometimes{Interval: time.Minute},
		tallies:     tallies,
	}
}

// CanReadElsewhere reports whether other regions send this one the events of a room with a zone, which may be nil.
func (h *History) CanReadElsewhere(zone *logpb.Zone) bool { return h.zones.Holds(zone) }

// CanFindContentLater reports whether the region looks for the content of events that arrive without it.
func (h *History) CanFindContentLater() bool { return h.database != nil }

// SetLogger sets the logger. It must be called before the first read.
func (h *History) SetLogger(log *slog.Logger) { h.log = log }
