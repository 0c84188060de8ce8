package edge

import (
	"cmp"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// gateWithRate returns all routes of a node whose addresses may send requests at a rate. It needs virtual time.
func gateWithRate(t *testing.T, perSecond int) *api.Gate {
	t.Helper()
	n := startPipes(t, func(c *Config) {
		c.Limits.RequestsPerAddress = perSecond
		c.Admin = func(http.ResponseWriter, *http.Request, string, string, []byte) {}
		c.Export = func(http.ResponseWriter, *http.Request, string) {}
	})
	return n.server.newGate(http.NotFoundHandler())
}

// sendFrom passes a request for a route's pattern to a handler, as if it came from an address.
func sendFrom(h http.Handler, address, pattern, token string) *httptest.ResponseRecorder {
	at := strings.Index(pattern, "/")
	method := cmp.Or(strings.TrimSpace(pattern[:at]), http.MethodGet)
	r := httptest.NewRequest(method, wildcard.ReplaceAllString(pattern[at:], "x"), nil)
	r.RemoteAddr = address + ":1"
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

var wildcard = regexp.MustCompile(`\{\w+\}`)

// useUp sends requests until one is refused for its rate, and returns how many were not. It gives up at 100.
func useUp(h http.Handler, address, pattern, token string) (served int) {
	for served < 100 && sendFrom(h, address, pattern, token).Code != http.StatusTooManyRequests {
		served++
	}
	return served
}

// wantsToken reports whether the gate has refused a request for its token. That of a webhook is in its path.
func wantsToken(w *httptest.ResponseRecorder) bool {
	text := w.Body.String()
	isMissing, isMalformed := strings.Contains(text, `and a token"`), strings.Contains(text, "malformed")
	return w.Code == http.StatusUnauthorized && (isMissing || isMalformed)
}

func TestEveryRouteWantsATokenOrLimitsTheAddress(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		gate := gateWithRate(t, 1)
		var unlimited []string
		for _, route := range gate.Routes {
			served := useUp(gate, "192.0.2.1", route.Pattern, "")
			require.Positive(t, served, "%s has its own allowance", route.Pattern)
			if served == 100 && !wantsToken(sendFrom(gate, "192.0.2.1", route.Pattern, "")) {
				unlimited = append(unlimited, route.Pattern)
			}
		}
		require.ElementsMatch(t, []string{"GET /livez", "GET /readyz"}, unlimited)
	})
}

func TestAddressHasItsOwnRate(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const unsubscribe = "POST /v1/unsubscribe"
		gate := gateWithRate(t, 10)
		require.Equal(t, 6, useUp(gate, "[2001:db8::1]", unsubscribe, ""))
		refused := sendFrom(gate, "[2001:db8::2]", unsubscribe, "")
		require.Equal(t, http.StatusTooManyRequests, refused.Code, "a /64 is one address")
		require.Equal(t, "10", refused.Header().Get("Retry-After"))
		require.Equal(t, 6, useUp(gate, "[2001:db8:1::1]", unsubscribe, ""))
		time.Sleep(10 * time.Second) // virtual time
		require.Equal(t, 1, useUp(gate, "[2001:db8::1]", unsubscribe, ""))
	})
}

func TestRateOfAddressesCanBeTurnedOff(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		require.Equal(t, 100, useUp(gateWithRate(t, 0), "192.0.2.1", "DELETE /v1/session", ""))
	})
}

func TestUserSignsOutFromABusyAddress(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const shared = "192.0.2.1"
		gate := gateWithRate(t, 10)
		for user, route := range map[string]string{"ann": "DELETE /v1/session", "ben": "DELETE /v1/sessions"} {
			require.Equal(t, 6, useUp(gate, shared, route, "forged"))
			require.Zero(t, useUp(gate, shared, route, "forged again"))

			stolen := issued(t, user, user+"-stolen", time.Now())
			require.Equal(t, http.StatusNoContent, sendFrom(gate, "192.0.2.2", "DELETE /v1/session", stolen).Code)
			require.Equal(t, 6, useUp(gate, shared, route, stolen), "a token's own allowance is limited too")

			own := issued(t, user, user+"-own", time.Now())
			require.Equal(t, http.StatusNoContent, sendFrom(gate, shared, route, own).Code)
			require.Equal(t, http.StatusUnauthorized, sendFrom(gate, shared, "GET /v1/conversations", own).Code)
		}
	})
}
