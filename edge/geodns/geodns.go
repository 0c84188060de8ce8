package geodns

import (
	"bytes"
	"cmp"
	"embed"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/parley-chat/parley/region/event"
)

// Region has the location of a region and its addresses for clients.
type Region struct {
	Name      string
	Lat, Lon  float64 // in degrees
	Addresses []netip.Addr
}

// isOnEarth reports whether the coordinates are valid. NaN is not.
func (r Region) isOnEarth() bool { return r.Lat >= -90 && r.Lat <= 90 && r.Lon >= -180 && r.Lon <= 180 }

// DefaultDatabase is where geoipupdate installs the GeoIP database.
const DefaultDatabase = "/var/lib/GeoIP/GeoLite2-City.mmdb"

// NameServer is a server that the zone is delegated to.
type NameServer struct {
	Name      string
	Addresses []netip.Addr // only if Name is inside the zone
}

// Zone describes the zone to write.
type Zone struct {
	Name string // the name for clients, such as chat.example.net
	NS   []NameServer
	// ACMEChallenge is the name outside the zone that has the TXT records of ACME DNS challenges, or "" for none.
	ACMEChallenge string
	// Check is the URL of the health check, which PowerDNS requests at each address: 200 means ready. "" means
	// https://NAME/readyz. The shared name uses SharedCheck.
	Check    string
	Database string // the GeoIP database, in MaxMind's format (mmdb); "" means DefaultDatabase
	Regions  []Region

	File string // the file of the zone, set by Write

	source string // the file that Load has read, if any
}

// ParseRegion reads a region from its name, its coordinates and addresses, such as "eu-west 53.35,-6.26 203.0.113.7
// 2001:db8::7".
func ParseRegion(s string) (Region, error) {
	const form = `want a name, coordinates and addresses, such as "eu-west 53.35,-6.26 203.0.113.7 2001:db8::7"`

	words := strings.Fields(s)
	if len(words) < 3 {
		return Region{}, fmt.Errorf("%q: %s", s, form)
	}
	if err := event.CheckRegion(words[0]); err != nil {
		return Region{}, fmt.Errorf("%q: %w", s, err)
	}

	r := Region{Name: words[0]}
	lat, lon, _ := strings.Cut(words[1], ",")
	var err, err2 error
	r.Lat, err = strconv.ParseFloat(lat, 64)
	r.Lon, err2 = strconv.ParseFloat(lon, 64)
	if err != nil || err2 != nil || !r.isOnEarth() {
		return Region{}, fmt.Errorf("%q: want latitude and longitude in degrees, such as 53.35,-6.26", words[1])
	}

	r.Addresses, err = parseAddresses(words[2:])
	return r, err
}

// ParseNameServer reads a name server from its name and any addresses, such as "ns1.chat.example.net 192.0.2.53".
func ParseNameServer(s string) (NameServer, error) {
	words := strings.Fields(s)
	if len(words) == 0 {
		return NameServer{}, fmt.Errorf("%q: want a name such as ns1.example.net", s)
	}

	addresses, err := parseAddresses(words[1:])
	return NameServer{Name: words[0], Addresses: addresses}, err
}

// parseAddresses reads IP addresses that can be published in DNS.
func parseAddresses(words []string) (addresses []netip.Addr, _ error) {
	for _, word := range words {
		a, err := netip.ParseAddr(word)
		if err != nil || a.Zone() != "" || a.Is4In6() || slices.Contains(addresses, a) {
			return nil, fmt.Errorf("%q: want unique IP addresses", word)
		}
		addresses = append(addresses, a)
	}
	return addresses, nil
}

// Write validates a zone and writes two files to a folder, which it creates if necessary: the zone, and the settings
// for the include-dir of PowerDNS. It returns the names of the files.
func (z Zone) Write(dir string) (files []string, err error) {
	if z.Check == "" {
		z.Check = "https://" + z.Name + "/readyz"
	}
	z.Database = cmp.Or(z.Database, DefaultDatabase)
	if err := errors.Join(z.check()...); err != nil {
		return nil, err
	}

	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil { //nolint:gosec // PowerDNS has a user of its own, and nothing is secret
		return nil, err
	}

	z.File = filepath.Join(dir, z.Name+".yaml")
	if z.isSource(z.File) {
		return nil, fmt.Errorf("the zone would overwrite %s: want another name for that file, such as geodns.yaml",
			z.source)
	}

	outputs := []struct{ name, template string }{
		{z.File, "zone.tmpl"},
		{filepath.Join(dir, z.Name+".conf"), "settings.tmpl"},
	}
	for _, f := range outputs {
		var text bytes.Buffer
		if err := templates.ExecuteTemplate(&text, f.template, z); err != nil {
			return nil, err
		}
		if err := os.WriteFile(f.name, text.Bytes(), 0o644); err != nil { //nolint:gosec // PowerDNS has a user of its own, and nothing is secret
			return nil, err
		}
		files = append(files, f.name)
	}

	return files, nil
}

// SharedCheck returns the URL of the health check for the shared name: Check with the parameter dns. A node fails it
// while its region should get no new clients.
func (z Zone) SharedCheck() string {
	check, _, _ := strings.Cut(z.Check, "#")
	if strings.Contains(check, "?") {
		return check + "&dns"
	}
	return check + "?dns"
}

//go:embed *.tmpl
var texts embed.FS

var templates = template.Must(template.ParseFS(texts, "*.tmpl"))

// addressSet has the addresses of one type.
type addressSet struct {
	Type      string // A or AAAA
	Addresses []netip.Addr
}

// Records returns the address records of the zone, for its template.
func (z Zone) Records() []addressSet { //nolint:revive // for the template
	var all Region
	for _, r := range z.Regions {
		all.Addresses = append(all.Addresses, r.Addresses...)
	}
	return all.Records()
}

// Records returns the address records of the region, for the template of its zone.
func (r Region) Records() []addressSet { //nolint:revive // for the template
	all := []addressSet{{"A", r.IPv4()}, {"AAAA", r.IPv6()}}
	return slices.DeleteFunc(all, func(set addressSet) bool { return len(set.Addresses) == 0 })
}

// IPv4 returns the region's IPv4 addresses.
func (r Region) IPv4() []netip.Addr {
	return slices.DeleteFunc(slices.Clone(r.Addresses), netip.Addr.Is6)
}

// IPv6 returns the region's IPv6 addresses.
func (r Region) IPv6() []netip.Addr {
	return slices.DeleteFunc(slices.Clone(r.Addresses), netip.Addr.Is4)
}
