package parleytest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// StartDev builds the program and starts `parley dev` for as long as the test runs. It returns the program, the links
// that it prints, by who follows them, and the admin URL of a node.
func StartDev(t *testing.T) (program string, links map[string]string, admin string) {
	t.Helper()
	program, err := Build(t.TempDir())
	require.NoError(t, err)

	ready := filepath.Join(t.TempDir(), "ready.json")
	links = make(map[string]string)
	who := ""
	args := []string{"dev", "--nodes", "1", "--port", "0", "--data", t.TempDir(), "--ready-file", ready}
	for _, line := range Start(t, "Ctrl-C", program, args...) {
		if name := regexp.MustCompile(`^(\S+) in (\S+)$`).FindStringSubmatch(line); name != nil {
			who = name[1]
		} else if link := strings.TrimSpace(line); strings.Contains(link, "/#token=") {
			links[who] = link
		}
	}

	nodes, err := os.ReadFile(ready)
	require.NoError(t, err)
	return program, links, regexp.MustCompile(`"admin": "([^"]+)"`).FindStringSubmatch(string(nodes))[1]
}
