package edge

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/region/event"
)

// The example in the manual of the JavaScript client gets a conversation that began while it was stopped.
func TestJavaScriptExampleResumesFromAFile(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "bash", "node")
	n := start(t, nil)
	bob, _ := n.connect("bob")
	text, err := os.ReadFile("client/js/README.md")
	require.NoError(t, err)
	_, code, _ := strings.Cut(string(text), "## Resume after a restart")
	_, code, _ = strings.Cut(code, "```js\n")
	code, _, _ = strings.Cut(code, "```")
	file := filepath.Join(t.TempDir(), "state.json")
	// runUntil runs the example until its listeners have handled something, and returns its output.
	runUntil := func(listener string) string {
		c := n.command(`exec node --input-type=module -e "$EXAMPLE"`)
		c.Dir, c.Env, c.Stderr = "client/js", append(c.Env, "EXAMPLE="+code+listener, "STATE="+file), t.Output()
		out, err := c.Output()
		require.NoError(t, err)
		return string(out)
	}
	require.Empty(t, runUntil("client.on('welcome', () => client.close());"))
	bob.send(&wire.Create{ID: 2, Kind: event.ConvDM, Members: []string{"alice"}})
	direct := next[*wire.Conversation](bob).ID
	for _, word := range []string{"one", "two"} {
		answer[*wire.Sent](bob, bob.say(direct, word))
		require.Equal(t, word+"\n", runUntil("client.on('event', (e) => e.kind === 'message' && client.close());"))
	}
}
