package setup

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/event"
)

// ArgumentError is the error for an invalid argument. Nothing has been written.
type ArgumentError struct{ error }

func invalidf(format string, args ...any) error {
	return &ArgumentError{fmt.Errorf(format, args...)}
}

// regionArgument is a region on the command line.
type regionArgument struct {
	name      string
	addresses []address
	url       string // "" if --url doesn't name the region
}

// address is the address of a node on the command line.
type address struct {
	text string // as given
	host string
	port int    // for clients; 0 for the default ports
	zone string // from --availability-zones
}

// A node with a port in its address has its other ports at these offsets, so consecutive ports don't collide.
const (
	AdminOffset  = 1000
	PeerOffset   = 2000
	GossipOffset = 3000
)

// parseRegions parses arguments of the form REGION=ADDRESS,..., and the values of --url.
func parseRegions(args, urls []string) ([]regionArgument, error) {
	var regions []regionArgument
	find := func(name string) int {
		return slices.IndexFunc(regions, func(r regionArgument) bool { return r.name == name })
	}

	for _, arg := range args {
		name, addresses, ok := strings.Cut(arg, "=")
		if !ok {
			return nil, invalidf("%q: want REGION=ADDRESS,... such as us-east=10.1.0.1,10.1.0.2,10.1.0.3", arg)
		}
		if err := event.CheckRegion(name); err != nil {
			return nil, invalidf("%q: %w", arg, err)
		}
		if find(name) >= 0 {
			return nil, invalidf("%q: want each region once, with commas between its addresses", arg)
		}
		if strings.HasSuffix(addresses, ",") {
			return nil, invalidf("%q: want an address after each comma, with no space between them", arg)
		}

		region := regionArgument{name: name}
		for text := range strings.SplitSeq(addresses, ",") {
			a, err := parseAddress(strings.TrimSpace(text))
			if err != nil {
				return nil, invalidf("%s: address %q: %w", name, text, err)
			}
			region.addresses = append(region.addresses, a)
		}
		regions = append(regions, region)
	}

	for _, arg := range urls {
		name, value, ok := strings.Cut(arg, "=")
		if !ok && len(regions) == 1 {
			name, value = regions[0].name, arg
		}
		i := find(name)
		if i < 0 || regions[i].url != "" {
			return nil, invalidf("--url %q: want REGION=URL, once for a region in the arguments, such as %s",
				arg, exampleURL(regions[0].name))
		}

		regions[i].url, ok = config.BaseURL(value)
		_, host, _ := strings.Cut(regions[i].url, "://")
		if _, err := parseAddress(host); !ok || err != nil {
			return nil, invalidf("--url %q: want an http or https URL without a path, such as %s",
				arg, exampleURL(name))
		}
	}

	return regions, nil
}

func exampleURL(region string) string { return region + "=https://" + region + ".example.net" }

// hostName matches a DNS name. Its last label begins with a letter, which rules out a mistyped IP address.
var hostName = regexp.MustCompile(`^([a-z0-9][a-z0-9_-]{0,62}\.)*[a-z][a-z0-9_-]{0,62}\.?$`)

// parseAddress parses HOST or HOST:PORT.
func parseAddress(text string) (address, error) {
	a := address{text: text, host: text}
	if host, port, err := net.SplitHostPort(text); err == nil && !strings.Contains(text, "/") {
		const highest = 65535 - GossipOffset
		if a.port, err = strconv.Atoi(port); err != nil || a.port < 1 || a.port > highest {
			return a, fmt.Errorf("want a port from 1 to %d, such as 8080", highest)
		}
		a.host = host
	} else if strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]") {
		a.host = text[1 : len(text)-1]
	}
	a.host = canonicalHost(a.host)

	ip, err := netip.ParseAddr(a.host)
	switch {
	case err != nil && !hostName.MatchString(a.host):
		return a, errors.New("want a host name or IP address and an optional port, such as 10.1.0.1 or [fd00::1]:8080")
	case ip.IsUnspecified() || ip.IsMulticast() || ip.Zone() != "":
		return a, errors.New("want the address at which other nodes reach this one, such as 10.1.0.1")
	}
	return a, nil
}

// canonicalHost returns the spelling of a host by which nodes are compared.
func canonicalHost(host string) string {
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.Unmap().String()
	}
	host = strings.ToLower(host)
	if host == "localhost" {
		return "127.0.0.1"
	}
	return host
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback()
}

func hostPort(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// portOf returns the port of host:port, or 0.
func portOf(address string) int {
	_, text, _ := net.SplitHostPort(address)
	port, _ := strconv.Atoi(text)
	return port
}
