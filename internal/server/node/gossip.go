package node

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/cluster/encryption"
	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/server/version"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// startGossip announces the node to the others in its region.
func (n *Node) startGossip() (*gossip.Members, error) {
	c := n.cfg
	self := gossip.Node{
		Name:             c.Node,
		Peer:             cmp.Or(c.Peer.Advertise, n.listeners.Peer.Addr().String()),
		Edge:             n.ownURL(),
		Voter:            slices.Contains(cluster.Founders(c.Log.Voters, c.Log.Replicas), c.Node),
		Version:          version.String(),
		AvailabilityZone: c.AvailabilityZone,
		Replicas:         c.Log.Replicas,
		Key:              encryption.Announcement(n.keyring.Keys()),
		// Set before the commit log is open, or the node would count as one that runs an earlier version.
		MaxEntryVersion: state.Version,
	}

	n.gossipKeys.Store(&n.loaded.gossipKeys)
	if !c.Gossip.Enabled() {
		return gossip.NewSolo(self), nil
	}

	addressFile := filepath.Join(c.DataDir, "nodes.json")
	if n.dev.ForgetGossipAddresses {
		addressFile = ""
	}
	return gossip.Start(gossip.Config{
		Region:      c.Region,
		Node:        self,
		Listen:      c.Gossip.Listen,
		Advertise:   c.Gossip.Advertise,
		Join:        c.Gossip.Join,
		Keys:        n.loaded.gossipKeys,
		AddressFile: addressFile,
		Transport:   n.dev.Gossip,
		Logger:      n.log,
	})
}

// reloadGossip applies new addresses and keys.
func (n *Node) reloadGossip(r *reload) {
	if !n.members.IsFixed() && r.next.Gossip.Enabled() {
		n.members.UseJoin(r.next.Gossip.Join)
		r.inUse.Gossip.Join = r.next.Gossip.Join
		r.claim("gossip.join")
	}

	if slices.EqualFunc(*n.gossipKeys.Load(), r.loaded.gossipKeys, bytes.Equal) {
		return
	}
	if err := n.members.UseKeys(r.loaded.gossipKeys); err != nil {
		n.log.Warn("cannot change the gossip keys: keeping the current ones", "err", err)
		return
	}

	n.gossipKeys.Store(&r.loaded.gossipKeys)
	r.inUse.Gossip.KeyFile = r.next.Gossip.KeyFile
	r.claim("gossip.key_file")
}

// readGossipKeys reads the keys that encrypt gossip, one per line. Without a file there are none.
func readGossipKeys(file string) ([][]byte, error) {
	if file == "" {
		return nil, nil
	}

	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}

	var keys [][]byte
	var lines []string
	for _, line := range textfile.Lines(string(text)) {
		lines = append(lines, strings.Fields(line.Value())...)
	}
	for _, line := range lines {
		key, err := base64.StdEncoding.DecodeString(line)
		if err != nil || len(key) != 32 {
			break
		}
		keys = append(keys, key)
	}

	switch {
	case len(keys) == 0:
		return nil, fmt.Errorf(`%s: want 32 bytes in base64; generate a key with "openssl rand -base64 32"`, file)
	case len(keys) < len(lines):
		return nil, fmt.Errorf("%s: key %d: want 32 bytes in base64 on each line", file, len(keys)+1)
	}
	return keys, nil
}
