package signin

import (
	"context"
	"log/slog"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/region/accounts"
)

// Path is where a browser begins to sign in.
const Path = "/v1/signin"

// Other paths that browsers are sent to.
const (
	callbackPath = "/v1/signin/callback"
	sessionPath  = "/v1/session"
	acceptPath   = "/v1/session/accept"
)

// Node is the node that the browser has reached.
type Node interface {
	// Issuer returns the issuer, or nil if none is configured.
	Issuer() *Issuer
	// AccountSealer returns the Sealer of built-in accounts, or nil if they are off.
	AccountSealer() Sealer
	// Region returns the name of the region, and RegionURL the public URL of any region, or "".
	Region() string
	RegionURL(name string) string
	// IsPublicTLS reports whether the region's public URL begins with https.
	IsPublicTLS() bool
	// Account returns the user that a person signs in as, and binds the account at their first sign-in. token describes
	// the token that they are about to get. The error wraps auth.ErrInvalid if they are refused.
	Account(ctx context.Context, p accounts.Person, token auth.Identity) (user string, err error)
	// BindOwn binds the account of a user who is signed in: see accounts.Bindings.BindOwn.
	BindOwn(ctx context.Context, user string, p accounts.Person) error
	// Authenticate returns the identity of a person's token. The error wraps auth.ErrInvalid or auth.ErrExpired if the
	// token is not valid.
	Authenticate(ctx context.Context, token string) (auth.Identity, error)
	// RevokeToken refuses the token of an identity from now on, in all regions, and ends its sessions. Like
	// RevokeUser, it may return accounts.ErrPending.
	RevokeToken(ctx context.Context, identity auth.Identity) error
	// RevokeUser refuses all tokens that were issued to a user until now, in all regions, and ends their sessions. It
	// returns once new tokens are valid.
	RevokeUser(ctx context.Context, user string) error
}

// Handler serves sign-in and sign-out.
type Handler struct {
	node    Node
	log     *slog.Logger
	signIns *prometheus.CounterVec // by result
}

// NewHandler returns a handler. metrics may be nil.
func NewHandler(node Node, metrics prometheus.Registerer, log *slog.Logger) *Handler {
	h := &Handler{node: node, log: log}
	with := promauto.With(metrics)

	h.signIns = with.NewCounterVec(prometheus.CounterOpts{
		Name: "parley_sign_ins_total",
		Help: "Single sign-on attempts at this node.",
	}, []string{"result"})
	for _, result := range []string{"ok", "failed"} {
		h.signIns.WithLabelValues(result) // exported from the start, so that the first increment is visible
	}

	with.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parley_sign_in_service_up",
		Help: "1 if this node's latest key request to the OpenID provider succeeded or none is configured, else 0.",
	}, func() float64 {
		if issuer := node.Issuer(); issuer != nil && issuer.Problem() != nil {
			return 0
		}
		return 1
	})

	return h
}

// Routes returns the handler's routes. They read no body, and check cookies, tickets and tokens themselves: signing out
// succeeds with a token that is no longer valid.
func (h *Handler) Routes() []api.Route {
	route := func(pattern string, cost int, serve http.HandlerFunc) api.Route {
		private := func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "no-store")
			w.Header().Set("Referrer-Policy", "no-referrer")
			serve(w, r)
		}
		return api.Route{Pattern: pattern, Policy: policy.Public.Costing(cost), Serve: private}
	}
	forApps := func(r api.Route) api.Route {
		r.AllowsApps = true
		return r
	}

	return []api.Route{
		route("GET "+Path, policy.SignInCost, h.begin),
		route("POST "+Path, policy.SignInCost, h.connect),
		route("GET "+callbackPath, policy.SignInCost, h.finish),
		route("GET "+sessionPath, policy.SignInCost, h.whoami),
		route("GET /v1/session/copy", policy.SignInCost, h.copy),
		route("GET "+acceptPath, policy.SignInCost, h.accept),
		forApps(route("DELETE "+sessionPath, policy.CrossRegionCost, h.signOut)),
		forApps(route("DELETE "+sessionPath+"s", policy.CrossRegionCost, h.signOutEverywhere)),
	}
}

// fail answers a sign-in with the page that explains the failure.
func (h *Handler) fail(w http.ResponseWriter, f failure) {
	h.signIns.WithLabelValues("failed").Inc()
	f.write(w)
}
