package adminserver

import (
	"crypto/subtle"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
)

// Rules decide which requests an admin listener serves. They are immutable: a reload creates new ones. The zero value
// allows only the openPaths, and only from the node's own machine.
type Rules struct {
	credentials []credential
	hosts       []string // host names of the listener, besides addresses and local names
	open        bool     // accessible to other machines without a credential
}

// NewRules returns the rules of a configuration. It logs a warning if they protect nothing, and for each credential
// that looks commented out. Released binaries accept those, so they stay valid.
func NewRules(c *config.Config, credentials Credentials, log *slog.Logger) *Rules {
	if c.IsAdminOpen() {
		log.Warn("the admin listener accepts all commands from other machines without a credential: "+
			"set admin.credentials_file", "listen", c.Admin.Listen)
	}
	for _, x := range credentials.all {
		if x.secret[0] == '#' {
			log.Warn("an admin credential begins with # and still grants access: "+
				"to revoke it, put # at the start of its line", "line", x.line)
		}
	}
	return &Rules{credentials: credentials.all, hosts: c.Admin.Hosts, open: c.IsAdminOpen()}
}

// Authorizer is a handler that enforces Rules, and logs the commands that are audited.
type Authorizer struct {
	next     http.Handler
	own      OwnCredential
	log      *slog.Logger
	rules    atomic.Pointer[Rules]
	logLimit *rate.Limiter // for the log lines about rejected requests
}

// NewAuthorizer returns a handler that passes the requests that the rules allow to next, and those that have own.
func NewAuthorizer(next http.Handler, own OwnCredential, rules *Rules, log *slog.Logger) *Authorizer {
	a := &Authorizer{next: next, own: own, log: log, logLimit: rate.NewLimiter(1, 10)}
	a.SetRules(rules)
	return a
}

// SetRules replaces the rules for future requests.
func (a *Authorizer) SetRules(rules *Rules) { a.rules.Store(rules) }

// ServeHTTP implements http.Handler.
func (a *Authorizer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(admin.NodeHeader, "1")
	rules := a.rules.Load()
	if r.URL.Path == "/metrics" || r.URL.Path == admin.TargetsPath { // Prometheus has no credential
		if rules.mayBeRebound(r) {
			a.reject(w, r, "", http.StatusForbidden, wrongHost)
			return
		}
		a.next.ServeHTTP(w, r)
		return
	}

	if fromLoopback(r) && !rules.mayBeRebound(r) {
		w.Header().Set(admin.OwnCredentialHeader, url.PathEscape(a.own.path))
	}

	name, readOnly, status, problem := rules.identify(r, a.own)
	if problem != "" {
		a.reject(w, r, name, status, problem)
		return
	}

	request, err := readRequest(w, r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	restoreRequest(r, request)

	// An operator's command, such as a backup, may take any time. This fails only as the next write does.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Time{})
	switch {
	case isReadOnly(r.URL.Path, request):
		a.next.ServeHTTP(w, r)
	case readOnly:
		a.reject(w, r, name, http.StatusForbidden, admin.ReadOnlyCredential)
	case strings.HasPrefix(r.URL.Path, "/debug/pprof/"):
		a.next.ServeHTTP(w, r)
	default:
		logCommand(a.log, a.next, w, withCaller(r, caller{name: name}), request)
	}
}

func (a *Authorizer) reject(w http.ResponseWriter, r *http.Request, caller string, status int, problem string) {
	if a.logLimit.Allow() {
		a.log.Warn("admin request rejected", "who", caller, "from", r.RemoteAddr, "action", r.URL.Path, "why", problem)
	}
	if status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
		if r.URL.Path == admin.ReportPath {
			w.Header().Set("WWW-Authenticate", `Basic realm="Parley admin", charset="UTF-8"`)
			problem += ". In a browser, enter it as the password, with any user name"
		}
	}
	http.Error(w, problem, status)
}

const (
	wrongHost         = "Host: want an IP address of the node, localhost, or a name in admin.hosts"
	unknownCredential = "unknown credential: want one from the node's admin.credentials_file or " +
		"admin.read_credentials_file"
	missingCredential    = "missing credential: set PARLEY_CREDENTIAL_FILE to the file that contains it"
	unreadableCredential = "this command needs the node's credential: run it on the node's machine, with sudo or as " +
		"the owner of %s, or set PARLEY_CREDENTIAL_FILE"
)

// identify returns the name of a request's sender, and whether their credential is read-only. If the request is
// rejected, it returns the status and the reason.
func (rules *Rules) identify(
	r *http.Request, own OwnCredential,
) (caller string, readOnly bool, status int, problem string) {
	secret, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	// A browser adds a password to later requests by itself, whichever page causes them. So it opens only the report.
	if _, password, ok := r.BasicAuth(); ok && r.URL.Path == admin.ReportPath {
		secret, found = password, true
	}

	unknown := unknownCredential
	if strings.Contains(secret, " ") {
		unknown += ", without the name before it"
	} else if strings.HasPrefix(secret, "#") {
		unknown += ". A line that begins with # is a comment there, so this credential needs a name before it"
	}

	if c := findCredential(rules.credentials, []byte(secret)); found && c != nil {
		return c.name, c.readOnly, 0, ""
	}

	switch {
	case found && secret != "" && subtle.ConstantTimeCompare(own.secret, []byte(secret)) == 1:
		return ownCredentialName, false, 0, ""
	case rules.mayBeRebound(r):
		return "", false, http.StatusForbidden, wrongHost
	case found && len(rules.credentials) > 0: // even on loopback, so that a wrong credential is noticed there
		return "", false, http.StatusUnauthorized, unknown
	case rules.open:
		return "anybody", false, 0, ""
	case fromLoopback(r) && slices.Contains(admin.OpenPaths, r.URL.Path):
		return "anybody", true, 0, ""
	case fromLoopback(r) && own.path != "":
		return "", false, http.StatusUnauthorized, fmt.Sprintf(unreadableCredential, own.path)
	case found:
		return "", false, http.StatusUnauthorized, unknown
	}
	return "", false, http.StatusUnauthorized, missingCredential
}

// mayBeRebound reports whether a request may come from a web page by DNS rebinding: a host name of the page's owner
// that resolves to this node. An open listener accepts any host name, as configured; there, only an Origin header
// identifies a browser.
func (rules *Rules) mayBeRebound(r *http.Request) bool {
	host := r.Host
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	isHost := func(name string) bool { return strings.EqualFold(name, host) }
	if isLocalName(host) || slices.ContainsFunc(rules.hosts, isHost) {
		return false
	}
	return r.Header.Get("Origin") != "" || (!rules.open && fromLoopback(r))
}

// isLocalName reports whether a host is an address, a name without a dot, or a name below localhost. The public DNS has
// no such names, so they cannot be used for DNS rebinding.
func isLocalName(host string) bool {
	_, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return err == nil || !strings.Contains(host, ".") || strings.HasSuffix(strings.ToLower(host), ".localhost")
}

func fromLoopback(r *http.Request) bool {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	return err == nil && from.Addr().Unmap().IsLoopback()
}
