package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/setup"
	"github.com/parley-chat/parley/internal/transport"
)

// firstUnprivilegedPort is the lowest port on which Linux lets any user listen, by default.
const firstUnprivilegedPort = 1024

func newInit() *cobra.Command {
	var q setup.Request
	c := &cobra.Command{
		Use:   "init [REGION=ADDRESS,... ...]",
		Short: "Create the configuration, certificates and secrets of nodes",
		Long: `Create a directory for each node with its configuration, certificates and secrets, and print the next
steps. Without arguments, set up a single node on this machine.

An ADDRESS is the host name or IP address at which other nodes reach a node. Nodes are named REGION-1,
REGION-2 and so on.

In a region of up to five nodes, the first 1, 3 or 5 are voters, and each stores the whole commit
log. In a larger region, or with --replicas, all nodes are voters, and each shard is stored on three
of them, in different availability zones if possible. The number of shards limits how far a region
can scale out, and can't be changed later: see docs/operate/scaling.md.

A node listens on port 9080 for operators, and on 7946 and 7947 for other nodes. On a loopback
address, it serves clients on port 8080. On any other address, it uses the port in --url, with TLS if
that is an https URL. To run several nodes on one host, give each a port: HOST:8081 uses 8081, 9081,
10081 and 11081.

With --acme, the node of a one-node region gets and renews its certificate for --url from Let's
Encrypt, whose subscriber agreement you accept by that. Otherwise you supply the certificate. Web Push
is always set up, and a relay for calls with --relay.

Users sign in with a passkey or a password, unless --url is a plain http URL on another machine.
Creating an account needs every region. With --registration-only it needs only a majority of them,
but tokens and single sign-on can't create users.

With --app, Parley is the chat of your own app instead. Its backend gets two keys: one for its own
tokens, and one for its customers, who can take part only in the conversations that it adds them to.
There are no built-in accounts and no user directory.

To add a node or a region, run init again with the same --out. New nodes get the shared settings and
secrets of the existing ones. Addresses that already have a node are skipped, and existing files are
never changed.`,
		Example: `  # One node on this machine
  parley init

  # One node for a team, with a certificate from Let's Encrypt and a relay for calls
  parley init --packaged --acme --relay 203.0.113.7 --url https://chat.example.net us-east=chat.example.net

  # A region of three nodes on this machine
  parley init us-east=127.0.0.1:8081,127.0.0.1:8082,127.0.0.1:8083

  # A region on three machines that have the package, then a fourth node, then a second region
  parley init --packaged --url https://us-east.example.net us-east=10.1.0.1,10.1.0.2,10.1.0.3
  parley init us-east=10.1.0.4
  parley init --packaged --url https://eu-west.example.net eu-west=10.2.0.1,10.2.0.2,10.2.0.3

  # A region that can scale out, with six voters in three availability zones
  parley init --url https://us-east.example.net --availability-zones a,b,c \
    us-east=10.1.1.1,10.1.2.1,10.1.3.1,10.1.1.2,10.1.2.2,10.1.3.2`,
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Regions = args
			result, err := setup.Run(q)
			if errors.As(err, new(*setup.ArgumentError)) {
				return &usageError{err}
			} else if err != nil {
				return err
			}
			_, err = io.WriteString(cmd.OutOrStdout(), initSummary(q.Dir, result)+initSteps(invocation(), result))
			return err
		},
	}
	f := c.Flags()
	f.StringVar(&q.Dir, "out", "nodes", "`DIR` for the certificate authority and the nodes' directories")
	f.StringArrayVar(&q.URLs, "url", nil,
		"public `URL` of a new region; for several regions, repeat the flag as REGION=URL")
	f.BoolVar(&q.Packaged, "packaged", false, "set up for the package's systemd service, with data in /var/lib/parley")
	f.BoolVar(&q.App, "app", false, "set up for an app's backend and its customers, without built-in accounts")
	f.BoolVar(&q.ACME, "acme", false, "get the certificate for --url from Let's Encrypt, in a region of one node")
	f.StringVar(&q.Contact, "contact", "", "`EMAIL` address at which Let's Encrypt and push services reach you")
	f.StringSliceVar(&q.Relays, "relay", nil, "relay calls at this public `IP` address; one for each node, with commas")
	f.StringVar(&q.Role, "role", transport.RoleVoter, "`ROLE` of added nodes: voter, or edge if they must never vote")
	f.IntVar(&q.Replicas, "replicas", 0,
		"store each shard of a new region on `N` voters, 3 or 5 (default 3 above five nodes)")
	f.IntVar(&q.Shards, "shards", 0, "`N` shards in all regions (default 4; with replicas, 12 per 12 nodes)")
	f.BoolVar(&q.RegistrationOnly, "registration-only", false,
		"create users only by sign-up, which then needs only a majority of regions")
	f.StringArrayVar(&q.AvailabilityZones, "availability-zones", nil,
		"`ZONES` to assign to the addresses in turn; for several regions, repeat as REGION=ZONES")
	return c
}

