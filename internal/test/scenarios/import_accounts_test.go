package scenarios

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/mailtest"
	"github.com/parley-chat/parley/internal/transfer/slackimport"
)

func TestImportOffersToSendTheClaimLinks(t *testing.T) {
	server, cfg := mailtest.New(t), twoRegions
	cfg.Configure = func(c *config.Config) {
		c.Auth.Accounts.Enabled = true
		c.Notifications.SMTP = config.SMTP{URL: server.URL, From: "chat@example.net", After: time.Hour}
	}
	run(t, cfg, func(t *testing.T, w *world) {
		require.Contains(t, strings.Join(w.aa.mustImport(slackimport.Options{}).Warnings, "\n"), "--send-links")
		require.Zero(t, server.Received())

		report := w.aa.mustImport(slackimport.Options{SendsLinks: true, RenewsLinks: true})
		require.Equal(t, 3, report.MailedLinks+len(report.Links))
		require.Equal(t, "ben", report.Links[0].User, "who has no address")
		require.NotZero(t, report.MailedLinks)
		for range report.MailedLinks {
			mail := server.Next()
			_, secret, _ := strings.Cut(mail.Text, "#reset=")
			l, err := w.bb.Logins.ResetPassword(w.ctx, strings.Fields(secret)[0], "hash", nil)
			require.NoError(t, err)
			require.Contains(t, mail.To, l.Email)
		}
	})
}

func TestAdministratorsFindAUserByEmailAddress(t *testing.T) {
	cfg := twoRegions
	cfg.Configure = func(c *config.Config) { c.Auth.Accounts.Enabled = true }
	run(t, cfg, func(t *testing.T, w *world) {
		w.aa.mustImport(slackimport.Options{})
		page, err := w.bb.nodes.Admin().Users(w.ctx, admin.PageRequest{Query: " Ada@Example.net "})
		require.NoError(t, err)
		require.Len(t, page.Users, 1)
		require.Equal(t, []string{"ada", "aa"}, []string{page.Users[0].User, page.Users[0].Home})
		for _, req := range []admin.PageRequest{{Query: "ada@example.net", After: "ada"}, {Query: "ada@example.org"}} {
			page, err = w.bb.nodes.Admin().Users(w.ctx, req)
			require.NoError(t, err)
			require.Empty(t, page.Users)
		}
	})
}

func TestAnyoneCanReadAnArchivedChannel(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.mustImport(slackimport.Options{})
		bea := w.bb.user("bea")
		page, err := bea.Rooms(w.ctx, wire.ListRooms{Query: "old-times", Limit: 10})
		require.NoError(t, err)
		require.Len(t, page.Rooms, 1)
		require.True(t, page.Rooms[0].Archived)
		w.WaitUntil("bea has joined", func(ctx context.Context) error {
			_, err := bea.JoinRoom(ctx, page.Rooms[0].ID)
			return err
		})
		w.Eventually("bea has the history", func() bool { return len(bea.Messages(page.Rooms[0].ID)) > 0 })
	})
}
