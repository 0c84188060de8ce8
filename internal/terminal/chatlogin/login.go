package chatlogin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"strings"
	"time"
)

// checkTimeout is how long the check of a remembered session may delay the chat.
const checkTimeout = 3 * time.Second

// ErrSignedOut means that there is no session for the server.
var ErrSignedOut = errors.New("not signed in")

// Config configures a Login.
type Config struct {
	URL string // of a region or node
	Dir string // where sessions are stored; "" if they can't be
	Out io.Writer
	// Ask prompts for a secret. It is nil if there is no terminal.
	Ask func(ctx context.Context, prompt string) (string, error)
	// Browse opens a link in a browser on this machine. It is nil if there is none.
	Browse func(link string) error
}

// Login is a user's access to one server.
type Login struct {
	cfg    Config
	server *url.URL // without a final slash
}

// New returns a Login. It fails only if the URL is invalid.
func New(cfg Config) (*Login, error) {
	u, err := url.Parse(strings.TrimRight(cfg.URL, "/"))
	isWebURL := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
	if !isWebURL || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return nil, errors.New("want a URL such as https://chat.example.net, without credentials or a query")
	}
	u.Host = strings.ToLower(u.Host)
	return &Login{cfg, u}, nil
}

// Token returns the token of the remembered session, or signs in: with the password of user, or through the browser if
// user is "". Without a terminal it returns ErrSignedOut instead.
func (l *Login) Token(ctx context.Context, user string) (string, error) {
	s, err := l.load()
	isUsable := err == nil && (user == "" || strings.EqualFold(user, s.User))
	switch {
	case isUsable && (l.cfg.Ask == nil || !l.hasEnded(ctx, s)):
		return s.Token, nil
	case l.cfg.Ask == nil:
		return "", ErrSignedOut
	case isUsable:
		l.printf("Your session has ended. Sign in again.\n")
	}

	if s, err = l.signIn(ctx, user); err != nil {
		return "", fmt.Errorf("sign in to %s: %w", l.server, err)
	}
	l.printf("Signed in as %s.\n", s.User)

	if err := l.save(s); err != nil {
		l.printf("You'll have to sign in again next time, because the session can't be saved: %v\n", err)
	}
	return s.Token, nil
}

// hasEnded reports whether the server refuses a session. If it doesn't respond, the chat client finds another region.
func (l *Login) hasEnded(ctx context.Context, s session) bool {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	return hasStatus(l.request(ctx, http.MethodGet, "/v1/bots", s.Token, nil, nil), http.StatusUnauthorized)
}

// signIn starts a session. It asks the server first, so that nobody signs in at a mistyped URL in vain.
func (l *Login) signIn(ctx context.Context, user string) (session, error) {
	if user != "" && !l.isPrivate() {
		return session{}, errors.New("the password would be sent unencrypted: use an https URL")
	}

	var methods struct {
		Accounts bool `json:"accounts"`
	}
	switch err := l.request(ctx, http.MethodGet, "/v1/login", "", nil, &methods); {
	case hasStatus(err, http.StatusNotFound):
		return session{}, errors.New("this server accepts only tokens: set --token-file or PARLEY_TOKEN")
	case err != nil:
		return session{}, err
	case user == "":
		return l.signInWithBrowser(ctx)
	case !methods.Accounts:
		return session{}, errors.New("this server has no passwords: leave out --user to sign in through the browser")
	}

	password, err := l.cfg.Ask(ctx, "Password for "+user+": ")
	if err != nil {
		return session{}, err
	}
	return l.start(ctx, "/v1/login/password", map[string]any{"user": user, "password": password, "token": true})
}

// isPrivate reports whether requests to the server are encrypted, or stay on this machine.
func (l *Login) isPrivate() bool {
	host := l.server.Hostname()
	ip, _ := netip.ParseAddr(host) // a name is no loopback address
	return l.server.Scheme == "https" || ip.IsLoopback() || host == "localhost" || strings.HasSuffix(host, ".localhost")
}

// start sends a request that starts a session.
func (l *Login) start(ctx context.Context, path string, body map[string]any) (s session, err error) {
	body["device"] = "parley chat"
	if host, err := os.Hostname(); err == nil {
		body["device"] = fmt.Sprintf("parley chat on %.40s", host)
	}
	err = l.request(ctx, http.MethodPost, path, "", body, &s)
	return s, err
}

// Remembered returns the user and the token of the remembered session, or "" for both.
func (l *Login) Remembered() (user, token string) {
	s, _ := l.load() // a session that can't be read has no user
	return s.User, s.Token
}

// SignOut ends the remembered session. If the server can't confirm that, the session is kept for another attempt.
func (l *Login) SignOut(ctx context.Context) error {
	s, err := l.load()
	if errors.Is(err, ErrSignedOut) {
		l.printf("You aren't signed in to %s.\n", l.server)
		return nil
	}
	if err != nil {
		return err
	}

	err = l.request(ctx, http.MethodDelete, "/v1/session", s.Token, nil, nil)
	if hasStatus(err, http.StatusConflict) { // the browser's token has no ID
		l.printf("This token can't be revoked on its own. It stays valid until it expires.\n")
	} else if err != nil {
		return fmt.Errorf("sign out of %s: %w", l.server, err)
	}

	if err := os.Remove(l.file()); err != nil {
		return err
	}
	l.printf("Signed out %s.\n", s.User)
	return nil
}

func (l *Login) printf(format string, args ...any) {
	_, _ = fmt.Fprintf(l.cfg.Out, format, args...) // the terminal may be gone
}
