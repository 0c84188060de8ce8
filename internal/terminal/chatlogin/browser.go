package chatlogin

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"golang.org/x/oauth2"
)

// browserTimeout is how long the loopback port waits for the browser.
const browserTimeout = 15 * time.Minute

// flow is one sign-in through the browser.
type flow struct {
	*Login
	verifier string
}

// signInWithBrowser signs in through a browser on this machine if one opens, and otherwise asks for the code.
func (l *Login) signInWithBrowser(ctx context.Context) (session, error) {
	f := flow{l, oauth2.GenerateVerifier()}
	link := f.page(oauth2.S256ChallengeFromVerifier(f.verifier))
	if l.cfg.Browse == nil {
		return f.askForCode(ctx, link)
	}

	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return f.askForCode(ctx, link)
	}
	defer listener.Close()

	_, port, _ := net.SplitHostPort(listener.Addr().String()) // a TCP address has one
	if l.cfg.Browse(link+"."+port) != nil {
		return f.askForCode(ctx, link)
	}

	l.printf("Continue in your browser. If it didn't open, visit this link on this computer, or use --no-browser:\n"+
		"\n  %s.%s\n\n", link, port)
	return f.waitForCode(ctx, listener)
}

// page returns the URL of the web client's approval page.
func (f flow) page(request string) string { return f.server.String() + "/#terminal=" + request }

// askForCode has the user paste the code, until the server accepts one.
func (f flow) askForCode(ctx context.Context, link string) (session, error) {
	f.printf("To sign in, open this link in a browser on any device:\n\n  %s\n\n", link)
	for {
		code, err := f.cfg.Ask(ctx, "Paste the code from that page (it stays hidden): ")
		if err != nil {
			return session{}, err
		}
		s, err := f.redeem(ctx, code)
		if !hasStatus(err, http.StatusBadRequest) {
			return s, err
		}
		f.printf("%v\n", err)
	}
}

// waitForCode serves the loopback port until the browser brings a code that the server accepts. Any program or web page
// can reach that port, so other requests don't end the wait.
func (f flow) waitForCode(ctx context.Context, listener net.Listener) (session, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, browserTimeout, errors.New("timed out waiting for the browser"))
	defer cancel()

	sessions := make(chan session, 1)
	routes := http.NewServeMux()
	routes.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close")
		s, err := f.redeem(ctx, r.URL.Query().Get("code"))
		if err != nil {
			http.Error(w, fmt.Sprintf("Couldn't sign in to parley chat. %v", err), http.StatusBadRequest)
			return
		}

		w.Header().Set("Content-Length", "0")
		w.Header().Set("Location", f.page("done"))
		w.WriteHeader(http.StatusSeeOther)
		_ = http.NewResponseController(w).Flush() // before the server closes; the browser may be gone

		select {
		case sessions <- s:
		default:
		}
	})

	server := &http.Server{Handler: routes, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(listener) }() // ends with Close
	defer server.Close()

	select {
	case s := <-sessions:
		return s, nil
	case <-ctx.Done():
		return session{}, context.Cause(ctx)
	}
}

// redeem exchanges a code for a session.
func (f flow) redeem(ctx context.Context, code string) (session, error) {
	return f.start(ctx, "/v1/terminal/token", map[string]any{"code": strings.TrimSpace(code), "verifier": f.verifier})
}
