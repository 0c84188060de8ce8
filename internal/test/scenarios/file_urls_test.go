package scenarios

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// fileURL returns the URL of a file that a user gets from this region, with a new token.
func (s *site) fileURL(r *room, user, file string) string {
	s.t.Helper()
	url := fmt.Sprintf("%s/v1/conversations/%s/files/%s?redirect=false", s.nodes.URL(), r.id, file)
	request, err := http.NewRequestWithContext(s.w.ctx, http.MethodGet, url, nil)
	require.NoError(s.t, err)
	request.Header.Set("Authorization", "Bearer "+s.w.Token(user, ""))
	response, err := s.w.HTTP.Do(request)
	require.NoError(s.t, err)
	defer response.Body.Close()

	var signed struct{ URL string }
	require.Equal(s.t, http.StatusOK, response.StatusCode)
	require.NoError(s.t, json.NewDecoder(response.Body).Decode(&signed))
	return s.nodes.URL() + signed.URL
}

// waitForDownload waits until a URL responds with a status, and returns its Cache-Control header.
func (w *world) waitForDownload(url string, want int) (cacheControl string) {
	w.t.Helper()
	w.WaitUntil(fmt.Sprint("a download responds with ", want), func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		require.NoError(w.t, err)
		response, err := w.HTTP.Do(request)
		if err != nil {
			return err
		}

		cacheControl = response.Header.Get("Cache-Control")
		if response.StatusCode != want {
			err = fmt.Errorf("status %d", response.StatusCode)
		}
		return cmp.Or(err, response.Body.Close())
	})
	return cacheControl
}

func TestFileURLEndsWithItsUsersAccess(t *testing.T) {
	losses := map[string]func(w *world, tea *room, message event.ID){
		"removal": func(w *world, tea *room, _ event.ID) { w.aa.remove(tea, "ann", "ben") },
		"deletion": func(w *world, tea *room, message event.ID) {
			w.aa.send(tea, "ann", wire.Send{Kind: event.KindDelete, Ref: message})
		},
		"deactivation": func(w *world, _ *room, _ event.ID) {
			_, err := w.aa.nodes.Admin().Deactivate(w.ctx, "ben")
			require.NoError(w.t, err)
		},
		"revocation": func(w *world, _ *room, _ event.ID) {
			_, err := w.aa.nodes.Admin().Revoke(w.ctx, admin.RevokeRequest{User: "ben"})
			require.NoError(w.t, err)
		},
	}
	for name, loseAccess := range losses {
		t.Run(name, func(t *testing.T) {
			run(t, worldtest.Config{}, func(t *testing.T, w *world) {
				tea, notes := w.open("ann", "ben"), w.open("ann")
				file, message := w.aa.sendFile(tea, "ann", "north")
				w.aa.send(notes, "ann", wire.Send{Text: "north", Files: []string{file}})
				w.bb.user("ben").WaitFor(tea.id, "north")
				atHome, roaming := w.bb.fileURL(tea, "ben", file), w.cc.fileURL(tea, "ben", file)
				ofAnn := w.aa.fileURL(notes, "ann", file)
				for _, url := range []string{atHome, roaming} {
					require.Regexp(t, `^private, max-age=\d{6,}, immutable$`, w.waitForDownload(url, http.StatusOK))
				}

				lostAt := time.Now()
				loseAccess(w, tea, message)
				for _, url := range []string{atHome, roaming, atHome + "/thumbnail"} {
					w.waitForDownload(url, http.StatusNotFound)
				}
				require.Less(t, time.Since(lostAt), time.Minute)
				w.waitForDownload(ofAnn, http.StatusOK)
			})
		})
	}
}

func TestFileURLOutlastsItsTokenAndAMove(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		tea := w.open("ann", "ben")
		file, _ := w.aa.sendFile(tea, "ann", "north")
		w.bb.user("ben").WaitFor(tea.id, "north")
		url := w.bb.fileURL(tea, "ben", file)
		require.NotEqual(t, url, w.bb.fileURL(tea, "ann", file))

		w.bb.rehome("ben", "aa")
		time.Sleep(time.Second) // virtual time
		require.Equal(t, url, w.bb.fileURL(tea, "ben", file), "with a later token")
		w.waitForDownload(url, http.StatusOK)

		w.Isolate("aa")
		w.waitForDownload(url, http.StatusServiceUnavailable) // only his home knows whether he is still a member
	})
}

// Until then, a download may reach a node of the previous release.
func TestFileURLsArePersonalOnceTheUpgradeIsFinalized(t *testing.T) {
	cfg := twoRegions
	cfg.EntryVersions = map[string]uint32{"aa": state.MinVersion}
	run(t, cfg, func(t *testing.T, w *world) {
		tea := w.open("ann", "ben")
		file, _ := w.aa.sendFile(tea, "ann", "north")
		w.bb.user("ben").WaitFor(tea.id, "north")
		shared := w.aa.fileURL(tea, "ann", file)
		require.Equal(t, shared, w.aa.fileURL(tea, "ben", file))

		w.aa.nodes.EntryVersion = 0
		w.aa.restart()
		w.finalize()
		require.NotEqual(t, w.aa.fileURL(tea, "ann", file), w.aa.fileURL(tea, "ben", file))
		w.waitForDownload(shared, http.StatusOK)
	})
}
