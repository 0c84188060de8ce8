package setup

import (
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
)

// request parses a command line whose flags have the form --flag=value.
func request(dir, line string) Request {
	q := Request{Dir: dir, Role: transport.RoleVoter}
	for arg := range strings.FieldsSeq(line) {
		switch flag, value, _ := strings.Cut(arg, "="); flag {
		case "--url":
			q.URLs = append(q.URLs, value)
		case "--role":
			q.Role = value
		case "--replicas":
			q.Replicas, _ = strconv.Atoi(value)
		case "--shards":
			q.Shards, _ = strconv.Atoi(value)
		case "--availability-zones":
			q.AvailabilityZones = append(q.AvailabilityZones, value)
		case "--registration-only":
			q.RegistrationOnly = true
		case "--app":
			q.App = true
		case "--acme":
			q.ACME = true
		case "--contact":
			q.Contact = value
		case "--relay":
			q.Relays = strings.Split(value, ",")
		case "--packaged":
			q.Packaged = true
		default:
			q.Regions = append(q.Regions, arg)
		}
	}
	return q
}

// run runs a command line, and checks that it changes no existing file.
func run(t *testing.T, dir, line string) *Result {
	t.Helper()
	before := snapshot(t, dir)
	r, err := Run(request(dir, line))
	require.NoError(t, err)
	require.Subset(t, snapshot(t, dir), before)
	return r
}

// fail runs a command line that must fail, and checks that it writes nothing.
func fail(t *testing.T, dir, line, want string) error {
	t.Helper()
	before := snapshot(t, dir)
	_, err := Run(request(dir, line))
	require.ErrorContains(t, err, want)
	require.Equal(t, before, snapshot(t, dir))
	return err
}

// snapshot returns the content of all files below dir by their relative paths. That of a directory is empty.
func snapshot(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := make(map[string]string)
	if !exists(dir) {
		return files
	}
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if files[name] = ""; err == nil && !entry.IsDir() {
			files[name] = read(t, dir, name)
		}
		return err
	}))
	return files
}

func read(t *testing.T, dir, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(t, err)
	return string(data)
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
}

func replace(t *testing.T, n *Node, oldAndNew ...string) {
	t.Helper()
	write(t, n.Dir, ConfigFile, strings.NewReplacer(oldAndNew...).Replace(read(t, n.Dir, ConfigFile)))
}

func names(nodes []*Node) (all []string) {
	for _, n := range nodes {
		all = append(all, n.Node)
	}
	return all
}

func TestWithoutArgumentsSetsUpOneNodeThatTakesFiles(t *testing.T) {
	dir := t.TempDir()
	r := run(t, dir, "")
	require.Equal(t, &Result{Nodes: r.Nodes}, r)
	require.Equal(t, []string{"us-east-1"}, names(r.Nodes))
	require.Equal(t, "http://127.0.0.1:8080", r.Nodes[0].Edge.Advertise)
	require.NotEmpty(t, r.Nodes[0].FilesTo())
}

func TestDirectoriesAreSelfContainedAndPrivate(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "nodes")
	r := run(t, dir, "us-east=127.0.0.1,127.0.0.2,127.0.0.3 eu-west=127.0.0.4")
	files := snapshot(t, dir)
	for name := range files {
		info, err := os.Stat(filepath.Join(dir, name))
		require.NoError(t, err)
		require.Zero(t, info.Mode()&0o077, name)
	}
	require.Equal(t, files["us-east-1/secret"], files["eu-west-1/secret"])
	require.Equal(t, files["us-east-1/gossip.key"], files["us-east-3/gossip.key"])
	require.NotEqual(t, files["us-east-1/gossip.key"], files["eu-west-1/gossip.key"])
	require.Empty(t, r.Links)
	require.Equal(t, map[string][]string{"eu-west": {"127.0.0.4:7946"}}, r.Nodes[0].Links)
	require.Len(t, r.Nodes[3].Links["us-east"], 3)

	for _, n := range r.Nodes {
		moved := filepath.Join(t.TempDir(), "elsewhere")
		require.NoError(t, os.Rename(n.Dir, moved))
		require.Len(t, snapshot(t, moved), 8)
		require.NoFileExists(t, filepath.Join(moved, "ca.key"))
		c, err := config.Load(filepath.Join(moved, ConfigFile), nil)
		require.NoError(t, err)
		for _, file := range c.FileNames() {
			require.FileExists(t, file)
			require.Equal(t, moved, filepath.Dir(file))
		}
	}
}

