package node

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/util/condition"
)

func TestMetricCountsWhatStatusListsUnderAttention(t *testing.T) {
	t.Parallel()
	ctx, c, opts := t.Context(), testConfig(t), quiet
	c.Links = map[string][]string{"eu-west": {"127.0.0.1:1"}}
	opts.LoadNext = func() (*config.Config, error) { return nil, errors.New("log.shards: want a number") }
	n, err := New(ctx, c, opts)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, n.Close()) })
	require.NoError(t, n.Start(ctx))

	// The node reports the first condition. The second follows from the region's status.
	require.EventuallyWithT(t, func(t *assert.CollectT) { // once the node is ready
		all := n.admin.Status(ctx).Conditions
		require.Len(t, all, 2)
		require.Equal(t, condition.Condition{
			Kind: "restart", Subject: c.Node, Text: "would not return from a restart: log.shards: want a number",
		}, all[0])
		require.Equal(t, "eu-west", all[1].Subject)
	}, time.Minute, 10*time.Millisecond)

	require.EventuallyWithT(t, func(t *assert.CollectT) {
		w := httptest.NewRecorder()
		n.metrics.handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
		require.Regexp(t, `(?m)^parley_conditions\{kind="restart",.*\} 1$`, w.Body.String())
		require.Regexp(t, `(?m)^parley_conditions\{kind="link",.*\} 1$`, w.Body.String())
	}, time.Minute, 10*time.Millisecond)
}
