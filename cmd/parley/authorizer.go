package main

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/config"
)

// adminRules decide which requests an admin listener serves. They are immutable: a reload creates new ones.
type adminRules struct {
	credentials []credential
	hosts       []string // host names of the listener, besides addresses and local names
	open        bool     // accessible to other machines without a credential
}

// adminRulesOf returns the rules of a configuration. It logs a warning if they protect nothing.
func adminRulesOf(c *config.Config, f *configFiles, logger *slog.Logger) *adminRules {
	if c.IsAdminOpen() {
		logger.Warn("the admin listener allows all commands from other machines without a credential: set admin.credentials_file", "listen", c.Admin.Listen)
	}
	return &adminRules{credentials: f.operators, hosts: c.Admin.Hosts, open: c.IsAdminOpen()}
}

// authorizer decides which requests an admin listener serves, and writes the audit log.
type authorizer struct {
	next    http.Handler
	log     *slog.Logger
	rules   atomic.Pointer[adminRules]
	refused *rate.Limiter // limits the log lines about refused requests
}

func newAuthorizer(next http.Handler, rules *adminRules, log *slog.Logger) *authorizer {
	if rules == nil {
		rules = &adminRules{}
	}
	a := &authorizer{next: next, log: log, refused: rate.NewLimiter(1, 10)}
	a.rules.Store(rules)
	return a
}

// ServeHTTP implements http.Handler.
func (a *authorizer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	rules := a.rules.Load()
	if r.URL.Path == "/metrics" { // Prometheus has no credential
		if rules.mayBeRebound(r) {
			a.refuse(w, r, "", http.StatusForbidden, wrongHost)
			return
		}
		a.next.ServeHTTP(w, r)
		return
	}
	caller, readOnly, status, problem := rules.identify(r)
	if problem != "" {
		a.refuse(w, r, caller, status, problem)
		return
	}
	request, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxAdminRequest))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.Body = io.NopCloser(bytes.NewReader(request))
	onlyReads := readsOnly[r.URL.Path]
	switch {
	case onlyReads != nil && onlyReads(request):
		a.next.ServeHTTP(w, r)
	case readOnly:
		a.refuse(w, r, caller, http.StatusForbidden, "read-only credential: want one of admin.credentials_file")
	case strings.HasPrefix(r.URL.Path, "/debug/pprof/"):
		a.next.ServeHTTP(w, r)
	default:
		a.audit(w, r, caller, request)
	}
}

func (a *authorizer) refuse(w http.ResponseWriter, r *http.Request, caller string, status int, problem string) {
	if a.refused.Allow() {
		a.log.Warn("admin request refused", "who", caller, "from", r.RemoteAddr, "action", r.URL.Path, "why", problem)
	}
	if status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	http.Error(w, problem, status)
}

// audit serves a request and logs its sender and its result, also if the answer is interrupted. It ignores the log
// level, which is for other messages.
func (a *authorizer) audit(w http.ResponseWriter, r *http.Request, caller string, request []byte) {
	answer := &auditedAnswer{ResponseWriter: w, status: http.StatusOK}
	result := "the answer is incomplete"
	defer func() {
		line := slog.NewRecord(time.Now(), slog.LevelInfo, "audit", 0)
		line.Add("who", caller, "from", r.RemoteAddr, "action", r.URL.Path, "question", shorten(request), "status", answer.status, "result", result)
		_ = a.log.Handler().Handle(context.WithoutCancel(r.Context()), line) // an error of the log cannot be reported anywhere else
	}()
	a.next.ServeHTTP(answer, r)
	result = answer.result()
}

const (
	wrongHost         = "Host: want an address of the node, localhost, or a name in admin.hosts"
	unknownCredential = "unknown credential: want one of the node's admin.credentials_file or admin.read_credentials_file"
)

