package edge

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestStatusAndTimeZoneReachWatchersUntilTheyAreErased(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	user, _ := n.connect("_") // a name without words, whose profile has nothing but the details
	ben, _ := n.connect("ben")
	user.room(ben)
	ben.send(&wire.Watch{ID: 50, Users: []string{"_"}})
	answer[*wire.OK](ben, 50)
	next[*wire.Presence](ben)
	const scotland = "🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f"
	until := time.Now().Add(time.Hour).UnixMilli()
	user.send(&wire.SetProfile{ID: 51, Status: new(" " + scotland), StatusUntil: until, TimeZone: new("Europe/London")})
	want := wire.Profile{User: "_", Status: scotland, StatusUntil: until, TimeZone: "Europe/London"}
	require.Equal(t, want, *next[*wire.Profile](ben))

	status, body, _ := n.apiUser("_").call(http.MethodPatch, "/v1/profile", `{"hide_time":true}`)
	require.Equal(t, http.StatusNoContent, status, body)
	want.TimeZone, want.HidesTime = "", true
	require.Equal(t, want, *next[*wire.Profile](ben))
	ben.send(&wire.GetProfiles{ID: 52, Users: []string{"_", "ben"}})
	require.Equal(t, &wire.Profiles{Re: 52, Users: []wire.Profile{want, {User: "ben"}}, CanSetStatus: true},
		answer[*wire.Profiles](ben, 52))

	_, err := n.server.region.Eraser.Erase(t.Context(), "_", false)
	require.NoError(t, err)
	ben.send(&wire.GetProfiles{ID: 53, Users: []string{"_"}})
	require.Equal(t, []wire.Profile{{User: "_"}}, answer[*wire.Profiles](ben, 53).Users)
}

func TestExpiredStatusAndHiddenTimeZoneAreNotSent(t *testing.T) {
	t.Parallel()
	x := &logpb.Profile{User: "ann", Status: &logpb.UserStatus{Text: "Out", Until: 1}, TimeZone: "UTC", HidesTime: true}
	require.Equal(t, wire.Profile{User: "ann", HidesTime: true}, request.DescribeProfile(x))
}

func TestInvalidStatusOrTimeZoneIsRefused(t *testing.T) {
	t.Parallel()
	ann, _ := start(t, nil).connect("ann")
	for want, f := range map[string]wire.SetProfile{
		"status: must be one line":            {Status: new("two\nlines")},
		"status: missing":                     {StatusUntil: wire.MaxInt},
		"status_until: 1790000000: want":      {Status: new("in seconds"), StatusUntil: 1790000000},
		"in the next 10 years":                {Status: new("forever"), StatusUntil: wire.MaxInt},
		`time_zone: "Mars/Olympus": want`:     {TimeZone: new("Mars/Olympus")},
		`time_zone: "Local": want an IANA`:    {TimeZone: new("Local")},
		"status: 401 bytes: want at most 400": {Status: new(strings.Repeat("x", 401))},
	} {
		f.ID = 50
		ann.send(&f)
		require.Contains(t, answer[*wire.Error](ann, 50).Message, want)
	}
}
