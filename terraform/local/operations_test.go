package local

import (
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo/sloreport"
	"github.com/parley-chat/parley/internal/test/powerdnstest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

const (
	// The networks of the clients.
	virginia, dublin, mumbai = "192.0.2.0", "198.51.100.0", "203.0.113.0"
	// The only node of each region.
	usEast, euWest, apSouth = "127.101.0.1", "127.102.0.1", "127.103.0.1"

	adminURL = "http://" + usEast + ":9080"

	// unnoticed is the longest wait that counts as no outage. It allows for a reconnect on a busy machine.
	unnoticed = 5 * time.Second
)

// everyone has the users in us-east, eu-west and ap-south.
var everyone = []string{"ann", "bob", "cem"}

// operations is a deployment with GeoDNS, monitoring and users, in which ap-south comes and goes.
type operations struct {
	*world
	dns        *powerdnstest.Server
	prometheus *prometheus
	chat       *chat
	ann, cem   *client.Client

	addedAt, lostAt time.Time // of ap-south
}

// An operator adds a region, drains and stops it, brings it back, loses it and removes it, while users chat. The
// alerts and the report agree with the users: the maintenance cost nothing, and the loss was an outage.
func TestAlertsAndReportMatchWhatClientsSaw(t *testing.T) {
	slowtest.Mark(t, "check-operations")
	o := startOperations(t)
	steps := []struct {
		name string
		run  func()
	}{
		{"add", o.addRegion},
		{"drain", o.drainAndStop},
		{"bring back", o.bringBack},
		{"lose", o.lose},
		{"remove", o.remove},
		{"report", o.compareReport},
		{"messages", o.compareMessages},
	}
	for _, step := range steps {
		start := time.Now()
		step.run()
		t.Logf("%s: %v", step.name, time.Since(start).Round(time.Second))
	}
}

// startOperations creates us-east and eu-west, with a user in each.
func startOperations(t *testing.T) *operations {
	o := &operations{world: newSmallWorld(t)}
	t.Setenv("TF_VAR_geoip_database", powerdnstest.WriteDatabase(t,
		map[string]string{virginia: "39.04,-77.49", dublin: "53.35,-6.26", mumbai: "19.08,72.88"}))
	t.Setenv("TF_VAR_standbys", `{ ap-south = "eu-west" }`)

	// A busy machine stays within these objectives, so only an outage spends their budget.
	objectives := o.dir + "/slo.yaml"
	lenient := strings.NewReplacer("+ 35ms", "+ 2s", "within: 30ms", "within: 2s").Replace(string(config.SLO()))
	require.NoError(t, os.WriteFile(objectives, []byte(lenient), 0o600))
	require.NoError(t, os.WriteFile(o.dir+"/measured.yaml", []byte(lenient), 0o600))
	o.shell(inModule + `echo "settings = { admin = { objectives_file = \"$0/slo.yaml\" } }" >settings.auto.tfvars`)

	o.setRegions("us-east = 101, eu-west = 102")
	o.terraform("apply", "us-east", "eu-west")
	o.dns = powerdnstest.Start(t, o.path("dns/pdns.d"))
	o.dns.AwaitChecked(sharedName, usEast, euWest)
	o.expectAnswer(mumbai, euWest)
	rules := o.parley(t, "slo", "rules", "--shorten", "6", "--objectives", objectives)
	o.prometheus = startPrometheus(t, rules, adminURL+"/targets")

	o.chat = &chat{w: o.world, resolver: o.dns, end: make(chan struct{}), messages: make(map[string]*message)}
	o.ann = o.chat.connect("ann", virginia)
	bob := o.chat.connect("bob", dublin)
	t.Cleanup(o.chat.talking.Wait)
	o.chat.expectHome(o.ann, "us-east")
	o.chat.expectHome(bob, "eu-west")

	room, err := o.ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "all", Members: []string{"bob"}})
	require.NoError(t, err)
	o.chat.room = room.ID
	o.chat.talk("bob", bob)
	o.chat.talk("ann", o.ann)
	o.prometheus.expectTargets(o.targets(), 2)
	return o
}

