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

func TestReplaceVotersGoesOnOnceTheLastHasCaughtUp(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	dir := t.TempDir()
	for name, text := range standins {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755))
	}
	// us-east-1 has failed: that keeps no one from replacing it, and everyone from replacing another.
	for n, status := range strings.Fields("away silent away behind fine away fine fine") {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "status-"+string(rune('a'+n))), []byte(status), 0o600))
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("INTERVAL", "0")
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
