package terraform

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

// sshStandin logs its machine and command. i-away does not answer, and i-refuses runs a command that fails.
const sshStandin = `#!/bin/bash
command=$(grep -o 'admin@.*' <<<"$*")
echo "$command" >>"$(dirname "$0")/log"
case $command in
admin@i-away*) exit 255 ;;
admin@i-refuses*) exit 1 ;;
esac
`

func TestDestroyGoesOnOnlyAfterRemoveRegion(t *testing.T) {
	programtest.Need(t, "Linux", "bash")
	input := planned(t, open(t, "modules/region", region(t, "us-east")), "terraform_data.users").GetAttr("input")
	require.Equal(t, "ap-south eu-west", input.GetAttr("others").AsString())

	const command = " sudo parley admin remove-region --region us-east --to "
	for _, c := range []struct {
		machines, to, want string
		fails              bool
	}{
		{"i-away i-2 i-3", "", "admin@i-away" + command + "ap-south\nadmin@i-2" + command + "ap-south\n", false},
		{"i-refuses i-2", "eu-west", "admin@i-refuses" + command + "eu-west\n", true},
		{"i-away", "", "admin@i-away" + command + "ap-south\n", true},
		{"i-1", "eu-wets", "", true},
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "ssh"), []byte(sshStandin), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "log"), nil, 0o600))
		script := exec.CommandContext(t.Context(), "modules/region/remove-region")
		script.Env = []string{
			"PATH=" + dir + ":" + os.Getenv("PATH"), "REGION=us-east", "OTHERS=ap-south eu-west",
			"MACHINES=" + c.machines, "MOVE_USERS_TO=" + c.to,
		}
		out, err := script.CombinedOutput()
		require.Equal(t, c.fails, err != nil, "%+v: %s", c, out)
		log, err := os.ReadFile(filepath.Join(dir, "log"))
		require.NoError(t, err)
		require.Equal(t, c.want, string(log))
	}
}
