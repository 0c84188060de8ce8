package wan_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport/wan"
)

func write(t *testing.T, content string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "wan.yaml")
	require.NoError(t, os.WriteFile(name, []byte(content), 0o600))
	return name
}

func TestLoadReadsEveryForm(t *testing.T) {
	for spec, want := range map[string]time.Duration{
		"true":  35 * time.Millisecond,
		"false": 0,
		"40ms":  40 * time.Millisecond,
		write(t, "rtt_ms: { eu-west: { us-east: 12.5 } }"): 6250 * time.Microsecond,
	} {
		table, err := wan.Load(spec, []string{us, eu})
		require.NoError(t, err, spec)
		require.Equal(t, want, table.OneWay(us, eu), spec)
		require.Equal(t, want, table.OneWay(eu, us), spec)
		require.Zero(t, table.OneWay(us, us), spec)
	}
}

// The built-in table has a time for every two of its regions.
func TestTheBuiltInTableIsWhole(t *testing.T) {
	regions := strings.Fields(`us-east us-central us-west ca-central sa-east eu-west eu-central eu-north eu-south
		af-south me-south ap-south ap-southeast ap-east ap-northeast au-southeast`)
	_, err := wan.Load("true", regions)
	require.NoError(t, err)
}

func TestATwinIsNextToItsRegion(t *testing.T) {
	table, err := wan.Load("true", []string{us, us + "-b", eu + "-b"})
	require.NoError(t, err)
	require.Equal(t, time.Millisecond, table.OneWay(us+"-b", us))
	require.Equal(t, 35*time.Millisecond, table.OneWay(us, eu+"-b"))
	require.Equal(t, 35*time.Millisecond, table.OneWay(eu+"-b", us+"-b"))

	table, err = wan.Load(write(t, "rtt_ms: { us-east: { us-east-b: 20 } }"), []string{us, us + "-b"})
	require.NoError(t, err)
	require.Equal(t, 10*time.Millisecond, table.OneWay(us, us+"-b"), "unless the file lists it")
}

func TestFilesAreReadAsEditorsSaveThem(t *testing.T) {
	plain := "# Zürich\nrtt_ms:\n  # by hand\n  us-east:\n    eu-west: 70\n\n  # more\n  ap-south: { us-east: 186, eu-west: 120 }\n"
	coded := func(text string, low, high int) string {
		var b []byte
		for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
			b = append(b, byte(unit>>low), byte(unit>>high))
		}
		return string(b)
	}
	for name, content := range map[string]string{
		"plain":                 plain,
		"byte-order mark":       "\ufeff" + plain,
		"CRLF":                  strings.ReplaceAll(plain, "\n", "\r\n"),
		"UTF-16, little-endian": coded(strings.ReplaceAll(plain, "\n", "\r\n"), 0, 8),
		"UTF-16, big-endian":    coded(plain, 8, 0),
		"tabs between":          strings.NewReplacer(": ", ":\t", "{ ", "{\t", " }", "\t}\t", ", ", ",\t").Replace(plain),
		"tabs in empty lines":   strings.ReplaceAll(plain, "\n\n", "\n\t\n"),
		"tabs before comments":  strings.ReplaceAll(plain, "  #", "\t#"),
		"tabs within braces":    strings.NewReplacer("{ ", "{\n\t\t", ", ", ",\n\t\t").Replace(plain),
		"no-break spaces":       strings.ReplaceAll(plain, " ", "\u00a0"),
		"quotes and zeros":      strings.NewReplacer("70", `"070"`, "186", "0186.0", "eu-west", "'eu-west'").Replace(plain),
	} {
		table, err := wan.Load(write(t, content), []string{us, eu, asia})
		require.NoError(t, err, name)
		require.Equal(t, 35*time.Millisecond, table.OneWay(us, eu), name)
		require.Equal(t, 60*time.Millisecond, table.OneWay(eu, asia), name)
		require.Equal(t, 93*time.Millisecond, table.OneWay(us, asia), name)
	}
}

func TestLoadSaysWhatWouldBeRight(t *testing.T) {
	for spec, want := range map[string]string{
		"quick": "--wan quick: want true, false, a delay such as 40ms, or a file: open quick: ",
		"-5ms":  "--wan -5ms: one-way delay -5ms: want 0 to 4s",
		"40s":   "--wan 40s: one-way delay 40s: want 0 to 4s",
	} {
		_, err := wan.Load(spec, []string{us, eu})
		require.ErrorContains(t, err, want)
	}
	_, err := wan.Load("true", []string{us, "mars"})
	require.ErrorContains(t, err, `--wan true: unknown region "mars": want one of af-south, ap-east, `)

	for content, want := range map[string]string{
		"":                                "rtt_ms is missing",
		"rtt_ms:\n  us-east: {}\nrtt: {}": `line 3: unknown field "rtt"; want "rtt_ms:" followed by `,
		"rtt_ms:\n\tus-east: {}":          "line 2: ",
		"rtt_ms:\n  us-east: 3":           "line 2: ",
		"rtt_ms: { us-east: { eu-west: 1, eu-west: 2 } }":                "line 1: ",
		"rtt_ms: { us-east: { eu-west: 1 }, eu-west: { us-east: 1 } }":   "rtt_ms.us-east.eu-west: want two different regions, and each pair only once",
		"rtt_ms: { us-east: { us-east: 1 } }":                            "rtt_ms.us-east.us-east: want two different regions, and each pair only once",
		"rtt_ms:\n  us-east:\n    eu-west: 70ms":                         `rtt_ms.us-east.eu-west: line 3: "70ms": want milliseconds from 0 to 8000, such as 70 or 12.5`,
		"rtt_ms: { us-east: { eu-west: -1 } }":                           `"-1": want milliseconds`,
		"rtt_ms: { us-east: { eu-west: .nan } }":                         `".nan": want milliseconds`,
		"rtt_ms: { us-east: { eu-west: 12,5 } }":                         "rtt_ms.us-east.5: not a number: want milliseconds, such as 70 or 12.5",
		"rtt_ms: { us-east: { ap-south: 1 } }":                           `unknown region "eu-west": want one of ap-south, us-east`,
		"rtt_ms: { us-east: { ap-south: 1 }, eu-west: { ap-south: 1 } }": "rtt_ms.us-east.eu-west is missing",
	} {
		_, err := wan.Load(write(t, content), []string{us, eu})
		require.ErrorContains(t, err, want, content)
	}
}
