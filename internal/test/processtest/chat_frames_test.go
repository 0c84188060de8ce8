package processtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/region/event"
)

// chat --json with a file sends all its frames before it ends, and its exit code shows whether all were accepted. The
// token is in a file or in the environment. Messages of other users cannot control the terminal.
func testFramesOfAFileAreAnswered(t *testing.T, d *devProcess) {
	eva := d.connect(0, "eva")
	token, err := auth.Issue(auth.Key{Secret: d.secret}, "amy", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	direct, err := eva.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "r"})
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "token")
	require.NoError(t, os.WriteFile(file, []byte(token+"\n"), 0o600))
	run := func(env string, input string, args ...string) (string, string, int) {
		chat := program(t, append([]string{"chat", "--url", d.Regions[0].Nodes[0].URL}, args...)...)
		chat.Env, chat.Stdin = append(os.Environ(), "PARLEY_TOKEN="+env), strings.NewReader(input)
		var errs bytes.Buffer
		chat.Stderr = &errs
		out, _ := output(t, chat) // the exit code shows the result
		return out, errs.String(), chat.ProcessState.ExitCode()
	}
	_, errs, code := run(token, "", "--json") // so that the server knows amy
	require.Zero(t, code, errs)
	require.NoError(t, eva.Add(t.Context(), direct.ID, "amy"))
	const spiteful = "\u009b2J \x1b]0;title\a \u202egnp.exe"
	eva.say(direct.ID, spiteful)

	frames := ""
	for i := range 20 {
		frames += fmt.Sprintf(`{"t":"send","id":%d,"conv":%q,"key":"k%d","kind":"message","text":"frame %d"}`+"\n", i+1, direct.ID, i, i)
	}
	_, errs, code = run("", "\ufeff"+frames, "--json", "--token-file", file)
	require.Zero(t, code, errs)
	require.Equal(t, "frame 19", eva.waitFor(direct.ID, 23)[22].Text)

	out, errs, code := run(token, fmt.Sprintf(`{"t":"history","id":1,"conv":%q}`+"\n", direct.ID), "--json")
	require.Zero(t, code, errs)
	require.NotContains(t, strings.Map(func(r rune) rune {
		if escape.IsControl(r) {
			return 'X'
		}
		return -1
	}, out), "X")
	found := false
	for line := range strings.Lines(out) {
		var page struct {
			Events []struct {
				Text string `json:"text"`
			} `json:"events"`
		}
		require.NoError(t, json.Unmarshal([]byte(line), &page))
		for _, e := range page.Events {
			found = found || e.Text == spiteful
		}
	}
	require.True(t, found, "the text means the same: %s", out)

	_, errs, code = run(token, `{"t":"send","id":1,"conv":"`+event.NewRoom().String()+`","key":"k","kind":"message","text":"x"}`+"\n", "--json")
	require.Equal(t, exitFailed, code)
	require.Contains(t, errs, "frame 1 was rejected: ")
	_, errs, code = run("", "", "--json")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "no token: set --token-file or PARLEY_TOKEN")
}

// A file with more frames than the rate limit allows is sent completely and in order. Frames may share an id, which
// may be any number below 2^32.
func testAFileOfFramesNeverMeetsTheLimits(t *testing.T, d *devProcess) {
	leo := d.connect(0, "leo")
	token, err := auth.Issue(auth.Key{Secret: d.secret}, "leo", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	room, err := leo.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "r"})
	require.NoError(t, err)
	var frames strings.Builder
	const messages, rooms = 230, 170 // the limits are 200 and 166
	for i := range messages {
		fmt.Fprintf(&frames, `{"t":"send","id":7,"conv":%q,"key":"k%d","text":"%d"}`+"\n", room.ID, i, i)
	}
	for i := range rooms {
		fmt.Fprintf(&frames, `{"t":"create","id":%d,"kind":"room","name":"r","members":["leo"]}`+"\n", 1<<32-1-i)
	}
	chat := program(t, "chat", "--url", d.Regions[0].Nodes[0].URL, "--json")
	chat.Env, chat.Stdin = append(os.Environ(), "PARLEY_TOKEN="+token), strings.NewReader(frames.String())
	var errs bytes.Buffer
	chat.Stderr = &errs
	out, err := output(t, chat)
	require.NoError(t, err, errs.String())
	require.Equal(t, messages, strings.Count(out, `"t":"sent"`))
	require.Contains(t, out, `"re":4294967295`)
	for i, e := range leo.waitFor(room.ID, messages+1)[1:] {
		require.Equal(t, fmt.Sprint(i), e.Text)
	}
}
