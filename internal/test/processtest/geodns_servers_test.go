package processtest

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/powerdnstest"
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
	networks := make(map[string]string)
	for _, p := range places {
		networks[p.clientNetwork] = p.at
	}
	database := powerdnstest.WriteDatabase(t, networks)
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
	nodes := make([]*soloNode, len(places))
	for i, p := range places {
		args = append(args, "--region", fmt.Sprintf("%s %s 127.0.0.%d", p.region, p.at, i+1))
		nodes[i] = start(i)
	}
	written := parley(t, args...)
	require.Zero(t, written.Code, written.Errors)
	// Debian installs this file too.
	require.NoError(t, os.WriteFile(filepath.Join(dir, "bind.conf"), []byte("launch+=bind\nbind-config=/dev/null"), 0o600))
	s := powerdnstest.Start(t, dir)

	expect := func(regions ...int) {
		t.Helper()
		for i, want := range regions {
			s.Expect("chat.example.net", places[i].clientNetwork, []string{fmt.Sprint("127.0.0.", want+1)}, dns.TypeA)
		}
	}
	expect(0, 1, 2)
	s.Expect("chat.example.net", "127.0.0.0", []string{"127.0.0.1"}, dns.TypeA) // nobody knows where
	answer, err := s.Query(t.Context(), "chat.example.net", places[0].clientNetwork, dns.TypeA)
	require.NoError(t, err)
	require.GreaterOrEqual(t, int(answer.IsEdns0().Option[0].(*dns.EDNS0_SUBNET).SourceScope), 24,
		"resolvers would give the answer to clients of other networks")
	require.NoError(t, nodes[1].signal(syscall.SIGTERM))
	expect(0, 0, 2)
	s.Expect("eu-west.chat.example.net", places[2].clientNetwork, []string{"127.0.0.2"}, dns.TypeA)
	start(1)
	expect(0, 1, 2)
}

// healthChecks answers PowerDNS's health checks in place of nodes, at the same port of several addresses.
type healthChecks struct {
	port   string
	states sync.Map // by address: "drained" or "down"; anything else is ready
}

