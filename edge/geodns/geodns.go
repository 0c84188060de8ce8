package geodns

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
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

// Zone describes the zone to write.
type Zone struct {
	Name string   // the name for clients, such as chat.example.net
	NS   []string // its name servers
	// Check is the URL of the health check, which PowerDNS requests at each address: 200 means ready. "" means
	// https://NAME/readyz. The shared name uses SharedCheck.
	Check    string
	Database string // the GeoIP database, in MaxMind's format (mmdb)
	Regions  []Region

	File string // the file of the zone, set by Write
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
	isOnEarth := r.Lat >= -90 && r.Lat <= 90 && r.Lon >= -180 && r.Lon <= 180 // false for NaN
	if err != nil || err2 != nil || !isOnEarth {
		return Region{}, fmt.Errorf("%q: want latitude and longitude in degrees, such as 53.35,-6.26", words[1])
	}

	for _, word := range words[2:] {
		a, err := netip.ParseAddr(word)
		if err != nil || a.Zone() != "" || a.Is4In6() || slices.Contains(r.Addresses, a) {
			return Region{}, fmt.Errorf("%q: want unique IP addresses", word)
		}
		r.Addresses = append(r.Addresses, a)
	}

	return r, nil
}

// Write validates a zone and writes two files to a folder, which it creates if necessary: the zone, and the settings
// for the include-dir of PowerDNS. It returns the names of the files.
func (z Zone) Write(dir string) (files []string, err error) {
	if z.Check == "" {
		z.Check = "https://" + z.Name + "/readyz"
	}
	if err := z.check(); err != nil {
		return nil, err
	}

	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil { //nolint:gosec // PowerDNS has a user of its own, and nothing is secret
		return nil, err
	}

	z.File = filepath.Join(dir, z.Name+".yaml")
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
// while its region should get no new clients. Earlier versions ignore the parameter.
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

// host matches a DNS name without a trailing dot.
var host = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9]$`)

// check validates a zone.
func (z *Zone) check() error {
	for _, name := range append([]string{z.Name}, z.NS...) {
		if !host.MatchString(name) || len(name) > 220 { // leaves space for the name of a region
			return fmt.Errorf("%q: want a name such as chat.example.net", name)
		}
	}
	if len(z.NS) == 0 {
		return errors.New("no name servers: want the servers that the zone is delegated to, such as ns1.example.net")
	}

	u, err := url.Parse(z.Check)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" ||
		strings.ContainsAny(z.Check, "'\"\\% ") {
		return fmt.Errorf("%q: want a URL such as https://chat.example.net/readyz", z.Check)
	}

	if len(z.Regions) == 0 {
		return errors.New("no regions: want at least one")
	}
	for i, r := range z.Regions {
		if slices.ContainsFunc(z.Regions[:i], func(other Region) bool { return other.Name == r.Name }) {
			return fmt.Errorf("duplicate region %s", r.Name)
		}
	}

	return nil
}

// addressSet has the addresses of one type.
type addressSet struct {
	Type    string // A or AAAA
	Regions []Region
}

// Records returns the address records of the zone, for its template.
func (z Zone) Records() []addressSet { return recordsOf(z.Regions) } //nolint:revive // for the template

// Records returns the address records of the region, for the template of its zone.
func (r Region) Records() []addressSet { return recordsOf([]Region{r}) } //nolint:revive // for the template

// recordsOf returns the records of some regions, one for each type of address.
func recordsOf(regions []Region) []addressSet {
	var all []addressSet
	for _, kind := range []struct {
		name string
		is   func(netip.Addr) bool
	}{{"A", netip.Addr.Is4}, {"AAAA", netip.Addr.Is6}} {
		addresses := addressSet{Type: kind.name}
		for _, r := range regions {
			r.Addresses = slices.DeleteFunc(slices.Clone(r.Addresses), func(a netip.Addr) bool { return !kind.is(a) })
			if len(r.Addresses) > 0 {
				addresses.Regions = append(addresses.Regions, r)
			}
		}
		if len(addresses.Regions) > 0 {
			all = append(all, addresses)
		}
	}
	return all
}