// identify returns the name of a request's sender, and whether their credential is read-only. If the request is
// refused, it returns the status and the reason.
func (rules *adminRules) identify(r *http.Request) (caller string, readOnly bool, status int, problem string) {
	secret, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	unknown := unknownCredential
	if strings.Contains(secret, " ") {
		unknown += ", without the name before it"
	}
	if c := findCredential(rules.credentials, []byte(secret)); found && c != nil {
		return c.name, c.readOnly, 0, ""
	}
	switch {
	case rules.mayBeRebound(r):
		return "", false, http.StatusForbidden, wrongHost
	case found && len(rules.credentials) > 0: // also from the node's own machine, so that a wrong credential is noticed there
		return "", false, http.StatusUnauthorized, unknown
	case fromLoopback(r):
		return "loopback", false, 0, ""
	case rules.open:
		return "anybody", false, 0, ""
	case found:
		return "", false, http.StatusUnauthorized, unknown
	}
	return "", false, http.StatusUnauthorized, "missing credential: set PARLEY_CREDENTIAL_FILE to its file"
}

// mayBeRebound reports whether a request may come from a web page by DNS rebinding: a host name of the page's owner
// that resolves to this node. An open listener accepts any host name, as configured; there, only an Origin header
// identifies a browser.
func (rules *adminRules) mayBeRebound(r *http.Request) bool {
	host := r.Host
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if isLocalName(host) || slices.ContainsFunc(rules.hosts, func(name string) bool { return strings.EqualFold(name, host) }) {
		return false
	}
	return r.Header.Get("Origin") != "" || !rules.open && fromLoopback(r)
}

// isLocalName reports whether a host is an address, a name without a dot, or a name below localhost. The public DNS has no
// such names, so they cannot be used for DNS rebinding.
func isLocalName(host string) bool {
	_, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return err == nil || !strings.Contains(host, ".") || strings.HasSuffix(strings.ToLower(host), ".localhost")
}

func fromLoopback(r *http.Request) bool {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	return err == nil && from.Addr().Unmap().IsLoopback()
}

// readsOnly has the actions that may be called with a read-only credential, each with a function that reports whether
// a request changes nothing and reads no messages. All others need a full credential, and are written to the audit
// log.
var readsOnly = map[string]func(question []byte) bool{
	"/status": alwaysReadsOnly, "/locate": alwaysReadsOnly, "/where": alwaysReadsOnly, "/slo": alwaysReadsOnly, "/shards": alwaysReadsOnly,
	"/bots":   alwaysReadsOnly,
	"/places": alwaysReadsOnly,
	"/voters": readsOnlyIf(func(q votersChange) bool { return q == votersChange{} }),
	"/erase":  readsOnlyIf(func(q eraseRequest) bool { return q.OnlyCount }),

	"/leaving":       readsOnlyIf(func(q rehomeRequest) bool { return q.Dry || q.User != "" }), // otherwise it redirects new users
	"/remove-region": readsOnlyIf(func(q removalRequest) bool { return q.Dry }),
}

func alwaysReadsOnly([]byte) bool { return true }

// readsOnlyIf returns a function for readsOnly that decodes a request as the action itself does, and passes it to
// onlyReads.
func readsOnlyIf[Q any](onlyReads func(Q) bool) func([]byte) bool {
	return func(request []byte) bool {
		var q Q
		err := decodeFrom(bytes.NewReader(request), &q)
		return err == nil && onlyReads(q)
	}
}

// maxAudited bounds the request and the answer in a line of the audit log, in bytes.
const maxAudited = 1024

func shorten(text []byte) string {
	if len(text) > maxAudited {
		return string(text[:maxAudited]) + "..."
	}
	return string(text)
}

// auditedAnswer records the status of an answer and the end of its text.
type auditedAnswer struct {
	http.ResponseWriter
	status int
	end    []byte // the latest write, up to maxAudited bytes
}

// WriteHeader implements http.ResponseWriter.
func (a *auditedAnswer) WriteHeader(status int) {
	a.status = status
	a.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (a *auditedAnswer) Write(p []byte) (int, error) {
	a.end = append(a.end[:0], p[:min(len(p), maxAudited)]...)
	return a.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (a *auditedAnswer) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// result returns the text of the answer; for an answer with several stages, that of the last one. It leaves out
// binary content.
func (a *auditedAnswer) result() string {
	if a.Header().Get("Content-Type") == "" { // a copy of the log
		return "done"
	}
	return string(bytes.TrimSpace(a.end))
}
