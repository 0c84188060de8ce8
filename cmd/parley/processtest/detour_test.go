package processtest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cmd/internal/admin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// us-east and its standby eu-west are cut, and both reach ap-south. ada and amy have their home in us-east, and amy is
// connected to eu-west. Messages, presence and files take the detour, and operators and clients can see it.
func TestUsersHearEachOtherInAPartialPartition(t *testing.T) {
	t.Parallel()
	d := startDev(t, "--nodes", "1", "--shards", "1", "--wan", "2ms", "--standby", "us-east=eu-west")
	d.connect(0, "amy").Close()
	ada, amy, ben := d.connect(0, "ada"), d.connect(1, "amy"), d.connect(1, "ben")
	room, err := ada.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "tea", Members: []string{"amy", "ben"}})
	require.NoError(t, err)
	amy.waitFor(room.ID, 1)
	ben.waitFor(room.ID, 1)
	europe := d.Regions[1].Nodes[0]

	cut := parley(t, "admin", "wan", "--admin", europe.Admin, "--from", "us-east", "--to", "eu-west", "--cut")
	require.Equal(t, "us-east and eu-west: cut\n", cut.Out, cut.Errors)
	file := ada.upload("plan.txt", "the long way round")
	_, err = ada.Send(t.Context(), wire.Send{Conv: room.ID, Kind: event.KindMessage, Files: []string{file}})
	require.NoError(t, err)
	amy.waitFor(room.ID, 2)
	require.Equal(t, "us-east", event.RegionOf(amy.say(room.ID, "from a roaming client").ID.Origin), "no failover")
	ben.waitFor(room.ID, 3)
	ben.say(room.ID, "from another region")
	for _, p := range []*testUser{ada, amy, ben} {
		p.waitFor(room.ID, 4)
	}
	content, status := ben.open(room.ID, file)
	require.Equal(t, http.StatusOK, status)
	require.Equal(t, "the long way round", content)
	require.NoError(t, ben.Watch(t.Context(), "ada"))
	ben.sees("ada", wire.Online)

	shows := func(want string, text func() string) {
		t.Helper()
		until(t, func() string {
			if got := strings.Join(strings.Fields(text()), " "); !strings.Contains(got, want) {
				return fmt.Sprintf("no %q in %s", want, got)
			}
			return ""
		})
	}
	get := func(url string) func() string {
		return func() string {
			response, err := http.Get(url) //nolint:gosec // a node of this test
			require.NoError(t, err)
			defer response.Body.Close()
			body, err := io.ReadAll(response.Body)
			require.NoError(t, err)
			return string(body)
		}
	}
	table := func() string { return parley(t, "status", "--admin", europe.Admin).Out }
	shows("ms via ap-south 0 rows ready", table)
	shows("ATTENTION us-east the direct link is down or slow, so traffic takes a detour via ap-south", table)
	var s admin.Status
	require.NoError(t, json.Unmarshal([]byte(parley(t, "status", "--admin", europe.Admin, "--json").Out), &s))
	require.Equal(t, []string{"", "ap-south"}, []string{s.Links[0].Via, s.Links[1].Via})
	shows(`"via":"ap-south"`, get(europe.URL+"/v1/locate"))
	shows(`parley_link_detour{node="eu-west-1",region="eu-west",to="us-east",via="ap-south"} 1`, get(europe.Admin+"/metrics"))
	shows(`parley_link_tunnels{from="eu-west",node="ap-south-1",region="ap-south"} 2`, get(d.Regions[2].Nodes[0].Admin+"/metrics"))
}
