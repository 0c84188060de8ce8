package processtest

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/admin"
)

// serveProcesses has up to nine numbered parley serve processes, with their ports and configuration files.
type serveProcesses struct {
	t          *testing.T
	dir        string
	port       int
	nodes      [9]*process
	program    [9]string // the program of each node
	logs       [9]*nodeLog
	secret     []byte
	secretFile string
	cable      cable // carries the links from and to ap-south
}

// names has the names of the regions, and votersOf their first nodes.
var (
	names    = []string{"us-east", "eu-west", "ap-south"}
	votersOf = [][]int{{0, 1, 2}, {3, 4, 5}, {6, 7, 8}}
)

// newProcesses returns nodes that are neither configured nor running.
func newProcesses(t *testing.T) *serveProcesses {
	t.Helper()
	port, err := strconv.Atoi(freePort(t))
	require.NoError(t, err)

	r := &serveProcesses{t: t, dir: t.TempDir(), port: port, secretFile: secretFile(t)}
	r.secret, err = auth.ReadSecret(r.secretFile)
	require.NoError(t, err)
	return r
}

// startProcesses starts up to three linked regions: nodes 0 to 2 are in us-east, 3 to 5 in eu-west, and 6 to 8 in
// ap-south. With fewer regions, node 6 is in us-east too, starts later, and is not a voter at first.
func startProcesses(t *testing.T, regions int) *serveProcesses {
	t.Helper()
	return startProcessesOf(t, regions, build(t))
}

// startProcessesOf is startProcesses with another program.
func startProcessesOf(t *testing.T, regions int, program string) *serveProcesses {
	t.Helper()
	r := newProcesses(t)
	links := make([]string, len(names))
	for at := range regions {
		links[at] = r.links(at, regions)
	}
	for i := range r.nodes {
		at, number := i/3, i%3+1
		if i == 6 && regions < 3 {
			at, number = 0, 4
		}
		r.configureNode(i, program, fmt.Sprintf(`
region: %[1]s
node: %[1]s-%[2]d
data_dir: data-%[3]d
gossip: { listen: "127.0.0.1:%[4]d", join: ["127.0.0.1:%[5]d"] }
log: { voters: [%[1]s-1, %[1]s-2, %[1]s-3], shards: 2 }
links: { %[6]s }`, names[at], number, i, r.port+3000+i, r.port+3000+3*at+(i+1)%3, links[at]))
	}
	r.start(slices.Concat(votersOf[:regions]...)...)
	return r
}

// links returns the setting links of one of the first regions.
func (r *serveProcesses) links(at, regions int) string {
	var links []string
	for other, voters := range votersOf[:regions] {
		if other == at {
			continue
		}
		var addresses []string
		for _, node := range voters {
			address := fmt.Sprint("127.0.0.1:", r.port+2000+node)
			if at == 2 || other == 2 {
				address = r.cable.forward(r.t, address)
			}
			addresses = append(addresses, strconv.Quote(address))
		}
		links = append(links, fmt.Sprintf("%s: [%s]", names[other], strings.Join(addresses, ", ")))
	}
	return strings.Join(links, ", ")
}

// cable forwards connections between processes until it is cut.
type cable struct {
	mu    sync.Mutex
	isCut bool
	conns []net.Conn
}

// forward returns an address that leads to another one.
func (c *cable) forward(t *testing.T, to string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() { // ends with the listener
		for in, err := l.Accept(); err == nil; in, err = l.Accept() {
			out, err := net.Dial("tcp", to)
			if err != nil {
				_ = in.Close()
				continue
			}
			c.connect(in, out)
		}
	}()
	return l.Addr().String()
}

// connect copies between two connections until one of them ends.
func (c *cable) connect(a, b net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isCut {
		_, _ = a.Close(), b.Close()
		return
	}
	c.conns = append(c.conns, a, b)
	go func() { _, _ = io.Copy(a, b); _ = a.Close() }()
	go func() { _, _ = io.Copy(b, a); _ = b.Close() }()
}

