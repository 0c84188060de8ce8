package geodns

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "write the golden files")

func parse(t *testing.T, texts ...string) (regions []Region) {
	t.Helper()
	for _, text := range texts {
		r, err := ParseRegion(text)
		require.NoError(t, err)
		regions = append(regions, r)
	}
	return regions
}

func TestWriteMatchesGoldenFiles(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "powerdns", "pdns.d")
	files, err := Zone{
		Name: "chat.example.net", NS: []string{"ns1.example.net", "ns2.example.net"}, Database: "/var/lib/GeoIP/GeoLite2-City.mmdb",
		Regions: parse(t, "us-east 39.04,-77.49 198.51.100.1 2001:db8::1", "eu-west 53.35,-6.26 203.0.113.1 203.0.113.2"),
	}.Write(dir)
	require.NoError(t, err)
	require.Len(t, files, 2)
	for _, file := range files {
		got, err := os.ReadFile(file)
		require.NoError(t, err)
		got = []byte(strings.ReplaceAll(string(got), dir, "/etc/powerdns/pdns.d"))
		golden := filepath.Join("testdata", filepath.Base(file))
		if *update {
			require.NoError(t, os.WriteFile(golden, got, 0o600))
		}
		want, err := os.ReadFile(golden)
		require.NoError(t, err)
		require.Equal(t, string(want), string(got))
	}
	var zone struct {
		Domains []struct {
			Records map[string][]map[string]string
		}
	}
	text, err := os.ReadFile(files[0])
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(text, &zone))
	require.Len(t, zone.Domains[0].Records, 3)
	require.Len(t, zone.Domains[0].Records["chat.example.net"], 5, "SOA, two NS, A and AAAA")
	require.Len(t, zone.Domains[0].Records["eu-west.chat.example.net"], 1, "it has no AAAA")
}

func TestWriteRejectsInvalidZones(t *testing.T) {
	for text, want := range map[string]string{
		"us-east":                         "want a name, coordinates and addresses",
		"US 1,1 192.0.2.1":                "want a lowercase letter",
		"us-east 91,0 192.0.2.1":          "want latitude and longitude",
		"us-east 1 192.0.2.1":             "want latitude and longitude",
		"us-east NaN,0 192.0.2.1":         "want latitude and longitude",
		"us-east 1,1 node-1":              "want unique IP addresses",
		"us-east 1,1 fe80::1%eth0":        "want unique IP addresses",
		"us-east 1,1 192.0.2.1 192.0.2.1": "unique",
	} {
		_, err := ParseRegion(text)
		require.ErrorContains(t, err, want, text)
	}
	regions := parse(t, "us-east 39.04,-77.49 198.51.100.1")
	for want, z := range map[string]Zone{
		"want a name such as": {Name: "chat.example.net'", NS: []string{"ns1.example.net"}, Regions: regions},
		"no name servers":     {Name: "chat.example.net", Regions: regions},
		"no regions":          {Name: "chat.example.net", NS: []string{"ns1.example.net"}},
		"want a URL":          {Name: "chat.example.net", NS: []string{"ns1.example.net"}, Regions: regions, Check: "https://a/'"},
		"duplicate region":    {Name: "chat.example.net", NS: []string{"ns1.example.net"}, Regions: append(regions, regions...)},
	} {
		_, err := z.Write(t.TempDir())
		require.ErrorContains(t, err, want)
	}
}

func TestSharedCheckAddsItsParameterToAnyURL(t *testing.T) {
	for check, want := range map[string]string{
		"https://chat.example.net/readyz":    "https://chat.example.net/readyz?dns",
		"http://chat.example.net:81/up?a=b":  "http://chat.example.net:81/up?a=b&dns",
		"https://chat.example.net/readyz#a?": "https://chat.example.net/readyz?dns",
	} {
		require.Equal(t, want, Zone{Check: check}.SharedCheck())
	}
}
