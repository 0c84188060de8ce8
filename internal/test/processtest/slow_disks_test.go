package processtest

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/util/retry"
)

// diskRegion is us-east with four shards, whose voters each have a loop device, and its standby, eu-west.
type diskRegion struct{ *placedRegion }

// standbyNode is the only node of eu-west.
const standbyNode = 3

func startDiskRegion(t *testing.T, voters ...int) diskRegion {
	t.Helper()
	r := diskRegion{newPlacedRegion(t, 4)}
	address := func(offset int) string { return fmt.Sprint("127.0.0.1:", r.port+offset) }
	configure := func(i int, settings string) {
		r.configureNode(i, build(t), settings+"\ndata_dir: "+r.dataDir(i))
	}

	var peers []string
	for _, i := range voters {
		r.mount(i)
		peers = append(peers, strconv.Quote(address(2000+i)))
		settings := fmt.Sprintf("region: us-east\nnode: %s\nstandby: eu-west\nlinks: { eu-west: [%q] }\nlog: { voters: [%s], shards: 4 }\n",
			placedName(i), address(2000+standbyNode), strings.Join(nodeNames(voters), ", "))
		if len(voters) > 1 {
			settings += fmt.Sprintf("gossip: { listen: %q, join: [%q] }", address(3000+i), address(3000+(i+1)%len(voters)))
		}
		configure(i, settings)
	}
	configure(standbyNode, fmt.Sprintf("region: eu-west\nnode: eu-west-1\nlog: { shards: 4 }\nlinks: { us-east: [%s] }", strings.Join(peers, ", ")))
	r.start(append(slices.Clone(voters), standbyNode)...)
	return r
}

// tool runs a program that must succeed, even after the test has ended. Any goroutine may call it.
func (r diskRegion) tool(name string, args ...string) {
	out, err := exec.CommandContext(context.WithoutCancel(r.t.Context()), name, args...).CombinedOutput()
	assert.NoError(r.t, err, "%s needs root: %s", name, out)
}

// mount gives a node its own file system.
func (r diskRegion) mount(node int) {
	dir := r.dataDir(node)
	require.NoError(r.t, os.Mkdir(dir, 0o700))
	r.tool("mkfs.ext4", "-q", dir+".img", "4G")
	r.tool("mount", "-o", "loop", dir+".img", dir)
	require.False(r.t, r.t.Failed(), "without the mount, the test would freeze another file system")
	r.t.Cleanup(func() {
		r.kill(node)
		r.tool("umount", dir)
	})
}

// whileFrozen calls do while all writes to a node's disk hang.
func (r diskRegion) whileFrozen(node int, do func()) {
	r.tool("fsfreeze", "--freeze", r.dataDir(node))
	defer r.tool("fsfreeze", "--unfreeze", r.dataDir(node))
	do()
}

func (r diskRegion) isReady(node int) bool {
	response, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/readyz", r.port+node))
	require.NoError(r.t, err)
	require.NoError(r.t, response.Body.Close())
	return response.StatusCode == http.StatusOK
}

// checkOthersLead returns "" if all shards have a leader other than the first node.
func (r diskRegion) checkOthersLead() string {
	s, err := adminAt(r.admin(1)).Status(r.t.Context())
	require.NoError(r.t, err)
	for _, shard := range s.Shards {
		if shard.Leader == "" || shard.Leader == placedName(0) {
			return fmt.Sprintf("shard %d has the leader %q", shard.Number, shard.Leader)
		}
	}
	return ""
}

// checkStandbyHasCaughtUp returns "" if the standby knows its role, and has read all of the region's commit log.
func (r diskRegion) checkStandbyHasCaughtUp() string {
	s, err := adminAt(r.admin(standbyNode)).Status(r.t.Context())
	require.NoError(r.t, err)
	if lag := s.Links[0].LagRows; len(s.Failovers) == 0 || lag == nil || *lag > 0 {
		return fmt.Sprintf("the standby protects %v, over the link %+v", s.Failovers, s.Links[0])
	}
	return ""
}

// awaitOutput waits until a command for a node prints a text, however its lines are wrapped.
func (r diskRegion) awaitOutput(node int, command, text string) {
	r.t.Helper()
	until(r.t, func() string {
		done := parley(r.t, append(strings.Fields(command), "--admin", r.admin(node))...)
		if strings.Contains(strings.Join(strings.Fields(done.Out), " "), text) {
			return ""
		}
		return fmt.Sprintf("%q is missing from:\n%s%s", text, done.Out, done.Errors)
	})
}

func (r diskRegion) awaitGate(node int) {
	r.t.Helper()
	until(r.t, func() string { return parley(r.t, "status", "--gate", "--admin", r.admin(node)).Failure() })
}

// gatherAt connects three users to the first of some nodes, and gives them a room in each shard.
func (r diskRegion) gatherAt(nodes ...int) *crowd {
	return r.gather(r.connect("ann", "us-east", nodes...), r.connect("ben", "us-east", nodes...), r.connect("cy", "us-east", nodes...))
}

// repeatDuring calls fault over and over while do runs.
func repeatDuring(t *testing.T, fault func(context.Context), do func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			fault(ctx)
		}
	})
	defer running.Wait()
	defer cancel()
	do()
}

