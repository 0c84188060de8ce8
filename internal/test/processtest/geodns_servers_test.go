package processtest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"
	"github.com/miekg/dns"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

// PowerDNS, with the output of parley geodns, directs users of three continents to their nearest region. A region
// that is not ready is left out until it is ready again. Its own name always resolves to it.
func TestPowerDNSServers(t *testing.T) {
	slowtest.Mark(t, "check-servers")
	dir, port, secret := t.TempDir(), freePort(t), secretFile(t)
	places := []struct{ region, at, clientNetwork string }{
		{"us-east", "39.04,-77.49", "192.0.2.0"},
		{"eu-west", "53.35,-6.26", "198.51.100.0"},
		{"ap-south", "19.08,72.88", "203.0.113.0"},
	}
	database := filepath.Join(dir, "places.mmdb")
	args := []string{
		"geodns", "--out", dir, "--zone", "chat.example.net", "--ns", "ns1.example.net", "--database", database,
		"--check", "http://chat.example.net:" + port + "/readyz",
	}
	start := func(i int) *soloNode {
		return startSoloNode(t, fmt.Sprintf(`
region: %s
node: one
data_dir: data
edge: { listen: "127.0.0.%d:%s" }
admin: { listen: "127.0.0.1:0" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1 }
auth: { keys: [ { secret_file: %s } ] }
`, places[i].region, i+1, port, secret))
	}
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "City", IncludeReservedNetworks: true})
	require.NoError(t, err)
	nodes := make([]*soloNode, len(places))
	for i, p := range places {
		var lat, lon mmdbtype.Float64
		_, err := fmt.Sscanf(p.at, "%g,%g", &lat, &lon)
		require.NoError(t, err)
		_, network, err := net.ParseCIDR(p.clientNetwork + "/24")
		require.NoError(t, err)
		require.NoError(t, tree.Insert(network, mmdbtype.Map{
			"location": mmdbtype.Map{"latitude": lat, "longitude": lon, "accuracy_radius": mmdbtype.Uint16(100)},
		}))
		args = append(args, "--region", fmt.Sprintf("%s %s 127.0.0.%d", p.region, p.at, i+1))
		nodes[i] = start(i)
	}
	file, err := os.Create(database)
	require.NoError(t, err)
	_, err = tree.WriteTo(file)
	require.NoError(t, err)
	require.NoError(t, file.Close())
	written := parley(t, args...)
	require.Zero(t, written.Code, written.Errors)
	// Debian installs this file too.
	require.NoError(t, os.WriteFile(filepath.Join(dir, "bind.conf"), []byte("launch+=bind\nbind-config=/dev/null"), 0o600))
	ask := powerDNS(t, dir)

	expect := func(regions ...int) {
		t.Helper()
		for i, want := range regions {
			require.EventuallyWithT(t, func(c *assert.CollectT) {
				require.Equal(c, []string{fmt.Sprint("127.0.0.", want+1)}, ask("chat.example.net.", places[i].clientNetwork), "near %s", places[i].region)
			}, 20*time.Second, 50*time.Millisecond)
		}
	}
	expect(0, 1, 2)
	require.Equal(t, []string{"127.0.0.1"}, ask("chat.example.net.", "127.0.0.0"), "nobody knows where")
	require.NoError(t, nodes[1].signal(syscall.SIGTERM))
	expect(0, 0, 2)
	require.Equal(t, []string{"127.0.0.2"}, ask("eu-west.chat.example.net.", places[2].clientNetwork))
	start(1)
	expect(0, 1, 2)
}

// powerDNS starts a server with the settings in a folder. It returns a function that queries the addresses of a name
// for a client's network.
func powerDNS(t *testing.T, dir string) (ask func(name, network string) []string) {
	t.Helper()
	port := freePort(t)
	settings := []string{
		"include-dir=" + dir, "launch=", "socket-dir=" + dir, "local-address=127.0.0.1", "local-port=" + port,
		"lua-health-checks-interval=1", "loglevel=6",
		"security-poll-suffix=", // otherwise it would ask its vendor for updates
	}
	home := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(home, "pdns.conf"), []byte(strings.Join(settings, "\n")), 0o600))
	var log strings.Builder
	cmd := exec.CommandContext(t.Context(), "pdns_server", "--config-dir="+home, "--daemon=no", "--guardian=no", "--write-pid=no", "--disable-syslog")
	cmd.Stdout, cmd.Stderr = &log, &log
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Wait() // killed
		if t.Failed() {
			t.Log(&log)
		}
	})
	return func(name, network string) []string {
		q := new(dns.Msg).SetQuestion(name, dns.TypeA).SetEdns0(1232, false)
		q.IsEdns0().Option = []dns.EDNS0{&dns.EDNS0_SUBNET{Code: dns.EDNS0SUBNET, Family: 1, SourceNetmask: 24, Address: net.ParseIP(network)}}
		a, _, err := new(dns.Client).ExchangeContext(t.Context(), q, "127.0.0.1:"+port)
		if err != nil {
			return nil // the server is not ready yet
		}
		require.Equal(t, dns.RcodeSuccess, a.Rcode, a)
		if scope, is := a.IsEdns0().Option[0].(*dns.EDNS0_SUBNET); !is || scope.SourceScope < 24 {
			t.Errorf("resolvers would give the answer to clients of other networks: %s", a)
		}
		var addresses []string
		for _, r := range a.Answer {
			addresses = append(addresses, r.(*dns.A).A.String())
		}
		return addresses
	}
}
