package processtest

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo/sloreport"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/internal/util/retry"
)

// stageNode is a parley serve process.
type stageNode struct {
	region, name string
	shards       int
	program      []string  // the program, with the command that runs it
	process      *process  // nil while it is stopped
	clockSteps   io.Writer // sets the node's clock
	log          *nodeLog  // since its last start
}

// stage has three regions. A test can damage their nodes, disks, clocks, certificates and links. Each node has its
// own small disk. The last two nodes start later, if at all.
type stage struct {
	owner     testing.TB // the nodes run until this test ends
	t         testing.TB // receives failures: the owner, or its subtest that is running
	dir       string
	port      int
	nodes     []*stageNode
	lines     []*line // between us-east and eu-west
	database  string  // of us-east
	joined    bool    // sa-east is linked
	noDetours bool
}

// disk is the size of a node's disk, as an option of mount.
const disk = "size=600m"

// mountSmallDisk mounts a disk in memory until the test ends.
func mountSmallDisk(t testing.TB, dir string) {
	t.Helper()
	out, err := run(t, "mount", "-t", "tmpfs", "-o", disk, "tmpfs", dir).CombinedOutput()
	require.NoError(t, err, "run it as root: %s", out)
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(dir, 0)) })
}

func startStage(t testing.TB, database string) *stage {
	t.Helper()
	programtest.Need(t, "Linux")
	port, err := strconv.Atoi(freePort(t))
	require.NoError(t, err)
	s := &stage{owner: t, t: t, dir: t.TempDir(), port: port, database: database}
	program := build(t)
	for _, name := range []string{"us-east-1", "us-east-2", "us-east-3", "eu-west-1", "ap-south-1", "us-east-4", "sa-east-1"} {
		n := &stageNode{region: name[:len(name)-2], name: name, shards: 2, program: []string{program}}
		require.NoError(t, certs.MakeFor(s.dir, n.region, "", name))
		at := filepath.Join(s.dir, "data-"+name)
		require.NoError(t, os.Mkdir(at, 0o700))
		mountSmallDisk(t, at)
		s.nodes = append(s.nodes, n)
	}
	s.nodes[6].shards = 3
	for i := range 4 {
		s.lines = append(s.lines, openLine(t, s.address(2000, i)))
	}
	require.NoError(t, os.WriteFile(filepath.Join(s.dir, "secret"), []byte(strings.Repeat("s", 32)+"\n"), 0o600))
	require.NoError(t, os.WriteFile(s.objectives(), []byte(strings.NewReplacer("+ 35ms", "+ 165ms", "30ms", "300ms").Replace(string(config.SLO()))), 0o600))
	s.configure()
	for i := range 5 {
		s.launch(i)
	}
	for i := range 5 {
		s.wait(i)
	}
	return s
}

// objectives returns a file with objectives that a busy machine can meet.
func (s *stage) objectives() string { return filepath.Join(s.dir, "slo.yaml") }

func (s *stage) address(kind, node int) string { return fmt.Sprint("127.0.0.1:", s.port+kind+node) }

func (s *stage) admin(node int) string { return "http://" + s.address(1000, node) }

// targets returns the addresses that Prometheus scrapes.
func (s *stage) targets(nodes ...int) []string {
	var all []string
	for _, i := range append([]int{0, 1, 2, 3, 4}, nodes...) {
		all = append(all, s.address(1000, i))
	}
	return all
}

// configure writes the configuration of all nodes.
func (s *stage) configure() {
	peers := map[string][]string{
		"us-east": {s.address(2000, 0), s.address(2000, 1), s.address(2000, 2)}, "eu-west": {s.address(2000, 3)}, "ap-south": {s.address(2000, 4)}, "sa-east": {s.address(2000, 6)},
	}
	for i, n := range s.nodes {
		var links []string
		for region, all := range peers {
			switch {
			case region == n.region || region == "sa-east" && !s.joined:
				continue
			case n.region == "eu-west" && region == "us-east":
				all = []string{s.lines[0].address(), s.lines[1].address(), s.lines[2].address()}
			case n.region == "us-east" && region == "eu-west":
				all = []string{s.lines[3].address()}
			}
			links = append(links, fmt.Sprintf("%s: [%s]", region, strings.Join(quoted(all), ", ")))
		}
		voters, more := n.name, ""
		if n.region == "us-east" {
			voters = "us-east-1, us-east-2, us-east-3"
			more = fmt.Sprintf("gossip: { listen: %q, join: [%q, %q] }\nstore: { url: %q, unflushed_bytes: %d }\n",
				s.address(3000, i), s.address(3000, 0), s.address(3000, 1), s.database, 2<<20)
		} else { // a single node stores files by default, but its disk here is smaller than their reserve
			files := filepath.Join(s.dir, "files-"+n.name)
			require.NoError(s.t, os.MkdirAll(files, 0o700))
			more = fmt.Sprintf("files: { to: %q }\n", files)
		}
		if s.noDetours {
			more += "detours: { enabled: false }\n"
		}
		admin := fmt.Sprintf("listen: %q, objectives_file: %s", s.address(1000, i), s.objectives())
		text := fmt.Sprintf(`
region: %[1]s
node: %[2]s
data_dir: %[3]s/data-%[2]s
edge: { listen: %[4]q }
admin: { %[5]s }
peer: { listen: %[6]q, tls: { ca_file: %[3]s/ca.pem, cert_file: %[3]s/%[2]s.pem, key_file: %[3]s/%[2]s.key } }
log: { voters: [%[7]s], shards: %[8]d }
links: { %[9]s }
auth: { keys: [ { alg: HS256, secret_file: %[3]s/secret } ] }
%[10]s`, n.region, n.name, s.dir, s.address(0, i), admin, s.address(2000, i), voters,
			n.shards, strings.Join(links, ", "), more)
		file := filepath.Join(s.dir, n.name+".yaml") // a running node may read it for its status
		require.NoError(s.t, atomicfile.Write(file, []byte(text), 0o600))
	}
}

