package worldtest

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/stretchr/testify/require"
)

// CopyDisks stops the region, copies the data directories of its nodes, and starts it again. It returns the copy.
func (r *Region) CopyDisks() string {
	t := r.world.t
	t.Helper()
	r.Stop()
	snapshot, err := os.MkdirTemp(r.world.dir, "snapshot-"+r.Name)
	require.NoError(t, err)
	for _, n := range r.Nodes {
		require.NoError(t, os.CopyFS(filepath.Join(snapshot, n.Name), os.DirFS(n.dir())))
	}
	r.Start()
	return snapshot
}

// RollBack crashes the region, and replaces its data directories with a result of CopyDisks, as reverting virtual
// machines does.
func (r *Region) RollBack(snapshot string) {
	r.world.t.Helper()
	r.Destroy()
	for _, n := range r.Nodes {
		require.NoError(r.world.t, os.CopyFS(n.dir(), os.DirFS(filepath.Join(snapshot, n.Name))))
	}
}

// Clone copies the disk of an idle node, which keeps running, to a machine that no other node knows. It returns the
// node there, which is stopped. A World has room for one clone.
func (n *Node) Clone() *Node {
	w := n.region.world
	w.t.Helper()
	clone := &Node{Name: n.Name, region: n.region, ip: "127.0.0.2", isClone: true}
	w.WaitUntil("no file vanishes during the copy", func(context.Context) error {
		return errors.Join(os.RemoveAll(clone.dir()), os.CopyFS(clone.dir(), os.DirFS(n.dir())))
	})
	w.t.Cleanup(clone.Crash)
	return clone
}
