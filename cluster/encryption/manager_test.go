package encryption

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/keyring/keyringtest"
	"github.com/parley-chat/parley/region/regiontest"
	"github.com/parley-chat/parley/region/shard"
)

// testRegion has a real commit log, and nodes whose gossip is immediate.
type testRegion struct {
	t       *testing.T
	shards  shard.Set
	version atomic.Uint32 // of its entries
	nodes   map[string]*gossip.Node
	others  map[string]error // the regions that haven't finalized
	status  *report.Encryption

	isRestored bool // from a backup, by the next node that starts
}

func newTestRegion(t *testing.T, version uint32) *testRegion {
	r := &testRegion{t: t, nodes: make(map[string]*gossip.Node)}
	r.version.Store(version)
	r.shards = regiontest.OpenLog(t, commitlog.Config{Region: "us-east", SharedVersion: r.version.Load}).Set
	return r
}

type testMembers struct {
	r    *testRegion
	self string
}

func (m testMembers) Nodes() (all []gossip.Node) {
	for _, n := range m.r.nodes {
		all = append(all, *n)
	}
	return all
}

func (m testMembers) UpdateSelf(change func(*gossip.Node)) error {
	change(m.r.nodes[m.self])
	return nil
}

func (r *testRegion) start(node string, keys *keyring.Keyring) (*Manager, error) {
	r.nodes[node] = &gossip.Node{Name: node, Key: Announcement(keys.Keys())}
	return Start(r.t.Context(), Config{
		Node:          node,
		Keyring:       keys,
		Shards:        r.shards,
		Members:       testMembers{r, node},
		IsRestored:    r.isRestored,
		VersionErrors: func(context.Context, uint32) map[string]error { return r.others },
		Report:        func(context.Context) report.Region { return report.Region{Encryption: r.status} },
		Logger:        slog.New(slog.DiscardHandler),
	})
}

func (r *testRegion) mustStart(node string, keys ...byte) *Manager {
	r.t.Helper()
	m, err := r.start(node, keyring.New(keyringtest.Keys(keys...)))
	require.NoError(r.t, err)
	return m
}

// requirePrimary lets nodes poll, and checks the key that they then write with.
func (r *testRegion) requirePrimary(key byte, nodes ...*Manager) {
	r.t.Helper()
	for _, m := range nodes {
		require.NoError(r.t, m.sync(r.t.Context()))
		primary, err := m.cfg.Keyring.Primary()
		require.NoError(r.t, err)
		require.Equal(r.t, keyringtest.ID(key), primary)
	}
}

func TestNothingIsEncryptedUntilAllRegionsHaveFinalized(t *testing.T) {
	old := newTestRegion(t, state.VersionEncryption-1)
	a := old.mustStart("a", 1)
	old.requirePrimary(0, a)
	assert.Contains(t, a.Status().Waiting, "the upgrade of this region is not finalized")

	r := newTestRegion(t, state.VersionEncryption)
	r.others = map[string]error{"eu-west": errors.New("unreachable")}
	a = r.mustStart("a", 1)
	r.requirePrimary(0, a)
	assert.Contains(t, a.Status().Waiting, "eu-west hasn't: unreachable")

	r.others = nil
	r.requirePrimary(1, a)
	assert.Empty(t, a.Status().Waiting)

	r.others = map[string]error{"eu-west": errors.New("unreachable")}
	r.requirePrimary(1, r.mustStart("a", 1)) // a restart during a partition
}

func TestKeyBecomesPrimaryOnceAllNodesListItFirst(t *testing.T) {
	r := newTestRegion(t, state.VersionEncryption)
	b := r.mustStart("b")
	a := r.mustStart("a", 1)
	r.requirePrimary(0, a, b)
	assert.Contains(t, a.Status().Waiting, "encryption.key_file differs between a and b")

	require.NoError(t, b.SetKeys(keyringtest.Keys(1), nil))
	r.requirePrimary(1, a, b)
	require.NoError(t, a.SetKeys(keyringtest.Keys(2, 1), nil))
	r.requirePrimary(1, a, b)
	require.NoError(t, b.SetKeys(keyringtest.Keys(2, 1), nil))
	r.requirePrimary(2, b, a)

	_, err := r.shards[0].Execute(t.Context(), &logpb.Command{SetKeysInUse: &logpb.KeysInUse{Revision: 2}})
	require.ErrorContains(t, err, "revision 2: want 3", "a node that missed the change can't undo it")
}

func TestKeyInUseIsRequiredUntilAllStoresAreDrainedOfIt(t *testing.T) {
	r := newTestRegion(t, state.VersionEncryption)
	r.mustStart("a", 1)
	for _, keys := range []keyring.Keys{nil, keyringtest.Keys(2)} {
		_, err := r.start("a", keyring.New(keys))
		require.ErrorIs(t, err, keyring.ErrMissingKey)
	}
	a := r.mustStart("a", 2, 1)
	r.requirePrimary(2, a)

	one, two := keyringtest.ID(1), keyringtest.ID(2)
	check := func(primary keyring.ID, files report.EncryptedStore) error {
		r.status = &report.Encryption{Primary: primary, Stores: []report.EncryptedStore{{Settled: true}, files}}
		require.NoError(t, a.releaseDrained(t.Context()))
		r.requirePrimary(2, a)
		return a.CheckKeys(keyringtest.Keys(2), nil)
	}
	err := check(two, report.EncryptedStore{Settled: true, Objects: keyring.Counts{one: 1}})
	require.ErrorContains(t, err, "still in use")
	require.Error(t, check(two, report.EncryptedStore{Objects: keyring.Counts{two: 1}}), "the count isn't settled")
	require.Error(t, check(one, report.EncryptedStore{Settled: true}), "the count is for another primary key")
	require.NoError(t, check(two, report.EncryptedStore{Settled: true, Objects: keyring.Counts{two: 1}}))
	r.requirePrimary(2, r.mustStart("a", 2))
}

// The log is that of a backup which a rotation has rewritten since.
func TestRestoredRegionNeedsNoRetiredKey(t *testing.T) {
	r := newTestRegion(t, state.VersionEncryption)
	r.mustStart("a", 1)
	r.mustStart("a", 2, 1)

	r.isRestored = true
	_, err := r.start("a", keyring.New(nil))
	require.ErrorIs(t, err, keyring.ErrMissingKey)
	a := r.mustStart("a", 3, 1)
	r.requirePrimary(3, a)
	require.ErrorContains(t, a.CheckKeys(keyringtest.Keys(3), nil), "still in use")

	r.isRestored = false
	r.requirePrimary(3, r.mustStart("b", 3, 1))
}

func TestRegionGoesOnWithoutAKeyThatIsDeclaredLost(t *testing.T) {
	r := newTestRegion(t, state.VersionEncryption)
	r.mustStart("a", 1)
	a, err := r.start("a", keyring.New(keyringtest.Keys(2), keyringtest.ID(1)))
	require.NoError(t, err)
	r.requirePrimary(2, a)
}
