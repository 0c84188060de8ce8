package config

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/residency"
)

// Storage returns the places beside the log to which the node writes content, with their declared zones.
func (c *Config) Storage() []residency.Place {
	var all []residency.Place
	add := func(kind residency.Kind, location, setting, zone string) {
		all = append(all, residency.Place{
			Kind:     kind,
			Location: location,
			Setting:  setting,
			Zone:     zone,
			Regions:  c.StorageZones()[zone],
		})
	}

	if c.Store.URL != "" {
		add(residency.Database, DatabaseLocation(c.Store.URL), "store.zone", c.Store.Zone)
	}
	if to := c.FilesTo(); to != "" && c.Files.To == "" && c.Files.Zone == "" { // a folder in data_dir, beside the log
		all = append(all, residency.Place{
			Kind:     residency.Files,
			Location: to,
			Setting:  "files.zone",
			Zone:     c.Region,
			Regions:  []string{c.Region},
		})
	} else if to != "" {
		add(residency.Files, to, "files.zone", c.Files.Zone)
	}
	if c.Backup.To != "" {
		add(residency.Backup, c.Backup.To, "backup.zone", c.Backup.Zone)
	}
	for i := range c.Export {
		all = append(all, c.ExportPlace(i))
	}

	return all
}

// ExportPlace returns where the export target with an index is declared to be.
func (c *Config) ExportPlace(i int) residency.Place {
	t := c.Export[i]
	return residency.Place{
		Kind:     residency.Export,
		Location: t.Name,
		Setting:  fmt.Sprintf("export[%d].zone", i),
		Zone:     t.Zone,
		Regions:  c.StorageZones()[t.Zone],
	}
}

// StorageZones returns the names that storage can declare, each with the regions in which it then may be: the zones,
// and each single region. A zone hides a region of the same name.
func (c *Config) StorageZones() map[string][]string {
	all := map[string][]string{c.Region: {c.Region}}
	for region := range c.Links {
		all[region] = []string{region}
	}
	maps.Copy(all, c.Zones)
	return all
}

// DatabaseLocation returns the hosts and the name of a database, without the user, the password and the parameters.
func DatabaseLocation(databaseURL string) string {
	u, err := url.Parse(databaseURL)
	if err != nil {
		return ""
	}
	return u.Host + u.Path
}

// urlPassword matches a password in a database's URL, after the user or as a parameter.
var urlPassword = regexp.MustCompile(`(://[^/?:]*:)[^/?]*(@)|([?&](?:ssl)?password=)[^&]*`)

// HidePasswords returns a database's URL with xxxxx in place of its passwords.
func HidePasswords(databaseURL string) string {
	return urlPassword.ReplaceAllString(databaseURL, "${1}${3}xxxxx${2}")
}

// checkStorageZones checks that storage declares only zones and regions that the configuration has.
func (r *reader) checkStorageZones(c *Config) {
	if c.Store.URL == "" && c.Store.Zone != "" {
		r.fail("store.zone", "only valid with store.url")
	}
	for _, p := range c.Storage() {
		if p.Zone != "" && len(p.Regions) == 0 {
			names := slices.Sorted(maps.Keys(c.StorageZones()))
			r.fail(p.Setting, "%q: want the zone or region where the %s is located, one of %s",
				p.Zone, p.Kind, strings.Join(names, ", "))
		}
	}
}
