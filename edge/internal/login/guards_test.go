package login

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/share"
)

// officeBurst is how many attempts the address of officeCall has.
const officeBurst = 5

func officeCall(t *testing.T) *call {
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", nil)
	return &call{r: r, ctx: t.Context(), cfg: &Config{AttemptsPerAddress: 1}}
}

func TestAnAttemptThatABusyNodeNeverCheckedIsRefunded(t *testing.T) {
	t.Parallel()
	h := New(nil, nil, nil, nil, slog.New(slog.DiscardHandler))
	h.hashes.queue = share.NewPool(1, 1)
	require.NoError(t, h.hashes.queue.TryAcquire("other"))
	signIn := func(c *call) (any, error) { return h.checkPassword(c, "alice", "guess") }
	signUp := func(c *call) (any, error) {
		c.isCharged = true
		return h.hashNewPassword(c, "alice", "plum ferry lantern")
	}

	for range 2 * officeBurst {
		for _, serve := range []action{signIn, signUp} {
			c, response := officeCall(t), httptest.NewRecorder()
			c.w = response
			_, err := h.limited(serve)(c)
			h.respond(c, nil, err)
			require.Contains(t, response.Body.String(), `"reason":"busy"`)
		}
	}

	h.hashes.queue.Release("other")
	for range officeBurst {
		_, err := h.limited(signIn)(officeCall(t))
		require.ErrorIs(t, err, errWrongPassword)
	}
	_, err := h.limited(signUp)(officeCall(t))
	require.ErrorContains(t, err, "Too many attempts")
}

func TestAttemptsInProgressMakeOthersWait(t *testing.T) {
	t.Parallel()
	h := New(nil, nil, nil, nil, slog.New(slog.DiscardHandler))
	admitted := 0
	var overlap action
	overlap = h.limited(func(*call) (any, error) {
		admitted++
		return overlap(officeCall(t))
	})

	_, err := overlap(officeCall(t))
	require.ErrorIs(t, err, errBusy)
	require.Equal(t, officeBurst, admitted, "parallel guesses gain nothing")
}
