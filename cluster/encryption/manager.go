package encryption

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// pollInterval is how often a node reads the keys in use. While a change is pending, it uses pendingInterval.
	pollInterval, pendingInterval = 5 * time.Second, 500 * time.Millisecond
	// stepTimeout limits the wait for shard 0, for other regions and for the counts of other nodes.
	stepTimeout = 2 * time.Second
)

var releaseJob = job.Job{
	Name:       "key_release",
	Failure:    "cannot release unused encryption keys",
	Interval:   pollInterval,
	Delay:      pollInterval,
	MaxBackoff: pollInterval,
}

// Members is the region's gossip.
type Members interface {
	Nodes() []gossip.Node
	UpdateSelf(change func(*gossip.Node)) error
}

// Config configures a Manager.
type Config struct {
	Node    string
	Keyring *keyring.Keyring
	Shards  shard.Set
	Peers   *peers.Peers
	Members Members
	// Placement returns the latest known placement table, or nil.
	Placement func() *logpb.Placement
	// IsRestored means that this start has restored the commit log from a backup.
	IsRestored bool
	// Report collects the status of the region.
	Report func(context.Context) report.Region
	Logger *slog.Logger
}

// Manager keeps a node's keyring in sync with its region.
type Manager struct {
	cfg         Config
	inUse       atomic.Pointer[logpb.KeysInUse] // nil if the region has never encrypted, or before the first read
	waiting     atomic.Pointer[string]          // why this node's first key isn't primary
	keysChanged chan struct{}
	isOutdated  bool // the keys in use may come from a backup; only sync uses it
}

// Start sets the keyring's primary key, unless shard 0 is unavailable. It fails if the node lacks a key in use.
func Start(ctx context.Context, cfg Config) (*Manager, error) {
	m := &Manager{cfg: cfg, keysChanged: make(chan struct{}, 1), isOutdated: cfg.IsRestored}
	m.waiting.Store(new(string))
	cfg.Keyring.Confirm(time.Now()) // starts the lease; a node with keys has no primary key yet

	err := m.sync(ctx)
	if errors.Is(err, keyring.ErrMissingKey) {
		return nil, err
	}

	isAnnounced := func(n gossip.Node) bool { return n.Key != "" }
	if err != nil && len(cfg.Keyring.Keys()) == 0 && !slices.ContainsFunc(cfg.Members.Nodes(), isAnnounced) {
		cfg.Keyring.SetDisabled() // a region without keys must not depend on shard 0 to write
	}
	return m, nil
}

// Announcement returns the value of gossip.Node.Key for a node with these keys.
func Announcement(keys keyring.Keys) string {
	if keys.First() == keyring.Plaintext {
		return ""
	}
	return keys.First().String()
}

// Run follows and changes the region's keys in use until ctx ends. The leader of shard 0 releases drained keys.
func (m *Manager) Run(ctx context.Context, jobs *job.Runner) {
	var releasing sync.WaitGroup
	defer releasing.Wait()
	releasing.Go(func() {
		jobs.Leadership.RunWhileLeader(ctx, 0, func(ctx context.Context) {
			jobs.Run(ctx, releaseJob, m.releaseDrained)
		})
	})

	failures := retry.NewFailureLog(m.cfg.Logger, "cannot follow the region's encryption keys")
	for delays := retry.New(pendingInterval, pollInterval); ; {
		wait := clock.UntilTick(pollInterval)
		if _, err := m.cfg.Keyring.Primary(); err != nil || *m.waiting.Load() != "" {
			wait = delays.NextBackOff()
		}

		select {
		case <-time.After(wait):
		case <-m.keysChanged:
			delays.Reset()
		case <-ctx.Done():
			return
		}

		if err := m.sync(ctx); ctx.Err() == nil {
			failures.Record(err)
		}
	}
}

// CheckStart returns the error with which Start would fail for a node with these keys, or nil.
func (m *Manager) CheckStart(keys keyring.Keys, lost []keyring.ID) error {
	return checkComplete(m.inUse.Load(), keys, lost)
}

// checkComplete returns an error if a key in use is neither among keys nor declared lost.
func checkComplete(inUse *logpb.KeysInUse, keys keyring.Keys, lost []keyring.ID) error {
	for _, id := range idsOf(inUse) {
		if !keys.Has(id) && !slices.Contains(lost, id) {
			return fmt.Errorf("the region's storage is encrypted, and %w", &keyring.MissingKeyError{ID: id})
		}
	}
	return nil
}

