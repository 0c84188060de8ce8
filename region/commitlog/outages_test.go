package commitlog

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

func TestAnOutageIsLoggedOnceAndNamesTheVoter(t *testing.T) {
	t.Parallel()
	var text bytes.Buffer
	o := outages{log: slog.New(slog.NewTextHandler(&text, nil)), leaderlessAfter: new(Config).LeaderTimeout(), silentVoters: make(map[raft.ServerID]time.Time)}
	start := time.Now()
	o.checkLeader("a", true, start)
	lines := func() []string {
		defer text.Reset()
		return strings.Split(strings.TrimSpace(text.String()), "\n")
	}
	for after := time.Duration(0); after < time.Minute; after += 300 * time.Millisecond {
		o.heartbeatFailed("c", start, start.Add(after))
		o.checkLeader("a", true, start.Add(after))
	}
	o.heartbeatResumed("c", start.Add(time.Minute))
	o.heartbeatResumed("b", start.Add(time.Minute)) // after a single lost heartbeat
	said := lines()
	require.Len(t, said, 2)
	require.Regexp(t, `level=WARN msg="voter is unreachable: .*voter=c silent_for=2s`, said[0])
	require.Regexp(t, `level=INFO msg="voter is reachable again" voter=c silent_for=1m0s`, said[1])

	lost := start.Add(time.Minute)
	o.checkLeader("a", false, lost)
	for after := time.Duration(0); after < time.Minute; after += time.Second {
		o.checkLeader("", false, lost.Add(after))
	}
	o.checkLeader("b", false, lost.Add(time.Minute))
	said = lines()
	require.Len(t, said, 2)
	require.Contains(t, said[0], `level=ERROR msg="the shard has no leader`)
	require.Contains(t, said[1], `msg="the shard has a leader again" leader=b after=1m0s`)
}

func TestRoutineRaftMessagesAreLoggedAsDebug(t *testing.T) {
	t.Parallel()
	var text bytes.Buffer
	log := hclogger{log: slog.New(slog.NewTextHandler(&text, nil))}
	peer := raft.Server{ID: "us-east-3", Address: "us-east-3"}
	log.Error("failed to heartbeat to", "peer", peer.Address)
	log.Error("failed to appendEntries to", "peer", peer)
	log.Warn("Election timeout reached, restarting election")
	log.Error("failed to get log", "index", uint64(1), "error", raft.ErrLogNotFound) // a new voter gets a snapshot
	require.Empty(t, text.String())
	log.Error("failed to get log", "index", uint64(1), "error", errors.New("input/output error"))
	require.Contains(t, text.String(), "input/output error")
	log.Error("failed to send snapshot to", "peer", peer)
	require.Contains(t, text.String(), `level=ERROR msg="failed to send snapshot to" peer=us-east-3`)
}

func TestANodeThatWasStoppedDoesNotMissTheLeader(t *testing.T) {
	t.Parallel()
	var text bytes.Buffer
	o := outages{log: slog.New(slog.NewTextHandler(&text, nil)), leaderlessAfter: new(Config).LeaderTimeout(), silentVoters: make(map[raft.ServerID]time.Time)}
	start := time.Now()
	o.checkLeader("a", false, start)
	o.checkLeader("", false, start.Add(time.Minute))
	o.checkLeader("a", false, start.Add(time.Minute+time.Second))
	require.Empty(t, text.String())
}

// logLines has the lines of a log.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

// wait waits for a line with a text.
func (l logLines) wait(text string) {
	for line := range l {
		if strings.Contains(line, text) {
			return
		}
	}
}

func TestTimeWithoutALeaderIsObservedWhenItEnds(t *testing.T) {
	t.Parallel()
	lines, observed := make(map[string]logLines), make(map[string]chan time.Duration)
	v := newVotersWith(t, func(name string, cfg *Config) {
		if lines[name] != nil {
			return // it has been started again
		}
		lines[name], observed[name] = make(logLines, 1000), make(chan time.Duration, 10)
		cfg.Logger = slog.New(slog.NewTextHandler(lines[name], nil))
		cfg.ObserveLeaderless = func(_ int, lasted time.Duration) { observed[name] <- lasted }
	})
	// On a busy machine, the first election is slow enough to be logged, and may not need the vote of n1.
	for len(lines["n1"]) > 0 {
		if strings.Contains(<-lines["n1"], "the shard has no leader") {
			lines["n1"].wait("the shard has a leader again")
		}
	}
	v.stop("n2")
	v.stop("n3")
	lines["n1"].wait("the shard has no leader")
	v.start("n2")
	lines["n1"].wait("the shard has a leader again")
	require.GreaterOrEqual(t, <-observed["n1"], new(Config).LeaderTimeout())
}
