package processtest

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

// adminPrints runs parley admin in a region until its output, followed by its errors, matches a pattern.
func (d *devProcess) adminPrints(t *testing.T, region int, pattern string, args ...string) {
	t.Helper()
	until(t, func() string {
		done := parley(t, append([]string{"admin", "--admin", d.Regions[region].Nodes[0].Admin}, args...)...)
		if text := done.Out + done.Errors; !regexp.MustCompile(pattern).MatchString(text) {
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
	others := []string{"staff-cy"}
	room, err := bea.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "Payroll", Members: others})
	require.NoError(t, err)
	direct, err := bea.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: others})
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
	d.adminPrints(t, 0, `^nothing to drop\n$`, "drop-replicas")
	d.adminPrints(t, 1, `closed|session`, "disconnect", "--user", "staff-cy")
	d.adminPrints(t, 2, `eu-west +loopback +operator +/disconnect +{"user":"staff-cy"} +ok\n`,
		"audit", "--search", "staff")

	al := d.tokenOf("staff-al")
	do := func(want int, command, body string) map[string]any {
		t.Helper()
		status, answer := d.api(0, al, "POST", "admin/"+command, body)
		require.Equal(t, want, status, "%s: %v", command, answer)
		return answer
	}
	do(http.StatusForbidden, "users", "{}")
	d.adminPrints(t, 0, `promoted`, "promote", "--user", "staff-al")
	d.adminPrints(t, 2, `staff-al .* administrator\n`, "users", "--search", "staff-al")
	require.Len(t, do(http.StatusOK, "users", `{"query":"staff"}`)["users"], 3)
	for _, command := range []string{"deactivate", "erase", "demote", "unbind"} {
		do(http.StatusForbidden, command, `{"user":"staff-al"}`)
	}
	do(http.StatusNotFound, "users/send-reset", `{"user":"staff-bea"}`)
	do(http.StatusBadRequest, "users/move", `{"user":"staff-bea","to":"moon"}`)
	do(http.StatusOK, "users/move", `{"user":"staff-bea","to":"`+d.Regions[2].Name+`"}`)
	d.adminPrints(t, 0, `staff-bea +- +`+d.Regions[2].Name, "users", "--search", "staff-bea")
	d.adminPrints(t, 0, `home region `+d.Regions[2].Name, "locate", "--user", "staff-bea:ci")
	d.adminPrints(t, 1, `staff-al +administrator +/users/move .* ok\n.*moon.* failed: to: `,
		"audit", "--search", "move")
	status, _ = d.api(0, al, "GET", "admin/slo/report?since=15m", "")
	require.Equal(t, http.StatusOK, status)

	named := `{"room":"` + room.ID.String() + `"}`
	do(http.StatusOK, "rooms/archive", named)
	d.adminPrints(t, 0, `SETTINGS\n\S+ +Payroll +2 +staff-bea +- +archived\n$`, "rooms", "--search", "payroll")
	d.adminPrints(t, 0, `^unarchived: `, "unarchive-room", "--room", room.ID.String())
	role := func(user, role string) string {
		return `{"room":"` + room.ID.String() + `","user":"` + user + `","role":"` + role + `"}`
	}
	do(http.StatusNotFound, "rooms/set-role", role("staff-al", "owner"))
	do(http.StatusForbidden, "rooms/set-role", role("staff-bea", "member"))
	do(http.StatusOK, "rooms/set-role", role("staff-cy", "owner"))
	d.adminPrints(t, 0, `^member: staff-bea\n$`,
		"set-role", "--room", room.ID.String(), "--user", "staff-bea", "--role", "member")
	d.adminPrints(t, 0, `staff-bea .* member\nstaff-cy .* owner\n$`, "members", "--room", room.ID.String())
	status, _ = d.api(0, al, "POST", "admin/default-rooms/set", `{"room":"`+room.ID.String()+`","default":true}`)
	require.Contains(t, []int{http.StatusBadRequest, http.StatusConflict}, status, "newcomers would read it")
	do(http.StatusNotFound, "rooms/delete", `{"room":"`+direct.ID.String()+`"}`)
	do(http.StatusOK, "rooms/delete", named)
	d.adminPrints(t, 0, `^no rooms found\n$`, "rooms", "--search", "payroll")

	d.adminPrints(t, 0, `demoted`, "demote", "--user", "staff-al")
	status, _ = d.api(0, al, "GET", "admin/slo/report?since=15m", "")
	require.Equal(t, http.StatusForbidden, status)
}

func TestAdministrationContinuesInAPartition(t *testing.T) {
	t.Parallel()
	d := startDev(t, "--regions", "us-east,eu-west", "--nodes", "1", "--wan", "2ms", "--shards", "1",
		"--standby", "us-east=eu-west")
	d.connect(0, "al")
	d.connect(1, "bea")
	d.adminPrints(t, 1, `^us-east and eu-west: limited to 256 kbit/s in each direction\n$`,
		"wan", "--from", "us-east", "--to", "eu-west", "--kbit", "256")
	d.adminPrints(t, 1, `^us-east and eu-west: cut\n$`, "wan", "--from", "us-east", "--to", "eu-west", "--cut")
	d.adminPrints(t, 0, `(?s)\nal .*incomplete: no response from eu-west\n$`, "users")
	d.adminPrints(t, 0, `(?s)eu-west +\? .*us-east +1/1 +\d+ +0/1.*no response`, "regions")
	d.adminPrints(t, 1, `session`, "disconnect", "--user", "bea")
	d.admin(admin.WANChange{From: "us-east", To: "eu-west", Reset: true})
	d.adminPrints(t, 0, `eu-west .* /disconnect .* ok\n`, "audit")
	d.adminPrints(t, 1, `^users of us-east: served by this standby until --back\n$`, "failover", "--region", "us-east")
	d.adminPrints(t, 0, `"served_by": "eu-west"`, "regions", "--json")
}
