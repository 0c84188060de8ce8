package client

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Config configures a client. Only URLs and Token are required.
type Config struct {
	// URLs are base URLs of nodes or regions, such as https://us-east.example.net. If one does not answer with a
	// welcome, the client tries the next one.
	URLs []string
	// Roam makes the client connect to other regions while none of URLs answers with a welcome. It learns them from
	// /v1/locate and goaway frames. The client returns once one of URLs is clearly nearer, or the user's home region is
	// no farther away. It also leaves a region that an operator drains.
	Roam bool
	// Token returns a token. It is called before each connection. The client gives up if the server refuses a token
	// and Token then returns the same one again. The client belongs to the user of its first welcome, and ends with
	// ErrUserChanged if Token returns another user's token.
	Token func(context.Context) (string, error)
	// Device is the name of this device for the server.
	Device string
	// Calls asks for the signals of other clients: see Client.Signal.
	Calls bool
	// NoRoomReceipts declines other members' read marks in rooms and groups. The user's own marks and those of
	// one-to-one conversations still arrive.
	NoRoomReceipts bool
	// KeepCopies delivers each copy of a message that two regions have accepted as the server sends it, instead of the
	// second one as a dup. It suits an application that merges events with pages of history, by their From and Key.
	KeepCopies bool
	// Resume is where delivery continues, from Client.ResumeState of an earlier client of the same user.
	Resume ResumeState
	// Cursors are the events that the application has, from an earlier call of Client.Cursors, in place of Resume.
	// Other conversations begin after their head, even if they are new.
	Cursors map[event.Conv]event.Cursor
	// Handlers receive events and other notifications.
	Handlers Handlers
	// HandlersFor returns handlers that use the client, in place of Handlers. New calls it before the client connects.
	HandlersFor func(*Client) Handlers

	// Dial connects to a TCP address. The default is a net.Dialer, with the proxy that the environment names.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
	// TLS is the configuration for https URLs; nil means Go's defaults.
	TLS *tls.Config
	// Binary requests frames as protobuf, which are smaller. Handlers.Frame still receives them as JSON.
	Binary bool
	// Compression offers permessage-deflate, for large frames without a token.
	Compression bool
	// Logger logs lost connections and violations. The default logs nothing.
	Logger *slog.Logger
	// MinBackoff and MaxBackoff bound the delay before the next connection. Within these bounds, the delay is a quarter
	// of the time without a connection, so that clients return soon after a short restart of a node. Each client then
	// adds or subtracts up to half of the delay at random. A new message shortens the delay to MinBackoff. The defaults
	// are 250 ms and 30 s.
	MinBackoff, MaxBackoff time.Duration
	// MaxWaiting bounds the messages and requests that wait for an answer. The default is 1024.
	MaxWaiting int

	helloBytes int // maximum size of the cursors in a hello; smaller in tests
	// socketDelay is how long an event stream lasts before the client tries a WebSocket again. It doubles with each
	// attempt.
	socketDelay time.Duration
}

// Handlers are called one at a time, from the goroutine that reads the connection. A handler that blocks also blocks
// the connection. So methods that wait for the server, such as Send, return ErrInHandler there, and a handler must not
// wait for another goroutine that calls them. Each handler is optional.
type Handlers struct {
	// Event receives each event, in the order of its origin.
	Event func(*event.Event)
	// Stalled is called with true when Event is held up in a conversation, because events that the client has missed
	// are unavailable. History may still return the newest page. The call is repeated if more events were missed, as
	// after a reconnect. It is called with false when Event has caught up, or the user has left.
	Stalled func(conv event.Conv, isStalled bool)
	// Early receives the live events of a stalled conversation, each at most once. They don't count as delivered: Event
	// receives them again, after the missed ones. A read mark that covers them also covers the missed ones.
	Early func(*event.Event)
	// Effect receives a live change of a room that the application can apply without calling Info or Members. Event
	// receives the same pointer afterward: apply the effect in that call. If a page has already delivered the event,
	// Event is not called again.
	Effect func(*event.Event, *wire.Effect)
	// Conversation receives each conversation of the user after a welcome, and each one that the server announces
	// later.
	Conversation func(*wire.Conversation)
	// State is called when a connection is established and when one is lost.
	State func(State)
	// Violation receives the server's protocol violations.
	Violation func(Violation)
	// Notice receives marks, typing, signals, presence, outage, goaway, and errors that answer no request, such as
	// not_found for a conversation that the user has left.
	Notice func(wire.ServerFrame)
	// Frame receives the bytes of every message, before they are decoded. They are valid during the call.
	Frame func(msg []byte)
}

// State is a change of the connection.
type State struct {
	URL     string
	Welcome *wire.Welcome // nil if there is no connection
	Err     error         // why there is no connection
	Reason  string        // the server's explanation, for people; may be empty
	Retry   time.Duration // delay until the next attempt, if there is no connection
	// TokenRefused means that there is no next attempt unless Config.Token returns another token: the client ends.
	TokenRefused bool
}

// StaticToken returns a Config.Token that always returns s.
func StaticToken(s string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return s, nil }
}

func (cfg *Config) setDefaults() error {
	if cfg.Token == nil {
		return errors.New("client: Token: missing: want a function such as StaticToken")
	}

	urls, err := endpoints(cfg.URLs)
	if err != nil {
		return fmt.Errorf("client: URLs: %w", err)
	}
	cfg.URLs = urls

	if len(cfg.Cursors) > 0 && (len(cfg.Resume.cursors) > 0 || cfg.Resume.isSet()) {
		return errors.New("client: Resume, Cursors: want only one of them")
	}

	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.MinBackoff <= 0 {
		cfg.MinBackoff = 250 * time.Millisecond
	}
	if cfg.MaxBackoff <= 0 {
		cfg.MaxBackoff = 30 * time.Second
	}
	if cfg.helloBytes <= 0 {
		cfg.helloBytes = wire.FrameBytes - 2*wire.MaxToken
	}
	if cfg.socketDelay <= 0 {
		cfg.socketDelay = minSocketDelay
	}
	if cfg.MaxWaiting <= 0 {
		cfg.MaxWaiting = 1024
	}

	return nil
}

// endpoints returns the WebSocket URLs for base URLs.
func endpoints(bases []string) ([]string, error) {
	if len(bases) == 0 {
		return nil, errors.New("empty: want at least one URL, such as http://127.0.0.1:8080")
	}

	out := make([]string, 0, len(bases))
	for _, base := range bases {
		u, err := url.Parse(base)
		if err != nil {
			return nil, err
		}

		switch u.Scheme {
		case "http":
			u.Scheme = "ws"
		case "https":
			u.Scheme = "wss"
		default:
			return nil, fmt.Errorf("%q: want an http or https URL", base)
		}
		if u.Host == "" || u.User != nil || u.RawQuery != "" {
			return nil, fmt.Errorf("%q: want a URL with a host and without credentials or a query", base)
		}

		u.Path = strings.TrimSuffix(u.Path, "/") + "/v1/ws"
		out = append(out, u.String())
	}

	return out, nil
}

// retryDelay returns the delay before the next connection, given how long the client has been disconnected.
func (cfg *Config) retryDelay(outage time.Duration) time.Duration {
	d := max(min(outage/4, cfg.MaxBackoff), cfg.MinBackoff)
	return d/2 + rand.N(d) //nolint:gosec // jitter
}
