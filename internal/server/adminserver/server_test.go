package adminserver

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// A route that is missing from the list would compile, and fail only when an operator needs it.
func TestEveryRouteIsRegistered(t *testing.T) {
	sources, err := filepath.Glob("*.go")
	require.NoError(t, err)
	declaration := regexp.MustCompile(`(\w+Route) += route\{`)
	server, err := os.ReadFile("server.go")
	require.NoError(t, err)
	declared := 0
	for _, source := range sources {
		text, err := os.ReadFile(source)
		require.NoError(t, err)
		for _, match := range declaration.FindAllStringSubmatch(string(text), -1) {
			declared++
			require.Regexp(t, `\b`+match[1]+`\b`, string(server), "%s: add %s to routes", source, match[1])
		}
	}
	require.Equal(t, len(routes)+1, declared, "the routes and wanRoute")
}
