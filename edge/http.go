package edge

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/recipients"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
)

// Handler serves the WebSocket, the HTTP API, the list of regions, and the health checks. All other requests go to
// page, unless it is nil. The handler belongs behind CloseUnread.
func (s *Server) Handler(page http.Handler) http.Handler {
	gate := s.newGate(page)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = signin.GuardCookies(r, signInNode{s})
		if api.IsUpload(r) {
			signin.AuthorizeUpload(w, r, signInNode{s})
		} else {
			signin.Authorize(w, r)
		}
		gate.ServeHTTP(w, r)
	})
}

// newGate collects the routes of all packages.
func (s *Server) newGate(page http.Handler) *api.Gate {
	files := api.Files{Files: s.cfg.Files, URL: s.cfg.FilesURL, Downloads: s.cfg.Downloads, Logger: s.log}
	routes := append([]api.Route{
		// The hello has the token, and its response names the other regions if this one is unavailable.
		{Pattern: "GET /v1/ws", Policy: policy.Public, Serve: s.connect, IsLongLived: true, IsStateless: true},
		{Pattern: "GET /v1/locate", Policy: policy.Public, Serve: s.locate, IsStateless: true},
		{Pattern: "GET /v1/team", Policy: policy.Public, Serve: s.requests.ServeTeam, AllowsApps: true},
		{
			Pattern: "GET " + request.PicturesPath + "{user}/{picture}",
			Policy:  policy.Public,
			Serve:   s.requests.ServePicture,
		},
		{Pattern: "GET /livez", Policy: policy.HealthCheck, Serve: serveLiveness, IsStateless: true},
		{Pattern: "GET /readyz", Policy: policy.HealthCheck, Serve: s.serveReadiness, IsStateless: true},
	}, signin.NewHandler(signInNode{s}, s.cfg.Metrics, s.log).Routes()...)
	routes = append(routes, recipients.Routes(s.region.Recipients, s.cfg.Notifier, s.log)...)
	routes = append(routes, s.login.Routes()...)

	if s.cfg.Admin != nil {
		routes = append(routes, api.AdminRoutes(s.cfg.Admin)...)
	}
	if s.cfg.Export != nil {
		routes = append(routes, api.ExportRoute(s.cfg.Export))
	}
	if s.cfg.CallRelay != nil {
		routes = append(routes, relayTicketRoute(s.cfg.CallRelay))
	}
	if page != nil {
		routes = append(routes, api.Route{
			Pattern:     "/",
			Policy:      policy.Public,
			Serve:       page.ServeHTTP,
			IsStateless: true,
		})
	}

	streams := new(api.Streams)
	if s.cfg.Streams != nil {
		streams = &s.cfg.Streams.streams
	}
	return api.New(s, streams, files, request.Routes(), routes...)
}

func serveLiveness(w http.ResponseWriter, _ *http.Request) { writeStatus(w, http.StatusOK, "alive") }

func (s *Server) serveReadiness(w http.ResponseWriter, r *http.Request) {
	if origin := r.Header.Get("Origin"); origin != "" && s.IsAllowedOrigin(r) {
		w.Header().Set("Access-Control-Allow-Origin", origin) // a client that has failed over asks before it returns
	}

	if err := s.Ready(); err != nil {
		writeStatus(w, http.StatusServiceUnavailable, err.Error())
		return
	}

	if err := s.checkDNS(r); err != nil {
		writeStatus(w, http.StatusServiceUnavailable, err.Error())
		return
	}

	status := "ready"
	if err := s.SignInProblem(); err != nil {
		status += "\nsign-in is unavailable: " + err.Error() // the node still serves users who are signed in
	}
	writeStatus(w, http.StatusOK, status)
}

func writeStatus(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write([]byte(text + "\n")) // the client may have disconnected
}

