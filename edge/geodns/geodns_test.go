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

func servers(t *testing.T, texts ...string) (all []NameServer) {
	t.Helper()
	for _, text := range texts {
		ns, err := ParseNameServer(text)
		require.NoError(t, err)
		all = append(all, ns)
	}
	return all
}

func TestWriteMatchesGoldenFiles(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "powerdns", "pdns.d")
	files, err := Zone{
		Name:          "chat.example.net",
		NS:            servers(t, "ns1.example.net", "ns2.chat.example.net 192.0.2.53 2001:db8::53"),
		ACMEChallenge: "_acme-challenge.example.net",
		Database:      "/var/lib/GeoIP/GeoLite2-City.mmdb",
		Regions: parse(t,
			"us-east 39.04,-77.49 198.51.100.1 2001:db8::1", "eu-west 53.35,-6.26 203.0.113.1 203.0.113.2"),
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
	require.Len(t, zone.Domains[0].Records, 7, "three names, their challenges and a name server")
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
	const inside = "ns1.chat.example.net 192.0.2.53"
	for want, change := range map[string]func(*Zone){
		"want a name such as":   func(z *Zone) { z.Name += "'" },
		"no name servers":       func(z *Zone) { z.NS = nil },
		"no regions":            func(z *Zone) { z.Regions = nil },
		"want a URL":            func(z *Zone) { z.Check = "https://a/'" },
		"duplicate region":      func(z *Zone) { z.Regions = append(z.Regions, regions...) },
		"duplicate name server": func(z *Zone) { z.NS = servers(t, inside, inside) },
		"want no addresses":     func(z *Zone) { z.NS = servers(t, "ns1.notchat.example.net 192.0.2.53") },
		"want another name":     func(z *Zone) { z.NS = servers(t, "us-east.chat.example.net 192.0.2.53") },
		"want a name outside":   func(z *Zone) { z.ACMEChallenge = "acme.chat.example.net" },
		"acme_challenge":        func(z *Zone) { z.ACMEChallenge = "a.example.net\n    - a: 192.0.2.1" },
	} {
		z := Zone{Name: "chat.example.net", NS: servers(t, "ns1.example.net"), Regions: regions}
		change(&z)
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
