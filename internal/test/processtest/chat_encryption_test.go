package processtest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

func TestChatEncryptsInScripts(t *testing.T) {
	slowtest.Mark(t, "check-e2e")
	d := startDev(t, "--regions", "us-east", "--nodes", "1")
	try := func(user, home, input string, args ...string) (string, error) {
		token, err := auth.Issue(auth.Key{Secret: d.secret}, user, "", time.Now().Add(time.Hour))
		require.NoError(t, err)
		cmd := program(t, append(append([]string{"chat"}, args...), "--url", d.Regions[0].Nodes[0].URL)...)
		cmd.Env = append(cmd.Env, "HOME="+home, "XDG_CONFIG_HOME=", "PARLEY_TOKEN="+token)
		cmd.Stdin = strings.NewReader(input)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	chat := func(user, home, input string, args ...string) string {
		t.Helper()
		out, err := try(user, home, input, args...)
		require.NoError(t, err, out)
		return out
	}
	ada, ben, laptop := t.TempDir(), t.TempDir(), t.TempDir()
	observer := d.connect(0, "ben")
	d.connect(0, "cyd")

	chat("ada", ada, "plain\n", "--with", "ben")
	stored, err := os.ReadDir(ada)
	require.NoError(t, err)
	require.Empty(t, stored, "a user without encryption has no keys")
	out, err := try("ada", ada, "secret\n", "--with", event.Direct("ada", "ben").String(), "--encrypted")
	require.Error(t, err)
	require.Contains(t, out, "isn't end-to-end encrypted")
	out, err = try("ada", ada, "secret\n", "--with", "ben", "--encrypted")
	require.Error(t, err)
	require.Contains(t, out, "use parley chat encryption status")

	code := regexp.MustCompile(`(\w{4}-){7}\w{4}`).FindString(chat("ada", ada, "", "encryption", "setup"))
	chat("ben", ben, "", "encryption", "setup")
	require.Regexp(t, `(?s)ada \(us-east\): secret\x{fffd}\[2J\n.*: second\n`,
		chat("ada", ada, "secret\x1b[2J\nsecond\n", "--with", "ben", "--encrypted"))
	page, err := observer.History(t.Context(), wire.History{Conv: event.EncryptedDirect("ada", "ben")})
	require.NoError(t, err)
	last := page.Events[len(page.Events)-1]
	require.Empty(t, last.Text)
	require.True(t, strings.HasPrefix(string(last.Data), "age-encryption.org/"))

	room := strings.TrimSpace(chat("ada", ada, "", "encryption", "room", "plans", "ben", "cyd"))
	out = chat("ada", ada, "", "encryption", "--with", room, "members")
	require.Contains(t, out, "cyd · hasn't set up encryption")
	require.Contains(t, chat("ben", ben, "hello\n", "--with", room), "-- cyd can't read your messages")

	out, err = try("ada", laptop, "WRONG\n", "encryption", "recover")
	require.Error(t, err)
	require.Contains(t, out, "recovery code is incorrect")
	chat("ada", laptop, code+"\n", "encryption", "recover")
	require.Contains(t, chat("ada", laptop, "from the laptop\n", "--with", room), "from the laptop")

	conv, err := event.ParseConv(room)
	require.NoError(t, err)
	link, err := observer.Invite(t.Context(), wire.Invite{Conv: conv})
	require.NoError(t, err)
	_, err = d.connect(0, "dan").Join(t.Context(), link.Token)
	require.NoError(t, err)
	chat("ada", ada, "", "encryption", "--with", room, "remove", "--keep-link", "dan")
	_, err = d.connect(0, "eve").Join(t.Context(), link.Token)
	require.NoError(t, err)
	chat("ada", ada, "", "encryption", "--with", room, "remove", "eve")
	_, err = d.connect(0, "fay").Join(t.Context(), link.Token)
	require.ErrorIs(t, err, &wire.Error{Code: wire.CodeNotFound})

	other := strings.TrimSpace(chat("ada", ada, "", "encryption", "room", "other", "ben"))
	out, err = try("ada", ada, "", "encryption", "--with", other, "leave")
	require.NoError(t, err, "a script isn't asked")
	require.Contains(t, out, "ben · added by ada")
	require.Contains(t, out, "You left")

	require.Contains(t, chat("ben", ben, "", "encryption", "reset"), "To confirm, run")
	chat("ada", ada, "nothing has changed\n", "--with", room)
	chat("ben", ben, "", "encryption", "reset", "confirm")
	out = chat("ada", ada, "", "encryption", "verify", "ben")
	accept := append([]string{"encryption"}, strings.Fields(out[strings.LastIndex(out, "verify ben"):])...)
	chat("ben", ben, "", "encryption", "reset", "confirm")
	require.NotContains(t, chat("ada", ada, "", accept...), "Accepted", "it is another key than the one shown")
	out, err = try("ada", ada, "secret\n", "--with", room)
	require.Error(t, err)
	require.Contains(t, out, "key of ben has changed")

	keys, err := filepath.Glob(filepath.Join(ada, ".config", "parley", "keys", "*", "ada-*", "device.json"))
	require.NoError(t, err)
	require.Len(t, keys, 1)
}
