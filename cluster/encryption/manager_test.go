package encryption

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// testRegion has a real commit log, and nodes whose gossip is immediate.
type testRegion struct {
	t      *testing.T
	shards shard.Set
	nodes  map[string]*gossip.Node
	others map[string]error // the regions that don't answer
	status *report.Encryption
	pool   *logpb.Placement

	isRestored bool // from a backup, by the next node that starts
}

func newTestRegion(t *testing.T) *testRegion {
	r := &testRegion{t: t, nodes: make(map[string]*gossip.Node)}
	r.shards = regiontest.OpenLog(t, commitlog.Config{Region: "us-east"}).Set
	return r
}

type testLinks struct {
	peers.Links

	r *testRegion
}

func (l testLinks) Unreachable(context.Context) map[string]error {
	return l.r.others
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
		Node:       node,
		Keyring:    keys,
		Shards:     r.shards,
		Members:    testMembers{r, node},
		Placement:  func() *logpb.Placement { return r.pool },
		IsRestored: r.isRestored,
		Peers:      peers.New("us-east", r.shards, testLinks{r: r}),
		Report:     func(context.Context) report.Region { return report.Region{Encryption: r.status} },
		Logger:     slog.New(slog.DiscardHandler),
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

func TestNothingIsEncryptedUntilAllRegionsHaveAnswered(t *testing.T) {
	r := newTestRegion(t)
	r.others = map[string]error{"eu-west": errors.New("unreachable")}
	a := r.mustStart("a", 1)
	r.requirePrimary(0, a)
	assert.Contains(t, a.Status().Waiting, "every region must be reachable, but eu-west isn't: unreachable")

	r.others = nil
	r.requirePrimary(1, a)
	assert.Empty(t, a.Status().Waiting)

	r.others = map[string]error{"eu-west": errors.New("unreachable")}
	r.requirePrimary(1, r.mustStart("a", 1)) // a restart during a partition
}

func TestKeyBecomesPrimaryOnceAllNodesListItFirst(t *testing.T) {
	r := newTestRegion(t)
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
	r := newTestRegion(t)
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
	r := newTestRegion(t)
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
	r := newTestRegion(t)
	r.mustStart("a", 1)
	a, err := r.start("a", keyring.New(keyringtest.Keys(2), keyringtest.ID(1)))
	require.NoError(t, err)
	r.requirePrimary(2, a)
}

// failingShard is shard 0 as a node sees it that can't reach its leader.
type failingShard struct {
	shard.Client

	err error
}

func (s failingShard) Query(context.Context, shard.Query) error { return s.err }

// writesAfterAMinute reports whether a node still writes after its requests to shard 0 have failed for a minute.
func (r *testRegion) writesAfterAMinute(m *Manager, failure error) bool {
	m.cfg.Shards = shard.Set{{Client: failingShard{err: failure}}}
	defer func() { m.cfg.Shards = r.shards }()
	for range time.Minute / pollInterval {
		time.Sleep(pollInterval) // virtual time
		require.ErrorIs(r.t, m.sync(r.t.Context()), failure)
	}
	_, err := m.cfg.Keyring.Primary()
	return err == nil
}

func TestNodeThatMayHaveMissedARotationStopsWriting(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		r := newTestRegion(t)
		require.True(t, r.writesAfterAMinute(r.mustStart("a"), shard.ErrUnavailable), "it has no keys")
		a, b := r.mustStart("a", 1), r.mustStart("b", 1)
		require.False(t, r.writesAfterAMinute(a, shard.ErrUnavailable))
		require.True(t, r.writesAfterAMinute(a, shard.ErrLost), "nobody can have changed the key")

		require.NoError(t, b.SetKeys(keyringtest.Keys(2, 1), nil))
		require.False(t, r.writesAfterAMinute(a, shard.ErrLost))
		require.NoError(t, a.SetKeys(keyringtest.Keys(2, 1), nil))
		require.False(t, r.writesAfterAMinute(a, shard.ErrLost))
		r.requirePrimary(2, b, a)
	})
}

// The other half would keep writing with the previous key.
func TestHalfOfASplitRegionDoesNotChangeTheKey(t *testing.T) {
	r := newTestRegion(t)
	a := r.mustStart("a", 1)
	r.pool = &logpb.Placement{Voters: []*logpb.PoolVoter{{Name: "a"}, {Name: "b"}}}
	require.NoError(t, a.SetKeys(keyringtest.Keys(2, 1), nil))
	r.requirePrimary(1, a)
	assert.Contains(t, a.Status().Waiting, "half of the voters or more are unreachable")
	r.requirePrimary(2, r.mustStart("b", 2, 1), a)
}