// initSummary lists the nodes, and what the operator should know about the new ones.
func initSummary(dir string, r *setup.Result) string {
	var text strings.Builder
	var notes []string
	note := func(format string, args ...any) {
		if line := "\n" + fmt.Sprintf(format, args...) + "\n"; !slices.Contains(notes, line) {
			notes = append(notes, line)
		}
	}

	for _, n := range r.Nodes {
		if !n.IsNew {
			fmt.Fprintf(&text, "Kept %s: it already exists\n", n.Dir)
			continue
		}
		fmt.Fprintf(&text, "Created %s for %s\n", n.Dir, n.Host)

		if n.Model == nil && !n.IsLocal() {
			note("Keep %s off the nodes: it can sign a certificate for any node.", filepath.Join(dir, "ca.key"))
		}

		if n.Edge.TLS.ACME.Enabled {
			note("%s gets its certificate when it starts. Port 443 of %s must lead to it.", n.Node, n.Edge.Advertise)
		} else if m := n.Model; m != nil && m.Region == n.Region && m.Edge.TLS.ACME.Enabled {
			note("ACME serves only one node per name. In %s, replace edge.tls.acme with the certificate below.",
				m.File())
		}

		if t := n.TURN; t.Listen != "" {
			note("For calls, open port 3478 for UDP and TCP, and ports %d to %d for UDP.", t.MinPort, t.MaxPort)
		}
		if n.Edge.Insecure {
			note("Warning: clients connect to %s without TLS, which is safe only on a private network.", n.Region)
		}

		if accounts := n.Auth.Accounts; !accounts.Enabled && n.Edge.Insecure {
			note("Built-in accounts require TLS, so users sign in to %s with tokens.", n.Region)
		} else if n.Model == nil && accounts.Enabled && accounts.PasskeyDomain == "" {
			note("Passkeys need a domain such as chat.example.net, so users sign in to %s with passwords.", n.Region)
		} else if n.Model != nil && n.Model.Auth.Accounts.PasskeyDomain != accounts.PasskeyDomain {
			note("Warning: the URL of %s is outside auth.accounts.passkey_domain of %s, so they can't share passkeys.",
				n.Region, n.Model.Region)
		}
		if a := n.Auth.Accounts; len(n.Links) > 1 && a.Enabled && !a.RegistrationOnly {
			note("Sign-up needs every region. To need only a majority, set auth.accounts.registration_only.")
		}

		if n.FilesTo() == "" && n.Files.FileBytes > 0 && len(r.Gossip) == 0 {
			note("To let users in %s send files, point files.to at storage that all its nodes share.", n.Region)
		}
		if port := n.ClientPort(); port < firstUnprivilegedPort && !n.IsPackaged() {
			note("To listen on port %d, parley needs root or CAP_NET_BIND_SERVICE. The package's service has it.", port)
		}

		if log := n.Log; log.Replicas > 0 && (n.IsFirstVoter() || slices.Contains(r.Promote, n)) {
			note("%s stores each of its %d shards on %d voters, so it can use up to %d voters.",
				n.Region, log.Shards, log.Replicas, log.Shards*log.Replicas)
			if n.AvailabilityZone == "" && !n.IsLocal() {
				note("To spread the shards of %s over availability zones, set availability_zone on each voter.",
					n.Region)
			}
		}
		if !n.IsFirstVoter() && !slices.Contains(r.Promote, n) {
			note("%s starts as a non-voter. To change the voters, see parley admin voters --help.", n.Node)
		}
	}

	return text.String() + strings.Join(notes, "")
}

