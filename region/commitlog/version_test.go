package commitlog

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// openReading opens a log whose voters can read entries up to a version.
func openReading(t *testing.T, dir string, version uint32) *Log {
	t.Helper()
	l, err := Open(t.Context(), Config{
		Region: "us-east", Dir: dir, Shards: 1, SegmentBytes: segmentBytes, Logger: slog.New(slog.DiscardHandler), SharedVersion: func() uint32 { return version },
	})
	require.NoError(t, err)
	require.NoError(t, l.WaitLeadership(t.Context()))
	return l
}

// A leader that has just started and does not know the version of an absent voter writes the version that was in use.
func TestVersionOutlastsRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := open(t, dir, 1)
	room(t, l)
	require.NoError(t, l.Close())

	l = openReading(t, dir, state.MinVersion)
	defer func() { require.NoError(t, l.Close()) }()
	require.Equal(t, Format{InUse: state.Version, Possible: state.Version}, l.Shards()[0].Format())
}

// A voter knows the version in use after a crash, also while it cannot replay the log for lack of a majority.
func TestVersionOutlastsCrash(t *testing.T) {
	t.Parallel()
	dir, files := t.TempDir(), vfs.NewCrashableMem()
	require.NoError(t, files.MkdirAll(dir, 0o700))
	l, err := Open(t.Context(), Config{Region: "us-east", Dir: dir, Shards: 1, SegmentBytes: segmentBytes, FS: files, Logger: discard})
	require.NoError(t, err)
	defer func() { require.NoError(t, l.Close()) }()
	require.NoError(t, l.WaitLeadership(t.Context()))
	room(t, l)

	crashed := files.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))})
	s, err := state.Open(engine.Config{Region: "us-east", Dir: filepath.Join(dir, shardDir(0), "state"), FS: crashed, Logger: discard})
	require.NoError(t, err)
	require.Equal(t, uint32(state.Version), s.Version())
	require.NoError(t, s.Close())
}

// writeAsRelease returns the directory of a log with a room, which a release of some entry version has bootstrapped.
func writeAsRelease(t *testing.T, version uint32) (dir string, room event.Conv) {
	t.Helper()
	room = event.NewRoom()
	members := []*logpb.Member{{User: "ann", Home: "us-east", Role: event.RoleOwner}}
	create := &logpb.ConversationChange{Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: members}
	bootstrap := &logpb.Bootstrap{Origin: event.NewOrigin("us-east", time.Now()), Shards: 1, Version: version}

	// A voter that is unfit to lead writes no bootstrap of its own.
	dir = t.TempDir()
	l, err := Open(t.Context(), Config{
		Region:       "us-east",
		Dir:          dir,
		Shards:       1,
		SegmentBytes: segmentBytes,
		Logger:       discard,
		CheckFitness: func() error { return errors.New("it stands in for a release") },
	})
	require.NoError(t, err)
	s := l.Shards()[0]
	require.Eventually(t, func() bool { return s.raft.State() == raft.Leader }, time.Minute, time.Millisecond)

	now := time.Now().UnixMilli()
	require.NoError(t, s.applyOwn(&logpb.Entry{Version: version, Now: now, Bootstrap: bootstrap}))
	require.NoError(t, s.applyOwn(&logpb.Entry{
		Version: version, Now: now, Commands: []*logpb.Command{{CreateConversation: create}},
	}))
	require.NoError(t, l.Close())
	return dir, room
}

// A log that a release has bootstrapped uses the previous release's version until it is upgraded, even if it was older.
// The upgrade is permanent.
func TestReleasedLogUsesMinVersionUntilUpgraded(t *testing.T) {
	t.Parallel()
	for _, version := range []uint32{2, state.MinVersion - 1, state.MinVersion} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			t.Parallel()
			testUpgradeFrom(t, version)
		})
	}
}

func testUpgradeFrom(t *testing.T, version uint32) {
	dir, released := writeAsRelease(t, version)
	l := openReading(t, dir, state.MinVersion)
	s := l.Shards()[0]
	require.EqualValues(t, state.MinVersion, s.state.Version(), "before the leader has answered anything")
	leader, err := s.Leader()
	require.NoError(t, err)
	require.NoError(t, leader.CheckMember(released, "ann"))
	require.ErrorIs(t, leader.Upgrade(t.Context()), ErrUnavailable, "a voter does not read more yet")
	require.NoError(t, l.Close())

	l = open(t, dir, 1)
	room(t, l)
	s = l.Shards()[0]
	require.Equal(t, Format{InUse: state.MinVersion, Possible: state.Version}, s.Format())
	leader, err = s.Leader()
	require.NoError(t, err)
	leader.invalidate()
	require.ErrorIs(t, leader.Upgrade(t.Context()), ErrUnavailable)
	leader, err = s.WaitLeadership(t.Context())
	require.NoError(t, err)
	room(t, l)
	require.EqualValues(t, state.MinVersion, s.state.Version(), "an upgrade that was refused has no effect")
	require.NoError(t, leader.Upgrade(t.Context()))
	require.NoError(t, l.Close())

	l = openReading(t, dir, state.MinVersion)
	defer func() { require.NoError(t, l.Close()) }()
	require.Equal(t, Format{InUse: state.Version, Possible: state.Version}, l.Shards()[0].Format())
}

func TestOldLogHasNoLeaderUntilItMayBeConverted(t *testing.T) {
	t.Parallel()
	dir, _ := writeAsRelease(t, state.MinVersion-1)
	verdicts := make(chan error)
	l, err := Open(t.Context(), Config{
		Region:          "us-east",
		Dir:             dir,
		Shards:          1,
		SegmentBytes:    segmentBytes,
		Logger:          discard,
		CheckConversion: func() error { return <-verdicts },
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, l.Close()) }()
	defer close(verdicts)
	s := l.Shards()[0]

	for range 2 { // the second check begins after the first has had its effect
		verdicts <- errors.New("an older node is running")
	}
	_, err = s.Leader()
	require.ErrorAs(t, err, new(*NotLeader))
	require.EqualValues(t, state.MinVersion-1, s.state.Version())

	verdicts <- nil
	require.NoError(t, l.WaitLeadership(t.Context()))
	require.EqualValues(t, state.MinVersion, s.state.Version())
}
