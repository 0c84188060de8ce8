package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/login"
	"github.com/parley-chat/parley/edge/internal/request"
)

// The OpenAPI document describes each request, and no others.
func TestDescriptionHasAllRoutes(t *testing.T) {
	text, err := api.Description()
	require.NoError(t, err)
	var doc struct {
		Paths map[string]map[string]json.RawMessage
	}
	require.NoError(t, json.Unmarshal(text, &doc))
	described := []string{}
	for path, operations := range doc.Paths {
		for method := range operations {
			if method != "parameters" && !strings.HasPrefix(path, api.AdminPrefix) { // package admin tests those
				described = append(described, strings.ToUpper(method)+" "+path)
			}
		}
	}
	want := []string{"DELETE /v1/session", "DELETE /v1/sessions"} // package signin serves them
	want = append(want, api.ExportRoute(nil).Pattern)
	for _, r := range append(api.Routes(request.Routes()), new(login.Handler).Routes()...) {
		want = append(want, r.Pattern)
	}
	require.ElementsMatch(t, want, described)
}