// steps is a numbered list of instructions.
type steps struct {
	strings.Builder
	count int
}

// run adds a step with commands, unless there are none.
func (s *steps) run(instruction string, commands ...string) {
	if len(commands) > 0 {
		s.paste(instruction, "   "+strings.Join(commands, "\n   "))
	}
}

// paste adds a step with text that keeps its own indentation, as YAML must.
func (s *steps) paste(instruction, text string) {
	s.count++
	fmt.Fprintf(s, "\n%d. %s:\n\n%s\n", s.count, instruction, text)
}

// initSteps returns the steps that get the nodes running. parley is the command that runs this binary.
func initSteps(parley string, r *setup.Result) string {
	var s steps
	first := r.Nodes[0]
	onNode, where := parley, "" // the binary on a node's machine
	if !first.IsLocal() {
		onNode, where = "parley", ", on its machine"
	}

	for _, n := range r.Nodes {
		if len(n.NotCopied) > 0 {
			s.run("Copy these settings from "+n.Model.File()+" to "+n.File()+", and adapt them", n.NotCopied...)
		}
	}
	s.addCertificates(r.Nodes)

	for _, e := range r.Gossip {
		if n := e.Nodes[0]; n.Files.To == "" && n.FilesTo() != "" {
			s.run("If users send files, copy this directory to storage that all nodes of "+n.Region+
				" share, and set files.to on each node", n.Path(n.FilesTo()))
		}
		s.paste("Add this section to "+editedFiles(e)+", and restart the node", e.Text)
	}

	s.addStart(onNode, r.Nodes)
	var promote []string
	for _, n := range r.Promote {
		promote = append(promote, fmt.Sprintf("%s admin voters%s --add %s", onNode, adminFlag(n), n.Node))
	}
	s.run("When the nodes serve clients, make each a voter"+where, promote...)

	for _, e := range r.Links {
		reload := "kill -HUP PID"
		if e.Nodes[0].IsPackaged() {
			reload = "sudo systemctl reload parley"
		}
		s.paste("Add this to the links section in "+editedFiles(e)+", and reload with "+reload, e.Text)
	}

	if first.Gossip.Enabled() || len(first.Links) > 0 {
		s.run("Check the status of "+first.Node+where, onNode+" status"+adminFlag(first))
	}
	s.addURLs(r.Nodes)

	service, participant := first.SecretFileOf(auth.RoleService), first.SecretFileOf(auth.RoleParticipant)
	switch {
	case service != "" && participant != "":
		s.run("Give these secrets to your backend, and follow docs/integrate/add-chat.md",
			shellPath(service)+"  # signs its own tokens", shellPath(participant)+"  # signs its customers' tokens")
	case !first.Auth.Accounts.Enabled:
		s.run("Print a link that signs you in as alice, and open it",
			fmt.Sprintf(`echo "%s/#token=$(%s token --secret-file %s --user alice)"`,
				first.Edge.Advertise, parley, shellPath(first.Path(first.Auth.Keys[0].SecretFile))))
	case first.Model == nil && !slices.ContainsFunc(r.Nodes, func(n *setup.Node) bool { return !n.IsNew }):
		s.run("Print a link that creates the first administrator"+where+", and open it",
			asOwner(first, onNode)+" admin setup-link"+adminFlag(first))
	}

	return s.String()
}

// addCertificates adds a step for each region whose nodes lack their certificate for clients.
func (s *steps) addCertificates(nodes []*setup.Node) {
	var copies []string
	for i, n := range nodes {
		cert, key := n.Path(n.Edge.TLS.CertFile), n.Path(n.Edge.TLS.KeyFile)
		if _, err := os.Stat(cert); err != nil && filepath.Dir(cert) == n.Dir {
			copies = append(copies, fmt.Sprintf("cp %s %s %s",
				shellPath(filepath.Base(cert)), shellPath(filepath.Base(key)), shellPath(n.Dir)))
		}
		if i == len(nodes)-1 || nodes[i+1].Region != n.Region {
			s.run("Get a TLS certificate for "+n.Edge.Advertise+", and copy it and its key to each node", copies...)
			copies = nil
		}
	}
}

