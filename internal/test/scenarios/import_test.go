package scenarios

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/slackimport"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

const slackExport = "../../transfer/slackimport/testdata/export"

// tryImport imports an export in this region. Unless the options name another file, ben lives in bb.
func (s *site) tryImport(o slackimport.Options) (*slackimport.Report, error) {
	if o.Archive == "" {
		o.Archive, o.SkipsFiles = slackExport, true
	}
	if o.UsersFile == "" {
		o.UsersFile = writeSecret(s.t, "slack,user,home\nU0BEN,,bb\n")
	}
	return slackimport.Run(s.w.ctx, s.nodes.Admin(), o)
}

func (s *site) mustImport(o slackimport.Options) *slackimport.Report {
	s.t.Helper()
	report, err := s.tryImport(o)
	require.NoError(s.t, err)
	return report
}

// conversationsOf returns a user's conversations by name, once there is a number of them. A direct one has no name.
func (w *world) conversationsOf(u *worldtest.User, want int) map[string]wire.Conversation {
	w.t.Helper()
	byName := make(map[string]wire.Conversation)
	w.WaitUntil(u.Name+" has read all conversations", func(ctx context.Context) error {
		list, err := u.List(ctx, wire.List{Limit: 100})
		if err != nil {
			return err
		}
		for _, c := range list.Conversations {
			if byName[c.Name] = *c; c.Unread != nil && c.Last.Imported {
				return fmt.Errorf("%q is unread", c.Name)
			}
		}
		if len(list.Conversations) != want {
			return fmt.Errorf("%d conversations", len(list.Conversations))
		}
		return nil
	})
	return byName
}

// transcript describes the messages and reactions of a conversation. Each must be marked as imported.
func (w *world) transcript(u *worldtest.User, conv event.Conv) (lines []string) {
	w.t.Helper()
	events, err := u.ReadAll(w.ctx, conv)
	require.NoError(w.t, err)
	numbers := make(map[event.ID]int)
	for _, e := range events {
		assert.True(w.t, e.Imported, e.Text)
		if e.Kind != event.KindMessage && e.Kind != event.KindReaction {
			continue
		}
		line := fmt.Sprintf("%d %s: %s", e.Stamp.TS/1000-1700000000, e.From, e.Text)
		if e.InThread {
			line += fmt.Sprintf(" (in thread %d)", numbers[e.Ref])
		} else if !e.Ref.IsZero() {
			line += fmt.Sprintf(" (to %d)", numbers[e.Ref])
		}
		numbers[e.ID()], lines = len(lines), append(lines, line)
	}
	return lines
}