func TestRegionServesWhileAVotersDiskHangs(t *testing.T) {
	slowtest.Mark(t, "check-disk")
	r := startDiskRegion(t, 0, 1, 2)
	r.awaitBalance(0, 1, 2)
	c := r.gatherAt(0, 1, 2)
	c.talkDuring(func() {
		r.whileFrozen(0, func() {
			start := time.Now()
			until(t, r.checkOthersLead)
			t.Log("others lead after", time.Since(start))
			assert.Less(t, time.Since(start), 10*time.Second)
			require.False(t, r.isReady(0))
			r.logs[0].until(t, `the disk is not responding: sending clients to other nodes`, 1)

			for shard := range r.shards {
				r.connect(r.userIn(shard, "new"), "us-east", 0, 1)
			}
			r.awaitOutput(1, "status", "us-east-1 disk has not responded for")
			r.awaitOutput(1, "slo report --since 1h", "disk of node us-east-1 failing")
			s, err := adminAt(r.admin(0)).Status(t.Context())
			require.NoError(t, err)
			require.Zero(t, s.Nodes[0].Sessions)
		})
		r.awaitGate(0)
		r.awaitBalance(0, 1, 2)
	})
	c.agree(t)
	answer, _ := c.waits()
	t.Log("the longest wait for a response was", answer)
	require.NotContains(t, r.logs[standbyNode].String(), "serving its users as their standby")
}

func TestStandbyServesWhileTheOnlyDiskHangs(t *testing.T) {
	slowtest.Mark(t, "check-disk")
	r := startDiskRegion(t, 0)
	c := r.gatherAt(0, standbyNode)
	r.awaitOutput(0, "status", "3 of 3")
	until(t, r.checkStandbyHasCaughtUp)
	r.awaitGate(0)
	r.whileFrozen(0, func() {
		start := time.Now()
		c.talk(c.times(2))
		t.Log("the standby has answered after", time.Since(start))
		require.False(t, r.isReady(0))
		require.NotEmpty(t, parley(t, "status", "--gate", "--admin", r.admin(0)).Failure())
		r.awaitOutput(0, "status", "the disk for "+r.dataDir(0)+" is not responding")
	})
	r.logs[standbyNode].until(t, "returning its users to it", 1)
	r.awaitGate(0)
	r.awaitOutput(0, "slo report --since 1h", "disk of node us-east-1 failing")
	c.talk(c.times(2))
}

func TestVoterWithASlowDiskOnlyFollows(t *testing.T) {
	slowtest.Mark(t, "check-disk")
	for name, fault := range map[string]func(context.Context, diskRegion){
		"each sync takes 500 ms": func(ctx context.Context, r diskRegion) {
			strace := exec.CommandContext(ctx, "strace", "-f", "-qq", "-o", os.DevNull, "-e", "trace=fsync,fdatasync",
				"-e", "inject=fsync,fdatasync:delay_enter=500000", "-p", strconv.Itoa(r.nodes[0].Process.Pid))
			strace.Cancel = func() error { return strace.Process.Signal(os.Interrupt) }
			out, _ := strace.CombinedOutput()
			if ctx.Err() == nil {
				r.t.Errorf("strace has ended: %s", out)
			}
			<-ctx.Done()
		},
		"it stalls for 3 s in every 10": func(ctx context.Context, r diskRegion) {
			r.whileFrozen(0, func() { retry.Sleep(ctx, 3*time.Second) })
			retry.Sleep(ctx, 7*time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := startDiskRegion(t, 0, 1, 2)
			r.awaitBalance(0, 1, 2)
			c := r.gatherAt(0, 1, 2)
			c.talkDuring(func() {
				repeatDuring(t, func(ctx context.Context) { fault(ctx, r) }, func() {
					start := time.Now()
					until(t, r.checkOthersLead)
					t.Log("others lead after", time.Since(start))
					r.awaitOutput(1, "status", "us-east-1 disk is slow")
					r.awaitOutput(1, "slo report --since 1h", "disk of node us-east-1 slow")
					for range 25 {
						require.Empty(t, r.checkOthersLead())
						require.True(t, r.isReady(0))
						retry.Sleep(t.Context(), time.Second)
					}
				})
				r.awaitBalance(0, 1, 2)
			})
			c.agree(t)
			require.NotContains(t, r.logs[0].String(), "sending clients to other nodes")
		})
	}
}

func TestPausedNodeDoesNotBlameItsDisk(t *testing.T) {
	slowtest.Mark(t, "check-disk")
	r := startDiskRegion(t, 0, 1, 2)
	c := r.gatherAt(1, 2)
	pause := func(d time.Duration) {
		r.signal(0, syscall.SIGSTOP)
		retry.Sleep(t.Context(), d)
		r.signal(0, syscall.SIGCONT)
		retry.Sleep(t.Context(), 20*time.Millisecond)
	}
	c.talkDuring(func() {
		for range 100 {
			pause(250 * time.Millisecond)
		}
		pause(7 * time.Second)
		r.awaitGate(0)
	})
	require.NotRegexp(t, "the disk is slow|cannot write the commit log", r.logs[0].String())
}