// addStart adds the steps that copy nodes to their machines, and start them.
func (s *steps) addStart(parley string, nodes []*setup.Node) {
	var copies, starts []string
	which, where, unless := "each node", " in its own terminal", ""
	if len(nodes) == 1 {
		which = "the node"
	}
	if slices.ContainsFunc(nodes, func(n *setup.Node) bool { return !n.IsNew }) {
		unless = ", unless it is already running"
	}

	for _, n := range nodes {
		dir := n.Dir
		if !n.IsLocal() {
			host := n.Host + ":"
			if strings.Contains(n.Host, ":") {
				host = "'[" + n.Host + "]:'"
			}
			copies = append(copies, fmt.Sprintf("scp -rp %s %s", shellPath(dir), host))
			dir, where = filepath.Base(dir), " on its machine"
		} else if n.IsPackaged() {
			where = ""
		}

		start := parley + " serve --config " + shellPath(filepath.Join(dir, setup.ConfigFile))
		if n.IsPackaged() {
			start = "sudo install -b -m 640 -g parley " + shellPath(dir) + "/* /etc/parley" +
				" && sudo systemctl enable --now parley"
		}
		starts = append(starts, start)
	}

	s.run("Copy "+which+"'s directory to its machine"+unless, copies...)
	s.run("Start "+which+where+unless, starts...)
}

// addURLs adds a step for each region with new nodes, unless its URL is the address of a node.
func (s *steps) addURLs(nodes []*setup.Node) {
	var addresses []string
	for i, n := range nodes {
		isModelsURL := n.Model != nil && n.Model.Region == n.Region && n.Model.IsAtURL()
		if n.IsNew && !n.IsAtURL() && !isModelsURL {
			addresses = append(addresses, net.JoinHostPort(n.Host, strconv.Itoa(n.ClientPort())))
		}

		if i == len(nodes)-1 || nodes[i+1].Region != n.Region {
			means := "DNS or a load balancer"
			if n.IsLocal() {
				means = "a reverse proxy"
			}
			s.run("Use "+means+" to point "+n.Edge.Advertise+" at", addresses...)
			addresses = nil
		}
	}
}

// editedFiles names the configurations that an edit is for.
func editedFiles(e setup.Edit) string {
	var names []string
	for _, n := range e.Nodes {
		names = append(names, n.Node)
	}
	text := "the " + setup.ConfigFile + " of " + strings.Join(names, ", ")
	if n := e.Nodes[0]; n.IsPackaged() || !n.IsLocal() {
		text += " (here and where it is installed)"
	}
	return text
}

// asOwner returns a command that can read a node's credential.
func asOwner(n *setup.Node, command string) string {
	if n.IsPackaged() {
		return "sudo " + command
	}
	return command
}

// adminFlag returns the flag that sends a command to a node, unless the default does.
func adminFlag(n *setup.Node) string {
	if n.Admin.Listen == "127.0.0.1:9080" {
		return ""
	}
	return " --admin " + shellWord("http://"+n.Admin.Listen)
}

// invocation returns the command by which the operator runs this binary.
func invocation() string {
	if strings.Contains(os.Args[0], "go-build") {
		return "go run ./cmd/parley"
	}
	return shellWord(os.Args[0])
}

var plainWord = regexp.MustCompile(`^[\w@%+:,./-]+$`)

// shellWord quotes a word for a POSIX shell, if it needs that.
func shellWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// shellPath is shellWord for a path, which must not look like a flag or, to scp, like a host.
func shellPath(path string) string {
	if !filepath.IsAbs(path) && (strings.HasPrefix(path, "-") || strings.Contains(path, ":")) {
		path = "./" + path
	}
	return shellWord(path)
}
