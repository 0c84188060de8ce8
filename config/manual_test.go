package config

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// documented returns the beginning of each setting's row in docs/reference/configuration.md: its key, type and default, in the order of the file.
func documented(t *testing.T) []string {
	t.Helper()
	_, _, missing := load(t, "")
	_, _, missingInKey := load(t, "auth: { keys: [ {} ] }\nexport: [ {} ]")
	required := regexp.MustCompile(`\[\d+\]`).ReplaceAllString(fmt.Sprint(missing, "\n", missingInKey), "[]")
	c, _, err := load(t, "region: us-east\nnode: us-east-1\ndata_dir: data\nauth: { keys: [ { secret_file: secret } ] }")
	require.NoError(t, err)
	var settings []setting
	for _, s := range settingsOf(reflect.ValueOf(c).Elem(), "") {
		settings = append(settings, s)
		if keys, ok := s.value.Interface().([]Key); ok {
			settings = append(settings, settingsOf(reflect.ValueOf(keys[0]), s.key+"[]")...)
		}
		if _, ok := s.value.Interface().([]ExportTarget); ok {
			settings = append(settings, settingsOf(reflect.ValueOf(ExportTarget{}), s.key+"[]")...)
		}
	}
	var rows []string
	for _, s := range settings {
		form, standard := "", ""
		switch v := s.value.Interface().(type) {
		case string:
			form, standard = "string", v
		case bool:
			form, standard = "boolean", fmt.Sprint(v)
		case int:
			form, standard = "integer", fmt.Sprint(v)
		case time.Duration:
			form, standard = "duration", regexp.MustCompile(`([hm])(0m)?0s$`).ReplaceAllString(v.String(), "$1")
		case []string:
			form = "list"
			if len(v) > 0 {
				standard = fmt.Sprint(v)
			}
		case map[string][]string:
			form = "map of lists"
		case []Key:
			form = "list of keys"
		case []ExportTarget:
			form = "list of targets"
		default:
			t.Fatalf("%s: no name for the type %T", s.key, v)
		}
		switch {
		case strings.Contains(required, " "+s.key+": "):
			standard = "required"
		case standard == "":
			standard = "none"
		default:
			standard = "`" + standard + "`"
		}
		rows = append(rows, fmt.Sprintf("| %#q | %s | %s |", s.key, form, standard))
	}
	return rows
}

// The manual has each setting once, with its type and its default, and no other.
func TestManualHasEverySetting(t *testing.T) {
	manual, err := os.ReadFile("../docs/reference/configuration.md")
	require.NoError(t, err)
	_, reference, found := strings.Cut(string(manual), "\n## Settings\n")
	require.True(t, found)
	var rows []string
	for _, row := range regexp.MustCompile("(?m)^(\\| `\\S+ \\| [^|]+ \\| [^|]+ \\|) [^| ].*\\|$").FindAllStringSubmatch(reference, -1) {
		rows = append(rows, row[1])
	}
	require.Equal(t, strings.Join(documented(t), "\n"), strings.Join(rows, "\n"))
}

// The other pages name no setting that does not exist.
func TestManualNamesSettingsThatExist(t *testing.T) {
	var known strings.Builder
	for _, s := range settingsOf(reflect.ValueOf(Defaults()).Elem(), "") {
		fmt.Fprintf(&known, " %s.", s.key)
	}
	sections := strings.Join(fieldNames(reflect.TypeFor[Config]()), "|")
	named := regexp.MustCompile("`((?:" + sections + `)\.[a-z_.]+)` + "`")
	pages, err := filepath.Glob("../docs/*/*.md")
	require.NoError(t, err)
	pages = append(pages, "../docs/alerts.md")
	for _, page := range pages {
		manual, err := os.ReadFile(page)
		require.NoError(t, err)
		for _, match := range named.FindAllStringSubmatch(string(manual), -1) {
			if name := match[1]; !slices.Contains([]string{".key", ".pem", ".json", ".credential"}, path.Ext(name)) { // not a file
				require.Contains(t, known.String(), " "+name+".", page)
			}
		}
	}
}
