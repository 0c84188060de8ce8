package commitlog

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestBestCandidateLosesTheLeast(t *testing.T) {
	t.Parallel()
	id, recovered, other := LogID{"us-east.1", 1}, LogID{"us-east.1", 2}, LogID{"us-east.3", 3}
	voter := func(id LogID, applied, term, index uint64) *candidate {
		return &candidate{id: id, applied: applied, last: Position{term, index}}
	}
	backup := func(id LogID, applied uint64) *candidate { return &candidate{id: id, applied: applied, isBackup: true} }
	for name, c := range map[string]struct {
		all  []*candidate
		want int
	}{
		"the longer log, applied or not": {[]*candidate{voter(id, 80, 2, 80), voter(id, 10, 2, 90)}, 1},
		"the later term":                 {[]*candidate{voter(id, 50, 3, 60), voter(id, 50, 2, 90)}, 0},
		"a snapshot beyond the best log": {[]*candidate{voter(id, 50, 3, 60), voter(id, 70, 2, 40)}, 1},
		"the later bootstrap":            {[]*candidate{voter(id, 90, 9, 90), voter(recovered, 20, 2, 20)}, 1},
		"a voter over an older backup":   {[]*candidate{voter(id, 10, 2, 90), backup(id, 80)}, 0},
		"a backup over a partial copy":   {[]*candidate{voter(id, 10, 2, 10), backup(id, 80)}, 1},
		"a backup over a superseded log": {[]*candidate{voter(id, 90, 2, 90), backup(recovered, 20)}, 1},
		"a voter over another log":       {[]*candidate{voter(id, 10, 2, 10), backup(other, 80)}, 0},
	} {
		best, err := bestCandidate(c.all)
		require.NoError(t, err, name)
		require.Same(t, c.all[c.want], best, name)
	}
	_, err := bestCandidate([]*candidate{voter(id, 1, 1, 1), voter(other, 1, 1, 1)})
	require.ErrorContains(t, err, "different commit logs")
}

// scattered is what is left of a region with a room in each of four shards. The backup has one message in each room.
//
//	shard       0  1  2  3
//	own         -  2  2  -   messages
//	survivor a  -  3  -  -
//	survivor b  -  -  -  3
type scattered struct {
	cfg    Config
	id     LogID
	rooms  [4]event.Conv
	backup fs.FS
}

func newScattered(t *testing.T) *scattered {
	t.Helper()
	source, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	s := &scattered{cfg: configWith(filepath.Join(t.TempDir(), "own"), nil), backup: os.DirFS(backup)}
	l := open(t, source, len(s.rooms))
	s.id = l.ID()
	for i := 0; slices.Contains(s.rooms[:], event.Conv{}); i++ {
		conv := event.KeyedRoom("ann", fmt.Sprint(i))
		s.rooms[conv.Shard(len(s.rooms))] = conv
	}
	doAll := func(command func(event.Conv) *logpb.Command) {
		for _, conv := range s.rooms {
			r, err := shardOf(t, l, conv).AppendSync(t.Context(), command(conv))
			require.NoError(t, err)
			require.Nil(t, r.Refusal)
		}
	}
	sayAll := func(text string) { doAll(func(conv event.Conv) *logpb.Command { return say(conv, "ann", text, text) }) }
	// The directories of the other shards stay, as after a crash in DropShard.
	survive := func(dir string, held ...int) {
		require.NoError(t, os.CopyFS(dir, os.DirFS(source)))
		require.NoError(t, (&manifest{ID: s.id, Shards: len(s.rooms), Held: held}).write(dir))
	}
	doAll(func(conv event.Conv) *logpb.Command {
		members := logpb.FromMembers([]event.Member{{User: "ann", Home: "us-east"}})
		return &logpb.Command{CreateConversation: &logpb.ConversationChange{
			Conv: conv[:], By: "ann", Kind: event.ConvRoom, Members: members,
		}}
	})
	sayAll("1")
	_, err := WriteBackup(backup, "us-east", len(s.rooms), func(number int) (io.ReadCloser, int64, error) {
		made, err := shardOf(t, l, s.rooms[number]).Copy()
		require.NoError(t, err)
		return made, made.Size, nil
	})
	require.NoError(t, err)
	sayAll("2")
	require.NoError(t, l.Close())
	survive(s.cfg.Dir, 1, 2)
	l = open(t, source, len(s.rooms))
	sayAll("3")
	require.NoError(t, l.Close())
	survive(filepath.Join(s.cfg.Dir, survivorsDir, "a"), 1)
	survive(filepath.Join(s.cfg.Dir, survivorsDir, "b"), 3)
	return s
}

