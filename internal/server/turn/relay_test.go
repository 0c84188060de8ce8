package turn

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	pion "github.com/pion/turn/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/programtest"
)

const testSecret = "0123456789abcdef0123456789abcdef"

// start runs a relay on loopback.
func start(t testing.TB, change func(*Config)) *Service {
	t.Helper()
	c := Config{
		Settings: config.Defaults().TURN, Secret: testSecret,
		Metrics: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler),
	}
	c.Settings.Listen = "127.0.0.1:0"
	if change != nil {
		change(&c)
	}
	s, err := Start(t.Context(), c)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, s.Close()) })
	return s
}

// endpoint returns the loopback address of the relay's listener for udp or tcp.
func endpoint(s *Service, network string) string {
	url := s.relay.urls[map[string]int{"udp": 0, "tcp": 1}[network]]
	at := netip.MustParseAddrPort(strings.TrimSuffix(strings.TrimPrefix(url, "turn:"), "?transport="+network))
	return netip.AddrPortFrom(s.relay.local, at.Port()).String()
}

func udpSocket(t testing.TB) net.PacketConn {
	t.Helper()
	conn, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp4", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func tcpSocket(t testing.TB, address string) net.Conn {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp4", address)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func newClient(t testing.TB, conn net.PacketConn, server, username, password string) *pion.Client {
	t.Helper()
	c, err := pion.NewClient(&pion.ClientConfig{
		TURNServerAddr: server, Conn: conn, Username: username, Password: password, LoggerFactory: silent,
	})
	require.NoError(t, err)
	require.NoError(t, c.Listen())
	t.Cleanup(c.Close)
	return c
}

// connect returns a client of a user, over udp or tcp.
func connect(t testing.TB, s *Service, user, network string) *pion.Client {
	t.Helper()
	_, username, password, _ := s.Credentials(user, 1)
	if network == "tcp" {
		return newClient(t, pion.NewSTUNConn(tcpSocket(t, endpoint(s, "tcp"))), endpoint(s, "tcp"), username, password)
	}
	return newClient(t, udpSocket(t), endpoint(s, "udp"), username, password)
}

