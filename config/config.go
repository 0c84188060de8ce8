package config

import (
	"net"
	"path/filepath"
	"strings"
	"time"
)

// Config is the configuration of one node.
type Config struct {
	Region  string `yaml:"region"`
	Node    string `yaml:"node"` // unique in the region
	DataDir string `yaml:"data_dir"`
	// AvailabilityZone names the nodes that may fail together. With Log.Replicas, a shard is spread over these zones.
	AvailabilityZone string `yaml:"availability_zone"`

	Edge    Edge                `yaml:"edge"`
	Admin   Admin               `yaml:"admin"`
	Metrics Metrics             `yaml:"metrics"`
	Peer    Peer                `yaml:"peer"`
	Gossip  Gossip              `yaml:"gossip"`
	Log     Log                 `yaml:"log"`
	Links   map[string][]string `yaml:"links"` // peer addresses in each other region, tried in turn
	Detours Detours             `yaml:"detours"`
	Probes  Probes              `yaml:"probes"`
	// Standby is the region that serves this region's users while this region is lost, or "" for none.
	Standby string `yaml:"standby"`
	// StandbyAfter is after how long without an answer a region counts as lost. Its standby then serves its users, and
	// new users are registered without asking it.
	StandbyAfter time.Duration `yaml:"standby_after"`
	Homes        Homes         `yaml:"homes"`
	// DropReplicasAfter is how long the region keeps a conversation that none of its users needs. 0 means forever.
	DropReplicasAfter time.Duration `yaml:"drop_replicas_after"`
	// Zones has the regions of each zone to which rooms can be pinned.
	Zones  map[string][]string `yaml:"zones"`
	Store  Store               `yaml:"store"`
	Backup Backup              `yaml:"backup"`
	// Encryption applies to Store, Backup and Files.
	Encryption Encryption `yaml:"encryption"`
	// Export are the systems that receive the region's events.
	Export        []ExportTarget `yaml:"export"`
	Recover       Recover        `yaml:"recover"`
	Files         Files          `yaml:"files"`
	Notifications Notifications  `yaml:"notifications"`
	SendHook      SendHook       `yaml:"send_hook"`
	TURN          TURN           `yaml:"turn"`
	// Search has the voters index messages, so that users can search them.
	Search bool   `yaml:"search"`
	Auth   Auth   `yaml:"auth"`
	Users  Users  `yaml:"users"`
	Limits Limits `yaml:"limits"`
}

// Homes has the settings for moving users to the region through which they connect.
type Homes struct {
	FollowUsers bool `yaml:"follow_users"` // whether the region moves them by itself
	// Period is how long a user must have connected through no other region. A seventh of it counts as a day.
	Period time.Duration `yaml:"period"`
	// ClosedRegions get no users by automatic moves. The list may include this region.
	ClosedRegions []string `yaml:"closed_regions"`
}

// The range of Homes.Period.
const MinHomesPeriod, MaxHomesPeriod = 14 * time.Second, 91 * 24 * time.Hour

// Probes has the settings for measuring the availability of the other regions at their client URLs.
type Probes struct {
	Every  time.Duration `yaml:"every"`   // 0 turns them off
	CAFile string        `yaml:"ca_file"` // certificate authorities to trust besides the system's
}

// Edge is the listener for clients.
type Edge struct {
	Listen string `yaml:"listen"`
	// Advertise is the region's public URL. It is empty only if the port is 0; the URL then follows from the listener's
	// port.
	Advertise string  `yaml:"advertise"`
	TLS       EdgeTLS `yaml:"tls"`
	Insecure  bool    `yaml:"insecure"` // allows other machines to connect without TLS
	// Origins are the origins of other web pages that may connect, besides the regions' own.
	Origins []string `yaml:"origins"`
	// Proxies are the addresses and networks of load balancers, which send the client's address by the PROXY protocol.
	// From other addresses, the protocol is refused.
	Proxies []string `yaml:"proxies"`
	// Compression compresses large frames for the WebSocket clients that support it.
	Compression bool `yaml:"compression"`
}

// EdgeTLS says where the certificate for clients comes from: from two files, or by ACME.
type EdgeTLS struct {
	CertFile string `yaml:"cert_file"`
	KeyFile  string `yaml:"key_file"`
	ACME     ACME   `yaml:"acme"`
}

