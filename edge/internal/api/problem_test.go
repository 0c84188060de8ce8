package api

import (
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
)

func TestProblemHasTheTextIDOfASentence(t *testing.T) {
	for fields, text := range map[string]sentence.Text{
		`,"text_id":"user_banned","text_args":{"user":"bob"}`: sentence.UserBanned("bob"),
		`,"text_id":"room_archived"`:                          sentence.RoomArchived,
		"":                                                    sentence.Plain("conv: want a UUID"),
	} {
		w := httptest.NewRecorder()
		WriteError(w, errorframe.New(coded.Forbidden, text))
		want := `{"title":"Forbidden","status":403,"code":"forbidden","detail":"` + text.Message + `"` + fields + `}`
		assert.JSONEq(t, want, w.Body.String())
	}
}