// requireRecovered checks how many messages each shard of the recovered log has.
func (s *scattered) requireRecovered(t *testing.T, want ...int) {
	t.Helper()
	l := open(t, s.cfg.Dir, 1)
	defer func() { require.NoError(t, l.Close()) }()
	require.False(t, l.IsSparse())
	require.True(t, l.ID().IsRecovered() && l.ID().BootstrappedAt > s.id.BootstrappedAt,
		"it supersedes the other voters' logs")
	var got []int
	for _, conv := range s.rooms {
		events, _, err := shardOf(t, l, conv).Page(conv, state.Query{Forward: true, Limit: 10})
		if refusal := (*coded.Error)(nil); !errors.As(err, &refusal) {
			require.NoError(t, err)
		}
		got = append(got, max(0, len(events)-1))
	}
	require.Equal(t, want, got)
	require.NoDirExists(t, filepath.Join(s.cfg.Dir, survivorsDir))
	require.NoDirExists(t, filepath.Join(s.cfg.Dir, restoreFolder))
}

func TestRecoveryTakesTheBestCopyOfEachShard(t *testing.T) {
	t.Parallel()
	s := newScattered(t)
	s.cfg.setDefaults()
	r, err := s.cfg.planRecovery(t.Context(), s.backup)
	require.NoError(t, err)
	require.NoError(t, r.write(s.cfg.Dir))
	for number, source := range r.Sources[:2] { // as if it had crashed after two shards
		to := filepath.Join(s.cfg.Dir, shardDir(number))
		require.NoError(t, errors.Join(os.RemoveAll(to), os.Rename(filepath.Join(s.cfg.Dir, source), to)))
	}
	_, err = Open(t.Context(), s.cfg)
	require.ErrorContains(t, err, "a recovery was interrupted")
	require.NoError(t, Recover(t.Context(), s.cfg, nil, nil))
	s.requireRecovered(t, 1, 3, 2, 3)
}

func TestRecoveryStartsAShardEmptyOnlyIfAllowed(t *testing.T) {
	t.Parallel()
	s := newScattered(t)
	stray := filepath.Join(s.cfg.Dir, survivorsDir, "c")
	require.NoError(t, os.Symlink("a", stray))
	require.ErrorContains(t, Recover(t.Context(), s.cfg, nil, nil), "want a copy of a voter's data_dir")
	require.NoError(t, os.Remove(stray))
	require.NoError(t, os.MkdirAll(filepath.Join(stray, "data", "shard-0"), 0o750))
	require.ErrorContains(t, Recover(t.Context(), s.cfg, nil, nil), "want a copy of a voter's data_dir")
	require.NoError(t, os.RemoveAll(stray))

	var missing *MissingShardsError
	require.ErrorAs(t, Recover(t.Context(), s.cfg, nil, nil), &missing)
	require.Equal(t, []int{0}, missing.Shards)
	require.NoFileExists(t, filepath.Join(s.cfg.Dir, recoveryFile))

	s.cfg.AllowEmptyShards = true
	errOther := errors.New("another node runs")
	require.ErrorIs(t, Recover(t.Context(), s.cfg, nil, func() error { return errOther }), errOther)
	require.NoError(t, Recover(t.Context(), s.cfg, nil, nil))
	s.requireRecovered(t, 0, 3, 2, 3)
}

// A deposed leader may have a longer log than the backup, with entries that were never committed.
func TestRecoveryPrefersABackupToADeposedLeader(t *testing.T) {
	t.Parallel()
	cfg := configWith(filepath.Join(t.TempDir(), "deposed"), nil)
	cfg.setDefaults()
	source, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	l := open(t, source, 1)
	conv := room(t, l)
	require.NoError(t, l.Close())
	require.NoError(t, os.CopyFS(cfg.Dir, os.DirFS(source)))
	require.NoError(t, makeDir(filepath.Join(cfg.Dir, survivorsDir)))

	log, err := cfg.openRaft(filepath.Join(cfg.Dir, shardDir(0)))
	require.NoError(t, err)
	last, err := log.LastIndex()
	require.NoError(t, err)
	var entry raft.Log
	require.NoError(t, log.GetLog(last, &entry))
	var uncommitted []*raft.Log
	for i := range uint64(20) {
		uncommitted = append(uncommitted, &raft.Log{Index: last + 1 + i, Term: entry.Term, Type: raft.LogNoop})
	}
	require.NoError(t, errors.Join(log.StoreLogs(uncommitted), log.Close()))

	next := shardOf(t, open(t, source, 1), conv)
	_, err = next.AppendSync(t.Context(), say(conv, "ann", "1", "in the next term"))
	require.NoError(t, err)
	_, err = WriteBackup(backup, "us-east", 1, func(int) (io.ReadCloser, int64, error) {
		made, err := next.Copy()
		require.NoError(t, err)
		return made, made.Size, nil
	})
	require.NoError(t, err)
	r, err := cfg.planRecovery(t.Context(), os.DirFS(backup))
	require.NoError(t, err)
	require.Equal(t, []string{filepath.Join(restoreFolder, shardDir(0))}, r.Sources)
}