// Admin is the listener for operators.
type Admin struct {
	Listen   string `yaml:"listen"`
	Insecure bool   `yaml:"insecure"` // allows requests from other machines without a credential
	// ObjectivesFile has the service-level objectives, for the buckets of metrics. The default is slo.yaml of this
	// package.
	ObjectivesFile string `yaml:"objectives_file"`
	// CredentialsFile has the credentials for requests from other machines, one on each line. Those in
	// ReadCredentialsFile are read-only.
	CredentialsFile     string `yaml:"credentials_file"`
	ReadCredentialsFile string `yaml:"read_credentials_file"`
	// Hosts are names by which programs on this machine reach the listener, besides addresses and names without a dot.
	Hosts []string `yaml:"hosts"`
}

// Metrics is the listener for Prometheus, which can be open to other machines. The admin listener serves the metrics
// too.
type Metrics struct {
	Listen string `yaml:"listen"` // "" for none
}

// Peer is the listener for other nodes, of this region and of others.
type Peer struct {
	Listen string `yaml:"listen"`
	// Advertise is the address for the other nodes of the region. It may be empty if there are none, or if the port is
	// 0.
	Advertise string  `yaml:"advertise"`
	TLS       PeerTLS `yaml:"tls"`
	Insecure  bool    `yaml:"insecure"` // allows connections with other machines without TLS
}

// PeerTLS names the files of mutual TLS between nodes. Without TLS, all are empty.
type PeerTLS struct {
	CAFile   string `yaml:"ca_file"`
	CertFile string `yaml:"cert_file"`
	KeyFile  string `yaml:"key_file"`
	// RequireRegion refuses nodes whose certificate names no region.
	RequireRegion bool `yaml:"require_region"`
}

// Gossip is the discovery of the nodes of a region. It is empty for a region of one node.
type Gossip struct {
	Listen    string   `yaml:"listen"`
	Advertise string   `yaml:"advertise"` // empty only if the port is 0
	Join      []string `yaml:"join"`
	KeyFile   string   `yaml:"key_file"`
	Insecure  bool     `yaml:"insecure"` // allows other machines to connect without a key
}

// Enabled reports whether the region may have other nodes.
func (g Gossip) Enabled() bool { return g.Listen != "" }

// Log has the settings for the region's commit log and for logging to standard error. Voters and Shards apply only
// to the bootstrap of the commit log.
type Log struct {
	Voters []string `yaml:"voters"` // nodes of this region
	Shards int      `yaml:"shards"` // the same in all regions
	// Replicas is how many voters store each shard: 3 or 5, or 0 for all of them.
	Replicas int `yaml:"replicas"`
	// ReplaceAfter is how long a voter may be down before its shards are copied to other voters; 0 means forever.
	ReplaceAfter time.Duration `yaml:"replace_after"`
	// ElectionTimeout is how long voters wait for their leader before they elect another one.
	ElectionTimeout time.Duration `yaml:"election_timeout"`
	// Keep is how long the log keeps the text of events that the database has.
	Keep time.Duration `yaml:"keep"`
	// PurgeWithin is how long deleted content may stay in the log's files, the search index and file storage.
	PurgeWithin time.Duration `yaml:"purge_within"`
	// ReserveBytes is the space that stays free on the disk of data_dir. 0 means 2 % of the disk, at most 1 GiB.
	ReserveBytes int `yaml:"reserve_bytes"`
	// FinalizeAfter is how long voters of a new version write entries that the former version can read, so that a
	// rollback is possible.
	FinalizeAfter time.Duration `yaml:"finalize_after"`
	// Format is LogText or LogJSON. Level is the lowest level that is logged: debug, info, warn or error.
	Format string `yaml:"format"`
	Level  string `yaml:"level"`
}

// The formats of a node's log messages.
const (
	LogText = "text"
	LogJSON = "json"
)

// Store is the SQL database for the region's history. Without a URL there is none.
type Store struct {
	URL string `yaml:"url"` // postgres://...; the password can also be in PGPASSWORD or in the file named by PGPASSFILE
	// UnflushedBytes is the approximate limit for the rows of a shard that the database lacks. At the limit, the shard
	// refuses messages.
	UnflushedBytes int `yaml:"unflushed_bytes"`
	// Zone is the zone or region in which the database stores this region's rows, with all their replicas.
	Zone string `yaml:"zone"`
}

// Encryption has the keys for encryption at rest. Without KeyFile, nothing is encrypted.
type Encryption struct {
	KeyFile string `yaml:"key_file"`
	// LostKeys are the IDs of keys that are gone for good. The region runs without what they encrypted.
	LostKeys []string `yaml:"lost_keys"`
}

