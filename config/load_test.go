package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// minimal is the least that a configuration says: four lines.
const minimal = `region: us-east
node: us-east-1
data_dir: data
auth: { keys: [ { id: k1, secret_file: secret } ] }
`

// load loads a file with this text, and returns the file's folder too.
func load(t *testing.T, text string, environ ...string) (*Config, string, error) {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "node.yaml")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	c, err := Load(file, environ)
	return c, dir, err
}

func TestMinimalConfigurationHasDefaults(t *testing.T) {
	c, dir, err := load(t, minimal)
	require.NoError(t, err)
	require.Equal(t, &Config{
		Region: "us-east", Node: "us-east-1", DataDir: filepath.Join(dir, "data"),
		StandbyAfter: 10 * time.Second, DropReplicasAfter: 7 * 24 * time.Hour,
		Detours: Detours{Enabled: true},
		Probes:  Probes{Every: 10 * time.Second},
		Homes:   Homes{Period: 7 * 24 * time.Hour},
		TURN:    TURN{MinPort: 61000, MaxPort: 61999, AllocationsPerUser: 32, BytesPerSecond: 4 << 20},

		Edge:     Edge{Listen: "127.0.0.1:8080", Advertise: "http://127.0.0.1:8080", TLS: Defaults().Edge.TLS},
		Admin:    Admin{Listen: "127.0.0.1:9080"},
		Peer:     Peer{Listen: "127.0.0.1:7946", Advertise: "127.0.0.1:7946"},
		Log:      Log{Voters: []string{"us-east-1"}, Shards: 4, ReplaceAfter: 30 * time.Minute, ElectionTimeout: 600 * time.Millisecond, Keep: 7 * 24 * time.Hour, PurgeWithin: 24 * time.Hour, FinalizeAfter: 24 * time.Hour, Format: "text", Level: "info"},
		Store:    Store{UnflushedBytes: 10 << 30},
		Backup:   Backup{Every: 24 * time.Hour, Keep: 30 * 24 * time.Hour},
		Files:    Files{FileBytes: 100 << 20, UserBytes: 10 << 30, CopyBytes: 1 << 30},
		Search:   true,
		SendHook: SendHook{Timeout: 2 * time.Second, OnFailure: "unavailable"},
		Auth: Auth{Keys: []Key{{ID: "k1", Alg: "HS256", SecretFile: filepath.Join(dir, "secret")}}, Leeway: 30 * time.Second, OIDC: OIDC{Scopes: []string{"profile", "email"}, UserClaim: "preferred_username", GroupsClaim: "groups", SessionLife: 168 * time.Hour},
			Accounts: Accounts{Inviters: "everyone", SessionLife: 720 * time.Hour, AttemptsPerAddress: 20}},
		Notifications: Notifications{Content: true, SMTP: SMTP{After: 15 * time.Minute}},
		Users:         Users{Directory: "contacts"},
		Limits:        withServiceDefaults(Limits{FrameBytes: 262144, SendsPerSecond: 50, SendBurst: 200, ConnectionsPerUser: 50, RequestsPerAddress: 2000, RequestsPerSecond: 500, RequestBurst: 20000, ChangesPerSecond: 20, ChangeBurst: 1000, ReconnectsPerSecond: 1000, QueueDelay: 500 * time.Millisecond}),
	}, c)
	require.False(t, c.Gossip.Enabled())
}

