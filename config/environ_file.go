package config

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
)

// environFileVariable names the file from which the service manager reads a node's environment at each start.
const environFileVariable = "ENVIRONMENT_FILE"

// NextEnviron returns a function that predicts the environment of a process's next start. That is environ, with the
// changes made since this call to the file in its ENVIRONMENT_FILE. A file that only root can read counts as unchanged.
func NextEnviron(environ []string) func() []string {
	i := slices.IndexFunc(environ, func(entry string) bool { return strings.HasPrefix(entry, environFileVariable+"=") })
	if i < 0 {
		return func() []string { return environ }
	}

	_, file, _ := strings.Cut(environ[i], "=")
	atStart, startErr := readEnvironFile(file)

	return func() []string {
		now, err := readEnvironFile(file)
		if err != nil || startErr != nil {
			return environ
		}

		next := slices.DeleteFunc(slices.Clone(environ), func(entry string) bool {
			name, _, _ := strings.Cut(entry, "=")
			_, wasSet := atStart[name]
			_, isSet := now[name]
			return wasSet || isSet
		})
		for name, value := range now {
			next = append(next, name+"="+value)
		}

		return next
	}
}

// The syntax of systemd's EnvironmentFile. A value is in single quotes, in double quotes or bare, and may span lines.
var (
	assignment = regexp.MustCompile(
		`(?m)^[ \t]*(\w+)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\[\s\S])*)")?((?:[^\n\\]|\\[\s\S])*)`)
	quotedEscape = regexp.MustCompile("\\\\(?:\n|([\"\\\\`$]))")
	bareEscape   = regexp.MustCompile(`\\(?:\n|(.))`)
)

// readEnvironFile returns the variables in a file by name. A missing file has none.
func readEnvironFile(file string) (map[string]string, error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	values := make(map[string]string)
	for _, m := range assignment.FindAllStringSubmatch(string(text), -1) {
		values[m[1]] = m[2] + quotedEscape.ReplaceAllString(m[3], "$1") +
			bareEscape.ReplaceAllString(strings.TrimSpace(m[4]), "$1")
	}
	return values, nil
}
