package scenarios

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/slackimport"
	"github.com/parley-chat/parley/region/event"
)

const chatURL = "https://chat.example.net"

// withChatURL returns two regions whose web clients are at chatURL.
func withChatURL() worldtest.Config {
	cfg := twoRegions
	cfg.Configure = func(c *config.Config) { c.Edge.Advertise = chatURL }
	return cfg
}

// exportOfTwo returns an export with ada's messages in #general (C1) and #plans (C2). Each is given as its second and
// its further fields.
func exportOfTwo(t *testing.T, general, plans map[int]string) string {
	t.Helper()
	dir := t.TempDir()
	files := map[string]string{
		"users.json": `[{"id": "U0ADA", "name": "ada"}, {"id": "U0BEN", "name": "ben"}]`,
		"channels.json": `[{"id": "C1", "name": "general", "is_general": true, "members": ["U0ADA", "U0BEN"]},
			{"id": "C2", "name": "plans", "creator": "U0BEN", "members": ["U0ADA", "U0BEN"]}]`,
	}
	for name, messages := range map[string]map[int]string{"general": general, "plans": plans} {
		var day []string
		for second, fields := range messages {
			day = append(day, fmt.Sprintf(`{"user": "U0ADA", "ts": "%d.000100", %s}`, 1700000000+second, fields))
		}
		slices.Sort(day)
		files[name+"/2023-11-14.json"] = "[" + strings.Join(day, ",") + "]"
		require.NoError(t, os.Mkdir(filepath.Join(dir, name), 0o700))
	}
	for name, content := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}

func TestImportKeepsLinksBetweenMessagesAndMarksEdits(t *testing.T) {
	run(t, withChatURL(), func(t *testing.T, w *world) {
		const inSlack = "https://team.slack.com/archives/"
		linkTo := func(path string) string { return `"text": "<` + inSlack + path + `>"` }
		o := slackimport.Options{Archive: exportOfTwo(t, map[int]string{
			1: `"text": "Hi <@U0BEN>", "edited": {"user": "U0ADA"}`,
			3: linkTo("C2/p1700000002000100"),
			6: linkTo("C2/p1700000004000100?thread_ts=1700000002.000100&amp;cid=C2"),
			7: linkTo("C1/p1700000005000100"),
		}, map[int]string{
			2: linkTo("C1/p1700000001000100"),
			4: linkTo("C1/p1700000003000100") + `, "thread_ts": "1700000002.000100"`,
		})}
		require.Equal(t, 6, w.aa.mustImport(o).Imported.Messages)
		require.Zero(t, w.aa.mustImport(o).Imported)

		ben := w.bb.user("ben")
		convs, at := w.conversationsOf(ben, 2), make(map[int64]*event.Event)
		var edits []*event.Event
		for _, c := range convs {
			events, err := ben.ReadAll(w.ctx, c.ID)
			require.NoError(t, err)
			for _, e := range events {
				if e.Kind == event.KindMessage {
					at[e.Stamp.TS/1000-1700000000] = e
				} else if e.Kind == event.KindEdit {
					edits = append(edits, e)
				}
			}
		}
		urlOf := func(room string, e *event.Event) string {
			return fmt.Sprintf("%s/#conv=%s&message=%s", chatURL, convs[room].ID, e.ID())
		}
		require.Equal(t, urlOf("general", at[1]), at[2].Text)
		require.Equal(t, urlOf("plans", at[2]), at[3].Text)
		require.Equal(t, urlOf("general", at[3]), at[4].Text)
		require.Equal(t, urlOf("plans", at[4])+"&thread="+at[2].ID().String(), at[6].Text)
		require.Equal(t, inSlack+"C1/p1700000005000100", at[7].Text, "the export lacks that message")

		require.Len(t, edits, 1)
		require.Equal(t, []any{at[1].ID(), "Hi @ben"}, []any{edits[0].Ref, edits[0].Text})
		activity, err := ben.Activity(w.ctx, wire.ListActivity{Unread: true, Limit: 10})
		require.NoError(t, err)
		require.Empty(t, activity.Items)
	})
}

// slackApp answers downloads without a network, as Slack does for an app that is only in #general.
type slackApp struct{}

// RoundTrip implements http.RoundTripper.
func (slackApp) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if r.URL.Path != "/general" || r.Header.Get("Authorization") != "Bearer right" {
		w.WriteHeader(http.StatusForbidden)
	}
	_, _ = io.WriteString(w, "content")
	return w.Result(), nil
}

func TestImportSkipsFilesOnlyIfTheOperatorSaysSo(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		file := func(name string) map[int]string {
			return map[int]string{1: fmt.Sprintf(
				`"files": [{"name": "%s.txt", "size": 7, "url_private": "https://files.slack.com/%[1]s"}]`, name)}
		}
		plain := slackimport.Options{Archive: exportOfTwo(t, file("general"), file("plans"))}
		o := plain
		o.HTTP = &http.Client{Transport: slackApp{}}
		for token, want := range map[string]string{
			"":      "skip 2 files that the export only links to",
			"wrong": "want a valid token",
			"right": `can't read the files in ["plans"]`,
		} {
			o.Token = token
			_, err := w.aa.tryImport(o)
			require.ErrorContains(t, err, want)
		}
		require.NoError(t, w.aa.Logins.CheckName(w.ctx, "ada"), "nothing was written")

		o.Token, o.DryRun = "right", true
		dry := w.aa.mustImport(o)
		require.Equal(t, 1, dry.Imported.Files)
		require.Contains(t, strings.Join(dry.Warnings, "\n"), `can't read the files in ["plans"]`)

		o.DryRun, o.SkipsFiles = false, true
		require.Equal(t, dry.Imported, w.aa.mustImport(o).Imported)
		require.Zero(t, w.aa.mustImport(plain).Imported, "a repetition has nothing left to lose")
	})
}

func TestImportAddsNoSecondGeneralToTheDefaultRooms(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		operator := w.bb.nodes.Admin()
		general, err := w.bb.user("ben").Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: "General", Public: true})
		require.NoError(t, err)
		require.NoError(t, operator.SetDefaultRoom(w.ctx, general.ID.String(), true))
		export := exportOfTwo(t, map[int]string{1: `"text": "Hi"`}, nil)
		w.bb.mustImport(slackimport.Options{Archive: export, MatchesNames: true})
		defaults, err := operator.DefaultRooms(w.ctx)
		require.NoError(t, err)
		require.False(t, slices.ContainsFunc(defaults.Rooms, func(r admin.DefaultRoom) bool { return r.Name != "General" }))
	})
}
