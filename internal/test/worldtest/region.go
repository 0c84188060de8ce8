package worldtest

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/node"
)

// Region is a region of a World. It remains the same across restarts of its nodes.
type Region struct {
	Name  string
	Nodes []*Node

	// Configure changes the configuration of the nodes from their next start on, after Config.Configure. It may be nil.
	Configure func(*config.Config)
	// EntryVersion keeps the region at an earlier version of the commit log's entries, from its next start on. 0 means
	// the latest.
	EntryVersion uint32

	world   *World
	backups int
}

func newRegion(w *World, name string, index int) *Region {
	r := &Region{Name: name, EntryVersion: w.cfg.EntryVersions[name], world: w}
	for i := 1; i <= cmp.Or(w.cfg.VotersIn[name], w.cfg.Voters); i++ {
		r.Nodes = append(r.Nodes, &Node{
			Name:   fmt.Sprintf("%s-%d", name, i),
			region: r,
			ip:     fmt.Sprintf("127.0.%d.%d", index+1, i),
		})
	}
	return r
}

// WithoutDatabase is a Region.Configure with which the nodes can't open the World's database.
func WithoutDatabase(c *config.Config) {
	if address, err := url.Parse(c.Store.URL); err == nil {
		address.Path = "/missing"
		c.Store.URL = address.String()
	}
}

// IsRunning reports whether any of the region's nodes runs.
func (r *Region) IsRunning() bool { return slices.ContainsFunc(r.Nodes, (*Node).IsRunning) }

// firstRunning returns the region's first running node or, if there is none, its first node.
func (r *Region) firstRunning() *Node {
	return r.Nodes[max(0, slices.IndexFunc(r.Nodes, (*Node).IsRunning))]
}

// Node returns one of the region's running nodes, for what neither clients nor operators can see. It is valid until
// that node stops.
func (r *Region) Node() *node.Node {
	r.world.t.Helper()
	require.True(r.world.t, r.IsRunning(), "region %s is not running", r.Name)
	return r.firstRunning().running
}

// RunningNodes is Node for all nodes that run.
func (r *Region) RunningNodes() (all []*node.Node) {
	for _, n := range r.Nodes {
		if n.IsRunning() {
			all = append(all, n.running)
		}
	}
	return all
}

// URL returns the client URL of a running node.
func (r *Region) URL() string { return r.firstRunning().URL() }

// URLs returns the client URLs of all nodes.
func (r *Region) URLs() (all []string) {
	for _, n := range r.Nodes {
		all = append(all, n.URL())
	}
	return all
}

// Admin returns an operator's client for a running node.
func (r *Region) Admin() *admin.Client { return r.firstRunning().Admin() }

// AdminHeader returns Node.AdminHeader for the node of Admin.
func (r *Region) AdminHeader() http.Header { return r.firstRunning().AdminHeader() }

// Dir returns the directory that has the data of the region's nodes, and its file storage.
func (r *Region) Dir() string { return filepath.Join(r.world.dir, r.Name) }

// Start starts the nodes that aren't running, and returns when they serve clients.
func (r *Region) Start() {
	r.world.t.Helper()
	r.world.startNodes(r.Nodes)
}

// Stop shuts all nodes down in order.
func (r *Region) Stop() {
	r.world.t.Helper()
	require.NoError(r.world.t, closeNodes(r.Nodes, false))
}

// Crash is Node.Crash for all nodes at once.
func (r *Region) Crash() {
	r.world.t.Helper()
	require.NoError(r.world.t, closeNodes(r.Nodes, true))
}

// Restart stops and starts the region, which applies a new Configure or EntryVersion.
func (r *Region) Restart() {
	r.world.t.Helper()
	r.Stop()
	r.Start()
}

// Destroy crashes the region, and deletes the data directories of its nodes. Its file storage remains. Start then
// begins with an empty commit log.
func (r *Region) Destroy() {
	r.world.t.Helper()
	r.Crash()
	for _, n := range r.Nodes {
		require.NoError(r.world.t, os.RemoveAll(n.dir()))
	}
}

// Backup makes a backup as parley admin backup does, and returns its directory. It waits while a new commit log is
// taking the file storage over.
func (r *Region) Backup() (dir string) {
	r.world.t.Helper()
	attempt := func(context.Context) error {
		r.backups++
		dir = filepath.Join(r.world.dir, fmt.Sprintf("backup-%s-%d", r.Name, r.backups))
		_, err := r.Admin().Backup(r.world.t.Context(), dir, r.Name)
		return err
	}

	if err := attempt(r.world.t.Context()); err != nil {
		require.ErrorContains(r.world.t, err, "is still running")
		r.world.WaitUntil("the file storage is available for a backup", attempt)
	}
	return dir
}

// RecoveryError starts the first node of a stopped region with --recover, stops it again, and returns why it didn't
// start.
func (r *Region) RecoveryError() error {
	r.world.t.Helper()
	r.Nodes[0].recovery = node.Recovery{Requested: true}
	return r.StartError()
}

// StartError starts the first node of a stopped region, stops it again, and returns why it didn't start.
func (r *Region) StartError() error {
	t, n := r.world.t, r.Nodes[0]
	t.Helper()
	require.NoError(t, n.create(t.Context()))
	defer n.Stop()
	return n.running.Start(t.Context())
}

// Recover follows the manual's steps for a destroyed region: the first node starts from a backup, the others become
// voters again, and the old commit logs are deleted.
func (r *Region) Recover(backup string) {
	r.world.t.Helper()
	r.Nodes[0].recovery = node.Recovery{Requested: true, Backup: backup}
	r.Nodes[0].Start()
	r.Start()

	for _, n := range r.Nodes[1:] {
		r.world.WaitUntil(n.Name+" votes", func(ctx context.Context) error {
			_, err := r.Admin().AddVoter(ctx, n.Name)
			return err
		})
	}

	for _, n := range r.Nodes {
		oldLogs, err := filepath.Glob(filepath.Join(n.dir(), "void-*"))
		require.NoError(r.world.t, err)
		for _, dir := range oldLogs {
			require.NoError(r.world.t, os.RemoveAll(dir))
		}
	}
}
