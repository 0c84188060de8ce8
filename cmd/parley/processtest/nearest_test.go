package processtest

import (
	"context"
	"encoding/json"
	"net"
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/cmd/internal/admin"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

// slowConn delays each write, as if the node were far from the client.
type slowConn struct {
	net.Conn
	roundTrip time.Duration
}

func (c slowConn) Write(p []byte) (int, error) {
	time.Sleep(c.roundTrip) //nolint:forbidigo // emulates the network
	return c.Conn.Write(p)
}

// Clients near eu-west, whom GeoDNS sends to us-east, measure the distances and move. us-east then recommends eu-west to further clients of
// their network, and parley status shows how many there were.
func TestMisroutedClientsMoveToTheNearestRegion(t *testing.T) {
	t.Parallel()
	d := startDev(t, "--wan", "20ms", "--shards", "1", "--nodes", "1")
	urls, distances := make(map[string]string), make(map[string]time.Duration) // by region, and by address
	for _, r := range d.Regions {
		u, err := url.Parse(r.Nodes[0].URL)
		require.NoError(t, err)
		urls[r.Name], distances[u.Host] = r.Nodes[0].URL, 90*time.Millisecond
		if r.Name == "eu-west" {
			distances[u.Host] = 0
		}
	}
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return slowConn{conn, distances[address]}, err
	}
	enterFar := func(name string) *testUser {
		return enter(t, d.secret, name, "us-east", client.Config{URLs: []string{urls["us-east"]}, Roam: true, Dial: dial})
	}
	hasMoved := func(p *testUser) {
		until(t, func() string {
			w, err := p.Connected(t.Context())
			require.NoError(t, err)
			if w.Region == "eu-west" {
				return ""
			}
			return p.name + " is connected to " + w.Region
		})
	}
	var first []*testUser
	for _, name := range []string{"ann", "bob", "cem"} {
		first = append(first, enterFar(name))
	}
	for _, p := range first {
		hasMoved(p)
	}

	dan := resume(t, d.secret, "dan", "eu-west", nil, urls["us-east"]) // relayed to eu-west
	w, err := dan.Connected(t.Context())
	require.NoError(t, err)
	require.Equal(t, "us-east", w.Region)
	require.Equal(t, &wire.Place{Name: "eu-west", URL: urls["eu-west"]}, w.Better)
	hasMoved(enterFar("eve"))

	for _, r := range d.Regions {
		asked := parley(t, "status", "--json", "--admin", r.Nodes[0].Admin)
		require.Zero(t, asked.Code, asked.Errors)
		var s admin.Status
		require.NoError(t, json.Unmarshal([]byte(asked.Out), &s))
		if r.Name != "us-east" {
			require.Nil(t, s.Misrouted)
			continue
		}
		require.Equal(t, &report.Misrouted{Clients: 4, Networks: []report.MisroutedNetwork{{Network: "127.0.0.0/16", Nearest: "eu-west", Clients: 4}}}, s.Misrouted)
		require.Regexp(t, `(?m)^127\.0\.0\.0/16 +eu-west +4$`, parley(t, "status", "--admin", r.Nodes[0].Admin).Out)
	}
}
