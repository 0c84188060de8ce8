package config

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
)

// TURN has the settings of the relay for calls between devices that can't reach each other.
type TURN struct {
	// Only makes the process a relay and nothing else: it joins no region, and needs no other secret than SecretFile.
	Only      bool   `yaml:"only"`
	Listen    string `yaml:"listen"`     // UDP and TCP; "" if this node runs no relay
	TLSListen string `yaml:"tls_listen"` // TCP with the certificate in edge.tls; "" for none
	// Address is the IP address at which clients reach this node's relay. The default is the one in Listen.
	Address string `yaml:"address"`
	// NAT has entries PRIVATE=PUBLIC. An Address that is one of the private ones stands for the public one.
	NAT []string `yaml:"nat"`
	// MinPort and MaxPort are the range of UDP ports that the relay allocates.
	MinPort int `yaml:"min_port"`
	MaxPort int `yaml:"max_port"`
	// URLs are the relays that this node's clients use. The default is this node's own.
	URLs []string `yaml:"urls"`
	// SecretFile has the secret that this node shares with the relays in URLs. Without it, the node makes one up.
	SecretFile string `yaml:"secret_file"`
	// Always makes clients send all calls through a relay, so that users don't learn each other's addresses.
	Always bool `yaml:"always"`
	// Allow has the private addresses and networks that the relay may send to.
	Allow              []string `yaml:"allow"`
	AllocationsPerUser int      `yaml:"allocations_per_user"`
	BytesPerSecond     int      `yaml:"bytes_per_second"` // of one user, in both directions together
}

// PublicAddress returns the address at which clients reach this node's relay, or the zero value if there is none.
func (t TURN) PublicAddress() netip.Addr {
	host, _, _ := splitAddress(t.Listen) // an invalid one has no address
	address, _ := netip.ParseAddr(cmp.Or(t.Address, host))
	for _, entry := range t.NAT {
		if private, public, ok := parseNAT(entry); ok && private == address {
			return public
		}
	}
	return address.Unmap()
}

// AllowedNetworks returns the valid entries of Allow.
func (t TURN) AllowedNetworks() (networks []netip.Prefix) {
	for _, entry := range t.Allow {
		if network, ok := parseNetwork(entry); ok {
			networks = append(networks, network)
		}
	}
	return networks
}

func parseNAT(entry string) (private, public netip.Addr, ok bool) {
	left, right, _ := strings.Cut(entry, "=")
	private, _ = netip.ParseAddr(left)
	public, _ = netip.ParseAddr(right)
	return private, public, private.IsValid() && public.IsValid()
}

// parseNetwork parses a network, or an address as a network of one.
func parseNetwork(s string) (netip.Prefix, bool) {
	if a, err := netip.ParseAddr(s); err == nil {
		return netip.PrefixFrom(a, a.BitLen()), a.Zone() == ""
	}
	network, err := netip.ParsePrefix(s)
	return network, err == nil
}

// turnURL matches the URLs of RFC 7065. Browsers refuse a whole list if it has any other.
var turnURL = regexp.MustCompile(`^turns?:([A-Za-z0-9.-]+|\[[0-9A-Fa-f:.]+\])(:\d{1,5})?(\?transport=(udp|tcp))?$`)

func (r *reader) checkTURN(c *Config) {
	t := c.TURN
	checkRange(r, "turn.min_port", t.MinPort, 1024, 65535)
	checkRange(r, "turn.max_port", t.MaxPort, min(t.MinPort, 65535), 65535)
	checkRange(r, "turn.allocations_per_user", t.AllocationsPerUser, 1, 10_000)
	checkRange(r, "turn.bytes_per_second", t.BytesPerSecond, 16<<10, 1<<30)

	for i, entry := range t.Allow {
		if _, ok := parseNetwork(entry); !ok {
			r.fail(fmt.Sprintf("turn.allow[%d]", i), "%q: want an address or a network, such as 10.8.0.0/16", entry)
		}
	}
	for i, entry := range t.NAT {
		if _, _, ok := parseNAT(entry); !ok {
			r.fail(fmt.Sprintf("turn.nat[%d]", i), "%q: want PRIVATE=PUBLIC, such as 10.0.1.5=203.0.113.7", entry)
		}
	}
	for i, url := range t.URLs {
		if !turnURL.MatchString(url) {
			r.fail(fmt.Sprintf("turn.urls[%d]", i), "%q: want a URL such as turn:relay.example.net:3478, "+
				"turn:203.0.113.7:3478?transport=tcp or turns:relay.example.net:5349", url)
		}
	}

	switch {
	case t.Listen != "":
		r.checkTURNListeners(c)
	case t.TLSListen != "":
		r.fail("turn.listen", "missing: want an address such as :3478, because turn.tls_listen is set")
	case len(t.URLs) > 0 && t.SecretFile == "":
		r.fail("turn.secret_file", "missing: want a file with the secret of the relays in turn.urls")
	case len(t.URLs) == 0 && t.Always:
		r.fail("turn.always", "there is no relay: want turn.listen or turn.urls too")
	}
}

// checkLoneRelay checks the settings that a process with turn.only uses. It ignores the others.
func (r *reader) checkLoneRelay(c *Config) {
	if c.TURN.Listen == "" {
		r.fail("turn.listen", "missing: want an address such as :3478, because turn.only is set")
		return
	}
	if c.TURN.SecretFile == "" {
		r.fail("turn.secret_file",
			"missing: want a file with the secret of the region's nodes, because turn.only is set")
	}
	if c.TURN.TLSListen != "" && c.Edge.TLS.ACME.Enabled {
		r.fail("edge.tls.acme.enabled", "not available with turn.only: want edge.tls.cert_file and edge.tls.key_file")
	}
	r.checkListeners(c)
	r.checkTURN(c)
}

func (r *reader) checkTURNListeners(c *Config) {
	t := c.TURN
	if _, _, err := splitAddress(t.Listen); err != nil {
		r.fail("turn.listen", "%q: want host:port or :port, such as :3478", t.Listen)
		return
	}
	if a := t.PublicAddress(); !a.IsValid() || a.IsUnspecified() || a.Zone() != "" {
		r.fail("turn.address", "%q: want the IP address at which clients reach this node, such as 203.0.113.7",
			t.Address)
	}

	if t.TLSListen != "" {
		if _, _, err := splitAddress(t.TLSListen); err != nil {
			r.fail("turn.tls_listen", "%q: want host:port or :port, such as :5349", t.TLSListen)
		} else if !c.Edge.TLS.IsOn() {
			r.fail("turn.tls_listen", "there is no certificate: want edge.tls too")
		} else if len(t.URLs) == 0 {
			r.fail("turn.urls", "missing: want a URL with the certificate's name, such as turns:chat.example.net:5349")
		}
	}

	// The relay sends to the ports of this range on its own machine, so nothing else may listen there.
	for _, l := range [][2]string{{"turn.listen", t.Listen}, {"gossip.listen", c.Gossip.Listen}} {
		_, digits, _ := splitAddress(l[1])
		if port, _ := strconv.Atoi(digits); port >= t.MinPort && port <= t.MaxPort {
			r.fail(l[0], "%q: want a port outside turn.min_port to turn.max_port (%d to %d)",
				l[1], t.MinPort, t.MaxPort)
		}
	}
}
