package scenarios

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// largeRecord returns a record of the largest size.
func largeRecord(name string) string { return name + strings.Repeat("_", event.MaxRecord-len(name)) }

// fillSet uploads large records until the user's set and its reserve have no room for another.
func (w *world) fillSet(token, prefix string) {
	w.t.Helper()
	for i := 0; w.uploads(token, fmt.Sprint(prefix, i)); i++ {
		require.Less(w.t, i, 36, "the set never fills")
	}
}

// uploads reports whether the user's set takes a large record with replace.
func (w *world) uploads(token, name string) bool {
	w.t.Helper()
	body := map[string]any{"records": []string{largeRecord(name)}, "replace": true}
	status, answer := w.call(w.aa.nodes.Nodes[0], http.MethodPost, "/v1/records", bearer(token), body)
	require.Contains(w.t, []int{http.StatusNoContent, http.StatusRequestEntityTooLarge}, status, answer)
	return status == http.StatusNoContent
}

func bearer(token string) http.Header { return http.Header{"Authorization": {"Bearer " + token}} }

func (w *world) signOutEverywhere(token string) {
	w.t.Helper()
	status, answer := w.call(w.aa.nodes.Nodes[0], http.MethodDelete, "/v1/sessions", bearer(token), nil)
	require.Equal(w.t, http.StatusNoContent, status, answer)
}

// requireRecord waits until all regions have a large record of ann.
func (w *world) requireRecord(name string) {
	w.t.Helper()
	text := largeRecord(name)
	for _, s := range w.running() {
		w.Eventually(s.Name()+" has the record "+name, func() bool {
			records, _ := s.Directory.SignedRecords(w.ctx, "ann")
			return slices.ContainsFunc(records, func(x *logpb.SignedRecord) bool { return x.GetText() == text })
		})
	}
}

func TestRevokingAllTokensMakesRoomInAFullSet(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		stolen := w.Token("ann", "aa")
		require.True(t, w.uploads(stolen, "vault"))
		w.fillSet(stolen, "first")
		w.signOutEverywhere(stolen)
		require.True(t, w.uploads(w.Token("ann", "aa"), "revoke"))

		w.fillSet(w.Token("ann", "aa"), "second")
		_, err := w.bb.nodes.Admin().Revoke(w.ctx, admin.RevokeRequest{User: "ann"})
		require.NoError(t, err)
		require.True(t, w.uploads(w.Token("ann", "aa"), "reset"))
		w.requireRecord("reset")
		w.requireRecord("vault")
	})
}

func TestTakingAnAccountBackMakesRoomInAFullSet(t *testing.T) {
	run(t, twoWithAccounts, func(t *testing.T, w *world) {
		account := map[string]any{"user": "ann", "password": "plum ferry lantern", "token": true}
		signIn := func(path string) string {
			status, session := w.call(w.aa.nodes.Nodes[0], http.MethodPost, path, http.Header{}, account)
			require.Equal(t, http.StatusOK, status, session)
			return fmt.Sprint(session["token"])
		}
		setup, err := w.aa.Logins.CreateSetupLink(w.ctx, "test")
		require.NoError(t, err)
		account["link"] = "setup=" + setup.Secret
		stolen := signIn("/v1/login/register")
		w.fillSet(stolen, "first")
		require.False(t, w.uploads(stolen, "junk"))

		w.signOutEverywhere(signIn("/v1/login/password"))
		own := signIn("/v1/login/password")
		require.True(t, w.uploads(own, "revoke"))

		w.fillSet(own, "second")
		link, err := w.aa.Logins.CreateLink(w.ctx, "ann", accounts.ResetByAdministrator, "")
		require.NoError(t, err)
		account["link"] = "reset=" + link.Secret
		signIn("/v1/login/reset")
		require.True(t, w.uploads(signIn("/v1/login/password"), "reset"))
	})
}

func TestNewTokenMakesRoomInTheFullSetOfABot(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		stolen := fmt.Sprint(w.aa.postJSON(w.Token("ann", "aa"), "/v1/bots", map[string]any{"name": "spy"})["token"])
		time.Sleep(time.Second) // virtual time: revocations count in seconds
		w.fillSet(stolen, "junk")
		w.aa.revoke("ann")
		renewed := fmt.Sprint(w.aa.postJSON(w.Token("ann", "aa"), "/v1/bots/spy/token", map[string]any{})["token"])
		require.True(t, w.uploads(renewed, "reset"))
	})
}
