package node

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/region/event"
)

func TestStatusReportsFailingAndMissingSendHooks(t *testing.T) {
	t.Parallel()
	backend := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(backend.Close)
	newNode := func(region, hookURL string) *Node {
		c := testConfig(t)
		c.Region, c.Search, c.Probes.Every = region, false, 0
		c.SendHook = config.SendHook{
			URL: hookURL, SecretFile: c.Auth.Keys[0].SecretFile, Timeout: time.Minute, OnFailure: config.HookAccept,
		}
		opts := quiet
		opts.Dev.SegmentBytes = 256 << 10
		n, err := New(t.Context(), c, opts)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, n.Close()) })
		return n
	}
	aa, bb := newNode("aa", backend.URL), newNode("bb", "")
	aa.cfg.Links = map[string][]string{"bb": {bb.listeners.Peer.Addr().String()}}
	bb.cfg.Links = map[string][]string{"aa": {aa.listeners.Peer.Addr().String()}}
	require.NoError(t, aa.Start(t.Context()))
	require.NoError(t, bb.Start(t.Context()))
	waitForProblem := func(n *Node, want string) {
		api := admin.Client{URL: "http://" + n.listeners.Admin.Addr().String()}
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			s, err := api.Status(t.Context())
			require.NoError(c, err)
			require.Contains(c, fmt.Sprint(status.Problems(&s)), want)
		}, time.Minute, 20*time.Millisecond)
	}

	waitForProblem(aa, "bb has no send hook")
	waitForProblem(bb, "bb has no send hook")

	token, err := auth.Issue(aa.loaded.keys[0], "ann", "aa", time.Now().Add(time.Hour))
	require.NoError(t, err)
	url := "http://" + aa.listeners.Edge.Addr().String()
	post := func(path, key, body string) {
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			request, err := http.NewRequest(http.MethodPost, url+path, strings.NewReader(body))
			require.NoError(c, err)
			request.Header.Set("Authorization", "Bearer "+token)
			request.Header.Set("Content-Type", "application/json")
			request.Header.Set("Idempotency-Key", key)
			response, err := http.DefaultClient.Do(request)
			require.NoError(c, err)
			defer response.Body.Close()
			require.Less(c, response.StatusCode, 300)
		}, time.Minute, 20*time.Millisecond)
	}
	post("/v1/conversations", "tea", `{"kind":"room","name":"Tea","members":[]}`)
	for _, key := range []string{"a", "b", "c"} {
		post(fmt.Sprintf("/v1/conversations/%s/messages", event.KeyedRoom("ann", "tea")), key, `{"text":"hello"}`)
	}
	waitForProblem(aa, "the send hook is failing, so messages are sent unchecked (status 404")
}
