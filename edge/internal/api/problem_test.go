package api

import (
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/parley-chat/parley/edge/wire"
)

func TestProblemIdentifiesASentenceForUsers(t *testing.T) {
	for message, fields := range map[string]string{
		"bob is banned from this room.": `,"text_id":"user_banned","text_args":{"user":"bob"}`,
		"This room is archived.":        `,"text_id":"room_archived"`,
		"conv: want a UUID":             "",
	} {
		w := httptest.NewRecorder()
		WriteError(w, &wire.Error{Code: wire.CodeForbidden, Message: message})
		want := `{"title":"Forbidden","status":403,"code":"forbidden","detail":"` + message + `"` + fields + `}`
		assert.JSONEq(t, want, w.Body.String())
	}
}