// setCut ends all connections and refuses new ones, or accepts them again.
func (c *cable) setCut(isCut bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, conn := range c.conns {
		_ = conn.Close()
	}
	c.isCut, c.conns = isCut, nil
}

func (r *serveProcesses) config(node int) string {
	return filepath.Join(r.dir, fmt.Sprint(node, ".yaml"))
}

// configureNode sets a node's binary and settings for its next start. It adds the listeners and the signing key.
func (r *serveProcesses) configureNode(i int, program, settings string) {
	r.t.Helper()
	r.program[i] = program
	require.NoError(r.t, os.WriteFile(r.config(i), fmt.Appendf(nil, `%s
edge: { listen: "127.0.0.1:%d" }
admin: { listen: "127.0.0.1:%d" }
peer: { listen: "127.0.0.1:%d" }
auth: { keys: [ { alg: HS256, secret_file: %s } ] }
`, settings, r.port+i, r.port+1000+i, r.port+2000+i, r.secretFile), 0o600))
}

// launch starts a node without waiting for it.
func (r *serveProcesses) launch(i int, flags ...string) *process {
	r.t.Helper()
	args := append([]string{"serve", "--config", r.config(i)}, flags...)
	p := launch(r.t, run(r.t, r.program[i], args...))
	r.nodes[i], r.logs[i] = p, p.log
	return p
}

// start starts nodes in parallel, and waits until they serve clients.
func (r *serveProcesses) start(nodes ...int) {
	r.t.Helper()
	var started []*process
	for _, i := range nodes {
		started = append(started, r.launch(i))
	}
	awaitServing(r.t, started...)
}

// stop shuts nodes down, one after the other.
func (r *serveProcesses) stop(nodes ...int) {
	for _, i := range nodes {
		r.signal(i, os.Interrupt)
		_ = r.nodes[i].Wait() // a released binary returns an error if its shutdown was cut short
	}
}

// kill kills those of some nodes that are running.
func (r *serveProcesses) kill(nodes ...int) {
	for _, i := range nodes {
		r.nodes[i].end(os.Kill)
	}
}

// dataDirOf returns the data directory of a node of startProcesses or startAlone.
func (r *serveProcesses) dataDirOf(i int) string { return filepath.Join(r.dir, fmt.Sprint("data-", i)) }

// loseDisk kills a node of startProcesses or startAlone, and deletes its data.
func (r *serveProcesses) loseDisk(i int) {
	r.kill(i)
	require.NoError(r.t, os.RemoveAll(r.dataDirOf(i)))
}

func (r *serveProcesses) signal(i int, s os.Signal) {
	require.NoError(r.t, r.nodes[i].signal(s))
}

func (r *serveProcesses) admin(node int) string {
	return fmt.Sprint("http://127.0.0.1:", r.port+1000+node)
}

// connect signs a user in at the first of some nodes that accepts them.
func (r *serveProcesses) connect(name, home string, nodes ...int) *testUser {
	urls := make([]string, len(nodes))
	for i, n := range nodes {
		urls[i] = fmt.Sprint("http://127.0.0.1:", r.port+n)
	}
	return connect(r.t, r.secret, name, home, urls...)
}

// missed waits until parley status shows a node of us-east as missing, and the region as working.
func (r *serveProcesses) missed(i int) {
	r.t.Helper()
	require.EventuallyWithT(r.t, func(t *assert.CollectT) {
		asked := parley(r.t, "status", "--json", "--admin", r.admin(1))
		require.Zero(t, asked.Code, asked.Errors)
		var s admin.Status
		require.NoError(t, json.Unmarshal([]byte(asked.Out), &s))
		require.Len(t, s.Nodes, 3)
		for k, n := range s.Nodes {
			require.Equal(t, k != i, n.Ready, n.Why)
		}
		for _, shard := range s.Shards {
			require.Len(t, shard.Voters, 3)
			require.NotEqual(t, s.Nodes[i].Name, shard.Leader)
		}
		require.Equal(t, names[1], s.Links[0].Region)
		require.NotNil(t, s.Links[0].LagRows, s.Links[0].Why)
	}, time.Minute, 50*time.Millisecond)
}

