package api

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// cutOffServer can't verify tokens.
type cutOffServer struct{ Server }

func (cutOffServer) Authenticate(context.Context, string) (Caller, *wire.Error) {
	return Caller{}, &wire.Error{Code: wire.CodeUnavailable}
}

func TestMissingDirectIsNotFinalWhileTheCallerIsUnknown(t *testing.T) {
	ctx := context.WithValue(t.Context(), callKey{}, &call{})
	r := httptest.NewRequestWithContext(ctx, http.MethodGet, "/v1/conversations/@Bob", http.NoBody)
	r.SetPathValue("conv", "@Bob")

	h := &handler{server: cutOffServer{}}
	_, failure := h.inConversation(r, nil, nil, func() (answer, *wire.Error) {
		return answer{}, &wire.Error{Code: wire.CodeNotFound}
	})
	require.Equal(t, wire.CodeUnavailable, failure.Code)
}
