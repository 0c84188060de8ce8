package api

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

func TestQueryParametersHaveTheTypesOfTheirFields(t *testing.T) {
	for query, want := range map[string]bool{
		"limit=5":     true,
		"limit=many":  false, // a string, which the decoder rejects
		"unread=true": true,
		"unread=1":    false,
		"after=5":     false,
		"unknown=5":   false,
	} {
		name, value, _ := strings.Cut(query, "=")
		require.Equal(t, want, isLiteral(wire.TypeActivity, name, value), query)
	}
}
