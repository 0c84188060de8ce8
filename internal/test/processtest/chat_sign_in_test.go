package processtest

import (
	"bufio"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
)

// Over SSH, chat prints a link and asks for its code. Later runs use the session until the user signs out.
func testChatSignsInThroughTheBrowser(t *testing.T, d *devProcess) {
	url, home := d.Regions[0].Nodes[0].URL, t.TempDir()
	chat := func(args ...string) *exec.Cmd {
		cmd := program(t, append([]string{"chat", "--url", url}, args...)...)
		cmd.Env = append(os.Environ(), "HOME="+home, "XDG_CONFIG_HOME=", "PARLEY_TOKEN=", "SSH_CONNECTION=yes")
		return cmd
	}
	first := chat("--plain")
	terminal, err := pty.Start(first)
	require.NoError(t, err)
	defer terminal.Close()
	defer time.AfterFunc(patience, func() { _ = first.Process.Kill() }).Stop()
	lines := bufio.NewScanner(terminal)
	readAfter := func(text string) string {
		t.Helper()
		for lines.Scan() {
			if _, rest, found := strings.Cut(lines.Text(), text); found {
				return rest
			}
		}
		require.FailNow(t, "never printed: "+text)
		return ""
	}

	token, err := auth.IssueWithID(auth.Key{Secret: d.secret}, "browser", "ida", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	body := strings.NewReader(`{"challenge":"` + readAfter(url+"/#terminal=") + `"}`)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/v1/terminal/code", body)
	require.NoError(t, err)
	request.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	var approval struct{ Code string }
	require.NoError(t, json.NewDecoder(response.Body).Decode(&approval))
	_, err = terminal.WriteString(approval.Code + "\r")
	require.NoError(t, err)
	readAfter("-- ida in us-east")
	_, err = terminal.WriteString("\x03") // Ctrl-C
	require.NoError(t, err)
	require.NoError(t, first.Wait())

	out, err := output(t, chat())
	require.NoError(t, err)
	require.Contains(t, out, "-- ida in us-east")
	require.NoError(t, chat("encryption", "setup").Run())
	dirs, err := filepath.Glob(filepath.Join(home, ".config", "parley", "keys", "*", "ida-*"))
	require.NoError(t, err)
	require.Len(t, dirs, 1)
	warning, err := chat("--sign-out").CombinedOutput()
	require.NoError(t, err, "a script isn't asked")
	require.Contains(t, string(warning), "the only keys")
	require.NoDirExists(t, dirs[0])
	refused, _ := chat().CombinedOutput() // the text shows the result
	require.Contains(t, string(refused), "run parley chat in a terminal to sign in")
	require.Error(t, chat("--token", token).Run(), "the token is revoked")
}