func TestVotersAreOneThreeOrFive(t *testing.T) {
	var addresses []string
	for i, want := range []int{1, 1, 3, 3, 5} {
		addresses = append(addresses, hostPort("127.0.0.1", 8081+i))
		r := run(t, t.TempDir(), "us-east="+strings.Join(addresses, ","))
		require.Empty(t, r.Promote)
		for _, n := range r.Nodes {
			require.Equal(t, names(r.Nodes[:want]), n.Log.Voters)
			require.Empty(t, n.NotCopied)
		}
	}
}

func TestListeners(t *testing.T) {
	const https = " --url=https://Chat.example.net/"
	// Of the last node: edge.listen, edge.advertise, admin.listen, peer.listen, peer.advertise, gossip.advertise.
	for line, want := range map[string]string{
		"a=127.0.0.1,127.0.0.2": "127.0.0.2:8080 http://127.0.0.2:8080 127.0.0.2:9080 " +
			"127.0.0.2:7946 127.0.0.2:7946 127.0.0.2:7947",
		"a=::1,[::1]:8081":    "[::1]:8081 http://[::1]:8081 [::1]:9081 [::1]:10081 [::1]:10081 [::1]:11081",
		"a=localhost" + https: "127.0.0.1:8080 https://chat.example.net 127.0.0.1:9080 127.0.0.1:7946 127.0.0.1:7946 ",
		"null=one.example.net,Two.example.net" + https: ":443 https://chat.example.net 127.0.0.1:9080 " +
			":7946 two.example.net:7946 two.example.net:7947",
		"a=[fd00::1],fd00::2 --url=a=https://chat.example.net:8443": ":8443 https://chat.example.net:8443 " +
			"127.0.0.1:9080 :7946 [fd00::2]:7946 [fd00::2]:7947",
		"a=10.1.0.1:8081,10.1.0.1:8082 --url=http://chat": ":8082 http://chat 127.0.0.1:9082 " +
			":10082 10.1.0.1:10082 10.1.0.1:11082",
	} {
		r := run(t, t.TempDir(), line)
		n := r.Nodes[len(r.Nodes)-1]
		got := []string{
			n.Edge.Listen, n.Edge.Advertise, n.Admin.Listen, n.Peer.Listen, n.Peer.Advertise, n.Gossip.Advertise,
		}
		require.Equal(t, want, strings.Join(got, " "), line)
		require.Equal(t, strings.Contains(line, "http://"), n.Edge.Insecure, line)
	}
}

func TestInvalidArgumentsWriteNothing(t *testing.T) {
	const url = " --url=https://chat.example.net"
	for line, want := range map[string]string{
		"us-east":                                    `"us-east": want REGION=ADDRESS`,
		"../up=127.0.0.1":                            `region "../up"`,
		"a=127.0.0.1 a=127.0.0.2":                    "want each region once",
		"a=":                                         `a: address "": want a host name or IP address`,
		"a=127.0.0.1,":                               "want an address after each comma",
		"a=10.1.0.256":                               "want a host name or IP address",
		"a=http://host":                              "want a host name or IP address",
		"a=:8080":                                    "want a host name or IP address",
		"a=0.0.0.0":                                  "want the address at which other nodes reach",
		"a=[::]:8080":                                "want the address at which other nodes reach",
		"a=fe80::1%eth0":                             "want the address at which other nodes reach",
		"a=127.0.0.1:0":                              "want a port from 1 to 62535",
		"a=127.0.0.1:65000":                          "want a port from 1 to 62535",
		"a=127.0.0.1,localhost":                      "want another host or port, such as 127.0.0.1:8081",
		"a=127.0.0.1:8081 b=127.0.0.1:9081":          "a-1 uses port 9081",
		"a=127.0.0.1,10.1.0.1":                       "want loopback addresses for all nodes or for none",
		"a=10.1.0.1,127.0.0.1" + url:                 "cannot reach a loopback address",
		"a=127.0.0.1,::1":                            "want the same IP version",
		"a=127.0.0.1,127.0.0.2 --packaged":           "one node per machine",
		"a=10.1.0.1":                                 "--url: missing",
		"a=10.1.0.1:7000 b=10.2.0.1" + url:           "want REGION=URL",
		"a=10.1.0.1 --url=b=https://b":               "want REGION=URL",
		"a=10.1.0.1 --url=chat.example.net":          "URL without a path",
		"a=10.1.0.1 --url=https://example.net/chat":  "URL without a path",
		"a=10.1.0.1 --url=https://example.net:99999": "URL without a path",
		"a=10.1.0.1 --url=https://$(x)":              "URL without a path",
		"a=10.1.0.1 --url=https://example.net:7946":  "two listeners on port 7946",
		"a=127.0.0.1 --role=edge":                    "needs voters",
		"a=127.0.0.1 --replicas=2":                   "want 3 or 5",
		"a=127.0.0.1 --replicas=3":                   "want at least 3 addresses",
		"a=127.0.0.1 --shards=65":                    "want 1 to 64",
		"a=127.0.0.1 --availability-zones=b=x":       "want REGION=ZONE",
		"a=127.0.0.1 --availability-zones=x,y":       "at most one zone for each address",
		"a=127.0.0.1 --availability-zones=":          "want up to 63 letters",
		"a=127.0.0.1 --role=boss":                    "--role",
	} {
		err := fail(t, filepath.Join(t.TempDir(), "nodes"), line, want)
		require.ErrorAs(t, err, new(*ArgumentError), line)
	}
}

