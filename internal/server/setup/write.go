package setup

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/region/notify"
)

var (
	// ownSections are written for each node. A new node copies all other sections from a node of its region.
	ownSections = []string{
		"region", "node", "data_dir", "availability_zone", "edge", "admin", "metrics", "peer", "gossip", "links",
	}
	// globalSections are the same in all regions. A new region copies only these.
	globalSections = []string{"auth", "users", "zones", "limits", "homes", "send_hook"}
	// ownSettings are expected to differ between the nodes of a region.
	ownSettings = []string{
		"node", "edge.listen", "edge.advertise", "edge.insecure", "admin.listen", "peer.listen", "peer.advertise",
		"peer.tls.ca_file", "peer.tls.cert_file", "peer.tls.key_file",
		"gossip.listen", "gossip.advertise", "gossip.join", "gossip.key_file", "links", "availability_zone",
	}
)

// write creates the directories of the new nodes.
func (d *deployment) write() error {
	if !slices.ContainsFunc(d.nodes, func(n *Node) bool { return n.IsNew }) {
		return nil
	}

	ca, err := d.openAuthority()
	if err != nil {
		return err
	}

	for _, n := range d.nodes {
		if !n.IsNew {
			continue
		}
		if err := d.writeNode(n, ca); err != nil {
			return fmt.Errorf("cannot create %s: %w", n.Dir, err)
		}
	}
	return nil
}

// openAuthority returns the certificate authority that the existing nodes trust, or creates one for the first node.
func (d *deployment) openAuthority() (*certs.Authority, error) {
	for _, name := range []string{"ca.key", "ca.pem"} {
		if file := filepath.Join(d.Dir, name); !d.nodes[0].IsNew && !exists(file) {
			return nil, fmt.Errorf("%s is missing: put it back, because the existing nodes accept only certificates "+
				"from their CA. If it is lost, rotate the CA first: see docs/operate/security.md", file)
		}
	}
	return certs.OpenAuthority(d.Dir)
}

// writeNode builds a node's directory under a temporary name, validates it, and renames it.
func (d *deployment) writeNode(n *Node, ca *certs.Authority) (err error) {
	dir, err := os.MkdirTemp(d.Dir, "."+n.Node+"-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	draft := &Node{Dir: dir}
	if err := ca.Issue(dir, n.Region, d.Role, n.Node); err != nil {
		return err
	}

	if n.Model == nil {
		err = errors.Join(
			draft.load(render("config", n.Config)),
			draft.copyFile("ca.pem", filepath.Join(d.Dir, "ca.pem")),
			draft.writePushKey(),
		)
		for _, k := range n.Auth.Keys {
			err = errors.Join(err, draft.writeFile(k.SecretFile, newKey()))
		}
	} else {
		err = draft.follow(n, ca)
	}
	if err != nil {
		return err
	}

	// A node that is alone gets a key too, so that its region can grow.
	if m := n.Model; m != nil && m.Region == n.Region {
		err = draft.copyFile("gossip.key", cmp.Or(m.Gossip.KeyFile, filepath.Join(m.Dir, "gossip.key")))
	} else {
		err = draft.writeFile("gossip.key", newKey())
	}
	if err != nil {
		return err
	}

	if err := os.Rename(dir, n.Dir); err != nil { // fails if the directory exists
		return err
	}
	n.Config, err = config.Load(n.File(), nil)
	return err
}

// follow writes the configuration of a planned node with the shared sections of its model, and copies the files that
// they name.
func (n *Node) follow(planned *Node, ca *certs.Authority) error {
	model := planned.Model
	isSibling := model.Region == planned.Region
	trusted := model.Peer.TLS.CAFile
	if trusted == "" {
		return fmt.Errorf("%s: peer.tls: missing: want the certificates that parley init wrote", model.File())
	}
	if err := errors.Join(ca.CheckTrustedBy(trusted), n.copyFile("ca.pem", trusted)); err != nil {
		return err
	}
	text, err := textfile.Read(model.File())
	if err != nil {
		return err
	}
	// The model's settings, with paths in this directory, so that the two can be compared.
	if err := n.load(string(text)); err != nil {
		return err
	}
	theirs := n.Config
	err = n.load(planned.adaptAccounts(inherit(render("config", planned.Config), string(text), func(key string) bool {
		isOwnRelay := key == "turn" && planned.TURN.Listen+model.TURN.Address != "" // a relay has one node's address
		return slices.Contains(globalSections, key) || (isSibling && !slices.Contains(ownSections, key) && !isOwnRelay)
	})))
	if err != nil {
		return err
	}
	theirs.Auth.Accounts.Enabled = n.Auth.Accounts.Enabled // these differ on purpose, if at all
	theirs.Auth.Accounts.PasskeyDomain = n.Auth.Accounts.PasskeyDomain
	theirs.Users.Directory = n.Users.Directory // its default depends on accounts
	planned.NotCopied = slices.DeleteFunc(theirs.Differences(n.Config), func(key string) bool {
		section, _, _ := strings.Cut(key, ".")
		if !isSibling {
			// All regions need the same push key, but the rest of that section may differ.
			return !slices.Contains(globalSections, section) && section != "notifications"
		}
		isCertificate := strings.HasPrefix(key, "edge.tls.") && model.Edge.TLS.ACME.Enabled
		isRelay := (key == "turn.listen" || key == "turn.address") && planned.TURN.Listen != ""
		return slices.Contains(ownSettings, key) || (key == "data_dir" && planned.IsPackaged()) || isCertificate ||
			isRelay
	})

	for _, file := range n.FileNames() {
		name := n.relative(file)
		isForClients := file == n.Edge.TLS.CertFile || file == n.Edge.TLS.KeyFile
		source := filepath.Join(model.Dir, name)
		switch {
		case filepath.IsAbs(name) || exists(file) || file == n.Gossip.KeyFile:
		case isForClients && (!isSibling || !exists(source)): // the operator supplies it
		default:
			if err := n.copyFile(name, source); err != nil {
				return err
			}
		}
	}
	return nil
}

// load writes the node's configuration and validates it.
func (n *Node) load(text string) (err error) {
	if err := n.writeFile(ConfigFile, []byte(text)); err != nil {
		return err
	}
	n.Config, err = config.Load(n.File(), nil)
	return err
}

func (n *Node) copyFile(name, source string) error {
	data, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	return n.writeFile(name, data)
}

// writeFile writes a file in the node's directory, and syncs it: it may be the only copy of a secret.
func (n *Node) writeFile(name string, data []byte) error {
	file := filepath.Join(n.Dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}

func (n *Node) writePushKey() error {
	key, err := notify.NewPushKey()
	if err != nil {
		return err
	}
	return n.writeFile(pushKeyFile, []byte(key+"\n"))
}

// newKey returns a line with 32 random bytes in base64.
func newKey() []byte {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	return append(base64.StdEncoding.AppendEncode(nil, key), '\n')
}
