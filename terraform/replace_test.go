package terraform

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

// standins are terraform and ssh for replace-voters. Each status is that of the next file; log has what was done, in order.
var standins = map[string]string{
	"terraform": `#!/bin/bash
cd "$(dirname "$0")"
if [ "$1" = output ]; then echo '{"us-east-1": "i-1", "us-east-2": "i-2", "us-east-3": "i-3"}'; else echo "$@" >>log; fi
`,
	"ssh": `#!/bin/bash
cd "$(dirname "$0")"
if [[ $* == *journalctl* ]]; then
  [ -e refusal ] || exit 255
  echo "time=$(date +%N) $(cat refusal)"
  exit
fi
next=$(ls status-* | head -n 1)
echo "$(grep -o 'admin@[^ ]*' <<<"$*") $(cat "$next")" >>log
case $(cat "$next") in
silent) code=255 ;;
away) ready=false behind=null ;;
behind) ready=true behind=5000 ;;
fine) ready=true behind=3 ;;
esac
rm "$next"
if [ "${code:-}" ]; then exit "$code"; fi
echo "{\"nodes\": [{\"node\": \"us-east-1\", \"ready\": $ready}, {\"node\": \"us-east-2\", \"ready\": true}, {\"node\": \"us-east-3\", \"ready\": true}],
  \"shards\": [{\"shard\": 0, \"leader\": \"us-east-2\", \"voters\": [
    {\"node\": \"us-east-1\", \"behind\": $behind}, {\"node\": \"us-east-2\", \"behind\": 0}, {\"node\": \"us-east-3\", \"behind\": 0}]}]}"
`,
}

// useStandins puts the stand-ins in PATH, with the statuses that they report in turn. It returns their directory.
func useStandins(t *testing.T, statuses string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range standins {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755))
	}
	for n, status := range strings.Fields(statuses) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "status-"+string(rune('a'+n))), []byte(status), 0o600))
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("INTERVAL", "0")
	return dir
}

func TestReplaceVotersStaysAtAVoterThatExitsAndSaysWhyOnce(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	const refusal = `level=ERROR msg="node stopped" err="stop all nodes of all regions first"`
	dir := useStandins(t, "fine away away away fine")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "refusal"), []byte(refusal), 0o600))
	out, err := exec.CommandContext(t.Context(), "./replace-voters", "us-east-1").CombinedOutput()
	require.NoError(t, err, string(out))
	require.Equal(t, 1, strings.Count(string(out), "us-east-1 has logged: "+refusal), string(out))

	dir = useStandins(t, "fine away")
	t.Setenv("WAIT_MINUTES", "0")
	out, err = exec.CommandContext(t.Context(), "./replace-voters").CombinedOutput()
	require.Error(t, err, string(out))
	require.Equal(t, 1, strings.Count(readFile(t, filepath.Join(dir, "log")), "apply"))
}

func TestReplaceVotersGoesOnOnceTheLastHasCaughtUp(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	// us-east-1 has failed: that keeps no one from replacing it, and everyone from replacing another.
	dir := useStandins(t, "away silent away behind fine away fine fine")
	out, err := exec.CommandContext(t.Context(), "./replace-voters", "us-east-1", "us-east-2").CombinedOutput()
	require.NoError(t, err, string(out))
	log, err := os.ReadFile(filepath.Join(dir, "log"))
	require.NoError(t, err)
	require.Equal(t, `admin@i-2 away
apply -replace=module.region.module.voters.aws_instance.voter["us-east-1"]
admin@i-2 silent
admin@i-2 away
admin@i-2 behind
admin@i-2 fine
admin@i-1 away
admin@i-1 fine
apply -replace=module.region.module.voters.aws_instance.voter["us-east-2"]
admin@i-1 fine
`, string(log))
	require.Contains(t, string(out), "us-east-1 is 5000 entries behind on shard 0")

	out, err = exec.CommandContext(t.Context(), "./replace-voters", "us-east-4").CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "want one or more of us-east-1 us-east-2 us-east-3")
}