func quoted(all []string) []string {
	var q []string
	for _, text := range all {
		q = append(q, strconv.Quote(text))
	}
	return q
}

// launch starts a node without waiting for it.
func (s *stage) launch(i int) {
	s.t.Helper()
	n := s.nodes[i]
	file := filepath.Join(s.dir, n.name+".yaml")
	args := slices.Concat(n.program[1:], []string{"serve", "--config", file, "--clock-steps"})

	cmd := run(s.owner, n.program[0], args...)
	var err error
	n.clockSteps, err = cmd.StdinPipe()
	require.NoError(s.t, err)

	n.process = launch(s.owner, cmd)
	n.log = n.process.log
}

// wait waits until a launched node serves clients.
func (s *stage) wait(i int) {
	s.t.Helper()
	awaitServing(s.t, s.nodes[i].process)
}

// end stops a running node.
func (s *stage) end(i int, how os.Signal) {
	s.nodes[i].process.end(how)
	s.nodes[i].process = nil
}

// restart restarts a node, with another program if one is given, and does not wait for it.
func (s *stage) restart(i int, program ...string) {
	s.t.Helper()
	s.end(i, os.Interrupt)
	s.nodes[i].program = program
	s.configure()
	s.launch(i)
}

// find returns the node that leads the first shard of us-east, or one that does not lead.
func (s *stage) find(leader bool) int {
	s.t.Helper()
	found := -1
	require.EventuallyWithT(s.t, func(t *assert.CollectT) {
		at, err := adminAt(s.admin(0)).Status(s.t.Context())
		require.NoError(t, err)
		leads := map[string]bool{at.Shards[0].Leader: true}
		if !leader {
			leads[at.Shards[1].Leader] = true
		}
		for i := range 3 {
			if leads[s.nodes[i].name] == leader {
				found = i
			}
		}
		require.GreaterOrEqual(t, found, 0)
	}, time.Minute, 100*time.Millisecond)
	return found
}

// unsent waits until the latency report includes the failed messages of us-east.
func (s *stage) unsent() {
	s.t.Helper()
	require.EventuallyWithT(s.t, func(t *assert.CollectT) {
		out, err := program(s.t, "slo", "report", "--admin", s.admin(0), "--since", "1h", "--format", "json", "--objectives", s.objectives()).Output()
		require.NoError(t, err)
		var r sloreport.Report
		require.NoError(t, json.Unmarshal(out, &r))
		require.True(t, slices.ContainsFunc(r.Objectives, func(o sloreport.Result) bool { return o.Measure == config.Sending && o.To == "us-east" && o.Bad > 0 }))
	}, 3*time.Minute, time.Second)
}

// voters adds a node to the voters of us-east, or removes one.
func (s *stage) voters(how string, i int) {
	s.t.Helper()
	said, err := program(s.t, "admin", "voters", "--admin", s.admin(0), how, s.nodes[i].name).CombinedOutput()
	require.NoError(s.t, err, "%s", said)
}

// fillSlowly fills the disk of a node by 4 MiB a second, up to 300 MiB. It returns a function that frees the space.
func (s *stage) fillSlowly(i int) (end func()) {
	f, err := os.Create(filepath.Join(s.dir, "data-"+s.nodes[i].name, "filler"))
	require.NoError(s.t, err)
	ctx, cancel := context.WithCancel(s.t.Context())
	ended := make(chan error, 1)
	go func() {
		var err error
		for n, block := 0, make([]byte, 1<<20); n < 300 && err == nil && retry.Sleep(ctx, time.Second/4); n++ {
			_, err = f.Write(block)
		}
		ended <- err
	}()
	return func() {
		cancel()
		require.NoError(s.t, errors.Join(<-ended, f.Close(), os.Remove(f.Name())))
	}
}

// reissue makes a running node use a certificate of whose lifetime some time is left.
func (s *stage) reissue(i int, lifetime, left time.Duration) {
	s.t.Helper()
	name := s.nodes[i].name
	load := func(name string) tls.Certificate {
		c, err := tls.LoadX509KeyPair(filepath.Join(s.dir, name+".pem"), filepath.Join(s.dir, name+".key"))
		require.NoError(s.t, err)
		return c
	}
	ca, was := load("ca"), load(name)
	was.Leaf.NotBefore, was.Leaf.NotAfter = time.Now().Add(left-lifetime), time.Now().Add(left)
	der, err := x509.CreateCertificate(rand.Reader, was.Leaf, ca.Leaf, was.Leaf.PublicKey, ca.PrivateKey)
	require.NoError(s.t, err)
	require.NoError(s.t, os.WriteFile(filepath.Join(s.dir, name+".pem"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600))
	require.NoError(s.t, s.nodes[i].process.signal(syscall.SIGHUP))
}

// renew gives a node a valid certificate.
func (s *stage) renew(i int) {
	s.t.Helper()
	require.NoError(s.t, certs.MakeFor(s.dir, s.nodes[i].region, "", s.nodes[i].name))
	require.NoError(s.t, s.nodes[i].process.signal(syscall.SIGHUP))
}