// setRegions replaces the list of regions.
func (o *operations) setRegions(entries string) {
	o.shell(inModule + "echo 'regions = { " + entries + " }' >world.auto.tfvars")
}

// parley runs a command that must succeed, and returns its standard output.
func (o *operations) parley(t require.TestingT, args ...string) string {
	var errs strings.Builder
	cmd := exec.CommandContext(o.t.Context(), o.dir+"/parley", args...)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	require.NoError(t, err, "parley %s\n%s%s", args, out, &errs)
	return string(out)
}

// expectAnswer waits until the shared name resolves to an address for a network.
func (o *operations) expectAnswer(network, address string) {
	o.t.Helper()
	o.dns.Expect(sharedName, network, []string{address}, dns.TypeA)
}

// report returns the SLO report on the whole test.
func (o *operations) report(t require.TestingT) (r sloreport.Report) {
	text := o.parley(t, "slo", "report", "--since", "1h", "--format", "json", "--admin", adminURL,
		"--objectives", o.dir+"/measured.yaml")
	require.NoError(t, json.Unmarshal([]byte(text), &r))
	return r
}

// downtime returns how long a report says that a region was down.
func downtime(r sloreport.Report, region string) time.Duration {
	for _, a := range r.Availability {
		if a.Region == region {
			return time.Duration(a.DownSeconds) * time.Second
		}
	}
	return 0
}

func (o *operations) addRegion() {
	o.setRegions("us-east = 101, eu-west = 102, ap-south = 103")
	o.terraform("apply", "ap-south", "us-east", "eu-west")
	o.dns.Reload()
	o.expectAnswer(mumbai, apSouth)
	o.prometheus.expectTargets(o.targets(), 3)

	measured := o.dir + "/measured.yaml"
	require.EventuallyWithT(o.t, func(t *assert.CollectT) {
		o.parley(t, "slo", "objectives", "--measured", "--update", measured, "--admin", adminURL)
	}, time.Minute, time.Second)
	objectives, err := config.LoadObjectives(measured)
	require.NoError(o.t, err)
	distance, _ := objectives.Distance("us-east", "ap-south")
	require.Less(o.t, distance, 93*time.Millisecond, "the built-in latency was replaced")

	o.cem = o.chat.connect("cem", mumbai)
	o.chat.expectHome(o.cem, "ap-south")
	require.NoError(o.t, o.ann.Add(o.t.Context(), o.chat.room, "cem"))
	o.chat.talk("cem", o.cem)
	o.chat.awaitMore("cem", 20)

	// Shortened rules may notice that the regions were linked one after another.
	o.prometheus.awaitResolved(firingPages)
	o.addedAt = time.Now()
}

func (o *operations) drainAndStop() {
	require.Regexp(o.t, `ap-south can be stopped without anyone noticing\.\n$`, o.follow("**Drain the region.**"))
	o.expectAnswer(mumbai, euWest)
	o.dns.Expect("ap-south."+sharedName, mumbai, []string{apSouth}, dns.TypeA)
	o.chat.expectHome(o.cem, "eu-west")

	// The messages take longer than the shortened alerts for a node or a region wait.
	o.follow("**Stop its nodes:**")
	o.chat.awaitMore("cem", 350)
	o.prometheus.expectTargets(o.targets(), 2)
}

func (o *operations) bringBack() {
	o.follow("**Start them again:**")
	o.prometheus.expectTargets(o.targets(), 3)
	o.expectAnswer(mumbai, euWest)

	o.follow("**End the drain.**")
	o.expectAnswer(mumbai, apSouth)
	o.chat.expectHome(o.cem, "ap-south")
	o.chat.awaitMore("cem", 100)

	assert.Less(o.t, o.chat.longestWait(o.addedAt, everyone...), unnoticed, "users noticed the maintenance")
	assert.Empty(o.t, o.prometheus.pagesSince(o.addedAt), "the maintenance paged")
	assert.Zero(o.t, downtime(o.report(o.t), "ap-south"), "the maintenance counts as downtime")
}