func allocate(t testing.TB, c *pion.Client) net.PacketConn {
	t.Helper()
	conn, err := c.Allocate()
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// pair returns allocations of two clients that may send to each other.
func pair(t testing.TB, first, second *pion.Client) (a, b net.PacketConn) {
	t.Helper()
	a, b = allocate(t, first), allocate(t, second)
	require.NoError(t, first.CreatePermission(b.LocalAddr()))
	require.NoError(t, second.CreatePermission(a.LocalAddr()))
	return a, b
}

func send(t testing.TB, from net.PacketConn, to net.Addr, text string) {
	t.Helper()
	_, err := from.WriteTo([]byte(text), to)
	require.NoError(t, err)
}

// pass checks that the next packet that arrives is the one that it sends.
func pass(t testing.TB, from, to net.PacketConn, text string) {
	t.Helper()
	send(t, from, to.LocalAddr(), text)
	require.NoError(t, to.SetReadDeadline(time.Now().Add(time.Minute)))
	var packet [1500]byte
	n, sender, err := to.ReadFrom(packet[:])
	require.NoError(t, err)
	require.Equal(t, text, string(packet[:n]))
	require.Equal(t, from.LocalAddr().String(), sender.String())
}

func refused(s *Service, why reason) int {
	return int(testutil.ToFloat64(s.relay.metrics.refused[why]))
}

func TestCallPassesTwoRelays(t *testing.T) {
	east, west := start(t, nil), start(t, nil)
	alice, bob := pair(t, connect(t, east, "alice", "udp"), connect(t, west, "bob", "tcp"))
	pass(t, alice, bob, "hello")
	pass(t, bob, alice, "hi")
	assert.InDelta(t, 5, testutil.ToFloat64(east.relay.metrics.toPeers), 0)
	assert.InDelta(t, 2, testutil.ToFloat64(east.relay.metrics.fromPeers), 0)
}

// Nothing listens on the public address, as with a NAT that doesn't route a machine's packets back to it.
func TestCallPassesOneRelayBehindNAT(t *testing.T) {
	s := start(t, func(c *Config) { c.Settings.NAT = []string{"127.0.0.1=127.0.0.9"} })
	alice, bob := pair(t, connect(t, s, "alice", "udp"), connect(t, s, "bob", "udp"))
	assert.Equal(t, "127.0.0.9", addrPortOf(alice.LocalAddr()).Addr().String())
	pass(t, alice, bob, "hello")
}

func TestClientsConnectWithTLS(t *testing.T) {
	web := httptest.NewUnstartedServer(nil) // for its certificate
	web.StartTLS()
	web.Close()
	s := start(t, func(c *Config) { c.Settings.TLSListen, c.TLS = "127.0.0.1:0", web.TLS })
	trust := &tls.Config{ServerName: "example.com", RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}
	trust.RootCAs.AddCert(web.Certificate())
	address := s.relay.streams[1].Addr().String()
	_, username, password, _ := s.Credentials("alice", 1)
	secure := newClient(t, pion.NewSTUNConn(tls.Client(tcpSocket(t, address), trust)), address, username, password)
	alice, bob := pair(t, secure, connect(t, s, "bob", "udp"))
	pass(t, alice, bob, "hello")
}

func TestOtherPortsOfTheNodeAreOutOfReach(t *testing.T) {
	s := start(t, func(c *Config) {
		c.Settings.Allow = []string{"127.0.0.0/8"}
		c.Settings.MinPort, c.Settings.MaxPort = 20000, 20999 // below those that systems assign
	})
	alice, bob := pair(t, connect(t, s, "alice", "udp"), connect(t, s, "bob", "udp"))
	gossip := udpSocket(t)

	send(t, alice, gossip.LocalAddr(), "intrusion")
	pass(t, alice, bob, "the relay has handled both")
	pass(t, udpSocket(t), gossip, "the first to arrive")

	send(t, gossip, bob.LocalAddr(), "leak")
	pass(t, alice, bob, "the first to arrive")
	assert.Equal(t, 2, refused(s, ownPort))
}

func TestPrivateAddressNeedsTheAllowList(t *testing.T) {
	s := start(t, nil)
	c, peer := connect(t, s, "alice", "udp"), &net.UDPAddr{IP: net.IPv4(127, 0, 0, 2), Port: 61000}
	allocate(t, c)
	require.ErrorContains(t, c.CreatePermission(peer), "403")
	assert.Equal(t, 1, refused(s, privateAddress))

	settings := config.Defaults().TURN
	settings.Allow = []string{"127.0.0.2"}
	s.Update(settings, testSecret)
	require.NoError(t, c.CreatePermission(peer))
}

func TestWhichPeersAreRefused(t *testing.T) {
	settings := config.Defaults().TURN
	settings.Address, settings.NAT = "10.8.0.5", []string{"10.8.0.5=11.0.0.5"}
	f, err := newPeerFilter(settings)
	require.NoError(t, err)
	f.addInterface(netip.MustParsePrefix("11.0.1.5/24"))
	vpn := []netip.Prefix{netip.MustParsePrefix("10.8.0.0/16"), netip.MustParsePrefix("0.0.0.0/8")}
	for peer, want := range map[string][2]reason{ // without and with the allow list
		"11.0.0.6:5000":          {"", ""},
		"[2a00::1]:5000":         {"", ""},
		"11.0.0.5:61000":         {"", ""},
		"11.0.1.255:7947":        {privateAddress, privateAddress},
		"11.0.0.5:7947":          {ownPort, ownPort},
		"[::ffff:11.0.0.5]:7947": {ownPort, ownPort},
		"10.8.0.5:7947":          {privateAddress, ownPort},
		"10.8.0.6:5000":          {privateAddress, ""},
	} {
		at := netip.MustParseAddrPort(peer)
		assert.Equal(t, want, [2]reason{f.refusal(at, nil), f.refusal(at, vpn)}, peer)
	}
	for _, address := range strings.Fields(`0.0.0.0 10.9.0.1 100.64.0.1 127.0.0.1 169.254.0.1 172.16.0.1 192.168.0.1
		224.0.0.251 255.255.255.255 :: ::1 ::ffff:10.9.0.1 64:ff9b::a00:1 2002:a00:1:: fd00::1 fe80::1 ff02::1`) {
		assert.Equal(t, privateAddress, f.refusal(netip.AddrPortFrom(netip.MustParseAddr(address), 61000), vpn), address)
	}
}

func TestTCPAllocationsAreRefused(t *testing.T) {
	s := start(t, nil)
	_, err := connect(t, s, "alice", "tcp").AllocateTCP()
	require.Error(t, err)
	assert.Equal(t, 1, refused(s, tcpAllocation))
}

func TestCredentials(t *testing.T) {
	s := start(t, nil)
	edge := start(t, func(c *Config) { c.Settings.Listen, c.Settings.URLs = "", []string{"turn:relay.example.net"} })
	urls, username, password, expires := edge.Credentials("alice", 1)
	assert.Equal(t, []string{"turn:relay.example.net"}, urls)
	assert.NotContains(t, username, "alice")
	assert.Greater(t, time.Until(expires), 23*time.Hour)
	allocate(t, newClient(t, udpSocket(t), endpoint(s, "udp"), username, password))

	expired, itsPassword, err := pion.GenerateLongTermTURNRESTCredentials(testSecret, "alice", -time.Minute)
	require.NoError(t, err)
	_, stranger, theirPassword, _ := start(t, func(c *Config) { c.Secret = "" }).Credentials("alice", 1)
	for _, wrong := range [][2]string{{expired, itsPassword}, {stranger, theirPassword}, {username, "guess"}} {
		_, err := newClient(t, udpSocket(t), endpoint(s, "udp"), wrong[0], wrong[1]).Allocate()
		require.ErrorContains(t, err, "401")
	}
	assert.Equal(t, 3, refused(s, badCredentials))

	urls, _, password, _ = start(t, func(c *Config) { c.Settings.Listen = "" }).Credentials("alice", 1)
	assert.Empty(t, urls)
	assert.Empty(t, password)
}

func TestAllocationsAreLimitedPerUser(t *testing.T) {
	s := start(t, func(c *Config) { c.Settings.AllocationsPerUser = 2 })
	first := allocate(t, connect(t, s, "team:alice", "udp"))
	allocate(t, connect(t, s, "team:alice", "tcp"))
	_, err := connect(t, s, "team:alice", "udp").Allocate()
	require.ErrorContains(t, err, "486")
	allocate(t, connect(t, s, "team:bob", "udp"))

	require.NoError(t, first.Close()) // the relay reads this before the next request, from the same socket
	allocate(t, connect(t, s, "team:alice", "udp"))
	assert.InDelta(t, 3, testutil.ToFloat64(s.relay.metrics.allocations), 0)
}

func TestBandwidthIsLimitedPerUser(t *testing.T) {
	s := start(t, func(c *Config) { c.Settings.BytesPerSecond = 1000 })
	alice, bob := pair(t, connect(t, s, "alice", "udp"), connect(t, s, "bob", "udp"))
	send(t, alice, bob.LocalAddr(), strings.Repeat("x", 1001))
	pass(t, alice, bob, "small")
	assert.Equal(t, 1, refused(s, tooManyBytes))
}

func TestStrangersUseNoBandwidth(t *testing.T) {
	programtest.Need(t, "Linux")
	s := start(t, func(c *Config) { c.Settings.Allow = []string{"127.0.0.2"} })
	alice, bob := pair(t, connect(t, s, "alice", "udp"), connect(t, s, "bob", "udp"))
	address := fmt.Sprint("127.0.0.2:", addrPortOf(bob.LocalAddr()).Port()) // in the range, and free
	stranger, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp4", address)
	require.NoError(t, err)
	send(t, stranger, bob.LocalAddr(), "noise")
	require.NoError(t, stranger.Close())
	pass(t, alice, bob, "hi")
	assert.InDelta(t, 2, testutil.ToFloat64(s.relay.metrics.fromPeers), 0)
}

func TestFullRangeRefusesAllocations(t *testing.T) {
	taken := int(addrPortOf(udpSocket(t).LocalAddr()).Port())
	s := start(t, func(c *Config) { c.Settings.MinPort, c.Settings.MaxPort = taken, taken })
	_, err := connect(t, s, "alice", "udp").Allocate()
	require.ErrorContains(t, err, "508")
	assert.Positive(t, refused(s, noPort))
}

func TestConnectionsWithoutAnAllocationAreLimited(t *testing.T) {
	s := start(t, nil)
	alice, bob := pair(t, connect(t, s, "alice", "tcp"), connect(t, s, "bob", "tcp"))
	idle := make([]net.Conn, waitingPerAddress+1)
	for i := range idle {
		idle[i] = tcpSocket(t, endpoint(s, "tcp"))
	}
	_, err := idle[waitingPerAddress].Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)

	s.relay.clients.mu.Lock()
	for _, conn := range s.relay.clients.open {
		if conn.expiry.Stop() {
			conn.expiry.Reset(0)
		}
	}
	s.relay.clients.mu.Unlock()
	_, err = idle[0].Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)
	pass(t, alice, bob, "those with an allocation stay")
}

// BenchmarkPacket passes a video packet from one client through the relay to another. It includes both clients' work.
func BenchmarkPacket(b *testing.B) {
	s := start(b, func(c *Config) { c.Settings.BytesPerSecond = 1 << 30 })
	alice, bob := pair(b, connect(b, s, "alice", "udp"), connect(b, s, "bob", "udp"))
	packet := strings.Repeat("x", 1200)
	b.ReportAllocs()
	b.SetBytes(int64(len(packet)))
	for b.Loop() {
		pass(b, alice, bob, packet)
	}
}