// voters sends the request of parley admin voters to a node.
func (r *serveProcesses) voters(node int, q admin.VotersChange) []cluster.Voters {
	r.t.Helper()
	all, err := adminAt(r.admin(node)).Voters(r.t.Context(), q)
	require.NoError(r.t, err)
	return all
}

// votes waits until a node has its vote in all shards.
func (r *serveProcesses) votes(node int, name string) {
	r.t.Helper()
	require.EventuallyWithT(r.t, func(t *assert.CollectT) {
		all, err := adminAt(r.admin(node)).Voters(r.t.Context(), admin.VotersChange{})
		require.NoError(t, err)
		require.True(t, all.HasVote(name), all)
	}, time.Minute, 100*time.Millisecond)
}

// Users of two regions talk, some of them as roaming clients, while nodes stop and start. No acknowledged message is
// lost, duplicated or out of order, and all users continue on other nodes.
func TestClientsLoseNothingWhileNodesRestart(t *testing.T) {
	t.Parallel()
	r := startProcesses(t, 2)
	mover := ""
	c := gather(t, 12, 2, func(i int, name string) *testUser {
		switch i {
		case 0:
			mover = name
			return r.connect(name, "us-east", 0, 2)
		case 1:
			return r.connect(name, "eu-west", 3, 5, 4)
		default:
			return r.connect(name, "us-east", 5, 4, 3) // a roaming client
		}
	})
	for _, happens := range []func(){
		func() { // a node is killed while it answers for its region and moves a user
			moving := program(t, "admin", "rehome", "--admin", r.admin(0), "--user", mover, "--to", "eu-west")
			told, err := moving.StderrPipe()
			require.NoError(t, err)
			require.NoError(t, moving.Start())
			stop := endAfter(moving)
			_, err = bufio.NewReader(told).ReadString('\n')
			stop()
			require.NoError(t, err)
			r.kill(0)
			_ = moving.Wait() // the move may have been completed
			r.missed(0)
			r.start(0)
			moved := parley(t, "admin", "rehome", "--admin", r.admin(2), "--user", mover, "--to", "eu-west")
			require.Equal(t, "moved to eu-west: 1 of 1\n", moved.Out, moved.Errors)
		},
		func() { r.signal(1, syscall.SIGSTOP) }, // a node stops responding
		func() { // it resumes, and another one is stopped
			r.signal(1, syscall.SIGCONT)
			r.signal(3, syscall.SIGTERM)
			require.NoError(t, r.nodes[3].Wait())
			r.start(3)
		},
		func() { // a node loses its disk
			r.loseDisk(2)
			r.start(2)
			r.votes(2, "us-east-3")
		},
		func() { // a node is replaced by another one
			r.start(6)
			r.voters(6, admin.VotersChange{Add: "us-east-4"})
			r.votes(6, "us-east-4")
			r.voters(6, admin.VotersChange{Remove: "us-east-1"})
			r.kill(1) // so that a majority needs the new voter
		},
	} {
		began, happened := make(chan struct{}), make(chan struct{})
		var said atomic.Int64
		var talking sync.WaitGroup
		talking.Go(func() {
			all := c.times(20)
			c.talk(func(room, person int) bool {
				if said.Add(1) == 80 {
					close(began)
				}
				enough := all(room, person)
				select {
				case <-happened:
					return enough
				case <-time.After(200 * time.Millisecond): // limits the load, so that nodes have time to start
					return false
				}
			})
		})
		awaitClosed(t, began, "people have said 80 things")
		happens()
		close(happened)
		talking.Wait()
		answer, connection := c.waits()
		t.Logf("longest wait for an answer: %v, for a connection: %v", answer.Round(time.Millisecond), connection.Round(time.Millisecond))
	}
	c.agree(t)
}
