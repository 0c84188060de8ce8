package setup

import (
	"cmp"
	"net/mail"
	"net/netip"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
)

// This file sets up what a team would otherwise have to bring: a certificate, a key for Web Push, and a relay.

const (
	pushKeyFile = "push.key"
	relayPort   = 3478
)

// addFeatures completes the new nodes among the requested ones. Their models come before them.
func (d *deployment) addFeatures(requested []*Node) error {
	if address, err := mail.ParseAddress(d.Contact); d.Contact != "" && (err != nil || address.Address != d.Contact) {
		return invalidf("--contact %q: want an email address, such as ops@example.net", d.Contact)
	}
	if len(d.Relays) > 0 && len(d.Relays) != len(requested) {
		return invalidf("--relay: %d addresses for %d nodes: want the public IP address of each node, in their order",
			len(d.Relays), len(requested))
	}

	for i, n := range requested {
		if err := cmp.Or(d.addACME(n), d.addRelay(n, i)); err != nil {
			return err
		}
		if n.IsNew {
			n.addPush(d.Contact)
		}
	}
	return nil
}

func (d *deployment) addACME(n *Node) error {
	port := portOf(strings.TrimPrefix(n.Edge.Advertise, "https://"))
	switch {
	case !d.ACME || n.Edge.TLS.ACME.Enabled:
		return nil
	case !n.IsNew:
		return invalidf("--acme: %s was created without it: want another --out, or edge.tls.acme in %s",
			n.Node, n.File())
	case len(d.region(n.Region)) > 1:
		return invalidf("--acme: the nodes of %s would each need a certificate for the same name: "+
			"want a region of one node, or see docs/operate/security.md", n.Region)
	case n.IsLocal() || config.CertificateName(n.Edge.Advertise) == "" || cmp.Or(port, 443) != 443:
		return invalidf("--acme: want a public DNS name without a port, "+
			"as in --url https://chat.example.net %s=chat.example.net", n.Region)
	}

	n.Edge.TLS = config.EdgeTLS{ACME: config.ACME{Enabled: true, Email: d.Contact}}
	return nil
}

// addRelay sets up the relay of the requested node with an index.
func (d *deployment) addRelay(n *Node, i int) error {
	if len(d.Relays) == 0 || n.TURN.Listen != "" {
		return nil
	}

	address, err := netip.ParseAddr(strings.TrimSpace(d.Relays[i]))
	hasPort := func(other *Node) bool { return other.Host == n.Host && other.TURN.Listen != "" }
	switch {
	case err != nil || address.IsUnspecified() || address.Zone() != "":
		return invalidf("--relay %q: want the IP address at which clients reach %s, such as 203.0.113.7",
			d.Relays[i], n.Node)
	case !n.IsNew:
		return invalidf("--relay: %s was created without it: want another --out, or turn in %s", n.Node, n.File())
	case slices.ContainsFunc(d.nodes, hasPort):
		return invalidf("--relay: %s has a relay already: want one node per host", n.Host)
	}

	n.TURN.Listen, n.TURN.Address = n.listen(relayPort), address.String()
	return nil
}

// addPush turns on Web Push in a new deployment. Later nodes need the same key. Push services want a contact, for which
// the region's URL will do.
func (n *Node) addPush(contact string) {
	switch push := &n.Notifications; {
	case n.Model != nil:
		push.PushKeyFile = n.Model.relative(n.Model.Notifications.PushKeyFile)
		push.Contact = n.Model.Notifications.Contact
	case strings.HasPrefix(n.Edge.Advertise, "https://"):
		push.PushKeyFile, push.Contact = pushKeyFile, cmp.Or(contact, n.Edge.Advertise)
	default:
		push.PushKeyFile, push.Contact = pushKeyFile, cmp.Or(contact, "https://localhost")
	}
}