// connect upgrades a request to a WebSocket. The HTTP server's buffers are released when it returns.
func (s *Server) connect(w http.ResponseWriter, r *http.Request) {
	if !s.IsAllowedOrigin(r) {
		s.metrics.refusedConnections.WithLabelValues("origin").Inc()
		http.Error(w, "Origin: not allowed: an operator can add it to edge.origins", http.StatusForbidden)
		return
	}

	release, err := s.Admit(r, false) // the connection outlives the request, for which the gate has admitted it
	if err != nil {
		http.Error(w, "too many connections from your address", http.StatusTooManyRequests)
		return
	}

	socket, err := s.upgrader.Upgrade(w, r, s.FrameBytes())
	if err != nil {
		release()
		return // Upgrade has responded
	}

	s.serveSocket(socket, r, release)
}

// IsAllowedOrigin reports whether the web page that sent a request may connect: its origin must be the host of the
// request or the URL of a region, or match Rules.Origins.
// Clients other than browsers send no Origin and are allowed.
func (s *Server) IsAllowedOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return true
	}

	origin = normalizeOrigin(origin)
	if origin == normalizeOrigin("http://"+r.Host) || origin == normalizeOrigin("https://"+r.Host) {
		return true
	}
	return s.isConfiguredOrigin(origin)
}

// isConfiguredOrigin reports whether a normalized origin is the URL of a region, or matches Rules.Origins.
func (s *Server) isConfiguredOrigin(origin string) bool {
	isConfigured := func(o string) bool { return matchOrigin(normalizeOrigin(o), origin) }
	isRegion := func(p wire.Place) bool { return normalizeOrigin(p.URL) == origin }
	return slices.ContainsFunc(s.rules.Load().Origins, isConfigured) ||
		slices.ContainsFunc(s.cfg.RegionURLs(), isRegion) || slices.ContainsFunc(s.pageURLs(), isRegion)
}

// matchOrigin reports whether an origin matches a configured one. https://*.example.net matches all hosts below
// example.net.
func matchOrigin(configured, origin string) bool {
	scheme, domain, wildcard := strings.Cut(configured, "://*.")
	if !wildcard {
		return configured == origin
	}
	host, ok := strings.CutPrefix(origin, scheme+"://")
	below, found := strings.CutSuffix(host, "."+domain)
	return ok && found && below != "" && !strings.ContainsAny(below, "/:@")
}

// normalizeOrigin returns an origin as browsers send it: in lower case, and without the default port of its scheme.
func normalizeOrigin(origin string) string {
	origin = strings.ToLower(origin)
	if rest, ok := strings.CutSuffix(origin, ":443"); ok && strings.HasPrefix(origin, "https://") {
		return rest
	}
	if rest, ok := strings.CutSuffix(origin, ":80"); ok && strings.HasPrefix(origin, "http://") {
		return rest
	}
	return origin
}

// regionLocation is a region in the response of /v1/locate.
type regionLocation struct {
	Name string `json:"name"`
	URL  string `json:"url"`
	// RTTMS is the round trip from this region to the other one, in milliseconds; 0 if unknown, and for this region.
	RTTMS float64 `json:"rtt_ms,omitempty"`
	// Unreachable means that this region cannot reach the other one at the moment.
	Unreachable bool `json:"unreachable,omitempty"`
	// Via is the region through which this region reaches the other one at the moment; "" for the direct link.
	Via string `json:"via,omitempty"`
}

// locate returns the name of this region and the URLs of the regions that are in service.
func (s *Server) locate(w http.ResponseWriter, _ *http.Request) {
	places := s.offeredRegions()
	regions := make([]regionLocation, len(places))
	var distances map[string]time.Duration
	if s.cfg.Links != nil {
		distances = s.cfg.Links.RoundTrips()
	}

	for i, p := range places {
		regions[i] = regionLocation{
			Name:        p.Name,
			URL:         p.URL,
			RTTMS:       float64(distances[p.Name].Microseconds()) / 1000,
			Unreachable: s.cfg.Links != nil && s.cfg.Links.IsUnreachable(p.Name),
		}
		if s.cfg.Links != nil {
			regions[i].Via = s.cfg.Links.Via(p.Name)
		}
	}

	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Access-Control-Allow-Origin", "*") // pages of other regions measure the distance to this one
	_ = json.NewEncoder(w).Encode(struct {
		Region  string           `json:"region"`
		Regions []regionLocation `json:"regions"`
	}{s.region.Name(), regions}) // the client may have disconnected
}
