package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/storage"
	"github.com/parley-chat/parley/region/store"
)

// declaredZones are the zones against which store migrate checks a database.
type declaredZones struct {
	zones    []store.Zone
	warnings []string // about store.zone in the configuration
}

// readDeclaredZones returns the zones in the values of --zone and in a configuration file, which may be "".
func readDeclaredZones(file string, flags []string, databaseURL string) (d declaredZones, err error) {
	for _, flag := range flags {
		name, list, _ := strings.Cut(flag, "=")
		regions := strings.Split(list, ",")
		if slices.ContainsFunc(append(regions, name), func(s string) bool { return event.CheckRegion(s) != nil }) {
			return d, usagef("--zone %q: want a name and its regions, such as eu=eu-west,eu-central", flag)
		}
		d.zones = append(d.zones, store.Zone{Name: name, Regions: regions})
	}
	if file == "" {
		return d, nil
	}
	c, err := config.Load(file, os.Environ())
	if err != nil {
		return d, err
	}
	for _, name := range slices.Sorted(maps.Keys(c.Zones)) {
		d.zones = append(d.zones, store.Zone{Name: name, Regions: c.Zones[name]})
	}
	declared := storageOf(c)
	if database := declared.place(storage.Database); database.Location == config.DatabaseLocation(databaseURL) {
		if err := database.Check(declared.zones...); err != nil {
			d.warnings = append(d.warnings, err.Error())
		}
	}
	return d, nil
}

// warn prints where a database contradicts the zones. A failure of the check is a warning too: the migration is complete.
func (d declaredZones) warn(ctx context.Context, out io.Writer, databaseURL string) {
	warnings, err := store.CheckPlacement(ctx, databaseURL, d.zones)
	if err != nil {
		warnings = append(warnings, "the database's placement was not checked against the zones: "+err.Error())
	}
	for _, warning := range slices.Concat(d.warnings, warnings) {
		fmt.Fprintln(out, "warning:", warning)
	}
}
