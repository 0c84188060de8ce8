package edge

import (
	"encoding/json"
	"net/http"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/nearest"
	"github.com/parley-chat/parley/edge/wire"
)

// Clients report their distances in pings. Later ones of their network learn the nearest region from welcome.
func TestWelcomeNamesANearerRegion(t *testing.T) {
	t.Parallel()
	places := []wire.Place{{Name: "eu-west", URL: "http://eu-west.test"}, {Name: "us-east", URL: "http://us-east.test"}}
	n := start(t, func(cfg *Config) { cfg.RegionURLs = func() []wire.Place { return places } })
	for _, name := range []string{"ann", "bob", "cem"} {
		p, w := n.connect(name)
		require.Nil(t, w.Better)
		for range 2 { // a client counts once
			p.send(&wire.Ping{ID: 2, RTT: map[string]float64{"us-east": 90, "eu-west": 12, "unknown": 1}})
			next[*wire.Pong](p)
		}
	}
	_, w := n.connect("dan")
	require.Equal(t, &places[0], w.Better)
	want := nearest.MisroutedNetwork{Network: netip.MustParsePrefix("127.0.0.0/16"), Nearest: "eu-west", Clients: 3}
	require.Equal(t, []nearest.MisroutedNetwork{want}, n.server.Misrouted())

	response, err := http.Get(n.http.URL + "/v1/locate")
	require.NoError(t, err)
	defer response.Body.Close()
	var located struct{ Regions []regionLocation }
	require.NoError(t, json.NewDecoder(response.Body).Decode(&located))
	require.Len(t, located.Regions, 2)
}
