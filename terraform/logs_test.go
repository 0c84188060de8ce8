package terraform

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// Each line gets to CloudWatch once, in its order, also where that could not be reached for a while.
func TestLogsLeaveTheMachine(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	dir := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755))
	}
	write("journalctl", `#!/bin/bash
from=0
while [ $# != 0 ]; do if [ "$1" = --after-cursor ]; then from=$2; fi; shift; done
tail -n "+$((from + 1))" "$(dirname "$0")/journal"
`)
	write("aws", `#!/bin/bash
cd "$(dirname "$0")"
case "$2" in
create-log-stream) if [ -e stream ]; then echo ResourceAlreadyExistsException >&2; exit 1; fi; touch stream ;;
put-log-events)
  if [ -e away ]; then exit 1; fi
  all=$*
  jq -e 'length <= 250 and (.[-1].timestamp - .[0].timestamp < 86400000)' "${all#*file://}" >/dev/null || exit 1
  jq -r '.[].message' "${all#*file://}" >>sent ;;
esac
`)
	const day = 86_400_000_000
	var journal, want []string
	for n := 1; n <= 600; n++ {
		at := 1_700_000_000_000_000 + n*1000
		if n > 300 {
			at += 3 * day
		}
		journal = append(journal, fmt.Sprintf(`{"__CURSOR": "%d", "__REALTIME_TIMESTAMP": "%d", "MESSAGE": "line %d"}`, n, at, n))
		want = append(want, fmt.Sprint("line ", n))
	}
	journal = append(journal, fmt.Sprintf(`{"__CURSOR": "601", "__REALTIME_TIMESTAMP": "%d", "MESSAGE": %q}`,
		1_700_000_000_000_000+4*day, "To create the first administrator, open https://chat.example.net/#secret"))
	want = append(want, "To create the first administrator, run parley admin setup-link")
	write("journal", strings.Join(journal, "\n")+"\n")
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	send := func() error {
		out, err := exec.CommandContext(t.Context(), "modules/nodes/programs/parley-logs", "/parley/us-east", "us-east-1/i-1", filepath.Join(dir, "cursor")).CombinedOutput()
		t.Log(string(out))
		return err
	}
	write("away", "")
	require.Error(t, send())
	require.NoError(t, os.Remove(filepath.Join(dir, "away")))
	require.NoError(t, send())
	require.NoError(t, send())
	sent, err := os.ReadFile(filepath.Join(dir, "sent"))
	require.NoError(t, err)
	require.Equal(t, strings.Join(want, "\n")+"\n", string(sent))
}

func TestFailedFirstBootReachesCloudWatch(t *testing.T) {
	programtest.Need(t, "Linux", "bash")
	dir := t.TempDir()
	script, err := os.ReadFile("modules/nodes/common.sh")
	require.NoError(t, err)
	script = bytes.ReplaceAll(script, []byte("/var/log/cloud-init-output.log"), []byte("output"))
	script, _, _ = bytes.Cut(script, []byte("about() {")) // the rest needs an instance
	boot := exec.CommandContext(t.Context(), "bash", "-c", `
		aws_region=us-east-1 region=us-east parameters=/parley/us-east
		sleep() { :; }
		apt-get() { printf 'E: no "curl"\tin C:\\\n'; return 100; }
		aws() { if [ "$2" = put-log-events ]; then echo "${*: -1}" >sent; else return 1; fi; }
		exec >output 2>&1
		`+string(script))
	boot.Dir = dir
	require.EqualError(t, boot.Run(), "exit status 100")
	sent, err := os.ReadFile(filepath.Join(dir, "sent"))
	require.NoError(t, err)
	var events []map[string]any
	require.NoError(t, json.Unmarshal(sent, &events))
	require.Equal(t, "parley-setup: failed\nE: no 'curl' in C:/\n", events[0]["message"])
}