const full = `
region: us-east
node: us-east-1                     # unique in the region
data_dir: /var/lib/parley
availability_zone: us-east-1a
edge:   { listen: ":8080", advertise: "https://us-east.example.net/", tls: { cert_file: edge.pem, key_file: edge.key }, origins: ["https://app.example.net/"], proxies: [10.0.0.9, "10.0.9.0/24"] }
admin:  { listen: "127.0.0.1:9081", credentials_file: operators, read_credentials_file: readers, hosts: [node1.example.net] }
metrics: { listen: ":9082" }
peer:   { listen: ":7946", advertise: "10.0.0.1:7946", tls: { ca_file: ca.pem, cert_file: n.pem, key_file: n.key } }
gossip: { listen: ":7947", advertise: "10.0.0.1:7947", join: ["10.0.0.2:7947"], key_file: gossip.key }
log:    { voters: [us-east-1, us-east-2, us-east-3], shards: 8, replicas: 3, replace_after: 1h, election_timeout: 2s, keep: 336h, purge_within: 72h, finalize_after: 1h, format: json, level: warn }
store:  { url: "postgres://parley@db.example.net/parley?sslmode=verify-full", unflushed_bytes: 5000000 }
recover: { node: us-east-2, backup: old, allow_empty_shards: true, lost_voters: [us-east-3] }
files: { to: files, file_bytes: 1000, user_bytes: 3000000, types: ["image/*", application/pdf], copy_bytes: 2000000, cdn_url: "https://files.example.net" }
backup: { to: "s3://backups/us-east", every: 6h, keep: 48h, endpoint: "https://s3.example.net", credentials_file: s3 }
export: [ { name: data, url: "kafkas://parley@a.example.net:9093,b.example.net:9093", topic: chat, sasl: plain, secret_file: kafka, ca_file: kafka.pem } ]
links:  { eu-west: ["203.0.113.7:7946"], ap-south: ["198.51.100.9:7946", "[2001:db8::9]:7946"] }
encryption: { key_file: encryption.keys, lost_keys: [3fa85f64] }
search: false
turn: { min_port: 50000, max_port: 50100, allocations_per_user: 8, bytes_per_second: 100000,
  listen: "10.0.0.1:3478", nat: [10.0.0.1=203.0.113.7], urls: ["turn:203.0.113.7"], allow: [10.8.0.0/16] }
standby: eu-west
standby_after: 20s
drop_replicas_after: 48h
homes: { follow_users: true, period: 336h, closed_regions: [us-east] }
detours: { enabled: false, via: [us-east] }
probes: { every: 30s, ca_file: clients.pem }
zones: { eu: [eu-west, eu-central] }
notifications: { push_key_file: push.key, contact: ops@example.net, push_hosts: ["push.example.net:8443"], content: false, smtp: { url: "smtps://parley@mail.example.net", secret_file: mail, from: chat@example.net, after: 1h }, webhook: { url: "https://example.net/notify", secret_file: hook } }
auth:   { keys: [ { id: k1, alg: HS256, secret_file: /secret } ], leeway: 1m, oidc: { issuer: "https://accounts.example.net", client_id: parley, secret_file: client, scopes: [email], user_claim: email, audiences: [chat], session_life: 24h,
  subject_claim: oid, require_verified_email: true, domains: [example.net], groups: [staff], groups_claim: roles },
  accounts: { enabled: true, sign_up: true, inviters: admins, passkey_domain: example.net, session_life: 48h,
    attempts_per_address: 5, registration_only: true } }
users:  { directory: all }
limits: { frame_bytes: 300000, sends_per_second: 5, send_burst: 20, connections_per_user: 7, connections_per_address: 70,
  requests_per_address: 80 }
`

