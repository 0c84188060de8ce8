package processtest

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

// The first region moderates conversations that only the others store.
func testModerationOfAllRegions(t *testing.T, d *devProcess) {
	ctx := t.Context()
	d.connect(0, "mod-al")
	bea, cy := d.connect(1, "mod-bea"), d.connect(2, "mod-cy")
	room, err := cy.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "Lobby", Members: []string{"mod-bea"}})
	require.NoError(t, err)
	direct, err := cy.Create(ctx, wire.Create{Kind: event.ConvDM, Members: []string{"mod-bea"}})
	require.NoError(t, err)
	reported := func(conv event.Conv, text string) event.ID {
		sent, err := cy.Send(ctx, wire.Send{Conv: conv, Text: text})
		require.NoError(t, err)
		id := sent.ID
		until(t, func() string {
			if err := bea.Report(ctx, conv, id, event.ReasonHarassment); err != nil {
				return err.Error()
			}
			return ""
		})
		return id
	}
	edited := reported(direct.ID, "rude")
	_, err = cy.Send(ctx, wire.Send{Conv: direct.ID, Kind: event.KindEdit, Ref: edited, Text: "polite"})
	require.NoError(t, err)
	reported(room.ID, "ruder")
	d.adminPrints(t, 0, `MESSAGE\n.* mod-bea +harassment .* mod-cy +ruder\n.* rude\n$`, "reports")

	do := func(want int, user, command, body string) (page admin.MessageReports) {
		t.Helper()
		status, answer := d.api(0, d.tokenOf(user), "POST", "admin/"+command, body)
		require.Equal(t, want, status, "%s: %v", command, answer)
		text, err := json.Marshal(answer)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(text, &page))
		return page
	}
	do(http.StatusForbidden, "mod-al", "reports", "{}")
	d.adminPrints(t, 0, `promoted`, "promote", "--user", "mod-al")
	first := do(http.StatusOK, "mod-al", "reports", `{"limit":1}`)
	last := do(http.StatusOK, "mod-al", "reports", `{"after":"`+first.Next+`"}`).Reports[0]
	require.Equal(t, "Lobby", first.Reports[0].RoomName)
	require.True(t, last.Direct && last.Edited)
	do(http.StatusBadRequest, "mod-al", "reports/resolve", `{"report":"`+last.ID+`","outcome":"maybe"}`)
	do(http.StatusNotFound, "mod-al", "reports/resolve", `{"report":"00","outcome":"deleted"}`)
	do(http.StatusOK, "mod-al", "reports/resolve", `{"report":"`+last.ID+`","outcome":"deleted"}`)
	d.adminPrints(t, 2, `\(deleted by mod-al\)\n$`, "reports", "--resolved")
	until(t, func() string {
		page, err := bea.History(ctx, wire.History{Conv: direct.ID})
		require.NoError(t, err)
		if text := page.Events[1].Text + page.Events[2].Text; text != "" {
			return "the message still has its text: " + text
		}
		return ""
	})

	do(http.StatusNotFound, "mod-al", "rooms/ban", `{"room":"`+direct.ID.String()+`","user":"mod-cy"}`)
	do(http.StatusNotFound, "mod-al", "rooms/ban", `{"room":"`+room.ID.String()+`","user":"mod-nobody"}`)
	do(http.StatusOK, "mod-al", "rooms/ban", `{"room":"`+room.ID.String()+`","user":"mod-cy"}`)
	d.adminPrints(t, 0, `\nmod-cy +@admin `, "bans", "--room", room.ID.String())
	d.adminPrints(t, 1, `ROLE\nmod-bea +eu-west +owner\n$`, "members", "--room", room.ID.String())
	require.ErrorContains(t, bea.Unban(ctx, room.ID, "mod-cy"), "Only an administrator")
	d.adminPrints(t, 0, `^unbanned mod-cy\n$`, "unban", "--room", room.ID.String(), "--user", "mod-cy")
	d.adminPrints(t, 1, `^no bans found\n$`, "bans", "--room", room.ID.String())

	d.adminPrints(t, 0, `: \d+\n$`, "erase", "--user", "mod-cy")
	d.adminPrints(t, 0, `MESSAGE\n.* mod-cy +\(deleted\)\n$`, "reports")
	d.adminPrints(t, 0, `^closed`, "resolve-report", "--report", first.Reports[0].ID, "--outcome", "resolved")
	d.adminPrints(t, 1, `^no reports found\n$`, "reports")
	d.adminPrints(t, 0, `demoted`, "demote", "--user", "mod-al")
}