func TestRepeatingARunCompletesIt(t *testing.T) {
	dir := t.TempDir()
	const line = "us-east=10.1.0.1,10.1.0.2,10.1.0.3 --url=https://chat.example.net --packaged"
	first := run(t, dir, line)
	complete := snapshot(t, dir)
	for _, again := range []string{line, ""} {
		require.Equal(t, names(first.Nodes), names(run(t, dir, again).Nodes))
		require.Equal(t, complete, snapshot(t, dir))
	}

	require.NoError(t, os.Rename(first.Nodes[1].Dir, filepath.Join(dir, ".us-east-2-123"))) // as after a crash
	require.NoError(t, os.RemoveAll(first.Nodes[2].Dir))
	r := run(t, dir, line)
	require.Equal(t, &Result{Nodes: r.Nodes}, r)
	for _, name := range []string{"us-east-2/parley.yaml", "us-east-3/parley.yaml", "us-east-3/gossip.key"} {
		require.Equal(t, complete[name], read(t, dir, name))
	}
}

func TestNewNodesFollowAnEditedNode(t *testing.T) {
	dir := t.TempDir()
	model := run(t, dir, "us-east=10.1.0.1,10.1.0.2,10.1.0.3 --url=https://chat.example.net --packaged").Nodes[0]
	replace(t, model,
		"shards: 4", "shards: 8",
		"secret_file: secret", "secret_file: secret-2",
		"\nedge:\n", "\nedge:\n  origins: [https://app.example.net]\n",
		"\nlinks:\n",
		"\nlinks:\n  far: [\"10.9.0.1:7946\"]\n# Our bucket.\nfiles:\n# a comment\n  to: s3://bucket/files\n",
		"\nnotifications:\n", "\nnotifications:\n  content: false\n",
	)
	write(t, model.Dir, ConfigFile, "\ufeff---\r\n"+strings.ReplaceAll(read(t, model.Dir, ConfigFile), "\n", "\r\n"))
	for _, name := range []string{"secret-2", "gossip.key", "edge.pem", "edge.key", "push.key"} {
		write(t, model.Dir, name, "changed")
	}

	r := run(t, dir, "us-east=10.1.0.4")
	require.Equal(t, &Result{Nodes: r.Nodes}, r, "the existing nodes need no change")
	n := r.Nodes[0]
	require.Equal(t, "us-east-4", n.Node)
	require.True(t, n.IsPackaged())
	require.Equal(t, model.Log.Voters, n.Log.Voters)
	require.Equal(t, []string{"edge.origins"}, n.NotCopied)
	require.Contains(t, read(t, n.Dir, ConfigFile), "# Our bucket.\nfiles:\n# a comment\n  to: s3://bucket/files\n")
	for _, name := range []string{"secret-2", "gossip.key", "edge.pem", "edge.key", "push.key"} {
		require.Equal(t, "changed", read(t, n.Dir, name))
	}

	r = run(t, dir, "eu-west=10.2.0.1 --url=https://eu.example.net")
	n = r.Nodes[0]
	require.Equal(t, 8, n.Log.Shards)
	require.Empty(t, n.Files.To)
	require.Equal(t, []string{"notifications.content"}, n.NotCopied)
	require.Equal(t, "changed", read(t, n.Dir, "push.key"))
	require.Len(t, n.Links, 2)
	require.Equal(t, "changed", read(t, n.Dir, "secret-2"))
	require.NoFileExists(t, n.Edge.TLS.KeyFile, "another region has another certificate")
	require.Len(t, r.Links, 1)
	require.Len(t, r.Links[0].Nodes, 4)
	require.Equal(t, `  eu-west: ["10.2.0.1:7946"]`, r.Links[0].Text)
	require.Equal(t, r.Links[0].Text, run(t, dir, "").Links[0].Text, "the edit is still to do")
}

