package main

import (
	"compress/gzip"
	"encoding/gob"
	"fmt"
	"maps"
	"os"
	"slices"
	"sort"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

const logsFile = "testdata/logs.gz"

// hashesFile returns the file with the hashes that a release has recorded.
func hashesFile(r releasetest.Release) string { return "testdata/" + r.Commit + ".txt" }

// applier returns the normalized state that some code computes from a log.
type applier func(commitLog) contents

// todaysCode returns the applier of this commit.
func todaysCode(t *testing.T) applier {
	return func(log commitLog) contents {
		keys, err := apply(log)
		require.NoError(t, err, log.Test)
		return normalize(keys)
	}
}

func TestOldEntriesGiveTheOldState(t *testing.T) {
	recorded := readLogs(t)
	releases := releasetest.All(t)
	if programtest.IsQuick() {
		releases = releases[len(releases)-1:]
	}

	for _, r := range releases {
		t.Run(r.Commit, func(t *testing.T) {
			t.Parallel()
			want, err := os.ReadFile(hashesFile(r))
			require.NoError(t, err, "run make released-entries")

			logs := logsFor(t, r, recorded)
			if !assert.Equal(t, string(want), hashTables(logs, todaysCode(t)), "entries of version %d", r.Entries) {
				t.Log(describeDifference(t, logs, buildRelease(t, r), todaysCode(t)))
			}
		})
	}
}

func TestDifferenceIsTracedToItsEntry(t *testing.T) {
	logs := readLogs(t)
	i := slices.IndexFunc(logs, func(log commitLog) bool { return len(log.Entries) > 5 })
	faulty := func(log commitLog) contents {
		keys := todaysCode(t)(log)
		if len(log.Entries) >= 4 {
			keys["{new"] = []byte("value")
		}
		return keys
	}

	text := describeDifference(t, logs[i:], todaysCode(t), faulty)
	require.Contains(t, text, "entry 4 in a log of "+logs[i].Test)
	require.Contains(t, text, `key "{new"`+"\n"+`  release: none`+"\n"+`  today:   "value"`)
}

// readLogs returns the recorded logs.
func readLogs(t *testing.T) (logs []commitLog) {
	t.Helper()
	file, err := os.Open(logsFile)
	require.NoError(t, err)
	defer func() { require.NoError(t, file.Close()) }()

	unpacked, err := gzip.NewReader(file)
	require.NoError(t, err)
	require.NoError(t, gob.NewDecoder(unpacked).Decode(&logs))
	return logs
}

// logsFor returns copies of logs whose entries have no later version than that of a release. A copy ends before an
// entry that later releases apply differently.
func logsFor(t *testing.T, r releasetest.Release, logs []commitLog) []commitLog {
	t.Helper()
	copies := slices.Clone(logs)
	for i, log := range logs {
		copies[i].Entries = nil
		for _, data := range log.Entries {
			e := decodeEntry(t, data)
			e.Version = min(e.GetVersion(), r.Entries)
			if isDisputed(r, e) {
				break
			}

			changed, err := e.MarshalVT()
			require.NoError(t, err)
			copies[i].Entries = append(copies[i].Entries, changed)
		}
	}
	return copies
}

func decodeEntry(t *testing.T, data []byte) *logpb.Entry {
	t.Helper()
	e := &logpb.Entry{}
	require.NoError(t, e.UnmarshalVT(data))
	return e
}

// describeDifference finds an entry before which the states of two appliers are equal, and after which they differ.
func describeDifference(t *testing.T, logs []commitLog, release, today applier) string {
	t.Helper()
	for _, log := range logs {
		differencesAfter := func(entries int) []string {
			prefix := commitLog{Test: log.Test, Region: log.Region, Entries: log.Entries[:entries]}
			return listDifferences(release(prefix), today(prefix))
		}
		if len(differencesAfter(len(log.Entries))) == 0 {
			continue
		}

		n := sort.Search(len(log.Entries), func(n int) bool { return len(differencesAfter(n)) > 0 })
		return fmt.Sprintf("the states differ after entry %d in a log of %s:\n%v\n%s",
			n, log.Test, decodeEntry(t, log.Entries[n-1]), strings.Join(differencesAfter(n), "\n"))
	}
	return "the release and today's code agree, so the hashes are out of date: run make released-entries"
}

// listDifferences describes each key in which two states differ.
func listDifferences(release, today contents) (differences []string) {
	describe := func(keys contents, key string) string {
		if value, exists := keys[key]; exists {
			return fmt.Sprintf("%q", value)
		}
		return "none"
	}

	all := maps.Clone(release)
	maps.Copy(all, today)
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if old, now := describe(release, key), describe(today, key); old != now {
			differences = append(differences, fmt.Sprintf("key %q\n  release: %s\n  today:   %s", key, old, now))
		}
	}
	return differences
}
