package main

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/region/event"
)

var record = flag.Bool("record", false, "capture the logs again, and have each release apply them")

const (
	moduleRoot = "../../.."
	stateFiles = moduleRoot + "/region/commitlog/state"
)

// capturedPackages are those whose tests provide the logs.
var capturedPackages = []string{
	"./region/...", "./internal/transfer/importer/...", "./internal/test/scenarios", "./internal/test/simulation",
}

func TestRecordLogs(t *testing.T) {
	if !*record {
		t.Skip("make released-entries runs it")
	}

	logs := selectLogs(t, captureLogs(t))
	var file bytes.Buffer
	packer, err := gzip.NewWriterLevel(&file, gzip.BestCompression)
	require.NoError(t, err)
	require.NoError(t, gob.NewEncoder(packer).Encode(logs))
	require.NoError(t, packer.Close())
	require.NoError(t, os.WriteFile(logsFile, file.Bytes(), 0o644))
	t.Logf("%d logs in %d bytes", len(logs), file.Len())
}

func TestRecordHashes(t *testing.T) {
	if !*record {
		t.Skip("make released-entries runs it")
	}

	logs := readLogs(t)
	for _, r := range releasetest.All(t) {
		hashes := hashTables(logsFor(t, r, logs), buildRelease(t, r))
		require.NoError(t, os.WriteFile(hashesFile(r), []byte(hashes), 0o644))
	}
}

// captureLogs runs the tests of capturedPackages, and returns the logs that they apply.
func captureLogs(t *testing.T) (logs []commitLog) {
	t.Helper()
	dir := t.TempDir()
	args := []string{"test", "-C", moduleRoot, "-vet=off", "-count=1", "-timeout=1h", "-overlay", writeOverlay(t)}
	tests := exec.Command("go", append(args, capturedPackages...)...)
	tests.Env = append(os.Environ(), "CAPTURED_LOGS="+dir)
	run(t, tests)

	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, file := range files {
		data, err := os.ReadFile(filepath.Join(dir, file.Name()))
		require.NoError(t, err)

		log := commitLog{Test: strings.TrimSuffix(file.Name(), filepath.Ext(file.Name()))}
		for len(data) > 0 {
			entry, size := protowire.ConsumeBytes(data)
			require.Positive(t, size, file.Name())
			log.Entries = append(log.Entries, entry)
			data = data[size:]
		}
		log.Region = event.RegionOf(decodeEntry(t, log.Entries[0]).GetBootstrap().GetOrigin())
		logs = append(logs, log)
	}
	return logs
}

// writeOverlay writes an overlay that wraps State.Apply in testdata/capture.go.txt, and returns its path.
func writeOverlay(t *testing.T) string {
	t.Helper()
	abs := func(path string) string {
		result, err := filepath.Abs(path)
		require.NoError(t, err)
		return result
	}

	const signature = "func (s *State) Apply("
	source, err := os.ReadFile(stateFiles + "/apply.go")
	require.NoError(t, err)
	require.Contains(t, string(source), signature)
	renamed := filepath.Join(t.TempDir(), "apply.go")
	source = bytes.Replace(source, []byte(signature), []byte("func (s *State) applyCaptured("), 1)
	require.NoError(t, os.WriteFile(renamed, source, 0o644))

	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {
		abs(stateFiles + "/apply.go"):   renamed,
		abs(stateFiles + "/capture.go"): abs("testdata/capture.go.txt"),
	}})
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "overlay.json")
	require.NoError(t, os.WriteFile(path, overlay, 0o644))
	return path
}