func serveHealthChecks(t *testing.T, addresses ...string) *healthChecks {
	t.Helper()
	h := &healthChecks{port: freePort(t)}
	for _, address := range addresses {
		l, err := net.Listen("tcp", net.JoinHostPort(address, h.port))
		require.NoError(t, err)
		answer := func(w http.ResponseWriter, r *http.Request) {
			state, _ := h.states.Load(address)
			if state == "down" || (state == "drained" && r.URL.Query().Has("dns")) {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		}
		s := httptest.NewUnstartedServer(http.HandlerFunc(answer))
		require.NoError(t, s.Listener.Close())
		s.Listener = l
		s.Start()
		t.Cleanup(s.Close)
	}
	return h
}

// The networks of clients near two regions.
const virginia, paris = "192.0.2.0", "198.51.100.0"

// serveZone starts PowerDNS with the zone that parley geodns writes for some flags.
func (h *healthChecks) serveZone(t *testing.T, flags ...string) *powerdnstest.Server {
	t.Helper()
	dir := t.TempDir()
	database := powerdnstest.WriteDatabase(t, map[string]string{virginia: "39.04,-77.49", paris: "48.86,2.35"})
	written := parley(t, append([]string{
		"geodns", "--out", dir, "--zone", "chat.example.net", "--ns", "ns1.example.net",
		"--database", database, "--check", "http://chat.example.net:" + h.port + "/readyz",
	}, flags...)...)
	require.Zero(t, written.Code, written.Errors)
	return powerdnstest.Start(t, dir)
}

func TestPowerDNSSendsIPv6ClientsToTheNearestReadyRegion(t *testing.T) {
	slowtest.Mark(t, "check-servers")
	const name, us, us6, eu = "chat.example.net", "127.0.0.1", "::1", "127.0.0.2"
	h := serveHealthChecks(t, us, us6, eu)
	s := h.serveZone(t,
		"--region", "us-east 39.04,-77.49 127.0.0.1 ::1", "--region", "eu-west 53.35,-6.26 127.0.0.2")

	for _, c := range []struct {
		why, us, us6, eu string
		virginia, paris  []string // A and AAAA
	}{
		{"all are ready", "", "", "", []string{us, us6}, []string{eu}},
		{"us-east is down", "down", "down", "", []string{eu}, []string{eu}},
		{"only its IPv6 is down", "", "down", "", []string{us}, []string{eu}},
		{"only its IPv4 is down", "down", "", "", []string{eu, us6}, []string{eu}},
		{"eu-west is drained", "", "", "drained", []string{us, us6}, []string{us, us6}},
		{"only a drained region is left", "down", "down", "drained", []string{eu}, []string{eu}},
		{"all are down", "down", "down", "down", []string{us, us6}, []string{eu}},
	} {
		t.Log(c.why)
		h.states.Store(us, c.us)
		h.states.Store(us6, c.us6)
		h.states.Store(eu, c.eu)
		s.Expect(name, virginia, c.virginia, dns.TypeA, dns.TypeAAAA)
		s.Expect(name, paris, c.paris, dns.TypeA, dns.TypeAAAA)
		s.Expect("eu-west."+name, paris, []string{eu}, dns.TypeA, dns.TypeAAAA)
	}
}

func TestPowerDNSKeepsADrainedRegionsOwnName(t *testing.T) {
	slowtest.Mark(t, "check-servers")
	h := serveHealthChecks(t, "127.0.0.1", "127.0.0.2", "127.0.0.3")
	h.states.Store("127.0.0.2", "drained")
	h.states.Store("127.0.0.3", "drained")
	s := h.serveZone(t,
		"--region", "us-east 39.04,-77.49 127.0.0.1", "--region", "eu-west 53.35,-6.26 127.0.0.2 127.0.0.3")

	s.Expect("chat.example.net", paris, []string{"127.0.0.1"}, dns.TypeA)
	s.Expect("eu-west.chat.example.net", paris, []string{"127.0.0.2", "127.0.0.3"}, dns.TypeA)
}

// The zone has 32 regions, which take more Lua instructions than PowerDNS allows by default.
func TestPowerDNSAnswersIPv4ClientsNearARegionWithOnlyIPv6(t *testing.T) {
	slowtest.Mark(t, "check-servers")
	h := serveHealthChecks(t, "127.0.0.1", "::1")
	flags := []string{"--region", "eu-west 53.35,-6.26 ::1"}
	for i := range 31 {
		flags = append(flags, "--region", fmt.Sprintf("us-%d 39.04,-77.49 127.0.0.1", i))
	}
	s := h.serveZone(t, flags...)

	s.Expect("chat.example.net", paris, []string{"127.0.0.1", "::1"}, dns.TypeA, dns.TypeAAAA)
	s.Expect("chat.example.net", virginia, []string{"127.0.0.1"}, dns.TypeA, dns.TypeAAAA)
	s.Expect("eu-west.chat.example.net", virginia, []string{"::1"}, dns.TypeA, dns.TypeAAAA)
}

func TestPowerDNSServesChallengesAndNameServers(t *testing.T) {
	slowtest.Mark(t, "check-servers")
	s := serveHealthChecks(t, "127.0.0.1").serveZone(t, "--region", "us-east 39.04,-77.49 127.0.0.1",
		"--ns", "a.ns.chat.example.net 127.0.0.53 ::1", "--acme-challenge", "_acme-challenge.example.org")

	for _, name := range []string{"chat.example.net", "us-east.chat.example.net"} {
		s.Expect("_acme-challenge."+name, paris, []string{"_acme-challenge.example.org."}, dns.TypeTXT)
		s.Expect(name, paris, nil, dns.TypeCAA) // an error would keep a CA from issuing
	}
	s.Expect("a.ns.chat.example.net", paris, []string{"127.0.0.53", "::1"}, dns.TypeA, dns.TypeAAAA)
	s.Expect("ns.chat.example.net", paris, nil, dns.TypeA) // NXDOMAIN would deny the names below it too
}
