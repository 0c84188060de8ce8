package powerdnstest

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"
	"github.com/miekg/dns"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// networkBits is the prefix length of the clients' networks.
const networkBits = 24

// WriteDatabase writes a GeoIP database, and returns its file. places has the coordinates of IPv4 /24 networks, such
// as "53.35,-6.26" for "192.0.2.0".
func WriteDatabase(t testing.TB, places map[string]string) string {
	t.Helper()
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "City", IncludeReservedNetworks: true})
	require.NoError(t, err)
	for address, at := range places {
		var lat, lon mmdbtype.Float64
		_, err := fmt.Sscanf(at, "%g,%g", &lat, &lon)
		require.NoError(t, err)
		_, network, err := net.ParseCIDR(fmt.Sprintf("%s/%d", address, networkBits))
		require.NoError(t, err)
		require.NoError(t, tree.Insert(network, mmdbtype.Map{
			"location": mmdbtype.Map{"latitude": lat, "longitude": lon, "accuracy_radius": mmdbtype.Uint16(100)},
		}))
	}

	file, err := os.Create(filepath.Join(t.TempDir(), "places.mmdb"))
	require.NoError(t, err)
	_, err = tree.WriteTo(file)
	require.NoError(t, err)
	require.NoError(t, file.Close())
	return file.Name()
}

// Server is a PowerDNS that runs until its test ends. It checks each address once a second.
type Server struct {
	t       testing.TB
	home    string // the directory of pdns.conf and the control socket
	address string
}

// Start starts a server with the settings in a directory.
func Start(t testing.TB, dir string) *Server {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	home, err := os.MkdirTemp("", "pdns") //nolint:usetesting // the path of a socket must be short
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(home)) })
	s := &Server{t: t, home: home, address: l.Addr().String()}

	settings := []string{
		"include-dir=" + dir, "launch=", "socket-dir=" + home, "local-address=" + s.address,
		"lua-health-checks-interval=1", "loglevel=6",
		"security-poll-suffix=", // otherwise it would ask its vendor for updates
	}
	require.NoError(t, os.WriteFile(filepath.Join(home, "pdns.conf"), []byte(strings.Join(settings, "\n")), 0o600))

	log, err := os.Create(s.logFile())
	require.NoError(t, err)
	defer log.Close() // the server has its own descriptor

	//nolint:gosec // the test's own directory
	cmd := exec.CommandContext(t.Context(), "pdns_server", "--config-dir="+home, "--daemon=no", "--guardian=no",
		"--write-pid=no", "--disable-syslog")
	cmd.Stdout, cmd.Stderr = log, log
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Wait() // killed
		if t.Failed() {
			text, err := os.ReadFile(s.logFile())
			assert.NoError(t, err)
			t.Log(string(text))
		}
	})
	return s
}

func (s *Server) logFile() string { return filepath.Join(s.home, "log") }

// AwaitChecked waits until some addresses of a name have passed their first check of the shared name. Until then,
// answers depend on which checks finish first.
func (s *Server) AwaitChecked(name string, addresses ...string) {
	s.t.Helper()
	require.EventuallyWithT(s.t, func(c *assert.CollectT) {
		_, err := s.Query(s.t.Context(), name, "0.0.0.0", dns.TypeA) // the first query starts the checks
		require.NoError(c, err)
		text, err := os.ReadFile(s.logFile())
		require.NoError(c, err)
		for _, address := range addresses {
			require.Regexp(c, regexp.QuoteMeta(address)+` UP for URL \S+\?dns`, string(text))
		}
	}, 20*time.Second, 50*time.Millisecond)
}

// Query asks for a name's records for a client's network. Any response code but NOERROR is an error.
func (s *Server) Query(ctx context.Context, name, network string, kind uint16) (*dns.Msg, error) {
	q := new(dns.Msg).SetQuestion(dns.Fqdn(name), kind).SetEdns0(1232, false)
	q.IsEdns0().Option = []dns.EDNS0{
		&dns.EDNS0_SUBNET{Code: dns.EDNS0SUBNET, Family: 1, SourceNetmask: networkBits, Address: net.ParseIP(network)},
	}
	a, _, err := new(dns.Client).ExchangeContext(ctx, q, s.address)
	if err != nil {
		return nil, err
	}
	if a.Rcode != dns.RcodeSuccess {
		return nil, fmt.Errorf("want NOERROR: %s", a)
	}
	return a, nil
}

// Lookup returns the sorted values of a name's records for a client's network.
func (s *Server) Lookup(ctx context.Context, name, network string, kind uint16) (values []string, _ error) {
	a, err := s.Query(ctx, name, network, kind)
	if err != nil {
		return nil, err
	}

	for _, r := range a.Answer {
		values = append(values, dns.Field(r, 1))
	}
	slices.Sort(values)
	return values, nil
}

// Expect waits until a name's records of some types have certain values for a client's network.
func (s *Server) Expect(name, network string, want []string, kinds ...uint16) {
	s.t.Helper()
	require.EventuallyWithT(s.t, func(c *assert.CollectT) {
		var got []string
		for _, kind := range kinds {
			values, err := s.Lookup(s.t.Context(), name, network, kind)
			require.NoError(c, err)
			got = append(got, values...)
		}
		require.Equal(c, want, got)
	}, 20*time.Second, 50*time.Millisecond, "%s for %s", name, network)
}

// Reload makes the server read its zone again.
func (s *Server) Reload() {
	s.t.Helper()
	//nolint:gosec // the test's own directory
	out, err := exec.CommandContext(s.t.Context(), "pdns_control", "--config-dir="+s.home, "reload").CombinedOutput()
	require.NoError(s.t, err, "%s", out)
}