func TestEveryKey(t *testing.T) {
	c, dir, err := load(t, full)
	require.NoError(t, err)
	at := func(name string) string { return filepath.Join(dir, name) }
	want := &Config{
		Region: "us-east", Node: "us-east-1", DataDir: "/var/lib/parley", AvailabilityZone: "us-east-1a",
		Edge: Edge{Listen: ":8080", Advertise: "https://us-east.example.net", TLS: EdgeTLS{CertFile: at("edge.pem"), KeyFile: at("edge.key"), ACME: ACME{Directory: letsEncrypt}}, Origins: []string{"https://app.example.net"}, Proxies: []string{"10.0.0.9", "10.0.9.0/24"}},
		Admin: Admin{
			Listen: "127.0.0.1:9081", CredentialsFile: filepath.Join(dir, "operators"), ReadCredentialsFile: filepath.Join(dir, "readers"),
			Hosts: []string{"node1.example.net"},
		},
		Metrics: Metrics{Listen: ":9082"},
		Peer: Peer{
			Listen: ":7946", Advertise: "10.0.0.1:7946",
			TLS: PeerTLS{CAFile: at("ca.pem"), CertFile: at("n.pem"), KeyFile: at("n.key")},
		},
		Gossip:  Gossip{Listen: ":7947", Advertise: "10.0.0.1:7947", Join: []string{"10.0.0.2:7947"}, KeyFile: at("gossip.key")},
		Log:     Log{Voters: []string{"us-east-1", "us-east-2", "us-east-3"}, Shards: 8, Replicas: 3, ReplaceAfter: time.Hour, ElectionTimeout: 2 * time.Second, Keep: 14 * 24 * time.Hour, PurgeWithin: 72 * time.Hour, FinalizeAfter: time.Hour, Format: LogJSON, Level: "warn"},
		Store:   Store{URL: "postgres://parley@db.example.net/parley?sslmode=verify-full", UnflushedBytes: 5_000_000},
		Backup:  Backup{To: "s3://backups/us-east", Every: 6 * time.Hour, Keep: 48 * time.Hour, Endpoint: "https://s3.example.net", CredentialsFile: at("s3")},
		Export:  []ExportTarget{{Name: "data", URL: "kafkas://parley@a.example.net:9093,b.example.net:9093", Topic: "chat", SASL: "plain", SecretFile: at("kafka"), CAFile: at("kafka.pem")}},
		Standby: "eu-west", StandbyAfter: 20 * time.Second, Detours: Detours{Via: []string{"us-east"}},
		DropReplicasAfter: 48 * time.Hour,
		Probes:            Probes{Every: 30 * time.Second, CAFile: at("clients.pem")},
		Homes:             Homes{FollowUsers: true, Period: 14 * 24 * time.Hour, ClosedRegions: []string{"us-east"}},
		TURN: TURN{
			MinPort: 50000, MaxPort: 50100, AllocationsPerUser: 8, BytesPerSecond: 100000, Listen: "10.0.0.1:3478",
			NAT: []string{"10.0.0.1=203.0.113.7"}, URLs: []string{"turn:203.0.113.7"}, Allow: []string{"10.8.0.0/16"},
		},
		Zones: map[string][]string{"eu": {"eu-west", "eu-central"}},
		Files: Files{To: at("files"), FileBytes: 1000, UserBytes: 3_000_000, Types: []string{"image/*", "application/pdf"}, CopyBytes: 2_000_000, CDNURL: "https://files.example.net"},
		Notifications: Notifications{
			PushKeyFile: at("push.key"), Contact: "ops@example.net", PushHosts: []string{"push.example.net:8443"},
			SMTP:    SMTP{URL: "smtps://parley@mail.example.net", SecretFile: at("mail"), From: "chat@example.net", After: time.Hour},
			Webhook: Webhook{URL: "https://example.net/notify", SecretFile: at("hook")},
		},
		SendHook:   Defaults().SendHook,
		Encryption: Encryption{KeyFile: at("encryption.keys"), LostKeys: []string{"3fa85f64"}},
		Recover: Recover{
			Node: "us-east-2", Backup: at("old"), AllowEmptyShards: true, LostVoters: []string{"us-east-3"},
		},
		Links: map[string][]string{"eu-west": {"203.0.113.7:7946"}, "ap-south": {"198.51.100.9:7946", "[2001:db8::9]:7946"}},
		Auth: Auth{Keys: []Key{{ID: "k1", Alg: "HS256", SecretFile: "/secret"}}, Leeway: time.Minute, OIDC: OIDC{
			Issuer: "https://accounts.example.net", ClientID: "parley", SecretFile: at("client"), Scopes: []string{"email"}, UserClaim: "email", Audiences: []string{"chat"}, SessionLife: 24 * time.Hour,
			SubjectClaim: "oid", RequireVerifiedEmail: true, Domains: []string{"example.net"}, Groups: []string{"staff"}, GroupsClaim: "roles",
		}, Accounts: Accounts{
			Enabled: true, SignUp: true, Inviters: "admins", PasskeyDomain: "example.net", SessionLife: 48 * time.Hour,
			AttemptsPerAddress: 5, RegistrationOnly: true,
		}},
		Users:  Users{Directory: "all"},
		Limits: withServiceDefaults(Limits{FrameBytes: 300000, SendsPerSecond: 5, SendBurst: 20, ConnectionsPerUser: 7, ConnectionsPerAddress: 70, RequestsPerAddress: 80, RequestsPerSecond: 500, RequestBurst: 20000, ChangesPerSecond: 20, ChangeBurst: 1000, ReconnectsPerSecond: 1000, QueueDelay: 500 * time.Millisecond}),
	}
	require.Equal(t, want, c)

	// What is printed is a configuration, and the same one.
	text, err := c.YAML()
	require.NoError(t, err)
	again, _, err := load(t, string(text))
	require.NoError(t, err, string(text))
	require.Equal(t, want, again)
}

