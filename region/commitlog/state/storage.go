package state

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/lsm"
)

// These sizes apply if memory is plentiful: see lsm.Memory.Scale.
const (
	// maxConvs bounds the decoded conversations that Apply caches. Each takes a few hundred bytes.
	maxConvs = 50_000
	// maxMemberships bounds the memberships that Apply caches with these conversations. Each takes about 300 bytes.
	maxMemberships = 100_000
)

// State is the state of one shard.
type State struct {
	Reader
	*engine.DB

	Partial PartialReplicas

	memory *lsm.Memory
	// version and bootstrapVersion copy the versions in meta and in its bootstrap, so that any goroutine may read them.
	version, bootstrapVersion atomic.Uint32
	tenure                    atomic.Uint64                  // likewise
	rollback                  atomic.Pointer[logpb.Rollback] // likewise

	// Owned by the goroutine of Apply.
	meta  *logpb.Meta
	convs map[event.Conv]*conversation
	// membershipCount is the number of memberships that were added to convs.
	membershipCount int
	// ledgers caches the ledgers of some rooms, and changeCount is the number of changes of rights that were added to
	// them.
	ledgers     map[event.Conv]*authority.Ledger
	changeCount int
	recentKeys  recentKeys
	scratch     scratch
}

// clearCache drops the parts of the state that Apply has cached.
func (s *State) clearCache() {
	clear(s.convs)
	s.membershipCount = 0
	s.clearLedgers()
}

// Open opens the state in cfg.Dir, or creates an empty one.
func Open(cfg engine.Config) (*State, error) {
	db, err := engine.Open(cfg)
	if err != nil {
		return nil, err
	}

	s := &State{
		Reader: Reader{r: db.Current(), region: cfg.Region, cleaner: db.Cleaner},
		DB:     db,
		memory: cfg.Memory,
		convs:  make(map[event.Conv]*conversation),
	}
	if s.meta, err = s.Meta(); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	s.publishVersions()
	if origin := s.meta.GetBootstrap().GetOrigin(); origin != "" && event.RegionOf(origin) != cfg.Region {
		return nil, errors.Join(fmt.Errorf("state in %s: belongs to region %s, want %s",
			cfg.Dir, event.RegionOf(origin), cfg.Region), db.Close())
	}
	return s, nil
}

// Version returns the highest version of the entries applied. All voters can read that version: otherwise the leader
// would not have written it.
func (s *State) Version() uint32 { return s.version.Load() }

// BootstrapVersion returns the highest version of entries that may be written without an upgrade, or 0 if the bootstrap
// does not name one.
func (s *State) BootstrapVersion() uint32 { return s.bootstrapVersion.Load() }

// publishVersions copies the versions, the tenure and the rollback after a change of meta.
func (s *State) publishVersions() {
	s.version.Store(s.meta.GetVersion())
	s.tenure.Store(s.meta.GetTenure())
	s.rollback.Store(s.meta.GetRollback())
	s.bootstrapVersion.Store(s.meta.GetBootstrap().GetVersion())
}

// Snapshot returns a view of the current state. The caller must close it.
func (s *State) Snapshot() *Snapshot {
	return &Snapshot{Reader{r: s.DB.Snapshot(), region: s.region, cleaner: s.cleaner}}
}

// Snapshot is the state between two entries.
type Snapshot struct {
	Reader
}

// Close releases the view.
func (s *Snapshot) Close() error { return s.r.Close() }

// Restore replaces the state with the one in an archive, as engine.DB.Restore does. It must run on the goroutine of
// Apply.
func (s *State) Restore(archive io.Reader, dir string) (err error) {
	if err := s.DB.Restore(archive, dir); err != nil {
		return err
	}

	s.clearCache()
	s.recentKeys = recentKeys{}
	s.meta, err = s.Meta()
	s.publishVersions()
	return err
}
