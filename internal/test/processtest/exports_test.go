package processtest

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/region/event"
)

// The webhook of the manual is added while the node runs, and receives the next message.
func TestExamplesOfExportWork(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "node")
	text, err := os.ReadFile("../../../docs/integrate/export.md")
	require.NoError(t, err)
	examples := func(language string) (all []string) {
		for _, block := range regexp.MustCompile("(?s)( *)```"+language+"(\n.*?)```").FindAllStringSubmatch(string(text), -1) {
			all = append(all, strings.ReplaceAll(block[2], "\n"+block[1], "\n")[1:]) // without the indent of a numbered step
		}
		return all
	}
	settings, scripts, port, admin := examples("yaml"), examples("js"), freePort(t), freePort(t)
	require.Len(t, settings, 2)
	require.Len(t, scripts, 1)

	receiver := exec.CommandContext(t.Context(), "node", "-e", strings.Replace(scripts[0], "9000", port, 1))
	out, err := receiver.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, receiver.Start())
	t.Cleanup(func() { _ = receiver.Wait() }) // ends with the test's context

	secret := secretFile(t)
	base := fmt.Sprintf(`
region: us-east
node: one
data_dir: data
edge: { listen: "127.0.0.1:0" }
admin: { listen: "127.0.0.1:%s" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1 }
auth: { keys: [ { secret_file: %s } ] }
`, admin, secret)
	n := startSoloNode(t, base)
	require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(n.file), "webhook.key"), []byte(base64.StdEncoding.EncodeToString(make([]byte, 32))), 0o600))
	require.Contains(t, n.change(base+strings.Replace(settings[1], "9000", port, 1), "configuration reloaded"), "changed=[export]")
	until(t, func() string {
		if status := parley(t, "status", "--admin", "http://127.0.0.1:"+admin); !regexp.MustCompile(`\ntrial +0 rows +ready\n`).MatchString(status.Out) {
			return "the target does not appear: " + status.Out + status.Errors
		}
		return ""
	})
	key, err := auth.ReadSecret(secret)
	require.NoError(t, err)
	ann := connect(t, key, "ann", "us-east", n.url)
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "a room"})
	require.NoError(t, err)
	_, err = ann.Send(t.Context(), wire.Send{Conv: room.ID, Key: "one", Text: "hello"})
	require.NoError(t, err)
	lines := bufio.NewScanner(out)
	require.True(t, lines.Scan())
	require.Equal(t, "chat.parley.join ann ann", lines.Text())
	require.True(t, lines.Scan())
	require.Equal(t, "chat.parley.message ann hello", lines.Text())

	all := filepath.Join(t.TempDir(), "node.yaml")
	require.NoError(t, os.WriteFile(all, []byte(base+settings[0]), 0o600))
	require.Equal(t, result{}, parley(t, "config", "check", "--quiet", "--skip-files", all))
}