// CheckKeys returns an error if SetKeys would take away a key that the region still uses.
func (m *Manager) CheckKeys(keys keyring.Keys, lost []keyring.ID) error {
	for _, id := range idsOf(m.inUse.Load()) {
		if m.cfg.Keyring.Keys().Has(id) && !keys.Has(id) && !slices.Contains(lost, id) {
			return fmt.Errorf("encryption.key_file: key %s is still in use: "+
				"keep it until parley status shows it as unused", id)
		}
	}
	return nil
}

// SetKeys replaces the node's keys, and announces the first one.
func (m *Manager) SetKeys(keys keyring.Keys, lost []keyring.ID) error {
	m.cfg.Keyring.SetKeys(keys, lost...)
	err := m.cfg.Members.UpdateSelf(func(self *gossip.Node) { self.Key = Announcement(keys) })
	select {
	case m.keysChanged <- struct{}{}:
	default: // a signal is pending
	}
	return err
}

// Status returns the node's part of the region's status.
func (m *Manager) Status() report.NodeEncryption {
	s := report.NodeEncryption{
		Lost:    m.cfg.Keyring.Lost(),
		InUse:   m.inUse.Load(),
		Waiting: *m.waiting.Load(),
		Stores:  m.cfg.Keyring.Progress(),
	}
	for _, key := range m.cfg.Keyring.Keys() {
		s.Keys = append(s.Keys, key.ID())
	}
	return s
}

// sync reads the keys in use, and makes this node's first key primary unless something prevents it.
func (m *Manager) sync(ctx context.Context) error {
	read, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()

	began := time.Now()
	inUse, err := m.cfg.Shards[0].KeysInUse(read)
	if errors.Is(err, shard.ErrLost) && m.isUnopposed() {
		m.cfg.Keyring.Confirm(began)
	}
	if err == nil && m.isOutdated {
		inUse, err = m.dropRetired(read, inUse)
	}
	if err != nil {
		return err
	}

	m.isOutdated = false
	m.apply(inUse)
	m.cfg.Keyring.Confirm(began)

	keys := m.cfg.Keyring.Keys()
	if err := checkComplete(inUse, keys, m.cfg.Keyring.Lost()); err != nil {
		return err
	}

	waiting := ""
	if first := keys.First(); uint32(first) != inUse.GetPrimary() {
		if obstacle := m.findObstacle(ctx, inUse == nil); obstacle != "" {
			waiting = fmt.Sprintf("the primary key isn't %s yet: %s", first, obstacle)
		} else if err := m.promote(ctx, inUse, first); err != nil {
			return err
		}
	}

	m.cfg.Keyring.SetDisabled() // unless apply has set a primary key
	m.waiting.Store(&waiting)
	return nil
}

// isUnopposed reports whether all running nodes list this node's primary key first. While shard 0 is lost, that proves
// that the key is still primary: this node then reaches half of the voters, and a change needs more than half.
func (m *Manager) isUnopposed() bool {
	keys := m.cfg.Keyring.Keys()
	return uint32(keys.First()) == m.inUse.Load().GetPrimary() && len(m.nodesWithOtherKey()) == 0
}

// nodesWithOtherKey returns the running nodes whose first key differs from this node's, sorted.
func (m *Manager) nodesWithOtherKey() (others []string) {
	for _, n := range m.cfg.Members.Nodes() {
		if n.Name != m.cfg.Node && n.Key != Announcement(m.cfg.Keyring.Keys()) {
			others = append(others, n.Name)
		}
	}
	slices.Sort(others)
	return others
}

// hasMostVoters reports whether more than half of the pool is running. Without a pool, shard 0 is on all voters, so
// committing a change already requires a majority.
func (m *Manager) hasMostVoters() bool {
	pool := m.cfg.Placement().GetVoters()
	running := 0
	for _, n := range m.cfg.Members.Nodes() {
		if slices.ContainsFunc(pool, func(v *logpb.PoolVoter) bool { return v.GetName() == n.Name }) {
			running++
		}
	}
	return len(pool) == 0 || 2*running > len(pool)
}