func (o *operations) lose() {
	o.lostAt = time.Now()
	o.shell(inModule + `kill -9 "$(cat world/ap-south-1/pid)"`)
	o.expectAnswer(mumbai, euWest)
	o.chat.expectHome(o.cem, "eu-west")

	require.EventuallyWithT(o.t, func(t *assert.CollectT) {
		require.Contains(t, o.prometheus.alerts(t, firingPages), "ParleyRegionGone ap-south")
	}, time.Minute, time.Second)
	o.prometheus.expectTargets(o.targets(), 2)
}

func (o *operations) remove() {
	o.parley(o.t, "admin", "remove-region", "--region", "ap-south", "--to", "eu-west", "--lost",
		"--admin", "http://"+euWest+":9080")
	o.terraform("destroy", "ap-south")
	o.setRegions("us-east = 101, eu-west = 102")
	o.terraform("apply", "us-east", "eu-west")

	require.Equal(o.t, []string{"eu-west", "us-east"}, o.regionsInZone())
	o.dns.Reload()
	o.expectAnswer(mumbai, euWest)
	require.Len(o.t, o.targets(), 2)
	o.prometheus.expectTargets(o.targets(), 2)
	o.prometheus.awaitResolved(`ALERTS{alertname=~"ParleyRegionGone|ParleyNodeGone|ParleyLinkDown"}`)
}

// compareReport checks that the report has the outage that cem saw, and no other.
func (o *operations) compareReport() {
	// Regions store their measurements once a minute.
	var r sloreport.Report
	sent := uint64(o.chat.count("ann"))
	require.EventuallyWithT(o.t, func(t *assert.CollectT) {
		r = o.report(t)
		i := slices.IndexFunc(r.Deliveries, func(d sloreport.Delivery) bool {
			return d.From == "us-east" && d.To == "eu-west"
		})
		require.GreaterOrEqual(t, i, 0)
		require.GreaterOrEqual(t, r.Deliveries[i].Events, sent)
	}, 150*time.Second, 2*time.Second)

	outage := o.chat.longestWait(o.lostAt, "cem")
	o.t.Logf("cem waited %v, and the report has %v: %s", outage, downtime(r, "ap-south"), r.Summary.Text)
	assert.Greater(o.t, outage, unnoticed)
	assert.Positive(o.t, downtime(r, "ap-south"), "the outage vanished with its region")
	assert.InDelta(o.t, outage.Seconds(), downtime(r, "ap-south").Seconds(), unnoticed.Seconds())
	assert.Empty(o.t, r.Missing)
	assert.False(o.t, r.Met)

	assert.Less(o.t, o.chat.longestWait(o.addedAt, "ann", "bob"), unnoticed)
	assert.Zero(o.t, downtime(r, "us-east"))
	assert.Zero(o.t, downtime(r, "eu-west"))

	// What ap-south caught up on after the maintenance, or sent while it was drained, kept nobody waiting.
	slowest := o.chat.slowestDelivery(o.lostAt, everyone...)
	require.NotNil(o.t, r.Summary.P99MS)
	assert.LessOrEqual(o.t, *r.Summary.P99MS, float64(slowest.Milliseconds()))

	require.NotEmpty(o.t, r.Causes)
	assert.Contains(o.t, r.Causes[0].Title, "ap-south")
}

// compareMessages checks that everyone has received all acknowledged messages, except those that a lost region may
// take with it.
func (o *operations) compareMessages() {
	close(o.chat.end)
	o.chat.talking.Wait()

	require.EventuallyWithT(o.t, func(t *assert.CollectT) {
		var missing []string
		o.chat.each(func(m *message) {
			mayBeLost := m.from == "cem" && m.acknowledged.Sub(o.lostAt).Abs() < 2*time.Second
			for _, name := range everyone {
				wasMember := name != "cem" || m.sent.After(o.addedAt)
				if name != m.from && wasMember && !mayBeLost && m.received[name].IsZero() {
					missing = append(missing, m.text+" at "+name)
				}
			}
		}, everyone...)
		require.Empty(t, missing)
	}, 30*time.Second, 200*time.Millisecond)
}