func TestVariablesOverrideTheFile(t *testing.T) {
	c, dir, err := load(t, full,
		"PARLEY_LIMITS_SENDS_PER_SECOND=1000", "PARLEY_AUTH_LEEWAY=5s", "PARLEY_EDGE_TLS_CERT_FILE=", "PARLEY_PEER_INSECURE=true",
		"PARLEY_GOSSIP_JOIN=[::1]:1, b:2", "PARLEY_LINKS={sa-east: [\"c:3\"]}", "PARLEY_STANDBY=sa-east", "PARLEY_AUTH_KEYS=[{id: k2, secret_file: two}]", "PARLEY_DATA_DIR=here",
		"PARLEY_EDGE_SERVICE_HOST=10.0.0.1", "PARLEY_EDGE_PORT_8080_TCP=tcp://10.0.0.1:8080", "PARLEY_VERSION=1", "OTHER=1",
	)
	require.NoError(t, err)
	require.Equal(t, withServiceDefaults(Limits{FrameBytes: 300000, SendsPerSecond: 1000, SendBurst: 20, ConnectionsPerUser: 7, ConnectionsPerAddress: 70, RequestsPerAddress: 80, RequestsPerSecond: 500, RequestBurst: 20000, ChangesPerSecond: 20, ChangeBurst: 1000, ReconnectsPerSecond: 1000, QueueDelay: 500 * time.Millisecond}), c.Limits)
	require.Equal(t, 5*time.Second, c.Auth.Leeway)
	require.Equal(t, filepath.Join(dir, "edge.pem"), c.Edge.TLS.CertFile, "an empty variable is not set")
	require.True(t, c.Peer.Insecure)
	require.Equal(t, []string{"[::1]:1", "b:2"}, c.Gossip.Join)
	require.Equal(t, map[string][]string{"sa-east": {"c:3"}}, c.Links)
	// A file that a variable names is looked for where the program is started.
	here, err := os.Getwd()
	require.NoError(t, err)
	require.Equal(t, []Key{{ID: "k2", Alg: "HS256", SecretFile: filepath.Join(here, "two")}}, c.Auth.Keys)
	require.Equal(t, filepath.Join(here, "here"), c.DataDir)
}

