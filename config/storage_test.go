package config

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

const nestedZones = withoutZones + `
links: { eu-central: ["127.0.0.1:7946"], us-east: ["127.0.0.1:7947"] }
zones: { eu: [eu-west, eu-central], ie: [eu-west], us: [us-east] }
`

func TestRegionHoldsOnlyZonesThatContainAllItsStorage(t *testing.T) {
	for text, want := range map[string][]string{
		"": {"eu", "ie"}, // files are in data_dir
		`store: { url: "postgres://db/parley?sslmode=require", zone: eu-west }`: {"eu", "ie"},
		`store: { url: "postgres://db/parley?sslmode=require", zone: ie }`:      {"eu", "ie"},
		`store: { url: "postgres://db/parley?sslmode=require", zone: eu }`:      {"eu"},
		`store: { url: "postgres://db/parley?sslmode=require" }`:                nil,
		`files: { to: /shared, zone: eu-central }`:                              {"eu"},
		`files: { to: /shared }`:                                                nil,
		`files: { to: /shared, file_bytes: 0 }`:                                 {"eu", "ie"},
		`backup: { to: "s3://backups", zone: us }`:                              nil,
		`export: [ { name: a, url: "amqps://mq", queue: q } ]`:                  nil,
	} {
		c, _, err := load(t, nestedZones+text)
		require.NoError(t, err, text)
		require.Equal(t, want, slices.Sorted(maps.Keys(c.HeldZones())), text)
	}
}

func TestStorageDeclaresAKnownZone(t *testing.T) {
	const known = "is located, one of eu, eu-central, eu-west, ie, us, us-east"
	for text, want := range map[string]string{
		`store: { url: "postgres://db/parley?sslmode=require", zone: EU }`: `store.zone: "EU": want the zone or region where the database ` + known,
		`files: { zone: mars }`:                                            `files.zone: "mars": want the zone or region where the file storage ` + known,
		`backup: { to: /backups, zone: mars }`:                             `backup.zone: "mars"`,
		`export: [ { name: a, url: "amqps://mq", queue: q, zone: mars } ]`: `export[0].zone: "mars"`,
		`store: { zone: eu }`:                                              "store.zone: only valid with store.url",
		`backup: { zone: eu }`:                                             "backup.to: missing",
	} {
		_, _, err := load(t, nestedZones+text)
		require.ErrorContains(t, err, want, text)
	}
}

func TestDatabaseLocationHasNoSecrets(t *testing.T) {
	require.Equal(t, "a:26257,b:26257/parley", DatabaseLocation("postgres://parley:secret@a:26257,b:26257/parley?password=secret"))
}

func TestPrintedConfigurationHidesDatabasePasswords(t *testing.T) {
	for url, want := range map[string]string{
		"postgres://parley@db:5432/parley?passfile=/a":    "postgres://parley@db:5432/parley?passfile=/a",
		"postgres://parley:a:b@c@db:5432/parley":          "postgres://parley:xxxxx@db:5432/parley",
		"postgres://db/parley?password=a&sslpassword=b&c": "postgres://db/parley?password=xxxxx&sslpassword=xxxxx&c",
	} {
		text, err := (&Config{Store: Store{URL: url}}).YAML()
		require.NoError(t, err)
		require.Contains(t, string(text), want)
	}
}