func TestRecoveryNamesOmittedVoters(t *testing.T) {
	t.Parallel()
	cfg := Config{Region: "us-east", Node: "a", Dir: t.TempDir()}
	survivor := Config{Region: "us-east", Node: "b", Dir: filepath.Join(cfg.Dir, survivorsDir, "disk")}
	for revision, log := range []Config{cfg, survivor} { // only the survivor knows that the shard has moved to d
		table := &logpb.Placement{
			Revision: uint64(revision), Replicas: 3,
			Voters: []*logpb.PoolVoter{{Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "d"}, {Name: "e"}},
			Shards: []*logpb.PlacedShard{{Voters: []string{"a", "b", "c", "d"}[revision : revision+3]}},
		}
		data, err := table.MarshalVT()
		require.NoError(t, err)
		require.NoError(t, makeDir(filepath.Join(log.Dir, shardDir(0), "raft")))
		require.NoError(t, errors.Join(writeOwner(log, true), writeFile(filepath.Join(log.Dir, PlacementFile), data)))
	}
	backup := os.DirFS(t.TempDir())
	var omitted *OmittedVotersError
	require.ErrorAs(t, Recover(t.Context(), cfg, backup, nil), &omitted)
	require.Equal(t, []string{"c", "d"}, omitted.Voters)
	cfg.LostVoters = []string{"c"}
	require.ErrorContains(t, Recover(t.Context(), cfg, backup, nil), "no data from d,")
	cfg.LostVoters = []string{"c", "d"}
	require.ErrorContains(t, Recover(t.Context(), cfg, backup, nil), "not a backup", "it gets to the next step")
}

// The node's directory is empty, so only the backup says that the region's shards were placed.
func TestRecoveryFromABackupNamesOmittedVoters(t *testing.T) {
	t.Parallel()
	l, dir := open(t, t.TempDir(), 1), filepath.Join(t.TempDir(), "backup")
	leader := shardOf(t, l, event.Conv{})
	r, err := leader.AppendSync(t.Context(), &logpb.Command{SetPlacement: &logpb.Placement{
		Revision: 1, Replicas: 3,
		Voters: []*logpb.PoolVoter{{Name: "a"}, {Name: "b"}, {Name: "c"}},
		Shards: []*logpb.PlacedShard{{Voters: []string{"a", "b", "c"}}},
	}})
	require.NoError(t, err)
	require.Nil(t, r.Refusal)
	_, err = WriteBackup(dir, "us-east", 1, func(int) (io.ReadCloser, int64, error) {
		made, err := leader.Copy()
		require.NoError(t, err)
		return made, made.Size, nil
	})
	require.NoError(t, err)

	for _, hasSurvivorsDir := range []bool{false, true} {
		cfg, backup := configWith(t.TempDir(), nil), os.DirFS(dir)
		cfg.Node = "a"
		if hasSurvivorsDir {
			require.NoError(t, makeDir(filepath.Join(cfg.Dir, survivorsDir)))
		}
		require.ErrorContains(t, Recover(t.Context(), cfg, backup, nil), "no data from b, c,")
		require.NoDirExists(t, filepath.Join(cfg.Dir, restoreFolder))
		cfg.LostVoters, cfg.Pool = []string{"b", "c"}, []string{"a", "b", "d"} // d was added after the backup
		require.ErrorContains(t, Recover(t.Context(), cfg, backup, nil), "no data from d,")
		cfg.LostVoters = []string{"b", "c", "d"}
		require.NoError(t, Recover(t.Context(), cfg, backup, nil))
	}
}
