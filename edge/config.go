package edge

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/cluster/presence"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/sendhook"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/link"
	"github.com/parley-chat/parley/region/notify"
)

// Limits are the limits for clients.
type Limits struct {
	FrameBytes     int // maximum size of a frame from a client
	SendsPerSecond int
	SendBurst      int
	// ConnectionsPerUser is how many sessions a user and their bots may have on this node. ConnectionsPerAddress is how
	// many connections may come from one address. 0 means no limit.
	ConnectionsPerUser    int
	ConnectionsPerAddress int
	// RequestsPerAddress is how many requests a second one address may send to each route that needs no token.
	// Expensive requests count more than once. 0 means no limit.
	RequestsPerAddress int
	// RequestsPerSecond is for reads, watches, read marks, typing and signals. ChangesPerSecond is for changes and
	// uploads. Some requests count more than once, see the records in package request. 0 means no limit.
	RequestsPerSecond int
	RequestBurst      int
	ChangesPerSecond  int
	ChangeBurst       int
	// Services have these rates instead.
	ServiceSendsPerSecond    int
	ServiceSendBurst         int
	ServiceRequestsPerSecond int
	ServiceRequestBurst      int
	ServiceChangesPerSecond  int
	ServiceChangeBurst       int
	// ReconnectsPerSecond is the rate at which clients sign in at this node, and at which it sends its clients away
	// when it drains. 0 means no limit.
	ReconnectsPerSecond int
	// QueueDelay is how long requests may wait in this node before it refuses some: see limits.Overload. 0 means no
	// limit.
	QueueDelay time.Duration
}

// ratesOf returns the rate limits for the tokens of a role.
func (l *Limits) ratesOf(role auth.Role) limits.Rates {
	if role == auth.RoleService {
		return limits.Rates{
			Sends:    limits.Rate{PerSecond: l.ServiceSendsPerSecond, Burst: l.ServiceSendBurst},
			Requests: limits.Rate{PerSecond: l.ServiceRequestsPerSecond, Burst: l.ServiceRequestBurst},
			Changes:  limits.Rate{PerSecond: l.ServiceChangesPerSecond, Burst: l.ServiceChangeBurst},
		}
	}
	return limits.Rates{
		Sends:    limits.Rate{PerSecond: l.SendsPerSecond, Burst: l.SendBurst},
		Requests: limits.Rate{PerSecond: l.RequestsPerSecond, Burst: l.RequestBurst},
		Changes:  limits.Rate{PerSecond: l.ChangesPerSecond, Burst: l.ChangeBurst},
	}
}

// Rules are the settings for clients that can change while the server runs.
type Rules struct {
	Verifier *auth.Verifier
	// Keys are auth.keys. Their ProbeToken is accepted, and they seal the codes that sign terminals in.
	Keys []auth.Key
	// Issuer signs people in and verifies its own tokens; nil for none.
	Issuer *signin.Issuer
	// Accounts are the settings of built-in accounts; nil if they are off.
	Accounts *Accounts
	Limits   Limits
	// Origins are the origins of web pages that may connect, besides the regions' own: "https://app.example.net", or
	// "https://*.example.net" for all hosts below that name.
	Origins []string
	// Directory says which users a search by name can find: "all", "contacts" or "none". Any other value counts as
	// "contacts".
	Directory string
	// SendHook decides which messages may be sent; nil allows all messages.
	SendHook *SendHook
}

type (
	// SendHook is the URL at which an app's backend accepts or rejects messages.
	SendHook = sendhook.Hook
	// SendHookConfig configures a SendHook.
	SendHookConfig = sendhook.Config
)

// NewSendHook returns a hook. It fails only for an invalid secret.
func NewSendHook(c SendHookConfig) (*SendHook, error) { return sendhook.New(c) }

// CallRelay is a TURN server that issues credentials.
type CallRelay = request.CallRelay