// A file means the same however an editor saves it.
func TestFileIsReadInAnyEncoding(t *testing.T) {
	want, dir, err := load(t, minimal+"limits: { send_burst: 7 }\n")
	require.NoError(t, err)
	text := minimal + "limits: { send_burst: 7 }\n"
	wide := func(low, high int) string {
		out := make([]byte, 2*len(text))
		for i := range len(text) {
			out[2*i+low] = text[i]
			out[2*i+high] = 0
		}
		return string(out)
	}
	for name, saved := range map[string]string{
		"byte-order mark": "\xef\xbb\xbf" + text,
		"no-break spaces": strings.ReplaceAll(text, ": ", ":\u00a0"),
		"CRLF":            strings.ReplaceAll(text, "\n", "\r\n"),
		"UTF-16LE":        "\xff\xfe" + wide(0, 1),
		"UTF-16BE":        "\xfe\xff" + wide(1, 0),
	} {
		file := filepath.Join(dir, "node.yaml")
		require.NoError(t, os.WriteFile(file, []byte(saved), 0o600))
		got, err := Load(file, nil)
		require.NoError(t, err, name)
		require.Equal(t, want, got, name)
	}
	for want, saved := range map[string]string{"node.yaml:1: invalid UTF-8": wide(0, 1), "node.yaml:5: invalid UTF-8": minimal + "# caf\xe9\n"} {
		_, _, err := load(t, saved)
		require.ErrorContains(t, err, want)
	}
}

// Addresses and URLs need no quotes, whichever way a list is written.
func TestAddressesNeedNoQuotes(t *testing.T) {
	for _, gossip := range []string{
		"gossip: { join: [10.1.0.1:7946, n2.example.net:7946] }\n",
		"gossip: { join: [ 10.1.0.1:7946 , n2.example.net:7946, ] }\n",
		"gossip:\n  join: [10.1.0.1:7946, n2.example.net:7946]\n",
		"gossip:\n  join:\n    - 10.1.0.1:7946\n    - n2.example.net:7946\n",
	} {
		c, _, err := load(t, minimal+"log: { voters: [n1] }\n"+gossip)
		require.NoError(t, err, gossip)
		require.Equal(t, []string{"10.1.0.1:7946", "n2.example.net:7946"}, c.Gossip.Join, gossip)
	}
	c, _, err := load(t, minimal+"edge: { origins: [https://chat.example.net:8443, https://example.net] }\n")
	require.NoError(t, err)
	require.Equal(t, []string{"https://chat.example.net:8443", "https://example.net"}, c.Edge.Origins)
	_, _, err = load(t, minimal+"gossip: { join: [n1: 7946] }\n")
	require.ErrorContains(t, err, "gossip.join[0]: want text")
}

func TestMissingFileIsAnError(t *testing.T) {
	_, err := Load(filepath.Join(t.TempDir(), "none.yaml"), nil)
	require.ErrorIs(t, err, os.ErrNotExist)
}

func TestDefaultQuotaGrowsWithTheLargestFile(t *testing.T) {
	const base = "region: us-east\nnode: us-east-1\ndata_dir: data\nauth: { keys: [ { secret_file: secret } ] }\nfiles: "
	for files, want := range map[string]int{
		"{ file_bytes: 1000 }":                             10 << 30,
		"{ file_bytes: 53687091200 }":                      5000 << 30,
		"{ file_bytes: 53687091200, user_bytes: 2000000 }": 2_000_000,
		"{ user_bytes: 0 }":                                0,
	} {
		c, _, err := load(t, base+files)
		require.NoError(t, err)
		require.Equal(t, want, c.Files.UserBytes, files)
	}
	_, _, err := load(t, base+"{ user_bytes: 10 }")
	require.ErrorContains(t, err, "files.user_bytes: 10: want at least 1048576, or 0 for no limit")
}

// withServiceDefaults returns limits with the default rates of services.
func withServiceDefaults(l Limits) Limits {
	l.ServiceSendsPerSecond, l.ServiceSendBurst = 2000, 10_000
	l.ServiceRequestsPerSecond, l.ServiceRequestBurst = 10_000, 200_000
	l.ServiceChangesPerSecond, l.ServiceChangeBurst = 5000, 50_000
	return l
}
