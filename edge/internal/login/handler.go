package login

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/notify"
)

// Config has the settings of built-in accounts.
type Config struct {
	Key    auth.Key      // signs sessions
	Sealer signin.Sealer // of all keys
	SignUp bool          // anyone may register
	// Inviters says whose invitations admit newcomers: "everyone" or "admins". Any other value means nobody's.
	Inviters string
	// PasskeyDomain is the domain of passkeys; "" for the host of the region's URL.
	PasskeyDomain string
	SessionLife   time.Duration
	// AttemptsPerAddress limits the failed attempts from an address, per minute. 0 means no limit.
	AttemptsPerAddress int
}

// Node is the node that serves the requests.
type Node interface {
	// Accounts returns the current settings, or nil if built-in accounts are off.
	Accounts() *Config
	// RegionURL returns the public URL of a region, or "".
	RegionURL(name string) string
	// IsConfiguredOrigin reports whether an origin belongs to a region or is listed in edge.origins.
	IsConfiguredOrigin(origin string) bool
	// Sealer returns the Sealer of auth.keys, even if built-in accounts are off.
	Sealer() (signin.Sealer, error)
	// Authenticate is as in signin.Node.
	Authenticate(ctx context.Context, token string) (auth.Identity, error)
}

// Handler serves built-in accounts.
type Handler struct {
	node     Node
	region   *region.Region
	notifier *notify.Notifier
	log      *slog.Logger
	requests *prometheus.CounterVec // by route and result
	throttle *throttle
	hashes   *hashPool
	outbox   *outbox
}

// New returns a handler. notifier and metrics may be nil.
func New(
	node Node, r *region.Region, notifier *notify.Notifier, metrics prometheus.Registerer, log *slog.Logger,
) *Handler {
	h := &Handler{
		node:     node,
		region:   r,
		notifier: notifier,
		log:      log,
		throttle: newThrottle(),
		hashes:   newHashPool(),
		outbox:   newOutbox(log),
		requests: promauto.With(metrics).NewCounterVec(prometheus.CounterOpts{
			Name: "parley_account_requests_total",
			Help: "Requests for built-in accounts at this node.",
		}, []string{"route", "result"}),
	}

	for _, result := range []string{"ok", wire.CodeUnauthenticated, wire.CodeRateLimited} {
		h.requests.WithLabelValues(passwordRoute, result) // exported as 0, so that the first increase is visible
	}
	return h
}

// requestTimeout leaves time to wait for a hash and then for other regions.
const requestTimeout = 20 * time.Second

const passwordRoute = "POST /v1/login/password" //nolint:gosec // no credential

// Routes returns the handler's routes.
func (h *Handler) Routes() []api.Route {
	return []api.Route{
		h.public("GET /v1/login", h.describe),
		h.public(passwordRoute, enabled(h.signInWithPassword)),
		h.public("POST /v1/login/passkey", h.limited(h.signInWithPasskey)),
		h.public("POST /v1/login/link", h.limited(h.previewLink)),
		h.public("POST /v1/login/register", h.limited(h.register)),
		h.public("POST /v1/login/forgot", h.limited(h.forgot)),
		h.public("POST /v1/login/reset", h.limited(h.reset)),
		h.public("POST /v1/login/email", h.limited(h.confirmEmail)),

		h.signedIn("GET /v1/account", h.describeAccount),
		h.signedIn("POST /v1/account/proof", h.builtIn(h.prove)),
		h.signedIn("PUT /v1/account/password", h.confirmed(h.changePassword)),
		h.signedIn("POST /v1/account/secure", h.confirmed(h.secureAccount)),
		h.signedIn("PUT /v1/account/email", h.confirmed(h.changeEmail)),
		h.signedIn("GET /v1/account/devices", h.builtIn(h.listDevices)),
		h.signedIn("DELETE /v1/account/devices/{id}", h.builtIn(h.signOutDevice)),

		h.public("POST /v1/passkeys/request-options", enabled(h.beginAssertion)),
		h.public("POST /v1/passkeys/creation-options", h.limited(h.beginFirstPasskey)),
		h.signedIn("POST /v1/account/passkeys/creation-options", h.builtIn(h.beginAnotherPasskey)),
		h.signedIn("POST /v1/account/passkeys", h.confirmed(h.addPasskey)),
		h.signedIn("PATCH /v1/account/passkeys/{id}", h.builtIn(h.renamePasskey)),
		h.signedIn("DELETE /v1/account/passkeys/{id}", h.confirmed(h.removePasskey)),

		h.signedIn("POST /v1/terminal/code", h.approveTerminal),
		h.public("POST /v1/terminal/token", h.signInTerminal),
	}
}

// action handles a request. Its result is the body of the response, or nil for none.
type action func(c *call) (any, error)

// public returns a route that needs no session.
func (h *Handler) public(pattern string, serve action) api.Route {
	return h.route(pattern, policy.Public.NotRepeated().Costing(policy.SignInCost), serve)
}

// signedIn returns a route for people with a valid token of any kind. It sets call.identity.
func (h *Handler) signedIn(pattern string, serve action) api.Route {
	p := policy.Public.NotRepeated().For(policy.People).Costing(10)
	p.Bucket = policy.Changes
	return h.route(pattern, p, func(c *call) (_ any, err error) {
		if c.identity, err = h.node.Authenticate(c.ctx, api.Token(c.r)); err != nil {
			return nil, err
		}
		return serve(c)
	})
}

// route returns a route that pages of other origins cannot use. Its action reads the body.
func (h *Handler) route(pattern string, p policy.Policy, serve action) api.Route {
	p.Deadline = requestTimeout
	return api.Route{Pattern: pattern, Policy: p, Serve: func(w http.ResponseWriter, r *http.Request) {
		c := &call{w: w, r: r, ctx: r.Context(), cfg: h.node.Accounts(), status: http.StatusOK}
		var body any
		err := new(http.CrossOriginProtection).Check(r)
		if err != nil {
			err = coded.Errorf(coded.Forbidden, "Origin: want the origin of this server")
		} else {
			body, err = serve(c)
		}

		h.requests.WithLabelValues(pattern, h.respond(c, body, err)).Inc()
	}}
}

// respond writes the result of an action, and returns "ok" or the error code.
func (h *Handler) respond(c *call, body any, err error) (result string) {
	if err != nil {
		r := h.refusalFor(c, err)
		api.WriteFieldError(c.w, r.Field, errorframe.Of(r))
		return string(r.Code)
	}

	header := c.w.Header()
	header.Set("Cache-Control", "no-store")
	if body == nil {
		c.w.WriteHeader(http.StatusNoContent)
		return "ok"
	}

	header.Set("Content-Type", "application/json")
	header.Set("X-Content-Type-Options", "nosniff")
	c.w.WriteHeader(c.status)
	_ = json.NewEncoder(c.w).Encode(body) // the client may have disconnected
	return "ok"
}
