package config

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestEachErrorNamesItsLineOrVariable appends one thing that is wrong to the minimal configuration, from line 5 on, or sets it by a variable. The
// error is that one thing, told by its line or variable.
func TestEachErrorNamesItsLineOrVariable(t *testing.T) {
	gossip := "gossip: { join: [\"a:1\"] }\nlog: { voters: "
	for text, want := range map[string]string{
		"edge:\n  lisen: \":1\"\n":                             "6: edge.lisen: unknown key: want one of listen, advertise, tls, insecure, origins, proxies, compression",
		"regoin: x\n":                                          "5: regoin: unknown key: want one of region, node,",
		"admin: &a { listen: \":1\" }\n":                       "5: admin: want a map with the keys listen, insecure",
		"admin: *a\n":                                          "5: admin: want a map with the keys",
		"<<: { node: x }\n":                                    "5: <<: unknown key",
		"node: x\n":                                            `5: invalid YAML: mapping key "node" already defined at [2:1]`,
		"edge: [\n":                                            "5: invalid YAML: ",
		"edge:\n\tlisten: x\n":                                 "6: invalid YAML: want spaces for indentation, not tabs",
		"---\nlog: { shards: 1 }\n":                            "6: multiple YAML documents: want only one",
		"log: 4\n":                                             "5: log: want a map with the keys voters, shards",
		"log: { shards: 010 }\n":                               "5: log.shards: want an integer",
		"log: { shards: 4.5 }\n":                               "5: log.shards: want an integer",
		"log: { shards: 65 }\n":                                "5: log.shards: 65: want 1 to 64",
		"log: { election_timeout: 100ms }\n":                   "5: log.election_timeout: 100ms: want 500ms to 5s",
		"log: { format: xml }\n":                               `5: log.format: "xml": want one of text, json`,
		"log: { level: loud }\n":                               `5: log.level: "loud": want one of debug, info, warn, error`,
		"log: { voters: us-east-1 }\n":                         "5: log.voters: want a list, such as [one, two]",
		"log: { voters: [[a]] }\n":                             "5: log.voters[0]: want text",
		"admin: { insecure: yes }\n":                           "5: admin.insecure: want true or false",
		"edge: { listen: localhost }\n":                        `5: edge.listen: "localhost": want host:port or :port`,
		"edge: { listen: \"localhost:90000\" }":                `5: edge.listen: "localhost:90000": want host:port`,
		"edge: { listen: \":80\", advertise: \"http://a\" }\n": `5: edge.listen: ":80": reachable from other hosts without edge.tls: want 127.0.0.1:80, or set "insecure: true" in edge`,
		"admin: { listen: \"10.0.0.1:80\" }\n":                 `5: admin.listen: "10.0.0.1:80": reachable from other hosts without admin.credentials_file: want 127.0.0.1:80, or set "insecure: true" in admin`,
		"admin: { hosts: [\"node1:9080\"] }\n":                 `5: admin.hosts[0]: "node1:9080": want a name without a port, such as node1.example.net`,
		"metrics: { listen: \"9081\" }\n":                      `5: metrics.listen: "9081": want host:port or :port`,
		"peer: { listen: \":80\" }\n":                          `5: peer.listen: ":80": reachable from other hosts without peer.tls: want 127.0.0.1:80, or set "insecure: true" in peer`,
		"gossip: { listen: \":80\", advertise: \"a:80\", join: [\"b:80\"] }\nlog: { voters: [us-east-1] }\n": `5: gossip.listen: ":80": reachable from other hosts without gossip.key_file: want 127.0.0.1:80,`,
		"edge: { listen: \":80\", insecure: true }\n":                                                        "5: edge.advertise: missing: want the region's public URL",
		"edge: { advertise: \"a:1\" }\n":                                                                     `5: edge.advertise: "a:1": want a URL without a path`,
		"edge: { advertise: \"https://a/b\" }\n":                                                             `5: edge.advertise: "https://a/b": want a URL without a path`,
		"edge: { advertise: \"https://a\", tls: { cert_file: x } }\n":                                        "5: edge.tls: want both cert_file and key_file",
		"peer: { tls: { ca_file: x, key_file: y } }\n":                                                       "5: peer.tls: want all of ca_file, cert_file and key_file, or none",
		"peer: { advertise: \"0.0.0.0:1\" }\n":                                                               `5: peer.advertise: "0.0.0.0:1": want the host:port that other nodes connect to`,
		"peer: { listen: \":1\", insecure: true }\n" + gossip + "[us-east-1] }\n":                            `5: peer.advertise: "": want the host:port that other nodes connect to`,
		"gossip: { join: [a] }\nlog: { voters: [us-east-1] }\n":                                              `5: gossip.join[0]: "a": want the host:port`,
		gossip + "}\n":           "6: log.voters: missing: want the nodes that bootstrap the region's commit log",
		gossip + "[a, b] }\n":    "6: log.voters: 2 voters: want 1, 3 or 5",
		gossip + "[a, B, c] }\n": `6: log.voters[1]: "B": want up to 63 lowercase letters, digits, hyphens or dots`,
		gossip + "[a, b, a] }\n": `6: log.voters[2]: "a": duplicate node`,
		"gossip: { listen: \"127.0.0.1:80\", join: [\"127.0.0.1:80\"] }\nlog: { voters: [us-east-1] }\n": `5: gossip.join: want the gossip address of another node in the region`,
		"edge: { proxies: [10.0.0.0/24, lb] }\n":                                                         `5: edge.proxies[1]: "lb": want the address or network of a load balancer`,
		"edge: { origins: [\"https://a\", \"*\"] }\n":                                                    `5: edge.origins[1]: "*": want a URL without a path`,
		"log: { voters: [a, b, c] }\n":                                                                   "node.yaml: gossip.join: missing: want the gossip address of at least one node in log.voters",
		"links: { us-east: [\"127.0.0.1:1\"] }\n":                                                        "5: links.us-east: want a region other than this node's own",
		"links: { EU: [\"127.0.0.1:1\"] }\n":                                                             `5: links.EU: invalid region "EU"`,
		"links: { eu: }\n":                                                                               "5: links.eu: missing: want the peer addresses",
		"links: { eu: x }\n":                                                                             "5: links.eu: want a list",
		"standby: eu-west\n":                                                                             `5: standby: "eu-west": want one of the regions in links`,
		"standby_after: 5s\nstandby: b\nlinks: { b: [\"127.0.0.1:1\"] }\nlog: { election_timeout: 2s }\n": "5: standby_after: 5s: want at least 6s",
		"detours: { via: [eu-west] }\n":                                                                 `5: detours.via[0]: "eu-west": want this node's region or one of the regions in links`,
		"detours: { via: [us-east, us-east] }\n":                                                        `5: detours.via[1]: "us-east": duplicate region`,
		"probes: { every: 5m }\n":                                                                       "5: probes.every: 5m0s: want 1s to 1m, or 0s",
		"homes: { closed_regions: [eu-west] }\n":                                                        `5: homes.closed_regions[0]: "eu-west": want this node's region`,
		"homes: { period: 0s }\n":                                                                       "5: homes.period: 0s: want 14s to 2184h",
		"drop_replicas_after: 7s\n":                                                                     "5: drop_replicas_after: 7s: want at least 10s, or 0s for never",
		"standby_after: 1s\n":                                                                           "5: standby_after: 1s: want 2s to 24h",
		"links: [a]\n":                                                                                  "5: links: want a map of regions to addresses",
		"links:\n  eu:\n  - \"[::1]:1\"\n  - \":1\"":                                                    `8: links.eu[1]: ":1": want the host:port`,
		"links: { eu: [\"10.0.0.1:1\"] }\n":                                                             `5: links.eu[0]: "10.0.0.1:1": remote host without TLS: want peer.tls`,
		"files: { to: files, iam_role: true }\n":                                                        "5: files.iam_role: only valid when files.to is s3://bucket/prefix",
		"files: { to: \"ftp://a/b\" }\n":                                                                `5: files.to: "ftp://a/b": want a directory or s3://bucket/prefix`,
		"files: { types: [ pictures ] }\n":                                                              `5: files.types[0]: "pictures": want a media type such as image/png`,
		"files: { cdn_url: \"files.example.net\" }\n":                                                   `5: files.cdn_url: "files.example.net": want a URL without a path`,
		"recover: { lost_voters: [us-east-2] }\n":                                                       "5: recover.node: missing: want the node that recovers",
		"backup: { every: 1h }\n":                                                                       "5: backup.to: missing: want a directory or s3://bucket/prefix",
		"backup: { to: backups, every: 1s }\n":                                                          "5: backup.every: 1s: want 1m0s to",
		"backup: { to: backups, every: 48h, keep: 24h }\n":                                              "5: backup.keep: 24h0m0s: want at least backup.every (48h0m0s)",
		"backup: { to: data/backups }\n":                                                                `5: backup.to: "`,
		"backup: { to: \"ftp://a/b\" }\n":                                                               `5: backup.to: "ftp://a/b": want a directory or s3://bucket/prefix`,
		"backup: { to: \"s3://a:b@c/\" }\n":                                                             "5: backup.to: want a directory or s3://bucket/prefix, with the credentials in backup.credentials_file",
		"backup: { to: backups, iam_role: true }\n":                                                     "5: backup.iam_role: only valid when backup.to is s3://bucket/prefix",
		"backup: { to: \"s3://a\", credentials_file: x, iam_role: true }\n":                             "5: backup.iam_role: want either this or backup.credentials_file, not both",
		"backup: { to: \"s3://a\", endpoint: \"a:1\" }\n":                                               `5: backup.endpoint: "a:1": want a URL without a path, such as https://s3.example.net`,
		"backup: { to: \"s3://a\", endpoint: \"http://a:1\" }\n":                                        `5: backup.endpoint: "http://a:1": remote host without TLS: want https, or set "insecure: true" in backup`,
		"notifications: { push_key_file: k }\n":                                                         "5: notifications.contact: \"\": want an email address",
		"notifications: { smtp: { url: \"smtp://a:b@c\", from: a@b, secret_file: s } }\n":               "5: notifications.smtp.url: want a URL without a password: put the password in secret_file",
		"notifications: { smtp: { url: \"smtp://c:0\", from: a@b } }\n":                                 "5: notifications.smtp.url: port 0: want 1 to 65535",
		"notifications: { smtp: { url: \"smtp://c\", from: \"A <a@b\" } }\n":                            "5: notifications.smtp.from: \"A <a@b\": want the sender's address",
		"notifications: { webhook: { url: \"http://c\", secret_file: s } }\n":                           "5: notifications.webhook.url: remote host without TLS",
		"export: [ { url: \"amqp://localhost\", queue: a } ]\n":                                         "5: export[0].name: missing: want a stable name",
		"export: [ { name: a, url: \"ftp://a\" } ]\n":                                                   "5: export[0].url: want a URL such as amqps://parley@mq.example.net",
		"export: [ { name: a, url: \"amqps://a:b@c\", queue: a } ]\n":                                   "5: export[0].url: want a URL without a password: put the password in secret_file",
		"export: [ { name: a, url: \"amqps://a@c\", queue: a } ]\n":                                     "5: export[0].secret_file: want a file with the password for the user",
		"export: [ { name: a, url: \"amqp://c\", queue: a } ]\n":                                        "5: export[0].url: remote host without TLS: want amqps, or set \"insecure: true\"",
		"export: [ { name: a, url: \"amqp://localhost\", topic: a, queue: b } ]\n":                      "5: export[0].topic: want queue or exchange for RabbitMQ",
		"export: [ { name: a, url: \"kafka://localhost:1,b\", topic: a, insecure: true } ]\n":           "5: export[0].url: want a comma-separated list of host:port brokers",
		"export: [ { name: a, url: \"kafka://localhost:1\", topic: a, sasl: plain } ]\n":                "5: export[0].sasl: only valid for Kafka with a user",
		"export: [ { name: a, url: \"kafka://u@[::1]:1\", topic: a, secret_file: s, sasl: gssapi } ]\n": `5: export[0].sasl: "gssapi": want plain, scram`,
		"export: [ { name: a, url: \"kafka://localhost:1\" } ]\n":                                       "5: export[0].topic: missing: want the topic that receives the events",
		"export: [ { name: a, url: \"amqp://localhost\", exchange: a, batch: true } ]\n":                "5: export[0].batch: only valid with queue",
		"limits: { frame_bytes: 1000 }\n":                                                               "5: limits.frame_bytes: 1000: want 262144 to 16777216",
		"PARLEY_REGION=US":                                                                              `PARLEY_REGION: region: invalid region "US": want a lowercase letter`,
		"PARLEY_NODE=a/b":                                                                               `PARLEY_NODE: node: "a/b": want up to 63 lowercase`,
		"PARLEY_LIMITS_SEND_BURST=many":                                                                 `PARLEY_LIMITS_SEND_BURST: limits.send_burst: "many": want an integer, such as 200`,
		"PARLEY_AUTH_LEEWAY=30":                                                                         `PARLEY_AUTH_LEEWAY: auth.leeway: "30": want a duration with a unit, such as 30s`,
		"PARLEY_AUTH_SIGN_IN_URL=http://accounts.example.net":                                           `PARLEY_AUTH_SIGN_IN_URL: auth.sign_in_url: "http://accounts.example.net": want the https URL of a page, such as`,
		"PARLEY_AUTH_LEEWAY=1h":                                                                         "PARLEY_AUTH_LEEWAY: auth.leeway: 1h0m0s: want 0s to 5m0s",
		"PARLEY_AUTH_KEYS=[]":                                                                           "PARLEY_AUTH_KEYS: auth.keys: missing: want a list of keys, such as [ { id: k1,",
		"PARLEY_AUTH_KEYS=k1":                                                                           "PARLEY_AUTH_KEYS: auth.keys: want a list of keys",
		"PARLEY_AUTH_KEYS=[{alg: none, secret_file: a}]":                                                `PARLEY_AUTH_KEYS: auth.keys[0].alg: "none": want HS256`,
		"PARLEY_AUTH_KEYS=[{secret_file: a, role: admin}]":                                              `PARLEY_AUTH_KEYS: auth.keys[0].role: "admin": want one of participant, service`,
		"PARLEY_AUTH_KEYS=[{id: k}]":                                                                    "PARLEY_AUTH_KEYS: auth.keys[0].secret_file: missing: want a file of at least 32 bytes",
		"PARLEY_AUTH_KEYS=[{id: k, secret_file: a}, {id: k, secret_file: a}]":                           `PARLEY_AUTH_KEYS: auth.keys[1].id: "k": want a unique ID for each key`,
		"PARLEY_LINKS={":                "PARLEY_LINKS: invalid YAML: ",
		"PARLEY_LIMIT_SEND_BURST=1":     "PARLEY_LIMIT_SEND_BURST: unknown setting: want one of PARLEY_LIMITS_SEND_BURST",
		"PARLEY_EDGE_TLS_CERT=edge.pem": "PARLEY_EDGE_TLS_CERT: unknown setting: want one of PARLEY_EDGE_LISTEN, ",
	} {
		t.Run(text, func(t *testing.T) {
			var environ []string
			if strings.HasPrefix(text, prefix) {
				text, environ = "", []string{text}
			}
			_, dir, err := load(t, minimal+text, environ...)
			require.Error(t, err)
			if want[0] < 'A' {
				want = "node.yaml:" + want
			}
			got := strings.ReplaceAll(err.Error(), dir+string(filepath.Separator), "")
			require.True(t, strings.HasPrefix(got, want), "want %s\ngot  %s", want, got)
			require.NotContains(t, got, "\n", "only that is wrong")
		})
	}
}

func TestAllErrorsAtOnce(t *testing.T) {
	_, dir, err := load(t, "region: US\nnode: us_1\n")
	require.Error(t, err)
	file := filepath.Join(dir, "node.yaml")
	require.Equal(t, []string{
		file + `:1: region: invalid region "US": want a lowercase letter followed by up to 31 lowercase letters, digits or hyphens`,
		file + `:2: node: "us_1": want up to 63 lowercase letters, digits, hyphens or dots, starting with a letter or digit, such as us-east-1`,
		file + `: data_dir: missing: want the node's data directory, such as /var/lib/parley`,
		file + `: auth.keys: missing: want a list of keys, such as [ { id: k1, alg: HS256, secret_file: FILE } ]`,
	}, strings.Split(err.Error(), "\n"))
}
