package shapedtest

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/transport/wan"
)

// routerVariable is set in the process that runs in the router's namespace.
const routerVariable = "SHAPED_TEST_ROUTER"

// asRouter runs a test in a new process with its own network namespace.
func asRouter(t *testing.T, test func()) {
	programtest.Need(t, "ip", "nft")
	if os.Getenv(routerVariable) != "" {
		shell(t, "ip link set lo up && echo 1 >/proc/sys/net/ipv4/ip_forward")
		test()
		return
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	child := exec.CommandContext(t.Context(), "unshare", "--net", os.Args[0], "-test.v", "-test.run", pattern)
	child.Env = append(os.Environ(), routerVariable+"=1")
	child.Stdout, child.Stderr = t.Output(), t.Output()
	require.NoError(t, child.Run())
}

func shell(t *testing.T, format string, args ...any) string {
	t.Helper()
	script := fmt.Sprintf(format, args...)
	out, err := exec.CommandContext(t.Context(), "sh", "-ec", script).CombinedOutput()
	require.NoError(t, err, "%s: %s", script, out)
	return string(out)
}

// site is the network namespace of a region.
type site struct {
	ip      string
	device  string // the router's interface that leads there
	pid     string // of a process in the namespace
	control string // the congestion control of its routes
}

// newSite connects a new namespace to the router. Its connections use CUBIC, unless they may ask for BBR.
func newSite(t *testing.T, number int, hasBBR bool) site {
	holder := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-c", "echo; exec sleep 1h")
	out, err := holder.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, holder.Start())
	t.Cleanup(func() { _ = holder.Wait() }) // it is killed
	_, err = bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)

	s := site{
		ip:      fmt.Sprintf("10.0.%d.2", number),
		device:  fmt.Sprint("site", number),
		pid:     strconv.Itoa(holder.Process.Pid),
		control: "lock cubic",
	}
	if hasBBR {
		s.control = "cubic"
	}

	shell(t, `
		ip link add %[1]s type veth peer name uplink netns %[2]s
		ip address add 10.0.%[3]d.1/24 dev %[1]s
		ip link set %[1]s up
		nsenter -t %[2]s -n sh -ec '
			ip link set lo up
			ip address add 10.0.%[3]d.2/24 dev uplink
			ip link set uplink up gso_max_segs 1
			ip route add default via 10.0.%[3]d.1 congctl %[4]s'`, s.device, s.pid, number, s.control)
	return s
}

// wireTo connects two sites past the router, with a delay and a loss in each direction.
func (s site) wireTo(t *testing.T, other site, delay time.Duration, lossPercent int) {
	programtest.Need(t, "wirefilter", "vde_plug")
	there, back := s.device+other.device, other.device+s.device
	pipeline := fmt.Sprintf("--pid --kill-child dpipe vde_plug tap://%s = wirefilter -d %d -l %d = vde_plug tap://%s",
		there, delay.Milliseconds(), lossPercent, back)
	wire := exec.CommandContext(t.Context(), "unshare", strings.Fields(pipeline)...)
	require.NoError(t, wire.Start())
	t.Cleanup(func() { _ = wire.Wait() }) // it is killed

	s.routeOver(t, there, other)
	other.routeOver(t, back, s)
}

// routeOver moves a device of the router to the site, as its path to another one.
func (s site) routeOver(t *testing.T, device string, to site) {
	until(t, "there is no "+device, func() bool { return strings.Contains(shell(t, "ip link"), device) })
	shell(t, `
		ip link set %[1]s netns %[2]s
		nsenter -t %[2]s -n sh -ec '
			ip link set %[1]s up
			ip route add %[3]s dev %[1]s src %[4]s congctl %[5]s'`, device, s.pid, to.ip, s.ip, s.control)
}

// loseOfGroup drops a share of the packets that arrive in the site on the connections of one group's processes.
func (s site) loseOfGroup(t *testing.T, group, percent int) {
	shell(t, `nsenter -t %s -n nft '
		add table ip faults
		add chain ip faults sent { type filter hook output priority 0; }
		add chain ip faults received { type filter hook input priority 0; }
		add rule ip faults sent meta skgid %d ct mark set 1
		add rule ip faults received ct mark 1 numgen random mod 100 < %d drop'`, s.pid, group, percent)
}

// limitFrom limits what the site receives from another one, with half a second of queue.
func (s site) limitFrom(t *testing.T, from site, limit wan.Bandwidth) {
	shell(t, `
		tc qdisc add dev %[1]s root handle 1: htb
		tc class add dev %[1]s parent 1: classid 1:1 htb rate %[2]dbit quantum 1514
		tc qdisc add dev %[1]s parent 1:1 bfifo limit %[3]d
		tc filter add dev %[1]s parent 1: protocol ip u32 match ip src %[4]s flowid 1:1`,
		s.device, limit, limit/8/2, from.ip)
}

// limitedBytes returns how much has passed the limit of limitFrom, including the packets' headers.
func (s site) limitedBytes(t *testing.T) int {
	statistics := shell(t, "tc -s class show dev %s", s.device)
	bytes, err := strconv.Atoi(regexp.MustCompile(`Sent (\d+)`).FindStringSubmatch(statistics)[1])
	require.NoError(t, err)
	return bytes
}

// dropOver silently drops the packets between two sites that have more than a number of bytes, until heal is called.
func dropOver(t *testing.T, a, b site, bytes int) (heal func()) {
	return drop(t, fmt.Sprintf("ip saddr %[1]s ip daddr %[1]s ip length gt %[2]d", "{"+a.ip+","+b.ip+"}", bytes))
}

// drop silently drops the packets that match an nftables expression, until heal is called.
func drop(t *testing.T, match string) (heal func()) {
	shell(t, `
		nft add table ip faults
		nft add chain ip faults link '{ type filter hook forward priority 0; }'
		nft add rule ip faults link '%s' drop`, match)
	return func() { shell(t, "nft delete table ip faults") }
}
