package shapedtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/tools/localnode"
	"github.com/parley-chat/parley/internal/tools/localnode/spread"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/region/event"
)

var secret = []byte(strings.Repeat("s", 32))

// firstGroup is the group ID of each region's first node. The others follow, so that a filter can tell them apart.
const firstGroup = 5000

// layout describes the regions of a test, which are aa, bb and cc.
type layout struct {
	regions, voters int
	hasBBR          bool
	hasTLS          bool
	hasStandby      bool            // bb, for aa
	connect         func([]*region) // changes the network before the nodes start; may be nil
}

// region is a running region.
type region struct {
	site

	name  string
	nodes []localnode.Node
	log   string // the file to which all its nodes write
}

// start starts the regions, and waits until they read each other.
func (l layout) start(t *testing.T) (regions []*region) {
	dir := t.TempDir()
	program, err := parleytest.Build(dir)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "secret"), secret, 0o600))
	for i, name := range []string{"aa", "bb", "cc"}[:l.regions] {
		r := &region{site: newSite(t, i+1, l.hasBBR), name: name, log: filepath.Join(dir, name+".log")}
		for n := range l.voters {
			r.nodes = append(r.nodes, localnode.Node{
				Name:   fmt.Sprint(name, "-", n+1),
				Edge:   fmt.Sprint(r.ip, ":", 8000+n),
				Admin:  fmt.Sprint(r.ip, ":", 9000+n),
				Peer:   fmt.Sprint(r.ip, ":", 7000+n),
				Gossip: fmt.Sprint("127.0.0.1:", 6000+n),
			})
		}
		regions = append(regions, r)
	}
	if l.connect != nil {
		l.connect(regions)
	}

	for _, r := range regions {
		log, err := os.Create(r.log)
		require.NoError(t, err)
		t.Cleanup(func() {
			require.NoError(t, log.Close())
			if t.Failed() {
				t.Log(r.logged(t))
			}
		})
		for i, n := range r.nodes {
			file := l.configure(t, dir, regions, r, n)
			node := exec.CommandContext(t.Context(), "nsenter", "-t", r.pid, "-n", "--setgid", fmt.Sprint(firstGroup+i),
				"setpriv", "--bounding-set=-net_admin", program, "serve", "--config", file)
			node.Stderr = log
			require.NoError(t, node.Start())
			t.Cleanup(func() { _ = node.Wait() }) // it is killed
		}
	}
	for _, r := range regions {
		parleytest.Until(t, func() string { return r.linkProblem(t) })
	}
	return regions
}

// configure writes the configuration of a node, and returns its file.
func (l layout) configure(t *testing.T, dir string, regions []*region, r *region, n localnode.Node) string {
	type m = map[string]any
	base := filepath.Join(dir, n.Name)
	settings := n.Settings(r.name, base, filepath.Join(dir, "secret"), r.nodes)
	settings["edge"] = m{"listen": n.Edge, "insecure": true}
	settings["admin"] = m{"listen": n.Admin, "insecure": true}
	settings["peer"] = m{"listen": n.Peer, "insecure": true}
	settings["limits"] = m{"sends_per_second": 10_000, "send_burst": 10_000}
	if l.hasTLS {
		require.NoError(t, certs.MakeFor(dir, r.name, "", n.Name))
		files := m{"ca_file": filepath.Join(dir, "ca.pem"), "cert_file": base + ".pem", "key_file": base + ".key"}
		settings["peer"] = m{"listen": n.Peer, "tls": files}
	}
	if l.hasStandby && r.name == "aa" {
		settings["standby"] = "bb"
	}
	links := make(map[string][]string)
	for _, other := range regions {
		for _, peer := range other.nodes {
			links[other.name] = append(links[other.name], peer.Peer)
		}
	}
	delete(links, r.name)
	settings["links"] = links
	text, err := yaml.Marshal(settings)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(base+".yaml", text, 0o600))
	return base + ".yaml"
}

func (r *region) logged(t *testing.T) string {
	text, err := os.ReadFile(r.log)
	require.NoError(t, err)
	return string(text)
}

// linkProblem returns why a link is down according to any node of the region, or "".
func (r *region) linkProblem(t *testing.T) string {
	for _, n := range r.nodes {
		status, err := (&admin.Client{URL: "http://" + n.Admin}).Status(t.Context())
		if err != nil || len(status.Links) == 0 {
			return fmt.Sprint(n.Name, " has no status: ", err)
		}
		for _, link := range status.Links {
			if link.IsDown() {
				return n.Name + " to " + link.Region + ": " + link.Why
			}
		}
	}
	return ""
}

// awaitBalance waits until the region has spread its leaders, which all start on one node.
func (r *region) awaitBalance(t *testing.T) {
	var names []string
	for _, n := range r.nodes {
		names = append(names, n.Name)
	}

	parleytest.Until(t, func() string {
		shards, err := (&admin.Client{URL: "http://" + r.nodes[0].Admin}).Voters(t.Context(), admin.VotersChange{})
		if err == nil {
			err = spread.CheckLeaders(shards, names)
		}
		if err != nil {
			return fmt.Sprint(r.name, ": ", err)
		}
		return ""
	})
}

// user is a client that counts the messages that it receives.
type user struct {
	*client.Client

	received atomic.Int64
	lastAt   atomic.Pointer[time.Time] // of the latest message
	delays   []time.Duration           // of each message; to be read once received has counted them all
}

func (r *region) signIn(t *testing.T, name string) *user {
	token, err := auth.Issue(auth.Key{Secret: secret}, name, r.name, time.Now().Add(time.Hour))
	require.NoError(t, err)
	u := &user{}
	cfg := client.Config{URLs: []string{"http://" + r.nodes[0].Edge}, Token: client.StaticToken(token)}
	cfg.Handlers.Event = func(e *event.Event) {
		if e.Kind == event.KindMessage {
			u.lastAt.Store(new(time.Now()))
			u.delays = append(u.delays, time.Since(time.UnixMilli(e.Stamp.TS)))
			u.received.Add(1)
		}
	}
	u.Client, err = client.New(cfg)
	require.NoError(t, err)
	t.Cleanup(u.Close)
	_, err = u.Connected(t.Context())
	require.NoError(t, err)
	return u
}
