package config

import (
	"fmt"
	"maps"
	"net"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/event"
)

// hs256 is the only supported signature algorithm of tokens.
const hs256 = "HS256"

// maxName is the maximum length of the names of nodes and keys, in bytes.
const maxName = 63

// CheckNode returns an error if s is no valid name of a node.
func CheckNode(s string) error {
	isPlain := func(c rune) bool { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') }
	isInvalid := func(c rune) bool { return !isPlain(c) && c != '-' && c != '.' }
	if s == "" || len(s) > maxName || !isPlain(rune(s[0])) || strings.ContainsFunc(s, isInvalid) {
		return fmt.Errorf("%q: want up to %d lowercase letters, digits, hyphens or dots, "+
			"starting with a letter or digit, such as us-east-1", s, maxName)
	}
	return nil
}

// check validates a complete configuration.
func (r *reader) check(c *Config) {
	if err := event.CheckRegion(c.Region); err != nil {
		r.fail("region", "%v", err)
	}
	if err := CheckNode(c.Node); err != nil {
		r.fail("node", "%v", err)
	}
	checkOneOf(r, "log.format", c.Log.Format, LogText, LogJSON)
	checkOneOf(r, "log.level", c.Log.Level, "debug", "info", "warn", "error")

	if c.TURN.Only {
		r.checkLoneRelay(c)
		return
	}

	if c.DataDir == "" {
		r.fail("data_dir", "missing: want the node's data directory, such as /var/lib/parley")
	}
	r.checkListeners(c)
	r.checkAdvertised(c)
	r.checkACME(c)
	r.checkVoters(c)
	r.checkPlacement(c)

	r.checkLinks(c)
	r.checkRegions(c, "detours.via", c.Detours.Via)
	r.checkStandby(c)
	checkRange(r, "homes.period", c.Homes.Period, MinHomesPeriod, MaxHomesPeriod)
	r.checkRegions(c, "homes.closed_regions", c.Homes.ClosedRegions)
	r.checkZones(c)

	r.checkKeys(c.Auth)
	r.checkSignIn(c.Auth.SignInURL)
	r.checkOIDC(c)
	r.checkAccounts(c)

	if err := CheckDatabaseURL(c.Store.URL); c.Store.URL != "" && err != nil {
		r.fail("store.url", "%v", err)
	}

	r.checkBackup(c)
	r.checkExport(c.Export)
	r.checkRecover(c.Recover)
	r.checkFiles(c)
	r.checkStorageZones(c)
	r.checkNotifications(c.Notifications)
	r.checkSendHook(c)
	r.checkTURN(c)

	checkRange(r, "log.shards", c.Log.Shards, 1, MaxShards)
	checkRange(r, "store.unflushed_bytes", c.Store.UnflushedBytes, 1<<20, 1<<50)
	// A shorter lease loses leaders on a busy machine. Raft's connections do not outlast a longer pause.
	checkRange(r, "log.election_timeout", c.Log.ElectionTimeout, 500*time.Millisecond, 5*time.Second)
	checkRange(r, "log.reserve_bytes", c.Log.ReserveBytes, 0, 1<<50)
	checkRange(r, "log.keep", c.Log.Keep, time.Minute, 100*365*24*time.Hour)
	checkRange(r, "log.purge_within", c.Log.PurgeWithin, time.Minute, 365*24*time.Hour)
	checkRange(r, "log.finalize_after", c.Log.FinalizeAfter, 0, 365*24*time.Hour)

	checkOneOf(r, "users.directory", c.Users.Directory, "contacts", "all", "none")
	checkRange(r, "auth.leeway", c.Auth.Leeway, 0, 5*time.Minute)
	if c.Probes.Every != 0 && (c.Probes.Every < time.Second || c.Probes.Every > time.Minute) {
		r.fail("probes.every", "%v: want 1s to 1m, or 0s to turn probes off", c.Probes.Every)
	}
	if c.Auth.MaxLife != 0 {
		checkRange(r, "auth.max_life", c.Auth.MaxLife, time.Minute, 100*365*24*time.Hour)
	}

	// The client protocol guarantees that the largest valid message fits into a frame.
	checkRange(r, "limits.frame_bytes", c.Limits.FrameBytes, 256<<10, 16<<20)
	checkRange(r, "limits.sends_per_second", c.Limits.SendsPerSecond, 1, 1_000_000)
	checkRange(r, "limits.send_burst", c.Limits.SendBurst, 1, 1_000_000)
	checkRange(r, "limits.requests_per_second", c.Limits.RequestsPerSecond, 1, 1_000_000)
	checkRange(r, "limits.request_burst", c.Limits.RequestBurst, 1, 1_000_000)
	checkRange(r, "limits.changes_per_second", c.Limits.ChangesPerSecond, 1, 1_000_000)
	checkRange(r, "limits.change_burst", c.Limits.ChangeBurst, 1, 1_000_000)

	checkRange(r, "limits.service_sends_per_second", c.Limits.ServiceSendsPerSecond, 1, 1_000_000)
	checkRange(r, "limits.service_send_burst", c.Limits.ServiceSendBurst, 1, 1_000_000)
	checkRange(r, "limits.service_requests_per_second", c.Limits.ServiceRequestsPerSecond, 1, 1_000_000)
	checkRange(r, "limits.service_request_burst", c.Limits.ServiceRequestBurst, 1, 1_000_000)
	checkRange(r, "limits.service_changes_per_second", c.Limits.ServiceChangesPerSecond, 1, 1_000_000)
	checkRange(r, "limits.service_change_burst", c.Limits.ServiceChangeBurst, 1, 1_000_000)

	checkRange(r, "limits.reconnects_per_second", c.Limits.ReconnectsPerSecond, 1, 1_000_000)
	if c.Limits.QueueDelay != 0 {
		checkRange(r, "limits.queue_delay", c.Limits.QueueDelay, time.Millisecond, 10*time.Second)
	}

	checkRange(r, "limits.connections_per_user", c.Limits.ConnectionsPerUser, 0, 1_000_000)
	checkRange(r, "limits.connections_per_address", c.Limits.ConnectionsPerAddress, 0, 1_000_000)
	checkRange(r, "limits.requests_per_address", c.Limits.RequestsPerAddress, 0, 1_000_000)
}

func checkRange[T int | time.Duration](r *reader, key string, v, low, high T) {
	if v < low || v > high {
		r.fail(key, "%v: want %v to %v", v, low, high)
	}
}

func checkOneOf(r *reader, key, v string, want ...string) {
	if !slices.Contains(want, v) {
		r.fail(key, "%q: want one of %s", v, strings.Join(want, ", "))
	}
}

// checkListeners checks the listeners, and that none is open to other machines by mistake.
func (r *reader) checkListeners(c *Config) {
	edge, peer := c.Edge.TLS, c.Peer.TLS
	if (edge.CertFile == "") != (edge.KeyFile == "") {
		r.fail("edge.tls", "want both cert_file and key_file, or neither")
	}
	all := []string{peer.CAFile, peer.CertFile, peer.KeyFile}
	if slices.Contains(all, "") && strings.Join(all, "") != "" {
		r.fail("peer.tls", "want all of ca_file, cert_file and key_file, or none")
	}

	for _, l := range []struct {
		section, listen, guard string
		safe                   bool
	}{
		{"edge", c.Edge.Listen, "edge.tls", c.Edge.Insecure || edge.IsOn()},
		{"admin", c.Admin.Listen, "admin.credentials_file", c.Admin.Insecure || c.Admin.authenticates()},
		{"metrics", c.Metrics.Listen, "", true}, // open to other machines by design
		{"peer", c.Peer.Listen, "peer.tls", c.Peer.Insecure || peer.CertFile != ""},
		{"gossip", c.Gossip.Listen, "gossip.key_file", c.Gossip.Insecure || c.Gossip.KeyFile != ""},
	} {
		key := l.section + ".listen"
		if (l.section == "gossip" && !c.Gossip.Enabled()) || (l.section == "metrics" && l.listen == "") {
			continue
		}

		host, port, err := splitAddress(l.listen)
		if err != nil {
			r.fail(key, "%q: want host:port or :port, such as 127.0.0.1:8080", l.listen)
			continue
		}

		if !l.safe && !isLoopback(host) {
			without := ""
			if l.guard != "" {
				without = " without " + l.guard
			}
			r.fail(key,
				`%q: reachable from other hosts%s: want 127.0.0.1:%s, or set "insecure: true" in %s to allow it`,
				l.listen, without, port, l.section)
		}
	}
}

// checkAdvertised checks the addresses for clients and other nodes.
func (r *reader) checkAdvertised(c *Config) {
	const form = "such as https://us-east.example.net"
	if c.Edge.Advertise == "" {
		if listensEverywhere(c.Edge.Listen) {
			r.fail("edge.advertise", "missing: want the region's public URL, %s", form)
		}
	} else if !isBase(c.Edge.Advertise) {
		r.fail("edge.advertise", "%q: want a URL without a path, %s", c.Edge.Advertise, form)
	}

	for i, origin := range c.Edge.Origins {
		if !isOrigin(origin) {
			r.fail(fmt.Sprintf("edge.origins[%d]", i),
				"%q: want a URL without a path, such as https://app.example.net, "+
					"https://*.example.net or capacitor://localhost", origin)
		}
	}
	for i, proxy := range c.Edge.Proxies {
		if _, isValid := parseNetwork(proxy); !isValid {
			r.fail(fmt.Sprintf("edge.proxies[%d]", i),
				"%q: want the address or network of a load balancer, such as 10.0.0.5 or 10.0.0.0/24", proxy)
		}
	}

	for i, host := range c.Admin.Hosts {
		if host == "" || strings.ContainsAny(host, ":/*") {
			r.fail(fmt.Sprintf("admin.hosts[%d]", i), "%q: want a name without a port, such as node1.example.net", host)
		}
	}

	for _, a := range []struct{ key, address, listen string }{
		{"peer.advertise", c.Peer.Advertise, c.Peer.Listen},
		{"gossip.advertise", c.Gossip.Advertise, c.Gossip.Listen},
	} {
		if a.address != "" || (c.Gossip.Enabled() && listensEverywhere(a.listen)) {
			r.checkDialled(a.key, a.address)
		}
	}
	for i, address := range c.Gossip.Join {
		r.checkDialled(fmt.Sprintf("gossip.join[%d]", i), address)
	}
}

// checkDialled checks an address that other machines connect to. It returns its host, or "" if there is none.
func (r *reader) checkDialled(key, address string) string {
	host, port, err := splitAddress(address)
	if err != nil || port == "0" || isWildcard(host) {
		r.fail(key, "%q: want the host:port that other nodes connect to, such as 10.0.0.1:7946", address)
		return ""
	}
	return host
}

// authenticates reports whether requests from other machines need a credential.
func (a Admin) authenticates() bool { return a.CredentialsFile != "" || a.ReadCredentialsFile != "" }

// IsAdminOpen reports whether the admin listener permits all requests from other machines without a credential.
func (c *Config) IsAdminOpen() bool {
	host, _, err := splitAddress(c.Admin.Listen)
	return err == nil && !isLoopback(host) && c.Admin.Insecure && !c.Admin.authenticates()
}

func (r *reader) checkVoters(c *Config) {
	voters := c.Log.Voters
	others := slices.DeleteFunc(slices.Clone(c.Gossip.Join), func(address string) bool {
		return address == c.Gossip.Advertise
	})
	joinsOnlyItself := len(c.Gossip.Join) > 0 && len(others) == 0
	joinsNobody := c.Gossip.Enabled() && len(voters) > 0 && len(c.Gossip.Join) == 0
	if joinsOnlyItself || joinsNobody {
		// Otherwise a node that has lost its disk would bootstrap a new log.
		r.fail("gossip.join", `want the gossip address of another node in the region, such as ["10.0.0.2:7947"]; `+
			"a single node doesn't need gossip")
	}

	if len(voters) == 1 && voters[0] == c.Node {
		return
	}
	if len(voters) == 0 {
		r.fail("log.voters", "missing: want the nodes that bootstrap the region's commit log "+
			"(the same list on every node), such as [us-east-1, us-east-2, us-east-3]")
		return
	}

	for i, name := range voters {
		key := fmt.Sprintf("log.voters[%d]", i)
		if err := CheckNode(name); err != nil {
			r.fail(key, "%v", err)
		} else if slices.Contains(voters[:i], name) {
			r.fail(key, "%q: duplicate node", name)
		}
	}

	if n := len(voters); c.Log.Replicas == 0 && n != 1 && n != 3 && n != 5 {
		r.fail("log.voters", "%d voters: want 1, 3 or 5, or set log.replicas for any number from 3 up", n)
	}
	if !c.Gossip.Enabled() {
		r.fail("gossip.join",
			`missing: want the gossip address of at least one node in log.voters, such as ["10.0.0.1:7947"]`)
	}
}

func (r *reader) checkLinks(c *Config) {
	for _, region := range slices.Sorted(maps.Keys(c.Links)) {
		key := "links." + region
		if err := event.CheckRegion(region); err != nil {
			r.fail(key, "%v", err)
		} else if region == c.Region {
			r.fail(key, "want a region other than this node's own")
		}

		if len(c.Links[region]) == 0 {
			r.fail(key, `missing: want the peer addresses of that region's nodes, such as ["203.0.113.7:7946"]`)
		}
		for i, address := range c.Links[region] {
			item := fmt.Sprintf("%s[%d]", key, i)
			host := r.checkDialled(item, address)
			if host != "" && !isLoopback(host) && c.Peer.TLS.CertFile == "" && !c.Peer.Insecure {
				r.fail(item, `%q: remote host without TLS: want peer.tls, or set "insecure: true" in peer to allow it`,
					address)
			}
		}
	}
}

func (r *reader) checkStandby(c *Config) {
	if c.Standby != "" && len(c.Links[c.Standby]) == 0 {
		r.fail("standby", "%q: want one of the regions in links", c.Standby)
	}
	if c.DropReplicasAfter != 0 && c.DropReplicasAfter < 10*time.Second {
		r.fail("drop_replicas_after", "%v: want at least 10s, or 0s for never", c.DropReplicasAfter)
	}
	checkRange(r, "standby_after", c.StandbyAfter, 2*time.Second, 24*time.Hour)
	least := 3 * c.Log.ElectionTimeout
	if c.Standby != "" && c.StandbyAfter >= 2*time.Second && c.StandbyAfter < least {
		r.fail("standby_after",
			"%v: want at least %v (three times log.election_timeout), so that an election doesn't trigger a failover",
			c.StandbyAfter, least)
	}
}

func (r *reader) checkKeys(a Auth) {
	keys := a.Keys
	if len(keys) == 0 {
		r.fail("auth.keys", "missing: want %s", formatOf(reflect.TypeOf(keys)))
	}

	for i, k := range keys {
		key := fmt.Sprintf("auth.keys[%d].", i)
		if len(k.ID) > maxName {
			r.fail(key+"id", "%d bytes: want at most %d", len(k.ID), maxName)
		}
		if k.ID != "" && slices.ContainsFunc(keys[:i], func(other Key) bool { return other.ID == k.ID }) {
			r.fail(key+"id", "%q: want a unique ID for each key", k.ID)
		}
		if k.Alg != hs256 {
			r.fail(key+"alg", "%q: want %s", k.Alg, hs256)
		}
		if k.SecretFile == "" {
			r.fail(key+"secret_file",
				`missing: want a file of at least 32 bytes, such as the output of "openssl rand -hex 32"`)
		}
		if k.Role != "" {
			checkOneOf(r, key+"role", k.Role, "participant", "service")
		}
	}

	signsUsersIn := a.Accounts.Enabled || a.OIDC.Enabled()
	if signsUsersIn && len(keys) > 0 && !slices.ContainsFunc(keys, func(k Key) bool { return k.Role == "" }) {
		r.fail("auth.keys", "every key has a role: want one without, for the sessions of auth.accounts and auth.oidc")
	}
}

// checkSignIn checks the URL of the sign-in page. It needs TLS, because the page sends tokens.
func (r *reader) checkSignIn(page string) {
	u, err := url.Parse(page)
	isPage := err == nil && u.Host != "" && u.User == nil && u.Fragment == ""
	isSecurePage := isPage && (u.Scheme == "https" || (u.Scheme == "http" && isLoopback(u.Hostname())))
	if page != "" && !isSecurePage {
		r.fail("auth.sign_in_url", "%q: want the https URL of a page, such as https://accounts.example.net/chat", page)
	}
}

// splitAddress splits "host:port". The host may be empty.
func splitAddress(address string) (host, port string, err error) {
	if host, port, err = net.SplitHostPort(address); err == nil {
		_, err = strconv.ParseUint(port, 10, 16)
	}
	return host, port, err
}

// isWildcard reports whether a listener at host accepts connections at all addresses of the machine.
func isWildcard(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || (ip != nil && ip.IsUnspecified())
}

// listensEverywhere reports whether a listen address is valid but names no particular address of the machine. Other
// machines then need an advertised address.
func listensEverywhere(listen string) bool {
	host, _, err := splitAddress(listen)
	return err == nil && isWildcard(host)
}

// isLoopback reports whether only this machine can connect to a listener at host.
func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || (ip != nil && ip.IsLoopback())
}

// reachableAddress returns the address at which other machines connect to a listener, or "" if the listen address does
// not contain it.
func reachableAddress(listen string) string {
	if host, port, err := splitAddress(listen); err != nil || port == "0" || isWildcard(host) {
		return ""
	}
	return listen
}

// checkRegions checks a setting that lists regions of the service.
func (r *reader) checkRegions(c *Config, setting string, regions []string) {
	for i, region := range regions {
		key := fmt.Sprintf("%s[%d]", setting, i)
		if _, isLinked := c.Links[region]; !isLinked && region != c.Region {
			r.fail(key, "%q: want this node's region or one of the regions in links", region)
		} else if slices.Index(regions, region) < i {
			r.fail(key, "%q: duplicate region", region)
		}
	}
}
