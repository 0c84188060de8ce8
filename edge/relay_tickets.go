package edge

import (
	"encoding/json"
	"net/http"

	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/request"
)

// relayTicketRoute returns the route by which a TURN relay without a node asks whether credentials have ended. It
// needs no token, because the answer names no user.
func relayTicketRoute(relay CallRelay) api.Route {
	serve := func(w http.ResponseWriter, r *http.Request) {
		isRevoked, err := relay.IsRevoked(r.Context(), r.PathValue("ticket"))
		if err != nil {
			api.WriteError(w, request.Unavailable(0, "ticket: cannot check it right now: try again"))
			return
		}

		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_ = json.NewEncoder(w).Encode(map[string]bool{"revoked": isRevoked}) // the relay may have disconnected
	}
	return api.Route{Pattern: "GET /v1/relay-tickets/{ticket}", Policy: policy.Public, Serve: serve}
}
