package scenarios

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

func TestParticipantGetsTheNameAndPictureOfAFormerMember(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa := w.Region("aa")
		desk, eva := aa.SignIn("desk"), w.Region("bb").SignIn("eva")
		picture := "data:image/gif;base64,R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAICRAEAOw=="
		require.NoError(t, eva.SetProfile(t.Context(), wire.SetProfile{Name: new("Eva"), Picture: &picture, Status: new("ill")}))

		token, err := auth.Issue(w.ParticipantKey, "ann", "aa", time.Now().Add(time.Hour))
		require.NoError(t, err)
		ann := w.Connect("ann", client.Config{URLs: aa.URLs(), Token: client.StaticToken(token)})
		_, err = ann.Connected(t.Context())
		require.NoError(t, err)
		get := func(path string) *json.Decoder {
			request, err := http.NewRequest(http.MethodGet, aa.URL()+path, nil)
			require.NoError(t, err)
			request.Header.Set("Authorization", "Bearer "+token)
			response, err := w.HTTP.Do(request)
			require.NoError(t, err)
			t.Cleanup(func() { response.Body.Close() })
			require.Equal(t, http.StatusOK, response.StatusCode)
			return json.NewDecoder(response.Body)
		}

		room := desk.CreateRoom("ticket", ann, eva)
		eva.Say(room, "hello")
		ann.WaitFor(room, "hello")
		require.NoError(t, desk.Remove(t.Context(), room, "eva"))
		all := wire.History{Conv: room, Limit: 50}
		w.Eventually("her profile has arrived", func() bool { return currentPage(t, ann, all).Authors[1].Name == "Eva" })
		require.Empty(t, currentPage(t, desk, all).Authors, "other users request profiles")
		require.Equal(t, []wire.Author{{User: "desk"}}, currentPage(t, ann, wire.History{Conv: room, Limit: 1}).Authors)

		w.Cut("aa", "bb")
		path := currentPage(t, ann, all).Authors[1].Picture
		get(path)
		var page struct{ Authors []map[string]any }
		require.NoError(t, get("/v1/conversations/"+room.String()+"/messages").Decode(&page))
		require.Equal(t, map[string]any{"user": "eva", "name": "Eva", "picture": path}, page.Authors[1])

		profiles, err := ann.Profiles(t.Context(), "eva")
		require.NoError(t, err)
		require.Equal(t, []wire.Profile{{User: "eva"}}, profiles)

		w.Heal()
		w.WaitLinked()
		_, err = aa.Admin().Deactivate(t.Context(), "eva")
		require.NoError(t, err)
		require.Equal(t, "Eva", currentPage(t, ann, all).Authors[1].Name)

		_, err = w.bb.Eraser.Erase(t.Context(), "eva", false)
		require.NoError(t, err)
		w.Eventually("her name is erased", func() bool {
			raw, err := ann.History(t.Context(), all)
			return err == nil && raw.Authors[1] == wire.Author{User: "eva"}
		})
	})
}
