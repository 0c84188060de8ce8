package config

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
)

// prefix is the beginning of all variables that override settings.
const prefix = "PARLEY_"

// setting is a setting that a variable can override.
type setting struct {
	key      string // limits.send_burst
	variable string // PARLEY_LIMITS_SEND_BURST
	value    reflect.Value
}

// settingsOf returns the settings in v, a section with a given key.
func settingsOf(v reflect.Value, key string) []setting {
	if v.Kind() != reflect.Struct {
		return []setting{{key, prefix + strings.ToUpper(strings.ReplaceAll(key, ".", "_")), v}}
	}
	var all []setting
	for i, name := range fieldNames(v.Type()) {
		all = append(all, settingsOf(v.Field(i), strings.TrimPrefix(key+"."+name, "."))...)
	}
	return all
}

// overrideFrom overrides settings of c by variables. Empty variables are ignored.
func (r *reader) overrideFrom(c *Config, environ []string) {
	all := settingsOf(reflect.ValueOf(c).Elem(), "")
	for _, entry := range slices.Sorted(slices.Values(environ)) {
		name, text, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(name, prefix) || text == "" {
			continue
		}
		i := slices.IndexFunc(all, func(s setting) bool { return s.variable == name })
		if i < 0 {
			r.reportUnknown(name, all)
			continue
		}
		r.override(c, all[i], text)
	}
	r.variable = ""
}

// override sets one setting. A list of names is separated by commas; settings with keys of their own are in YAML.
func (r *reader) override(c *Config, s setting, text string) {
	r.variable = s.variable
	// The values of the file no longer apply.
	maps.DeleteFunc(r.keyPositions, func(key, _ string) bool { return strings.HasPrefix(key, s.key) })
	r.keyPositions[s.key] = r.position(0)

	switch s.value.Interface().(type) {
	case []string:
		list := strings.Split(text, ",")
		for i := range list {
			list[i] = strings.TrimSpace(list[i])
		}
		s.value.Set(reflect.ValueOf(list))
	case map[string][]string, []Key, []ExportTarget:
		r.decodeDocument([]byte(text), s.value, s.key)
		return // YAML has quotes of its own
	default:
		if !setText(s.value, text) {
			r.fail(s.key, "%q: want %s", text, formatOf(s.value.Type()))
			return
		}
	}

	if err := checkUnquoted(c, s, text); err != nil {
		r.fail(s.key, "%v", err)
	}
}

// checkUnquoted returns an error if the text of a setting was meant for a shell. A path that exists is valid whatever
// its name, because a node may have its data there.
func checkUnquoted(c *Config, s setting, text string) error {
	isPath := slices.ContainsFunc(append(c.files(), c.directories()...), func(path *string) bool {
		return s.value.Addr().Interface() == path
	})
	switch {
	case isPath && exists(text):
	case isQuoted(text):
		return errQuoted
	case isPath && needsShell(text):
		return fmt.Errorf("%q: want a path such as /var/lib/parley, "+
			"without quotes or spaces around it and without ~ or $ at its start", text)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// errQuoted refuses the quotes that "docker run --env-file" and Windows' "set" leave in a value. Removing them instead
// could start a node on an empty directory. The error leaves out the value, which may be a secret.
var errQuoted = errors.New("the value is in quotes: want it without them")

func isQuoted(text string) bool {
	text = strings.TrimSpace(text)
	return len(text) >= 2 && (text[0] == '"' || text[0] == '\'') && text[len(text)-1] == text[0]
}

// needsShell reports whether a path has what a shell would have removed or expanded.
func needsShell(path string) bool {
	return path != strings.Trim(path, "\"' \t\r\n") || strings.IndexAny(path, "~$") == 0
}

// Variable returns an environment variable that is no setting. It refuses a value that still has its quotes.
func Variable(name string) (string, error) {
	text := os.Getenv(name)
	if isQuoted(text) {
		return "", fmt.Errorf("%s: %w", name, errQuoted)
	}
	return text, nil
}

// reportUnknown reports a variable that is probably a misspelt setting. Other variables can have the same prefix: some
// images set PARLEY_VERSION, and Kubernetes sets PARLEY_EDGE_SERVICE_HOST and PARLEY_EDGE_PORT for a service named
// parley-edge.
func (r *reader) reportUnknown(name string, all []setting) {
	if strings.Contains(name, "_SERVICE_") || strings.Contains(name, "_PORT") {
		return
	}
	section, _, _ := strings.Cut(name[len(prefix):], "_")
	var similar []string
	for _, s := range all {
		if strings.HasPrefix(s.variable, prefix+section+"_") || differByOneEdit(s.variable, name) {
			similar = append(similar, s.variable)
		}
	}
	if len(similar) > 0 {
		r.errors = append(r.errors,
			fmt.Errorf("%s: unknown setting: want one of %s", name, strings.Join(similar, ", ")))
	}
}

// differByOneEdit reports whether a and b differ by at most one inserted, removed or changed letter.
func differByOneEdit(a, b string) bool {
	if len(a) < len(b) {
		a, b = b, a
	}
	same := 0
	for same < len(b) && a[same] == b[same] {
		same++
	}
	rest := a[min(same+1, len(a)):]
	return rest == b[same:] || rest == b[min(same+1, len(b)):]
}
