package geodns

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/event"
)

// zoneFile is the format of the file that Load reads.
type zoneFile struct {
	Zone        string `yaml:"zone"`
	NameServers []struct {
		Name      string   `yaml:"name"`
		Addresses []string `yaml:"addresses"`
	} `yaml:"name_servers"`
	Regions       []regionEntry `yaml:"regions"`
	ACMEChallenge string        `yaml:"acme_challenge"`
	Check         string        `yaml:"check"`
	Database      string        `yaml:"database"`
	Out           string        `yaml:"out"`
}

// regionEntry is a region in a zoneFile.
type regionEntry struct {
	Name        string    `yaml:"name"`
	Coordinates []float64 `yaml:"coordinates"`
	Addresses   []string  `yaml:"addresses"`
}

// Load reads a zone from a YAML file, and the directory to write it to, if the file names one. Paths in the file are
// relative to its directory. The error has a line for each invalid value.
func Load(file string) (z Zone, out string, err error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return Zone{}, "", err
	}
	source, err := filepath.Abs(file)
	if err != nil {
		return Zone{}, "", err
	}

	var f zoneFile
	doc := config.DecodeDocument(file, data, &f)
	if err := doc.Err(); err != nil {
		return Zone{}, "", err
	}

	z = Zone{
		Name:          f.Zone,
		ACMEChallenge: f.ACMEChallenge,
		Check:         f.Check,
		Database:      relativeTo(source, f.Database),
		source:        source,
	}
	for i, ns := range f.NameServers {
		addresses, err := parseAddresses(ns.Addresses)
		if err != nil {
			doc.Fail(fmt.Sprintf("name_servers[%d].addresses", i), "%v", err)
		}
		z.NS = append(z.NS, NameServer{Name: ns.Name, Addresses: addresses})
	}
	for i, entry := range f.Regions {
		z.Regions = append(z.Regions, entry.read(doc, fmt.Sprintf("regions[%d]", i)))
	}

	for _, err := range z.check() {
		var field fieldError
		if errors.As(err, &field) {
			doc.Fail(field.key, "%s", field.problem)
		}
	}
	return z, relativeTo(source, f.Out), doc.Err()
}

// read returns the region at a key, and adds its errors to doc.
func (e regionEntry) read(doc *config.Document, key string) Region {
	r := Region{Name: e.Name}
	if err := event.CheckRegion(e.Name); err != nil {
		doc.Fail(key+".name", "%v", err)
	}

	if len(e.Coordinates) == 2 {
		r.Lat, r.Lon = e.Coordinates[0], e.Coordinates[1]
	}
	if len(e.Coordinates) != 2 || !r.isOnEarth() {
		doc.Fail(key+".coordinates", "want latitude and longitude in degrees, such as [53.35, -6.26]")
	}

	var err error
	r.Addresses, err = parseAddresses(e.Addresses)
	if err != nil {
		doc.Fail(key+".addresses", "%v", err)
	}
	if len(e.Addresses) == 0 {
		doc.Fail(key+".addresses", "want at least one IP address, such as [203.0.113.7]")
	}
	return r
}

// relativeTo resolves a path that a file names. An empty path stays empty.
func relativeTo(file, path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(file), path)
}

// isSource reports whether a file is the one that the zone was loaded from.
func (z Zone) isSource(file string) bool {
	source, err := os.Stat(z.source)
	if err != nil {
		return false
	}
	other, err := os.Stat(file)
	return err == nil && os.SameFile(source, other)
}