// dropRetired removes the keys that this node lacks from the keys in use, and returns the result. A backup lists the
// keys that were in use when it was taken, even after a rotation has rewritten the backup and those keys were retired.
// If a store still needs a retired key, the store's next count of key usage reveals it.
func (m *Manager) dropRetired(ctx context.Context, inUse *logpb.KeysInUse) (*logpb.KeysInUse, error) {
	keys := m.cfg.Keyring.Keys()
	ids := idsOf(inUse)
	isRetired := func(id keyring.ID) bool { return !keys.Has(id) }
	if len(keys) == 0 || !slices.ContainsFunc(ids, isRetired) { // a forgotten key file must not turn encryption off
		return inUse, nil
	}

	next := &logpb.KeysInUse{Revision: inUse.GetRevision() + 1, Primary: uint32(keys.First())}
	for _, id := range ids {
		if !isRetired(id) && id != keys.First() {
			next.Previous = append(next.Previous, uint32(id))
		}
	}

	if err := m.replace(ctx, next); err != nil {
		return nil, err
	}
	return m.cfg.Shards[0].KeysInUse(ctx)
}

// apply passes the keys in use, which may be nil, to the keyring.
func (m *Manager) apply(inUse *logpb.KeysInUse) {
	if inUse == nil {
		return
	}
	primary := keyring.ID(inUse.GetPrimary())
	if old := m.inUse.Swap(inUse); old == nil || old.GetPrimary() != inUse.GetPrimary() {
		m.cfg.Logger.Info("using the region's primary encryption key", "key", primary)
	}
	m.cfg.Keyring.SetPrimary(primary)
}

// findObstacle returns why this node's first key can't become primary, or "".
func (m *Manager) findObstacle(ctx context.Context, isFirstKey bool) string {
	if !m.hasMostVoters() {
		return "half of the voters or more are unreachable"
	}
	if others := m.nodesWithOtherKey(); len(others) > 0 {
		return fmt.Sprintf("encryption.key_file differs between %s and %s. "+
			"Give all nodes in the region the same file, and send them SIGHUP", m.cfg.Node, strings.Join(others, ", "))
	}
	if !isFirstKey {
		return ""
	}

	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := m.cfg.Peers.CheckReachable(ctx); err != nil {
		return err.Error()
	}
	return ""
}

// promote makes a key primary. The previous primary key stays in use. Initially, that is keyring.Plaintext, which
// stands for unencrypted data.
func (m *Manager) promote(ctx context.Context, inUse *logpb.KeysInUse, id keyring.ID) error {
	previous := append(slices.Clone(inUse.GetPrevious()), inUse.GetPrimary())
	next := &logpb.KeysInUse{
		Revision: inUse.GetRevision() + 1,
		Primary:  uint32(id),
		Previous: slices.DeleteFunc(previous, func(other uint32) bool { return other == uint32(id) }),
	}

	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := m.replace(ctx, next); err != nil {
		return err
	}

	inUse, err := m.cfg.Shards[0].KeysInUse(ctx)
	m.apply(inUse)
	return err
}

// releaseDrained removes the previous keys that no store needs anymore from the keys in use.
func (m *Manager) releaseDrained(ctx context.Context) error {
	inUse := m.inUse.Load()
	if len(inUse.GetPrevious()) == 0 {
		return nil
	}

	collect, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	e := m.cfg.Report(collect).Encryption
	if e == nil || uint32(e.Primary) != inUse.GetPrimary() {
		return nil
	}

	isDrained := func(id uint32) bool { return e.IsDrained(keyring.ID(id)) }
	previous := slices.DeleteFunc(slices.Clone(inUse.GetPrevious()), isDrained)
	if len(previous) == len(inUse.GetPrevious()) {
		return nil
	}

	next := &logpb.KeysInUse{Revision: inUse.GetRevision() + 1, Primary: inUse.GetPrimary(), Previous: previous}
	return m.replace(ctx, next)
}

// replace stores the keys in use. It is not an error if another node has changed them first.
func (m *Manager) replace(ctx context.Context, next *logpb.KeysInUse) error {
	_, err := m.cfg.Shards[0].Execute(ctx, &logpb.Command{SetKeysInUse: next})
	if coded.CodeOf(err) == coded.Conflict {
		return nil
	}
	return err
}

// idsOf returns the primary key and the previous ones.
func idsOf(inUse *logpb.KeysInUse) []keyring.ID {
	ids := []keyring.ID{keyring.ID(inUse.GetPrimary())}
	for _, id := range inUse.GetPrevious() {
		ids = append(ids, keyring.ID(id))
	}
	return ids
}
