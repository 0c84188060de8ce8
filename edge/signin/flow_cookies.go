package signin

import (
	"crypto/subtle"
	"net/http"
	"slices"
	"strings"
	"time"
)

const (
	// flowLife is how long a user may take at the issuer.
	flowLife = 10 * time.Minute
	// maxFlows bounds the sign-ins that one browser has in progress, and so the size of its cookies.
	maxFlows = 8
)

// flow is what the callback must know of the request to the issuer. It is sealed in a cookie, so that any node can
// answer. Each flow has its own cookie, because several tabs may be at the issuer at once.
type flow struct {
	State, Nonce, Verifier string
	// Owner is the token of the user who is connecting their account, or "" for a sign-in.
	Owner string
}

// flowCookies returns the cookies of the sign-ins in progress. Browsers send the oldest first.
func flowCookies(r *http.Request) []*http.Cookie {
	return slices.DeleteFunc(cookies(r), func(c *http.Cookie) bool { return !strings.HasPrefix(c.Name, flowCookie) })
}

// setFlowCookie sets or removes the cookie of a flow. It is Lax, so that the issuer's redirect sends it.
func setFlowCookie(w http.ResponseWriter, r *http.Request, name, value string) {
	setCookie(w, r, name, value, flowLife, http.SameSiteLaxMode)
}

// saveFlow stores a flow in the browser, and drops the oldest ones beyond maxFlows.
func (i *Issuer) saveFlow(w http.ResponseWriter, r *http.Request, f flow) error {
	sealed, err := i.sealer.Seal(flowCookie, f, flowLife)
	if err != nil {
		return err
	}

	others := flowCookies(r)
	for _, c := range others[:max(0, len(others)+1-maxFlows)] {
		setFlowCookie(w, r, c.Name, "")
	}

	setFlowCookie(w, r, flowCookie+"-"+f.State, sealed)
	return nil
}

// takeFlow returns the flow that a callback belongs to, and removes it from the browser.
func (i *Issuer) takeFlow(w http.ResponseWriter, r *http.Request) (found flow, ok bool) {
	state := []byte(r.URL.Query().Get("state"))
	for _, c := range flowCookies(r) {
		var f flow
		if i.sealer.Open(flowCookie, c.Value, &f) == nil && subtle.ConstantTimeCompare([]byte(f.State), state) == 1 {
			setFlowCookie(w, r, c.Name, "")
			found = f
			ok = true
		}
	}
	return found, ok
}
