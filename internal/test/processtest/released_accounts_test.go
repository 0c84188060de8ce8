package processtest

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

// releasedPassword is the password of fay, the administrator in the released data.
const releasedPassword = "a kettle hums in the harbour"

// useAccounts registers fay, deactivates gus, and gives cem a status.
func (w *releasedWorld) useAccounts() {
	_, link, _ := strings.Cut(w.SetupURL, "/#")
	w.fetch("", http.MethodPost, "/v1/login/register", fmt.Sprintf(`{"link":%q,"user":"fay","password":%q}`, link, releasedPassword))

	w.connect(0, "gus").Close()
	w.runAdmin("deactivate", "--user", "gus")

	require.NoError(w.t, w.user("cem").SetProfile(w.t.Context(), wire.SetProfile{Status: new("at sea")}))
}

func (w *releasedWorld) describeAccounts(text io.Writer) {
	var page admin.UserPage
	w.listAll("users", &page)
	for _, u := range page.Users {
		fmt.Fprintf(text, "user %s %q of %s: administrator %t, deactivated %t\n", u.User, u.Name, u.Home, u.Administrator, u.Deactivated)
	}

	profiles, err := w.user("ada").Profiles(w.t.Context(), "cem")
	require.NoError(w.t, err)
	fmt.Fprintf(text, "status of cem: %q\n", profiles[0].Status)
}

func (w *releasedWorld) requireAccountsWork() {
	form := fmt.Sprintf(`{"user":"fay","password":%q}`, releasedPassword)
	until(w.t, func() string {
		status, answer := w.request("", http.MethodPost, "/v1/login/password", form)
		if status == http.StatusServiceUnavailable { // the node is busy, or hasn't read its database yet
			return string(answer)
		}
		require.Equal(w.t, http.StatusOK, status, "%s", answer)
		return ""
	})

	_, answer := w.request(w.tokenOf("gus"), http.MethodGet, "/v1/conversations", "")
	require.Contains(w.t, string(answer), "deactivated")
}

// useParticipant has a room's owner post with a participant's token.
func (w *releasedWorld) useParticipant() {
	secret, err := auth.ReadSecret(w.ParticipantSecretFile)
	require.NoError(w.t, err)
	token, err := auth.Issue(auth.Key{Secret: secret}, "ada", "", time.Now().Add(time.Hour))
	require.NoError(w.t, err)

	w.fetch(token, http.MethodPost, "/v1/conversations/"+w.room("plaza").String()+"/messages", `{"text":"as a participant","key":"app"}`)
}

// useEncryption has the release's terminal client set up keys for ada and ben, and write in an encrypted room. It keeps
// ada's device and ben's recovery code.
func (w *releasedWorld) useEncryption() {
	t, home := w.t, w.t.TempDir()
	chat := func(user, input string, args ...string) string {
		cmd := program(t, append([]string{"chat", "--url", w.Regions[0].Nodes[0].URL}, args...)...)
		cmd.Env = []string{"HOME=" + home, "PARLEY_TOKEN=" + w.tokenOf(user)}
		cmd.Stdin = strings.NewReader(input)
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return strings.TrimSpace(string(out))
	}

	code := regexp.MustCompile(`(\w{4}-){7}\w{4}`).FindString(chat("ben", "", "encryption", "setup"))
	chat("ada", "", "encryption", "setup")
	room := chat("ada", "", "encryption", "room", "vault", "ben")
	chat("ada", "for our eyes only\n", "--with", room)

	devices, err := filepath.Glob(filepath.Join(home, ".config", "parley", "keys", "*", "ada-*"))
	require.NoError(t, err)
	require.Len(t, devices, 1)
	require.NoError(t, os.Rename(devices[0], filepath.Join(w.dir, "device-ada")))
	require.NoError(t, os.WriteFile(filepath.Join(w.dir, "recovery-code"), []byte(code), 0o600))
}

// requireKeysWork reads and writes in the encrypted room with ada's old device, and with a new one that ben recovers.
func (w *releasedWorld) requireKeysWork() {
	t, ctx := w.t, w.t.Context()
	room := w.room("vault")
	for _, name := range []string{"ada", "ben"} {
		p := w.user(name)
		device, err := e2e.New(ctx, p.Client, e2e.Config{Dir: filepath.Join(w.dir, "device-"+name), Name: "Laptop"})
		require.NoError(t, err)
		t.Cleanup(device.Close)
		if name == "ben" {
			require.NoError(t, device.Recover(ctx, string(unzip(t, w.data, "recovery-code"))))
		}

		events := p.pageAfter(room, nil).Events
		first := slices.IndexFunc(events, func(e *event.Event) bool { return e.Kind == event.KindMessage })
		m, err := device.Open(ctx, events[first])
		require.NoError(t, err)
		require.True(t, m.IsEncrypted)
		require.Empty(t, m.Warning)
		require.Equal(t, "for our eyes only", m.Event.Text)

		_, skipped, err := device.Send(ctx, m.Reply("still secret"))
		require.NoError(t, err)
		require.Empty(t, skipped)
	}
}

// usePersonWithColon signs in a person whose name looks like that of one of dora's bots.
func (w *releasedWorld) usePersonWithColon() {
	w.connect(0, "dora:guest").Close()
	w.requireNoBotsBesidePerson()
}

// requireNoBotsBesidePerson checks that the name still belongs to a person, although that person doesn't sign in again.
func (w *releasedWorld) requireNoBotsBesidePerson() {
	status, answer := w.request(w.tokenOf("dora"), http.MethodPost, "/v1/bots", `{"name":"helper"}`)
	require.Equal(w.t, http.StatusForbidden, status, "%s", answer)
	require.Contains(w.t, string(answer), "other people's usernames start with")
}
