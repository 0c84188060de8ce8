package main

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// These limits keep the recording small, and the test quick.
const (
	maxSampleBytes    = 30_000
	maxSamplesPerTest = 12
	maxLogBytes       = 200_000
)

// selectLogs returns a sample of the logs of each test, and the other logs that reach more of package state's code.
func selectLogs(t *testing.T, all []commitLog) []commitLog {
	t.Helper()
	require.NotEmpty(t, testing.CoverMode(), "the selection needs -coverpkg")

	all = withoutPrefixes(all)
	selected := drawSamples(all)
	for _, log := range selected {
		todaysCode(t)(log)
	}

	slices.SortStableFunc(all, func(a, b commitLog) int { return cmp.Compare(len(a.Entries), len(b.Entries)) })
	for _, log := range all {
		log = cut(log, maxLogBytes)
		before := testing.Coverage()
		todaysCode(t)(log)
		if testing.Coverage() > before {
			selected = append(selected, log)
		}
	}

	selected = withoutPrefixes(selected)
	slices.SortStableFunc(selected, func(a, b commitLog) int { return strings.Compare(a.Test, b.Test) })
	return selected
}

// drawSamples returns the beginnings of some logs of each test in package state. Those tests set up the situations
// that the versions differ in.
func drawSamples(all []commitLog) (samples []commitLog) {
	byTest := make(map[string][]commitLog)
	for _, log := range all {
		if strings.HasPrefix(log.Test, "state.") {
			byTest[log.Test] = append(byTest[log.Test], log)
		}
	}

	for _, logs := range byTest {
		count := min(len(logs), maxSamplesPerTest)
		for i := range count {
			samples = append(samples, cut(logs[i*len(logs)/count], maxSampleBytes))
		}
	}
	return samples
}

// cut returns the longest beginning of a log whose entries fit into a number of bytes.
func cut(log commitLog, limit int) commitLog {
	for i, entry := range log.Entries {
		limit -= len(entry)
		if limit < 0 {
			log.Entries = log.Entries[:i]
			break
		}
	}
	return log
}

// withoutPrefixes sorts logs by their entries, and returns those that no other log begins with.
func withoutPrefixes(logs []commitLog) (kept []commitLog) {
	slices.SortFunc(logs, func(a, b commitLog) int { return slices.CompareFunc(a.Entries, b.Entries, bytes.Compare) })
	for i, log := range logs {
		if i == len(logs)-1 || !isPrefix(log.Entries, logs[i+1].Entries) {
			kept = append(kept, log)
		}
	}
	return kept
}

func isPrefix(a, b [][]byte) bool {
	return len(a) <= len(b) && slices.EqualFunc(a, b[:len(a)], bytes.Equal)
}
