package main

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// adminPrints runs parley admin in a region until its output, followed by its errors, matches a pattern.
func (d *devProcess) adminPrints(t *testing.T, region int, pattern string, args ...string) {
	t.Helper()
	until(t, func() string {
		done := parley(t, append([]string{"admin", "--admin", d.Regions[region].Nodes[0].Admin}, args...)...)
		if text := done.out + done.errors; !regexp.MustCompile(pattern).MatchString(text) {
			return "want " + pattern + " in: " + text
		}
		return ""
	})
}

// An operator and an administrator in the first region see and change what only the others store.
func testAdministrationOfAllRegions(t *testing.T, d *devProcess) {
	d.connect(0, "staff-al")
	bea := d.connect(1, "staff-bea")
	d.connect(2, "staff-cy")
	room, err := bea.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "Payroll", Members: []string{"staff-cy"}})
	require.NoError(t, err)
	direct, err := bea.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"staff-cy"}})
	require.NoError(t, err)
	status, bot := d.api(1, d.tokenOf("staff-bea"), "POST", "bots", `{"name":"ci"}`)
	require.Equal(t, http.StatusOK, status, bot)

	d.adminPrints(t, 0, `STATUS\nstaff-al +- +us-east .*\nstaff-bea +- +eu-west +online +1 +0.0 MiB +-\n`+
		`for the next page, add --after staff-bea\n$`, "users", "--search", "STAFF", "--limit", "2")
	d.adminPrints(t, 0, `STATUS\nstaff-cy .*\n$`, "users", "--search", "staff", "--after", "staff-bea")
	d.adminPrints(t, 0, `ROOMS\nstaff-bea:ci .*\n$`, "bots", "--search", "staff")
	d.adminPrints(t, 0, `ROLE\nstaff-bea +eu-west +owner\nstaff-cy .* member\n$`, "members", "--room", room.ID.String())
	d.adminPrints(t, 0, `doesn't exist`, "members", "--room", direct.ID.String())
	d.adminPrints(t, 0, `STANDBY\n(\S+ +3/3 +\d+ +2/2 +-\n){3}`, "regions")
	d.adminPrints(t, 1, `closed|session`, "disconnect", "--user", "staff-cy")
	d.adminPrints(t, 2, `eu-west +loopback +operator +/disconnect +{"user":"staff-cy"} +ok\n`, "audit", "--search", "staff")

	status, problem := d.api(0, d.tokenOf("staff-al"), "POST", "admin/users", "{}")
	require.Equal(t, http.StatusForbidden, status, problem)
}