// Backup is the schedule of backups of the region's log. Without To there is none.
type Backup struct {
	To    string        `yaml:"to"` // a folder, or s3://bucket/prefix
	Every time.Duration `yaml:"every"`
	Keep  time.Duration `yaml:"keep"` // how long a backup is kept; the latest one always is
	Zone  string        `yaml:"zone"` // the zone or region in which To is
	// Access to an S3-compatible store. Without CredentialsFile and IAMRole, AWS_ACCESS_KEY_ID and
	// AWS_SECRET_ACCESS_KEY are used.
	Endpoint        string `yaml:"endpoint"`         // URL; "" for AWS
	CredentialsFile string `yaml:"credentials_file"` // in the format of ~/.aws/credentials
	IAMRole         bool   `yaml:"iam_role"`         // use the role of the machine or pod in AWS
	Insecure        bool   `yaml:"insecure"`         // allows backups to another machine without TLS
}

// InS3 reports whether backups go to an S3-compatible store.
func (b Backup) InS3() bool { return strings.HasPrefix(b.To, s3Scheme) }

const s3Scheme = "s3://"

// Recover makes a node recover a region that has permanently lost most of its voters. All nodes may have this section:
// the other nodes ignore it.
type Recover struct {
	Node   string `yaml:"node"`   // the node that continues the log alone, once
	Backup string `yaml:"backup"` // a folder, or s3://bucket/prefix; "" for the data of the node
	// AllowEmptyShards starts shards empty if neither a surviving voter nor the backup has them.
	AllowEmptyShards bool `yaml:"allow_empty_shards"`
	// LostVoters are the voters of a region with log.replicas whose data is gone.
	LostVoters []string `yaml:"lost_voters"`
}

// Files has the settings for the files that users send.
type Files struct {
	To        string   `yaml:"to"`         // a folder that all nodes of the region share, or s3://bucket/prefix
	FileBytes int      `yaml:"file_bytes"` // maximum size of a file; 0 means that the region accepts no files
	UserBytes int      `yaml:"user_bytes"` // how much a user and their bots can store; 0 means no limit
	Types     []string `yaml:"types"`      // permitted media types, such as image/*; none permits all
	CopyBytes int      `yaml:"copy_bytes"` // approximate size of the copies of other regions' files
	CDNURL    string   `yaml:"cdn_url"`    // of a CDN in front of the region
	Zone      string   `yaml:"zone"`       // the zone or region in which To is
	// Access to an S3-compatible store, as in Backup.
	Endpoint        string `yaml:"endpoint"`
	CredentialsFile string `yaml:"credentials_file"`
	IAMRole         bool   `yaml:"iam_role"`
	Insecure        bool   `yaml:"insecure"`
}

// FilesTo returns where the region stores files, or "" if it accepts none. By default, a region of one node uses a
// folder in its data.
func (c *Config) FilesTo() string {
	switch {
	case c.Files.FileBytes == 0:
		return ""
	case c.Files.To == "" && !c.Gossip.Enabled():
		return filepath.Join(c.DataDir, "files")
	}
	return c.Files.To
}

// Auth has the settings for tokens of users.
type Auth struct {
	Keys   []Key         `yaml:"keys"`
	Leeway time.Duration `yaml:"leeway"` // the maximum difference between the issuer's clock and this one
	// MaxLife is the maximum lifetime of a token; 0 means no limit.
	MaxLife time.Duration `yaml:"max_life"`
	// SignInURL is the operator's sign-in page, which issues tokens; "" if there is none.
	SignInURL string   `yaml:"sign_in_url"`
	Accounts  Accounts `yaml:"accounts"`
	OIDC      OIDC     `yaml:"oidc"`
}

// OIDC is the OpenID provider that signs users in. Without an issuer there is none.
type OIDC struct {
	Issuer     string   `yaml:"issuer"` // its URL, exactly as in its tokens
	ClientID   string   `yaml:"client_id"`
	SecretFile string   `yaml:"secret_file"` // "" for a public client
	Scopes     []string `yaml:"scopes"`      // besides openid
	UserClaim  string   `yaml:"user_claim"`  // the claim with the user's name
	Audiences  []string `yaml:"audiences"`   // accepted in its tokens, besides ClientID
	// SubjectClaim is the claim with a person's permanent ID; "" for sub, or what the provider uses in its place.
	SubjectClaim string `yaml:"subject_claim"`
	// RequireVerifiedEmail refuses people of whose address the provider does not say that it is verified.
	RequireVerifiedEmail bool     `yaml:"require_verified_email"`
	Domains              []string `yaml:"domains"`      // the organizations that may sign in; none for all
	Groups               []string `yaml:"groups"`       // the groups that may sign in; none for all
	GroupsClaim          string   `yaml:"groups_claim"` // the claim with a person's groups
	// SessionLife is how long a browser stays signed in, at most Auth.MaxLife.
	SessionLife time.Duration `yaml:"session_life"`
}