func TestImportedHistoryIsLikeAnyOtherButAlreadyRead(t *testing.T) {
	run(t, withChatURL(), func(t *testing.T, w *world) {
		dry := w.aa.mustImport(slackimport.Options{DryRun: true})
		require.NoError(t, w.aa.Logins.CheckName(w.ctx, "ada"), "a dry run creates nobody")
		report := w.aa.mustImport(slackimport.Options{})
		require.Equal(t, slackimport.Counts{Messages: 13, Reactions: 3, Pins: 1, Files: 1, FileBytes: 14}, report.Imported)
		dry.IsDryRun = false
		require.Equal(t, dry, report)

		ada, ben := w.aa.user("ada"), w.bb.user("ben")
		convs := w.conversationsOf(ben, 5)
		general := convs["general"]
		require.Equal(t, []string{
			"100 ada: Who wants **pancakes**, @ben? See [#old-times](" + chatURL + "/#conv=" +
				convs["old-times"].ID.String() + `) ¯\_(ツ)_/¯`,
			"100 ben: 👏🏻 (to 0)",
			"100 dee: 👏🏻 (to 0)",
			"100 cem: :our-logo: (to 0)",
			"100 ben: The same millisecond",
			"200 @admin:ci: **Build 7**\n2\\*3 tests passed",
			"300 olga-u0out: Hello @ada",
			"80000 dee: Everybody does (to 0)",
			"80100 ben: An orphan",
			"80200 ada: Its sibling (in thread 8)",
			"90000 cem: A reply in the file of its thread, @ada (in thread 0)",
		}, w.transcript(ben, general.ID))
		require.Equal(t, []any{true, false, "Lunch & news · For everyone", 4},
			[]any{general.Public, general.Archived, general.Topic, general.MemberCount})
		require.True(t, convs["old-times"].Archived)
		require.False(t, convs["plans"].Public)
		require.Equal(t, []string{"Just us three"}, ben.Messages(event.Group("ada", "ben", "cem")))
		require.Equal(t, []string{"Psst", "What?"}, ben.Messages(event.Direct("ada", "ben")))

		pins, err := ben.Pins(w.ctx, wire.ListPins{Conv: general.ID})
		require.NoError(t, err)
		require.Len(t, pins.Events, 1)
		thread, err := ada.Thread(w.ctx, general.ID, pins.Events[0].ID())
		require.NoError(t, err)
		require.Equal(t, []int{2, 0}, []int{thread.Replies, thread.Unread})
		activity, err := ada.Activity(w.ctx, wire.ListActivity{Unread: true, Limit: 10})
		require.NoError(t, err)
		require.Empty(t, activity.Items)
		w.waitUntilFound(ben, wire.Search{Query: "orphan", Limit: 10}, "An orphan")

		plans, err := ben.ReadAll(w.ctx, convs["plans"].ID)
		require.NoError(t, err)
		withFiles := plans[slices.IndexFunc(plans, func(e *event.Event) bool { return len(e.Files) > 0 })]
		require.Equal(t, "The files\n[remote.txt](https://team.example.net/files/F0REMOTE01) (file not imported)\n"+
			"photo.png (file not imported)\n[Budget](https://docs.example.net/budget)\n(file not imported)", withFiles.Text)
		w.bb.requireFile(&room{id: convs["plans"].ID}, "ben", withFiles.Files[0].ID, "Buy more flour")

		ben.Say(general.ID, "We have moved")
		require.False(t, ada.WaitFor(general.ID, "We have moved").Imported)
	})
}

func TestImportIsAuditedOnceAndReachedByAnErasure(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.mustImport(slackimport.Options{})
		audit, err := w.aa.nodes.Admin().Audit(w.ctx, admin.PageRequest{})
		require.NoError(t, err)
		require.Len(t, audit.Entries, 1)
		require.Equal(t, []string{"/import", `{"source":"slack","archive":"export"}`, "ok"},
			[]string{audit.Entries[0].Action, audit.Entries[0].Request, audit.Entries[0].Outcome})

		for _, user := range []string{"dee", "gus", "olga-u0out"} {
			account, err := w.aa.UserShard(user).Logins(w.ctx, &logpb.LoginsQuery{User: user})
			require.NoError(t, err)
			require.True(t, account.GetLogins()[0].GetDeactivated(), user)
		}
		ben := w.bb.user("ben")
		general := w.conversationsOf(ben, 5)["general"].ID
		erased, err := w.bb.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "olga-u0out"})
		require.NoError(t, err)
		require.Equal(t, 1, erased.Events, "although she is no member")
		w.Eventually("the message is gone", func() bool { return !slices.Contains(ben.Messages(general), "Hello @ada") })

		_, err = w.bb.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "dee"})
		require.NoError(t, err)
		w.waitUntilReplicated()
		again := w.aa.mustImport(slackimport.Options{})
		require.Zero(t, again.Imported)
		require.False(t, slices.ContainsFunc(again.People, func(p slackimport.PersonLine) bool {
			return p.Account != "imported before"
		}), "nobody comes back under another name")
	})
}

