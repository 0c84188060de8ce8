package processtest

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestChat(t *testing.T) {
	t.Parallel()
	d := startDev(t, "--regions", "us-east", "--nodes", "1")
	t.Run("screen", func(t *testing.T) { testChatWritesLinesOrFullScreen(t, d) })
	t.Run("sign-in", func(t *testing.T) { testChatSignsInThroughTheBrowser(t, d) })
	t.Run("frames", func(t *testing.T) { testFramesOfAFileAreAnswered(t, d) })
	t.Run("limits", func(t *testing.T) { testAFileOfFramesNeverMeetsTheLimits(t, d) })
}

// Without a terminal, chat reads and prints lines. On a terminal it uses the full screen, and restores it at the end.
func testChatWritesLinesOrFullScreen(t *testing.T, d *devProcess) {
	ben := d.connect(0, "ben")
	token, err := auth.Issue(auth.Key{Secret: d.secret}, "ada", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	args, direct := []string{"chat", "--url", d.Regions[0].Nodes[0].URL, "--token", token, "--with", "ben"}, event.Direct("ada", "ben")

	piped := program(t, args...)
	piped.Stdin = strings.NewReader("from a script, @ben\n")
	out, err := output(t, piped)
	require.NoError(t, err)
	require.True(t, strings.HasPrefix(out, "-- ada in us-east"), "%q", out)
	line := ben.waitFor(direct, 2)[1]
	require.Equal(t, "from a script, @ben", line.Text)
	require.Equal(t, []string{"ben"}, line.Mentions)

	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "plan.txt"), []byte("the plan"), 0o600))
	require.NoError(t, ben.SetProfile(t.Context(), wire.SetProfile{Name: new("Benedict")}))
	chat := program(t, args...)
	chat.Env = append(chat.Env, "TERM=xterm-256color", "XDG_DOWNLOAD_DIR="+folder)
	terminal, err := pty.StartWithSize(chat, &pty.Winsize{Cols: 80, Rows: 24})
	require.NoError(t, err)

	var (
		mu    sync.Mutex
		drawn strings.Builder
	)
	more, ended := make(chan struct{}, 1), make(chan struct{})
	go func() {
		defer close(ended)
		for buf := make([]byte, 4096); ; {
			n, err := terminal.Read(buf)
			mu.Lock()
			drawn.Write(buf[:n])
			mu.Unlock()
			select {
			case more <- struct{}{}:
			default:
			}
			if err != nil { // the program has ended
				return
			}
		}
	}()
	shows := func(text string) {
		t.Helper()
		for {
			mu.Lock()
			all := drawn.String()
			mu.Unlock()
			if strings.Contains(all, text) {
				return
			}
			select {
			case <-more:
			case <-ended:
				t.Fatalf("%q was never drawn: %q", text, all)
			case <-time.After(patience):
				t.Fatalf("%q is not drawn within %v: %q", text, patience, all)
			}
		}
	}
	press := func(keys string) {
		t.Helper()
		_, err := terminal.WriteString(keys)
		require.NoError(t, err)
	}

	shows("start of the conversation")
	press("hello\r")
	require.Equal(t, "hello", ben.waitFor(direct, 3)[2].Text)
	ben.say(direct, "WELCOME")
	shows("WELCOME")
	shows("Benedict")
	press("/upload " + folder + "/pl\tfor @bened\t\r")
	sent := ben.waitFor(direct, 5)[4]
	require.Equal(t, "for @ben", sent.Text)
	require.Len(t, sent.Files, 1)
	ben.say(direct, "THANKS") // arrives after the file
	shows("THANKS")
	press("/save\r")
	shows("Saved")
	saved, err := os.ReadFile(filepath.Join(folder, "plan (1).txt"))
	require.NoError(t, err)
	require.Equal(t, "the plan", string(saved))
	press("\x03\x03")
	awaitClosed(t, ended, "chat ends")
	require.NoError(t, chat.Wait())
	shows("\x1b[?1049l") // returns to the previous screen
	require.NoError(t, terminal.Close())
}