// Key is a key that signs tokens.
type Key struct {
	ID         string `yaml:"id"`  // the kid header of its tokens; may be empty
	Alg        string `yaml:"alg"` // HS256
	SecretFile string `yaml:"secret_file"`
	Role       string `yaml:"role"` // of all its tokens: participant, service, or "" for ordinary users
}

// Users has the settings for what users see of each other.
type Users struct {
	// Directory says which other users a user finds by a part of their name: contacts, all or none.
	Directory string `yaml:"directory"`
}

// Limits are the limits for clients.
type Limits struct {
	FrameBytes     int `yaml:"frame_bytes"` // of one WebSocket message
	SendsPerSecond int `yaml:"sends_per_second"`
	SendBurst      int `yaml:"send_burst"`
	// Simultaneous connections to this node; 0 means no limit.
	ConnectionsPerUser    int `yaml:"connections_per_user"`
	ConnectionsPerAddress int `yaml:"connections_per_address"`
	// RequestsPerAddress is the rate per second from one address on each route that needs no token; 0 means no limit.
	RequestsPerAddress int `yaml:"requests_per_address"`
	// Changes create rooms or change their members. All other frames except messages are requests. A large one counts
	// as several.
	RequestsPerSecond int `yaml:"requests_per_second"`
	RequestBurst      int `yaml:"request_burst"`
	ChangesPerSecond  int `yaml:"changes_per_second"`
	ChangeBurst       int `yaml:"change_burst"`
	// Tokens with the role service have these rates instead.
	ServiceSendsPerSecond    int `yaml:"service_sends_per_second"`
	ServiceSendBurst         int `yaml:"service_send_burst"`
	ServiceRequestsPerSecond int `yaml:"service_requests_per_second"`
	ServiceRequestBurst      int `yaml:"service_request_burst"`
	ServiceChangesPerSecond  int `yaml:"service_changes_per_second"`
	ServiceChangeBurst       int `yaml:"service_change_burst"`
	// ReconnectsPerSecond is the maximum rate at which clients sign in at this node, and at which it disconnects them
	// when it stops.
	ReconnectsPerSecond int `yaml:"reconnects_per_second"`
	// QueueDelay is how long requests may wait in this node before it refuses some; 0 means any time.
	QueueDelay time.Duration `yaml:"queue_delay"`
}

// Defaults returns the default settings that do not depend on others. Load completes and validates them.
func Defaults() *Config {
	return &Config{
		StandbyAfter: 10 * time.Second,
		Detours:      Detours{Enabled: true},
		Probes:       Probes{Every: 10 * time.Second},
		Homes:        Homes{Period: 7 * 24 * time.Hour},

		DropReplicasAfter: 7 * 24 * time.Hour,

		Edge:  Edge{TLS: EdgeTLS{ACME: ACME{Directory: letsEncrypt}}},
		Admin: Admin{Listen: "127.0.0.1:9080"},
		Log: Log{
			Shards:          4,
			ReplaceAfter:    30 * time.Minute,
			ElectionTimeout: 600 * time.Millisecond,
			Keep:            7 * 24 * time.Hour,
			PurgeWithin:     24 * time.Hour,
			FinalizeAfter:   24 * time.Hour,
			Format:          LogText,
			Level:           "info",
		},
		Store:         Store{UnflushedBytes: 10 << 30},
		Backup:        Backup{Every: 24 * time.Hour, Keep: 30 * 24 * time.Hour},
		Files:         Files{FileBytes: 100 << 20, UserBytes: 10 << 30, CopyBytes: 1 << 30},
		Notifications: Notifications{Content: true, SMTP: SMTP{After: 15 * time.Minute}},
		TURN:          TURN{MinPort: 61000, MaxPort: 61999, AllocationsPerUser: 32, BytesPerSecond: 4 << 20},
		SendHook:      SendHook{Timeout: 2 * time.Second, OnFailure: HookUnavailable},
		Search:        true,
		Auth: Auth{
			Leeway: 30 * time.Second,
			OIDC: OIDC{
				Scopes:      []string{"profile", "email"},
				UserClaim:   "preferred_username",
				GroupsClaim: "groups",
				SessionLife: 7 * 24 * time.Hour,
			},

			Accounts: Accounts{Inviters: "everyone", SessionLife: 30 * 24 * time.Hour, AttemptsPerAddress: 20},
		},
		Users: Users{Directory: "contacts"},
		Limits: Limits{
			FrameBytes:          256 << 10,
			SendsPerSecond:      50,
			SendBurst:           200,
			ConnectionsPerUser:  50,
			RequestsPerAddress:  2000,
			RequestsPerSecond:   500,
			RequestBurst:        20_000,
			ChangesPerSecond:    20,
			ChangeBurst:         1000,
			ReconnectsPerSecond: 1000,
			QueueDelay:          500 * time.Millisecond,

			ServiceSendsPerSecond:    2000,
			ServiceSendBurst:         10_000,
			ServiceRequestsPerSecond: 10_000,
			ServiceRequestBurst:      200_000,
			ServiceChangesPerSecond:  5000,
			ServiceChangeBurst:       50_000,
		},
	}
}