// longExport returns an export in which ada has written a number of messages to ben, in a channel.
func longExport(t *testing.T, messages int) string {
	t.Helper()
	dir := t.TempDir()
	var day []map[string]string
	for i := range messages {
		day = append(day, map[string]string{"user": "U0ADA", "ts": fmt.Sprintf("%d.000100", 1700000000+i), "text": fmt.Sprint(i)})
	}
	encoded, err := json.Marshal(day)
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(filepath.Join(dir, "long"), 0o700))
	for name, content := range map[string]string{
		"users.json":           `[{"id": "U0ADA", "name": "ada"}, {"id": "U0BEN", "name": "ben"}]`,
		"channels.json":        `[{"id": "C0LONG", "name": "long", "creator": "U0ADA", "members": ["U0ADA", "U0BEN"]}]`,
		"long/2023-11-14.json": string(encoded),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}

// editExport replaces a text in a file of an export.
func editExport(t *testing.T, dir, name, old, replacement string) {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(t, err)
	edited := regexp.MustCompile(old).ReplaceAllLiteral(content, []byte(replacement))
	require.NotEqual(t, content, edited)
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), edited, 0o600))
}

func TestFurtherExportsLoseNothingAndReachOnlyTheirMembers(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		trial := longExport(t, 10)
		editExport(t, trial, "long/2023-11-14.json", `\{"text":"[0-4]"[^}]*\},`, "")
		w.aa.mustImport(slackimport.Options{Archive: trial})
		for _, want := range []int{5, 0} {
			require.Equal(t, want, w.aa.mustImport(slackimport.Options{Archive: longExport(t, 10)}).Imported.Messages)
		}
		ada, ben := w.aa.user("ada"), w.bb.user("ben")
		convs := w.conversationsOf(ben, 2)
		require.Equal(t, numbers(0, 5), ben.Messages(convs["long (Slack history)"].ID))
		require.Equal(t, numbers(5, 10), ben.Messages(convs["long"].ID))

		withoutBen := longExport(t, 12)
		editExport(t, withoutBen, "channels.json", `, "U0BEN"`, "")
		w.aa.mustImport(slackimport.Options{Archive: withoutBen})
		w.aa.mustImport(slackimport.Options{Archive: trial}) // an earlier export doesn't bring him back
		require.NotContains(t, w.conversationsOf(ben, 1), "long")
		require.Equal(t, numbers(5, 12), ada.Messages(convs["long"].ID))

		private := longExport(t, 13)
		require.NoError(t, os.Rename(filepath.Join(private, "channels.json"), filepath.Join(private, "groups.json")))
		require.Equal(t, 1, w.aa.mustImport(slackimport.Options{Archive: private}).Imported.Messages)
		require.Equal(t, numbers(5, 12), ada.Messages(convs["long"].ID), "it is still public")
	})
}

func numbers(from, to int) (texts []string) {
	for i := from; i < to; i++ {
		texts = append(texts, fmt.Sprint(i))
	}
	return texts
}

func TestInterruptedImportResumesInAnyRegionAndAddsNothingTwice(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		o := slackimport.Options{Archive: longExport(t, 500)}
		interrupted := o
		interrupted.Progress = func(_ string, done, _ int) {
			if done == 200 {
				w.aa.stop()
			}
		}
		_, err := w.aa.tryImport(interrupted)
		require.ErrorContains(t, err, "lost the connection")
		w.aa.start()
		w.WaitLinked()

		require.Equal(t, 300, w.bb.mustImport(o).Imported.Messages)
		again := w.aa.mustImport(o)
		require.Zero(t, again.Imported.Messages)
		require.Equal(t, 500, again.Conversations[0].Before)
		ben := w.bb.user("ben")
		long := w.conversationsOf(ben, 1)["long"]
		require.Equal(t, numbers(0, 500), ben.Messages(long.ID))

		// A later export continues the room until somebody writes in it, and then goes to a room of its own.
		w.aa.mustImport(slackimport.Options{Archive: longExport(t, 510)})
		w.Eventually("ben has the rest", func() bool { return len(ben.Messages(long.ID)) == 510 })
		ben.Say(long.ID, "Hello")
		for _, want := range []int{10, 0} {
			require.Equal(t, want, w.aa.mustImport(slackimport.Options{Archive: longExport(t, 520)}).Imported.Messages)
		}
		require.Equal(t, numbers(510, 520), ben.Messages(w.conversationsOf(ben, 2)["long (Slack history)"].ID))
	})
}

