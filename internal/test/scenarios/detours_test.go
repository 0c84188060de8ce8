package scenarios

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/event"
)

// get returns the body at a URL of a node.
func (w *world) get(url string) string {
	w.t.Helper()
	request, err := http.NewRequestWithContext(w.ctx, http.MethodGet, url, nil)
	require.NoError(w.t, err)
	response, err := w.HTTP.Do(request)
	require.NoError(w.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(w.t, err)
	return string(body)
}

// aa and its standby bb are cut, and both reach cc. amy has her home in aa, and is connected to bb. Messages, presence
// and files take the detour, and operators and clients can see it.
func TestUsersHearEachOtherInAPartialPartition(t *testing.T) {
	cfg := withStandby
	cfg.Configure = func(c *config.Config) { c.Detours.Enabled = true }
	run(t, cfg, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		ann, amy := w.connect("ann", aa.nodes.URL()), w.connect("amy", bb.nodes.URL())
		ben := w.connect("ben", bb.nodes.URL())
		tea := &room{id: ann.CreateRoom("tea", amy.User, ben.User)}

		w.Cut("aa", "bb")
		file, _ := aa.sendFile(tea, "ann", "the long way round")
		amy.waitForEvents(tea.id, 2)
		require.Equal(t, "aa", event.RegionOf(amy.Say(tea.id, "from a roaming client").Origin), "no failover")
		ben.waitForEvents(tea.id, 3)
		ben.Say(tea.id, "from another region")
		for _, d := range []*device{ann, amy, ben} {
			d.waitForEvents(tea.id, 4)
		}
		bb.requireFile(tea, "ben", file, "the long way round")
		require.NoError(t, ben.Watch(w.ctx, "ann"))
		ben.waitUntilOnline("ann")

		for want, url := range map[string]string{
			`"via":"cc"`: bb.nodes.URL() + "/v1/locate",
			`parley_link_detour{node="bb-1",region="bb",to="aa",via="cc"} 1`: bb.nodes.Admin().URL + "/metrics",
			`parley_link_tunnels{from="bb",node="cc-1",region="cc"} 2`:       w.cc.nodes.Admin().URL + "/metrics",
		} {
			w.Eventually(url+" has "+want, func() bool { return strings.Contains(w.get(url), want) })
		}
		for _, want := range []string{
			"ms via cc 0 rows ready",
			"ATTENTION aa the direct link is down or slow, so traffic takes a detour via cc",
		} {
			w.Eventually("the status has "+want, func() bool {
				return strings.Contains(strings.Join(strings.Fields(bb.statusTable()), " "), want)
			})
		}
		links := bb.status().Links
		require.Equal(t, []string{"cc", ""}, []string{links[0].Via, links[1].Via})
	})
}
