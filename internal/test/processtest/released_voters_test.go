package processtest

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/tools/localnode/spread"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// The voters of a release were killed with different prefixes of the log stored and applied, so each replays another
// tail. Users get what the release had acknowledged, and all voters end up with the same conversations.
func TestReleasedVotersConverge(t *testing.T) {
	t.Parallel()
	forEachRelease(t, "voters", requireVotersConverge)
}

// The same holds if each voter has only some of the shards.
func TestReleasedPlacedShardsConverge(t *testing.T) {
	t.Parallel()
	forEachRelease(t, "placed", requireVotersConverge)
}

func requireVotersConverge(t *testing.T, data releasedData) {
	r := newReleasedRegion(t, data)
	extract(t, data, r.dir)
	r.forgetAddresses()
	r.start(r.all...)
	users := r.residents()
	require.Equal(t, data.transcript(t), transcript(t, users), "right after the start")

	until(t, func() string { return parley(t, "admin", "finalize-upgrade", "--admin", r.admin(0)).Failure() })
	require.Equal(t, data.transcript(t), transcript(t, users), "after the upgrade is finalized")

	ada, ben := findUser(users, "ada"), findUser(users, "ben")
	for shard := range r.shards {
		room := r.createRoomIn(shard, ada, "upgraded", ben.name)
		ada.waitFor(room, 1)
		ben.awaitEvent(room, ada.say(room, "we go on").ID)
	}
	list, err := ada.List(t.Context(), wire.List{Limit: 100})
	require.NoError(t, err)
	for _, c := range list.Conversations {
		ada.awaitEvent(c.ID, ben.say(c.ID, "so do I").ID)
	}

	shards := r.voters(0, admin.VotersChange{})
	require.NoError(t, spread.CheckReplicas(shards, nodeNames(r.all), votersPerShard))
	for _, p := range users {
		p.Close()
	}
	r.awaitReplication()
	r.stopAtOnce()
	r.requireSameConversations()
}

// votersPerShard is how many voters store each shard of a releasedRegion, placed or not.
const votersPerShard = placedReplicas

// releasedRegion is a region that writes or serves the data of the kinds voters and placed.
type releasedRegion struct {
	*placedRegion

	all []int // its nodes
}

// newReleasedRegion configures three voters with one shard, or four with two placed shards.
func newReleasedRegion(t *testing.T, data releasedData) *releasedRegion {
	t.Helper()
	first := []int{0, 1, 2}
	if data.kind == "placed" {
		r := &releasedRegion{placedRegion: newPlacedRegion(t, 2), all: []int{0, 1, 2, 3}}
		r.configure(build(t), first, placedReplicas)
		return r
	}

	r := &releasedRegion{placedRegion: newPlacedRegion(t, 1), all: first}
	r.configure(build(t), first, 0)
	return r
}

// forgetAddresses deletes the gossip addresses that the nodes remember from the recording. Those ports may now belong
// to the nodes of another test.
func (r *releasedRegion) forgetAddresses() {
	for _, i := range r.all {
		require.NoError(r.t, os.RemoveAll(filepath.Join(r.dataDir(i), "nodes.json")))
	}
}

// residents connects every user of the released data to the first node.
func (r *releasedRegion) residents() (all []*testUser) {
	for _, name := range slices.Concat(residents...) {
		all = append(all, r.connect(name, "", 0))
	}
	return all
}

// createRoomIn creates a room in a shard. Its name starts with prefix.
func (r *releasedRegion) createRoomIn(shard int, owner *testUser, prefix string, members ...string) event.Conv {
	r.t.Helper()
	for n := 0; ; n++ {
		name := fmt.Sprint(prefix, "-", n)
		if event.KeyedRoom(owner.name, name).Shard(r.shards) != shard {
			continue
		}

		create := wire.Create{Kind: event.ConvRoom, Name: name, Key: name, Members: members}
		room, err := owner.Create(r.t.Context(), create)
		require.NoError(r.t, err)
		return room.ID
	}
}

// stopAtOnce shuts all nodes down, which flushes their states.
func (r *releasedRegion) stopAtOnce() {
	for _, i := range r.all {
		r.signal(i, os.Interrupt)
	}
	for _, i := range r.all {
		_ = r.nodes[i].Wait() // it may have found no voter to hand its shards to
	}
}

// findStates returns the configurations that open the states of a stopped node of us-east, for the shards whose
// directories match a pattern.
func findStates(dataDir, pattern string) (all []engine.Config) {
	dirs, _ := filepath.Glob(filepath.Join(dataDir, pattern, "state")) // the pattern is valid
	for _, dir := range dirs {
		all = append(all, engine.Config{Dir: dir, Region: "us-east", Logger: slog.New(slog.DiscardHandler)})
	}
	return all
}

