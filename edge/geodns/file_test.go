package geodns

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"
)

const example = `# Our regions
zone: chat.example.net
out: pdns.d
database: geo/places.mmdb
name_servers:
  - name: ns1.example.net
  - { name: ns2.chat.example.net, addresses: [192.0.2.53, "2001:db8::53"] }
regions:
  - name: us-east
    coordinates: [39.04, -77.49]
    addresses: [198.51.100.1, 2001:db8::1]
  - name: eu-west
    coordinates: [53, -6]
    addresses: [203.0.113.1]
`

func save(t *testing.T, name, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

func TestLoadReadsFilesAsPeopleSaveThem(t *testing.T) {
	windows := strings.ReplaceAll(example, "\n", "\r\n")
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(windows)
	require.NoError(t, err)

	for _, text := range []string{example, "\ufeff" + windows, wide} {
		file := save(t, "geodns.yaml", text)
		z, out, err := Load(file)
		require.NoError(t, err)
		require.Equal(t, filepath.Join(filepath.Dir(file), "pdns.d"), out)
		require.Equal(t, Zone{
			Name:     "chat.example.net",
			NS:       servers(t, "ns1.example.net", "ns2.chat.example.net 192.0.2.53 2001:db8::53"),
			Database: filepath.Join(filepath.Dir(file), "geo", "places.mmdb"),
			Regions:  parse(t, "us-east 39.04,-77.49 198.51.100.1 2001:db8::1", "eu-west 53,-6 203.0.113.1"),
			source:   file,
		}, z)
	}
}

func TestLoadNamesTheInvalidField(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"out:", "output:", ":3: output: unknown key: want one of zone, "},
		{"zone: chat.example.net", "", `: zone: "": want a name`},
		{"192.0.2.53", "ns2", `:7: name_servers[1].addresses: "ns2": want unique IP addresses`},
		{"ns2.chat", "ns2", ":7: name_servers[1].addresses: ns2.example.net is outside"},
		{"eu-west", "us-east", ":12: regions[1].name: duplicate region"},
		{"eu-west", "EU", ":12: regions[1].name: "},
		{"[53, -6]", "[53]", ":13: regions[1].coordinates: want latitude and longitude"},
		{"[53, -6]", "[93, -6]", ":13: regions[1].coordinates: want latitude and longitude"},
		{"[203.0.113.1]", "[]", ":14: regions[1].addresses: want at least one"},
	} {
		_, _, err := Load(save(t, "geodns.yaml", strings.Replace(example, c.old, c.new, 1)))
		require.ErrorContains(t, err, "geodns.yaml"+c.want)
	}
}

func TestWriteKeepsTheFileThatItWasLoadedFrom(t *testing.T) {
	file := save(t, "chat.example.net.yaml", example)
	z, _, err := Load(file)
	require.NoError(t, err)
	_, err = z.Write(filepath.Dir(file))
	require.ErrorContains(t, err, "would overwrite")
}