func TestImportMixesNothingWithWhatIsInUse(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		ada, ben := w.aa.user("ada"), w.bb.user("ben")
		direct, err := ada.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{"ben"}})
		require.NoError(t, err)
		ada.Say(direct.ID, "Before the import")
		_, err = ben.Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: "General", Public: true})
		require.NoError(t, err)

		_, err = w.aa.tryImport(slackimport.Options{})
		require.ErrorContains(t, err, `the username ada is taken here. If that is Slack's Ada Álvarez, add the line "U0ADA,ada"`)
		require.NoError(t, w.aa.Logins.CheckName(w.ctx, "cem"), "nothing was written")

		users := writeSecret(t, "ada@example.net;ada\n@ben;ben\n")
		w.aa.mustImport(slackimport.Options{UsersFile: users})
		convs := w.conversationsOf(ben, 7)
		require.Equal(t, []string{"Before the import"}, ben.Messages(direct.ID))
		history := convs["Ada Álvarez, Ben (Slack history)"]
		require.False(t, history.Public)
		require.Equal(t, []string{"Psst", "What?"}, ben.Messages(history.ID))
		require.True(t, convs["general (Slack history)"].Public)

		require.NoError(t, ben.DeleteRoom(w.ctx, convs["plans"].ID))
		again := w.bb.mustImport(slackimport.Options{})
		require.Zero(t, again.Imported, "without the file, and after a room was deleted")
	})
}

func TestImportedAccountIsClaimedWithALink(t *testing.T) {
	cfg := twoRegions
	cfg.Configure = func(c *config.Config) { c.Auth.Accounts.Enabled = true }
	run(t, cfg, func(t *testing.T, w *world) {
		report := w.aa.mustImport(slackimport.Options{})
		require.Len(t, report.Links, 3, "only for members")
		require.Empty(t, w.aa.mustImport(slackimport.Options{}).Links, "the links that people have got stay valid")
		require.Equal(t, []string{"ada@example.net", ""}, []string{w.aa.login("ada").Email, w.aa.login("ben").Email})

		_, secret, _ := strings.Cut(report.Links[0].Link.URL, "#reset=")
		l, err := w.bb.Logins.ResetPassword(w.ctx, secret, "hash", nil)
		require.NoError(t, err)
		require.Equal(t, []string{"ada", "hash", "ada@example.net"}, []string{l.User, l.PasswordHash, l.Email})
		_, err = w.bb.Logins.ResetPassword(w.ctx, secret, "other", nil)
		require.ErrorIs(t, err, accounts.ErrLinkInvalid)
		require.Empty(t, w.aa.mustImport(slackimport.Options{}).Links, "a claimed account gets no other link")
	})
}

func TestImportNeedsAllRegionsAndWarnsOfRetention(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		_, err := w.aa.nodes.Admin().SetRetention(w.ctx, admin.SetRetentionRequest{Days: 30, Confirm: true})
		require.NoError(t, err)
		var printed strings.Builder
		report := w.aa.mustImport(slackimport.Options{DryRun: true, Archive: longExport(t, 5)})
		require.NoError(t, report.Print(&printed))
		require.Contains(t, printed.String(), "Would import 5 messages, 0 reactions, 0 pins and 0 files")
		require.Contains(t, report.Warnings[0], "keeps messages for 30 days from their original time, so it deletes 5")

		w.Cut("aa", "bb")
		_, err = w.aa.tryImport(slackimport.Options{})
		require.ErrorContains(t, err, "every region must be reachable, but bb isn't")
	})
}
