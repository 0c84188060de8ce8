package main

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cmd/internal/dev"
	"github.com/parley-chat/parley/config/slowtest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/transport/wan"
)

// Each step goes to another region than the one before.
func TestLinksAndPasswordsWorkInEveryRegion(t *testing.T) {
	slowtest.Mark(t, "check-web")
	t.Parallel()
	regions := []string{"us-east", "eu-west", "ap-south"}
	delays, err := wan.Load("5ms", regions)
	require.NoError(t, err)
	d, err := dev.Start(t.Context(), dev.Config{
		Regions: regions, Delays: delays, Nodes: 1, Shards: 2, Logger: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, d.Close()) })
	type object = map[string]any
	post := func(region int, token any, path string, body object) object {
		t.Helper()
		text, err := json.Marshal(body)
		require.NoError(t, err)
		url := d.Regions[region].Nodes[0].URL + path
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(string(text)))
		require.NoError(t, err)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", fmt.Sprint("Bearer ", token))
		response, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		defer response.Body.Close()
		var answer object
		require.NoError(t, json.NewDecoder(response.Body).Decode(&answer))
		require.Equal(t, http.StatusOK, response.StatusCode, "%s: %v", path, answer)
		return answer
	}
	logins := d.Regions[0].Nodes[0].Running.Region().Logins
	as := func(user, password, link string) object {
		return object{"user": user, "password": password, "link": link, "token": true}
	}
	const first, second = "plum ferry lantern", "quiet anvil of moss"

	setup, err := logins.CreateSetupLink(t.Context(), "test")
	require.NoError(t, err)
	post(1, "", "/v1/login/register", as("ada", first, "setup="+setup.Secret))
	ada := post(2, "", "/v1/login/password", as("ada", first, ""))["token"]
	room := post(0, ada, "/v1/conversations", object{"name": "Tea", "members": []string{}})["id"]
	url := post(0, ada, fmt.Sprint("/v1/conversations/", room, "/invitations"), object{"uses": 1})["url"].(string)
	require.True(t, strings.HasPrefix(url, "http://localhost:"), url)
	_, invitation, _ := strings.Cut(url, "#")

	require.Equal(t, url, post(2, "", "/v1/login/link", object{"link": invitation})["url"], "only eu-west has the room")
	require.Equal(t, "Tea", post(1, "", "/v1/login/link", object{"link": invitation})["room"])
	ben := post(2, "", "/v1/login/register", as("ben", first, invitation))
	require.Equal(t, room, ben["conv"])
	again := post(2, ben["token"], "/v1/invitations/"+strings.TrimPrefix(invitation, "join="), object{})
	require.Equal(t, room, again["id"], "a spent invitation works only for a member")

	reset, err := logins.CreateLink(t.Context(), "ben", accounts.ResetByAdministrator, "")
	require.NoError(t, err)
	post(1, "", "/v1/login/reset", as("ben", second, "reset="+reset.Secret))
	post(1, "", "/v1/login/password", as("ben", second, ""))
}