// statesOf returns the states of a shard on all of its voters, which have stopped.
func (r *releasedRegion) statesOf(shard int) (all []engine.Config) {
	r.t.Helper()
	for _, i := range r.all {
		all = append(all, findStates(r.dataDir(i), fmt.Sprint("shard-", shard))...)
	}
	require.Len(r.t, all, votersPerShard, "the copies of shard %d", shard)
	return all
}

// requireSameConversations compares the states of each shard's voters.
func (r *releasedRegion) requireSameConversations() {
	r.t.Helper()
	for shard := range r.shards {
		states := r.statesOf(shard)
		want := describeState(r.t, states[0])
		require.NotEmpty(r.t, want)
		for _, other := range states[1:] {
			require.Equal(r.t, want, describeState(r.t, other), "%s differs from %s", other.Dir, states[0].Dir)
		}
	}
}

// describeState returns the members, events, read marks and indexes of all conversations in a state. It leaves out
// what changes while a region is idle, because voters stop at different entries.
func describeState(t *testing.T, cfg engine.Config) (lines []string) {
	t.Helper()
	s, err := state.Open(cfg)
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Close()) }()

	var convs []event.Conv
	next, err := s.ScanConversations(nil, func(v *state.View, _ uint64) { convs = append(convs, v.ID) })
	require.NoError(t, err)
	require.Empty(t, next)

	for _, conv := range convs {
		members, _, err := s.Members(conv, "", 100)
		require.NoError(t, err)
		for _, m := range members {
			read, err := s.ReadUpTo(conv, m.User)
			require.NoError(t, err)
			lines = append(lines, fmt.Sprintf("%s: %+v has read %s", conv, m, read))
		}

		events, more, err := s.Page(conv, state.Query{Forward: true, Limit: wire.MaxPage, Bytes: 1 << 20})
		require.NoError(t, err)
		require.False(t, more)
		for _, e := range events {
			line := fmt.Sprintf("%s: %v %s %s: %s %q %s", conv, e.Stamp, e.ID(), e.From, e.Kind, e.Text, e.Ref)
			lines = append(lines, line)
		}

		indexes, err := s.DerivedState(conv)
		require.NoError(t, err)
		lines = append(lines, indexes...)
	}
	return lines
}

// writeVoters fills dir with the data directories of a region's killed voters, and returns their transcript.
//
// A voter flushes its state when it stops, but not when it is killed. So the first voter has applied next to nothing,
// and the next two have applied different prefixes. The third also lacks the end of the log.
func writeVoters(t *testing.T, data releasedData, dir string) string {
	r := newReleasedRegion(t, data)
	r.start(r.all...)
	users := r.residents()
	talkAndLeave(t, users)
	if data.kind == "placed" { // a shard moves with its messages
		r.awaitTable(3)
		r.changeVoters("--add", 3)
		r.awaitBalance(r.all...)
	}

	for _, i := range []int{2, 1} {
		r.stop(i)
		r.start(i)
		r.useRooms(users, "restarted-"+placedName(i))
		r.awaitReplication()
	}
	r.kill(2)
	r.useRooms(users, "killed-"+placedName(2))

	text := transcript(t, users)
	r.kill(r.all...)
	r.requireDifferentPrefixes()
	for _, i := range r.all {
		require.NoError(t, os.Rename(r.dataDir(i), filepath.Join(dir, placedName(i))))
	}
	return text
}

// useRooms fills a new room in each shard. Its owner leaves, which also writes an event for her successor from entry
// version 3 on. A voter that replayed older entries by today's rules would thus give the later events other IDs.
func (r *releasedRegion) useRooms(users []*testUser, prefix string) {
	t := r.t
	ada, ben, eve := findUser(users, "ada"), findUser(users, "ben"), findUser(users, "eve")
	for shard := range r.shards {
		room := r.createRoomIn(shard, eve, prefix, ada.name, ben.name)
		ada.waitFor(room, 1)
		draft := ada.say(room, "a draft").ID
		require.NoError(t, eve.Remove(t.Context(), room, eve.name))
		_, err := ada.Send(t.Context(), wire.Send{Conv: room, Kind: event.KindEdit, Text: "the plan", Ref: draft})
		require.NoError(t, err)

		ben.awaitEvent(room, draft)
		ada.awaitEvent(room, ben.say(room, "agreed").ID)
	}
}

// requireDifferentPrefixes checks that the killed voters of some shard have all applied different numbers of entries.
func (r *releasedRegion) requireDifferentPrefixes() {
	r.t.Helper()
	most := 0
	for shard := range r.shards {
		applied := make(map[uint64]bool)
		for _, cfg := range r.statesOf(shard) {
			meta, err := engine.Verify(r.t.Context(), cfg)
			require.NoError(r.t, err)
			applied[meta.GetApplied()] = true
		}
		most = max(most, len(applied))
	}
	require.Equal(r.t, votersPerShard, most)
}
