package adminserver

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/docs"
)

// The scenarios send a direct conversation to each route that the OpenAPI document describes with a room.
func TestEveryRouteLimitsExactlyTheFieldsThatItTakes(t *testing.T) {
	var doc any
	require.NoError(t, yaml.Unmarshal(docs.OpenAPI, &doc))
	for _, rt := range routes {
		if rt.limits == operatorsOnly {
			continue
		}
		fields := lookUp(doc, "paths", "/v1/admin"+rt.path, "post", "requestBody", "content", "application/json",
			"schema", "properties")
		hasUser, hasRoom := has(fields, "user"), has(fields, "room")
		require.Equal(t, hasUser, rt.limits.has(userLimits), "%s: a limit for the user", rt.path)
		require.Equal(t, hasRoom, rt.limits.has(roomLimits), "%s: a limit for the room", rt.path)
		require.Equal(t, !hasUser && !hasRoom, rt.limits.has(noTarget), rt.path)
	}
}

func has(object any, key string) bool {
	fields, _ := object.(map[string]any)
	return fields[key] != nil
}

// lookUp returns the value at a path in an OpenAPI document, or nil. It follows references.
func lookUp(doc any, path ...string) any {
	value := doc
	for _, key := range path {
		fields, _ := value.(map[string]any)
		value = fields[key]
		if fields, _ = value.(map[string]any); fields["$ref"] != nil {
			value = lookUp(doc, strings.Split(fields["$ref"].(string), "/")[1:]...)
		}
	}
	return value
}

func TestRouteWithoutALimitTakesNoSuchField(t *testing.T) {
	t.Parallel()
	b, _ := newAuditedBackend(t)
	run := func(*Backend, http.ResponseWriter, *http.Request) { t.Error("the command has run") }
	for field, l := range map[string]limits{"user": roomsOnly, "room": anyUser} {
		body, err := json.Marshal(map[string]string{field: "bob"})
		require.NoError(t, err)
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/x", http.NoBody)
		route{"/x", readAccess, l, run}.serve(b, w, withCaller(r, caller{name: "ann", isAdministrator: true}), body)
		require.Equal(t, http.StatusBadRequest, w.Code)
	}
}