// complete sets the defaults that depend on other settings. Without TLS, listeners are open only to this machine.
func (c *Config) complete() {
	listen := func(addr *string, port string, open bool) {
		switch {
		case *addr != "":
		case open:
			*addr = ":" + port
		default:
			*addr = "127.0.0.1:" + port
		}
	}

	edge, peer, gossip := &c.Edge, &c.Peer, &c.Gossip
	edge.Advertise = canonicalOrigin(edge.Advertise)
	c.Files.CDNURL = canonicalOrigin(c.Files.CDNURL)
	for i := range edge.Origins {
		edge.Origins[i] = canonicalOrigin(edge.Origins[i])
	}

	listen(&edge.Listen, "8080", edge.Insecure || edge.TLS.IsOn())
	if addr := reachableAddress(edge.Listen); edge.Advertise == "" && addr != "" {
		edge.Advertise = "http://" + addr
		if edge.TLS.IsOn() {
			edge.Advertise = "https://" + addr
		}
	}

	for _, address := range []*string{&peer.Advertise, &gossip.Advertise} {
		if host, port, err := net.SplitHostPort(*address); err == nil {
			*address = net.JoinHostPort(host, port) // templates such as the Helm chart put IPv4 in brackets too
		}
	}

	listen(&peer.Listen, "7946", peer.Insecure || peer.TLS.CertFile != "")
	if peer.Advertise == "" {
		peer.Advertise = reachableAddress(peer.Listen)
	}

	if gossip.Listen != "" || gossip.Advertise != "" || len(gossip.Join) > 0 || gossip.KeyFile != "" ||
		gossip.Insecure {
		listen(&gossip.Listen, "7947", gossip.Insecure || gossip.KeyFile != "")
		if gossip.Advertise == "" {
			gossip.Advertise = reachableAddress(gossip.Listen)
		}
	} else if len(c.Log.Voters) == 0 {
		c.Log.Voters = []string{c.Node}
	}

	for i := range c.Auth.Keys {
		if k := &c.Auth.Keys[i]; k.Alg == "" {
			k.Alg = hs256
		}
	}
}

// FileNames returns the files that the settings name, without directories.
func (c *Config) FileNames() (names []string) {
	for _, name := range c.files() {
		if *name != "" {
			names = append(names, *name)
		}
	}
	return names
}

// directories are the settings that name a directory.
func (c *Config) directories() []*string {
	directories := []*string{&c.DataDir}
	for _, target := range []*string{&c.Files.To, &c.Backup.To, &c.Recover.Backup} {
		if !strings.Contains(*target, "://") {
			directories = append(directories, target)
		}
	}
	return directories
}

// files are the settings that name a file.
func (c *Config) files() []*string {
	files := []*string{
		&c.Edge.TLS.CertFile, &c.Edge.TLS.KeyFile, &c.Probes.CAFile, &c.Encryption.KeyFile, &c.TURN.SecretFile,
		&c.Peer.TLS.CAFile, &c.Peer.TLS.CertFile, &c.Peer.TLS.KeyFile, &c.Gossip.KeyFile, &c.Admin.ObjectivesFile,
		&c.Admin.CredentialsFile, &c.Admin.ReadCredentialsFile, &c.Backup.CredentialsFile, &c.Files.CredentialsFile,
		&c.Auth.OIDC.SecretFile,
		&c.Notifications.PushKeyFile, &c.Notifications.SMTP.SecretFile, &c.Notifications.Webhook.SecretFile,
		&c.Edge.TLS.ACME.CAFile, &c.SendHook.SecretFile,
	}

	for i := range c.Auth.Keys {
		files = append(files, &c.Auth.Keys[i].SecretFile)
	}
	for i := range c.Export {
		files = append(files, &c.Export[i].SecretFile, &c.Export[i].CAFile)
	}

	return files
}
