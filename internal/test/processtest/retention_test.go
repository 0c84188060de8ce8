package processtest

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

// An operator sets periods in a region that doesn't have the room. They reach the other regions and the room's members.
func testRetentionPeriodsReachAllRegions(t *testing.T, d *devProcess) {
	run := func(region int, args ...string) result {
		return parley(t, append([]string{"admin", "--admin", d.Regions[region].Nodes[0].Admin}, args...)...)
	}
	rita := d.connect(1, "rita")
	room, err := rita.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "Legal"})
	require.NoError(t, err)
	id := room.ID.String()

	for want, args := range map[string][]string{
		"add --yes":       {"--days", "1"},
		"want 1 to 36500": {"--days", "0", "--yes"},
		"want a room":     {"--inherit", "--yes"},
		"--room is empty": {"--room", "", "--days", "1", "--yes"},
		"doesn't exist":   {"--room", event.NewRoom().String(), "--forever"},
	} {
		done := run(0, append([]string{"set-retention"}, args...)...)
		require.NotZero(t, done.Code, want)
		require.Contains(t, done.Errors, want)
	}
	_, err = adminAt(d.Regions[0].Nodes[0].Admin).SetRetention(t.Context(), admin.SetRetentionRequest{Days: 1})
	require.ErrorContains(t, err, "Confirm to continue")
	require.Regexp(t, `^ROOM +NAME +KEPT\n\(default\) +- +forever\n$`, run(0, "retention").Out)

	done := run(0, "set-retention", "--room", id, "--days", "30", "--yes")
	require.Regexp(t, `^applies to: Legal\nkept: 30 days, starting .* UTC\n`, done.Out, done.Errors)
	require.Zero(t, run(2, "set-retention", "--days", "365", "--yes").Code)
	await := func(rooms string) {
		t.Helper()
		list := regexp.MustCompile(`\(default\) +- +365 days, starting .*\n` + rooms + `$`)
		for region := range d.Regions {
			until(t, func() string {
				if done := run(region, "retention"); !list.MatchString(done.Out) {
					return done.Out + done.Errors + "."
				}
				return ""
			})
		}
	}
	await(id + ` +(Legal|-) +30 days, starting .*\n`)
	about, err := rita.Info(t.Context(), room.ID)
	require.NoError(t, err)
	require.Equal(t, 30, about.RetentionDays)
	done = run(2, "set-retention", "--room", id, "--inherit", "--yes")
	require.Contains(t, done.Out, "kept: 365 days, starting", done.Errors)
	await("")

	require.Zero(t, run(1, "set-retention", "--room", id, "--forever").Code)
	require.NoError(t, rita.DeleteRoom(t.Context(), room.ID))
	require.NotContains(t, run(1, "retention").Out, id)
}