// Config configures a Server.
type Config struct {
	Region *region.Region
	Node   string
	// Links relays roaming clients to their home regions; nil if there are no other regions.
	Links *link.Links
	// Streams passes frames to event streams on other nodes; nil in a region of one node.
	Streams *Peers
	// Presence tracks the status of users. The server must be its SessionHost.
	Presence *presence.Tracker
	// Latency measures requests and deliveries; nil for none. It must be started.
	Latency *latency.Recorder
	// Files is the region's file storage; nil if the region accepts no uploads.
	Files *files.Files
	// FilesURL is the URL of a CDN that passes requests for files on to this region, or "".
	FilesURL string
	// Downloads is how many files may be open for clients at once. 0 means 1,024.
	Downloads int
	// Notifier notifies users who have no active client; nil for none.
	Notifier *notify.Notifier
	// CallRelay carries calls between clients that can't reach each other; nil for none.
	CallRelay CallRelay
	// Admin serves the administration API; nil for none.
	Admin api.AdminFunc
	// Export lets people download their own data; nil for no such route.
	Export api.ExportFunc
	// RegionURLs returns the current regions with their public URLs, including this one; nil for none.
	RegionURLs func() []wire.Place
	Rules
	// NoSearch means that the region does not index messages.
	NoSearch bool
	// ElectionTime is how long a change of leaders may take. 0 means the time for a log with the default election
	// timeout.
	ElectionTime time.Duration
	// IsLeaderless reports whether a shard has no leader for any node, while this node reaches the rest of its region.
	// The node then keeps its clients, and serves them the other shards. It may be nil.
	IsLeaderless func(ctx context.Context, shard int) bool
	// Heartbeat is the interval between pings. A client that is silent for twice that time is disconnected. 0 means
	// 30 s.
	Heartbeat time.Duration
	// StalledTimeout is how long a client may read nothing before it is disconnected. 0 means 5 min.
	StalledTimeout time.Duration
	// MaxQueuedEvents bounds the events in a session's queue. 0 means 256.
	MaxQueuedEvents int
	// QueueBudget bounds the bytes in the queues of all sessions: see sendqueue.Group. 0 means 128 MiB.
	QueueBudget int64
	// Compression compresses large frames for the WebSocket clients that support it.
	Compression bool
	// CheckHealth returns an error while this node must not serve clients for a reason outside the server. It may be
	// nil.
	CheckHealth func() error
	// CheckDisk returns an error while this node's disk hangs. The node then sends its clients away, because any of
	// their requests could get stuck. It must not block, and may be nil.
	CheckDisk func() error
	// CheckCertificate returns an error if clients that connect to a host would reject this node's certificate. Only
	// /readyz?dns then fails. It must not block, and may be nil.
	CheckCertificate func(host string) error
	// IsIrreplaceable reports whether no other node or region can serve this node's users while its commit log is
	// unavailable. The node then keeps its clients connected. It must not block. Nil means false.
	IsIrreplaceable func() bool
	// Now is the node's clock; nil means time.Now.
	Now func() time.Time
	// QueueDelays returns how long messages now wait in this node, for their response and for their delivery. It is
	// called every 100 ms. nil means that the server measures them: see limits.Overload.
	QueueDelays func() (answers, writes time.Duration)
	// TokenClock returns the time by which tokens expire. nil means the clock of the Verifier in Rules. A jump of the
	// node's clock must not sign out every client: TokenClock ignores the jump until the new time is confirmed.
	TokenClock func() time.Time
	// Metrics is where the server's metrics are registered; nil for none.
	Metrics prometheus.Registerer
	Logger  *slog.Logger
}

func (c *Config) setDefaults() {
	c.Heartbeat = cmp.Or(c.Heartbeat, 30*time.Second)
	c.StalledTimeout = cmp.Or(c.StalledTimeout, 5*time.Minute)
	c.MaxQueuedEvents = cmp.Or(c.MaxQueuedEvents, 256)
	c.QueueBudget = cmp.Or(c.QueueBudget, sendqueue.DefaultBudget)
	c.ElectionTime = cmp.Or(c.ElectionTime, new(commitlog.Config).ElectionTime())
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.RegionURLs == nil {
		c.RegionURLs = func() []wire.Place { return nil }
	}
}