func TestSingleNodeGrowsToOtherMachines(t *testing.T) {
	dir := t.TempDir()
	first := run(t, dir, "").Nodes[0]
	_ = fail(t, dir, "us-east=10.1.0.2", "first set peer.listen in "+first.File())
	replace(t, first, "127.0.0.1:7946", "10.1.0.1:7946")

	r := run(t, dir, "us-east=10.1.0.2")
	require.Empty(t, r.Promote, "two voters are worse than one")
	require.Equal(t, "127.0.0.1:8080", r.Nodes[0].Edge.Listen, "nobody has asked for clients without TLS")
	r = run(t, dir, "us-east=10.1.0.3")
	require.Equal(t, []string{"us-east-2", "us-east-3"}, names(r.Promote))
	require.Len(t, r.Gossip, 1)
	replace(t, first, "\nlog:", "\n"+r.Gossip[0].Text+"\nlog:")
	r = run(t, dir, "us-east=10.1.0.4")
	require.Equal(t, &Result{Nodes: r.Nodes}, r)
}

func TestDamagedDirectoryIsReported(t *testing.T) {
	for want, damage := range map[string]func(dir string, n *Node) error{
		"ca.key is missing": func(dir string, _ *Node) error { return os.Remove(filepath.Join(dir, "ca.key")) },
		"want the certificate authority that the nodes trust": func(dir string, _ *Node) error {
			require.NoError(t, os.Remove(filepath.Join(dir, "ca.key")))
			require.NoError(t, os.Remove(filepath.Join(dir, "ca.pem")))
			return certs.Make(dir)
		},
		"us-east-1/secret": func(_ string, n *Node) error { return os.Remove(filepath.Join(n.Dir, "secret")) },
		"us-east-1/parley.yaml:": func(_ string, n *Node) error {
			return os.WriteFile(n.File(), []byte("regoin: us-east\n"), 0o600)
		},
		"both configure us-east-1": func(_ string, n *Node) error { return os.CopyFS(n.Dir+".bak", os.DirFS(n.Dir)) },
		"us-east-2 exists":         func(dir string, _ *Node) error { return os.Mkdir(dir+"/us-east-2", 0o700) },
	} {
		dir := t.TempDir()
		require.NoError(t, damage(dir, run(t, dir, "").Nodes[0]))
		_ = fail(t, dir, "us-east=127.0.0.2", want)
	}
}

func TestArgumentsMustFitTheExistingNodes(t *testing.T) {
	dir := t.TempDir()
	n := run(t, dir, "").Nodes[0]
	_ = fail(t, n.Dir, "", "this is a node's directory")
	_ = fail(t, dir, "eu-west=127.0.0.1", "us-east-1 uses port 8080")
	_ = fail(t, dir, "us-east=127.0.0.2 --url=https://chat.example.net", "us-east already has the URL")
	_ = fail(t, dir, "--url=https://chat.example.net", "want a new region with it")
	_ = fail(t, dir, "--packaged", "us-east-1 was created without it")
	replace(t, n, "data_dir: data", "data_dir: /mnt/parley")
	run(t, dir, "--packaged")
}

func TestUnexpandedTildeIsRejected(t *testing.T) {
	t.Chdir(t.TempDir())
	_ = fail(t, "~/nodes", "", "want $HOME")
}
