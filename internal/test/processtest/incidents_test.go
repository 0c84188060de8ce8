package processtest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo/slorules"
	"github.com/parley-chat/parley/internal/slo/slorules/alertmanagertest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// shortened is the factor by which all times in the rules are shorter. The release of a shard by a failing leader
// takes one or two seconds, which cannot be shortened.
const shortened = 10

// incident is a fault that an operator must notice.
type incident struct {
	name    string
	alerts  []string            // these must fire, each a name and perhaps a severity; none if there is no fault
	also    []string            // may fire too, as consequences
	logs    [2]string           // a node must log these: the first during the fault, the second after its repair; may be empty
	prepare func()              // runs before the incident; may be nil
	cause   func() (end func()) // end repairs the fault
}

// consequences of any incident are slow or failed requests. In shortened time, one failed probe raises its alert.
var consequences = []string{"ParleyBudgetBurnsFast", "ParleyBudgetBurnsSlowly", "ParleyProbesFailing"}

// Each incident fires an alert that links to a section of the manual, and none that links elsewhere.
func TestIncidents(t *testing.T) {
	slowtest.Mark(t, "check-incidents")
	database := storetest.New(t)
	url := database.Database(t)
	migrated := parley(t, "store", "migrate", "--store", url, "--region", "us-east")
	require.Zero(t, migrated.Code, migrated.Errors)
	s := startStage(t, url)
	rules, routes := s.rules(t)
	pager := alertmanagertest.Start(t, routes)
	p := runPrometheus(t, rules, quickScrapes+alertingTo(pager), s.targets()...)
	said := s.chat()
	isHealthy := true // false once the stage has failed to recover, which would fail all later incidents
	for _, in := range s.incidents(p, database, said) {
		t.Run(in.name, func(t *testing.T) {
			if !isHealthy {
				t.Skip("the nodes have not recovered from an earlier incident")
			}
			s.t = t
			defer func() { s.t = s.owner }()
			if in.prepare != nil {
				in.prepare()
			}
			if isHealthy = s.waitHealthy(p); !isHealthy {
				return
			}
			w, earlier := s.watch(p), len(pager.Pages())
			end := in.cause()
			for _, alert := range in.alerts {
				came := func() bool { return slices.ContainsFunc(w.seen(), func(g sign) bool { return g.isAlert(alert) }) }
				assert.Eventually(t, came, 3*time.Minute, 100*time.Millisecond, "no alert %s", alert)
			}
			s.waitLogged(t, in.logs[0], 1)
			<-time.After(15 * time.Second) // time for slower alerts, which would be wrong
			w.end()
			repairs := s.countLogged(in.logs[1])
			end()
			s.waitLogged(t, in.logs[1], repairs+1)
			for _, line := range w.table() {
				t.Log(line)
			}
			// In shortened time, the consequences come and go with the load of the machine. A page may also get updates.
			pages := make(map[string]bool)
			for _, page := range pager.Pages()[earlier:] {
				t.Logf("%5.1f s  page     %s", page.At.Sub(w.began).Seconds(), page.Group)
				if name, _, _ := strings.Cut(page.Group, " "); !slices.Contains(consequences, name) {
					pages[page.Group] = true
				}
			}
			assert.LessOrEqual(t, len(pages), 1, "one fault has sent several pages: %v", pages)
			var may []string
			if len(in.alerts) > 0 {
				may = slices.Concat(in.alerts, in.also, consequences)
			}
			for _, g := range w.seen() {
				if g.where == "alert" {
					assert.True(t, slices.ContainsFunc(may, g.isAlert), "a false alarm: %s", g.text)
				}
			}
		})
	}
}

// waitHealthy waits until all nodes are ready and the alerts of the last incident have ended. Otherwise it fails the
// test and returns false.
func (s *stage) waitHealthy(p *monitor) bool {
	s.t.Helper()
	return assert.EventuallyWithT(s.t, func(t *assert.CollectT) {
		for i := range 5 {
			require.Empty(t, s.readyz(s.owner.Context(), i))
		}
		// In shortened time, a slow start can fire these alerts just after the node has become ready.
		require.Zero(t, p.query(`ALERTS{alertname=~"ParleyNodeNotReady|ParleyNodeGone"}`), "still pending")
		for _, f := range p.firing(s.owner.Context()) {
			require.Contains(t, consequences, alertName(f), "still firing")
		}
	}, 3*time.Minute, time.Second)
}

// rules returns the shortened rules for Prometheus and Alertmanager. Those that wait for an hour or a day are shortened
// further.
func (s *stage) rules(t *testing.T) (all, routes string) {
	all, routes = generateRules(t, "--shorten", fmt.Sprint(shortened), "--objectives", s.objectives())
	objectives, err := config.LoadObjectives(s.objectives())
	require.NoError(t, err)
	for alert, shorten := range map[string]int{"ParleyDiskFilling": 240, "ParleyVersionsDiffer": 8640} { // more than --shorten allows
		var faster strings.Builder
		require.NoError(t, slorules.Write(&faster, slorules.Config{Objectives: objectives, Shorten: shorten}))
		rule := regexp.MustCompile(`(?s)- alert: ` + alert + `\n.*?labels:`)
		require.Regexp(t, rule, all)
		all = rule.ReplaceAllLiteralString(all, rule.FindString(faster.String()))
	}
	return all, routes
}

// countLogged returns how often the nodes have logged a message since their last start.
func (s *stage) countLogged(message string) (count int) {
	for _, n := range s.nodes {
		if n.log != nil {
			count += strings.Count(n.log.String(), `msg="`+message)
		}
	}
	return count
}

// waitLogged waits until the nodes have logged a message some times, unless it is "".
func (s *stage) waitLogged(t *testing.T, message string, times int) {
	t.Helper()
	if message != "" {
		assert.Eventually(t, func() bool { return s.countLogged(message) >= times }, 3*time.Minute, 100*time.Millisecond, "%q is not logged", message)
	}
}

// isAlert reports whether a sign is an alert with a name, or with a name and a severity.
func (g sign) isAlert(alert string) bool {
	return g.where == "alert" && strings.HasPrefix(g.text, alert+" ")
}

// alertName returns the name of the alert in a sign.
func alertName(g sign) string {
	name, _, _ := strings.Cut(g.text, " ")
	return name
}

// table returns the first sign at each place, and the first of each alert.
func (w *watcher) table() []string {
	var all []string
	told := make(map[string]bool)
	for _, g := range w.seen() {
		kind := g.where
		if kind == "alert" {
			kind = alertName(g)
		}
		if !told[kind] {
			told[kind] = true
			all = append(all, fmt.Sprintf("%5.1f s  %-8s %s", g.after.Seconds(), g.where, g.text))
		}
	}
	return all
}

// chat makes users of all regions talk until the test ends. It returns the size of their messages, which the test may
// change.
func (s *stage) chat() *atomic.Int64 {
	secret, err := auth.ReadSecret(filepath.Join(s.dir, "secret"))
	require.NoError(s.t, err)
	var all []*testUser
	for i := range 5 {
		n := s.nodes[i]
		urls := []string{"http://" + s.address(0, i)}
		if n.region == "us-east" {
			urls = append(urls, "http://"+s.address(0, (i+1)%3), "http://"+s.address(0, (i+2)%3))
		}
		all = append(all, connect(s.t, secret, "of-"+n.name, n.region, urls...))
	}
	room, err := all[0].Create(s.t.Context(), wire.Create{Kind: event.ConvRoom, Name: "incidents", Members: []string{all[1].name, all[2].name, all[3].name, all[4].name}})
	require.NoError(s.t, err)
	for _, p := range all {
		p.waitFor(room.ID, 1)
	}
	var size atomic.Int64
	size.Store(10)
	ctx, cancel := context.WithCancel(s.t.Context())
	ended := make(chan struct{})
	s.t.Cleanup(func() { cancel(); <-ended })
	go func() {
		defer close(ended)
		waiting := make([]atomic.Int64, len(all))
		for ctx.Err() == nil {
			for i, p := range all {
				if waiting[i].Add(1) > 20 {
					waiting[i].Add(-1)
					continue
				}
				if err := p.Post(wire.Send{Conv: room.ID, Kind: event.KindMessage, Text: strings.Repeat("a", int(size.Load()))}, func(*wire.Sent, error) { waiting[i].Add(-1) }); err != nil {
					waiting[i].Add(-1)
				}
			}
			<-time.After(100 * time.Millisecond)
		}
	}()
	return &size
}

// connectAlone connects a new user to a node until the incident ends, and returns them with a room of their own.
func (s *stage) connectAlone(i int) (*testUser, event.Conv) {
	s.t.Helper()
	secret, err := auth.ReadSecret(filepath.Join(s.dir, "secret"))
	require.NoError(s.t, err)
	user := connect(s.t, secret, "alone-on-"+s.nodes[i].name, s.nodes[i].region, "http://"+s.address(0, i))
	room, err := user.Create(s.t.Context(), wire.Create{Kind: event.ConvRoom, Name: "alone"})
	require.NoError(s.t, err)
	return user, room.ID
}

// incidents returns all incidents of the test.
func (s *stage) incidents(p *monitor, database *storetest.Server, said *atomic.Int64) []incident {
	const day = 24 * time.Hour
	program := build(s.t)
	again := func(i int, program ...string) func() {
		return func() { s.restart(i, program...); s.wait(i) }
	}
	delay := func(d time.Duration) {
		for _, l := range s.lines {
			l.delay.Store(int64(d))
		}
	}
	cut := func(is bool) {
		for _, l := range s.lines {
			l.cut(is)
		}
	}
	detours := func(is bool) {
		s.noDetours = !is
		s.configure()
		for i := range 5 {
			require.NoError(s.t, s.nodes[i].process.signal(syscall.SIGHUP))
		}
	}
	down := func(is bool, nodes ...int) {
		for _, i := range nodes {
			if is {
				s.end(i, os.Kill)
			} else {
				s.launch(i)
			}
		}
		for _, i := range nodes {
			if !is {
				s.wait(i)
			}
		}
	}

	release, releaseAlerts := lastRelease(s.t), []string{"ParleyVersionsDiffer"}
	if release.Entries < state.Version { // it can't apply today's entries
		releaseAlerts = append(releaseAlerts, "ParleyVoterBehind")
	}

	return []incident{{
		name: "none: a voter is added",
		cause: func() func() {
			down(false, 5)
			p.scrape(s.targets(5)...)
			s.voters("--add", 5)
			return func() {
				s.voters("--remove", 5)
				p.scrape(s.targets()...)
				down(true, 5)
			}
		},
	}, {
		name: "a link takes 300 ms more", alerts: []string{"ParleyBudgetBurnsFast"},
		cause: func() func() {
			detours(false)
			delay(300 * time.Millisecond)
			return func() { delay(0); detours(true) }
		},
	}, {
		name: "a node is killed", alerts: []string{"ParleyNodeGone"},
		cause: func() func() {
			down(true, 2)
			return func() { down(false, 2) }
		},
	}, {
		name: "a leader is paused", alerts: []string{"ParleyNodeGone"},
		cause: func() func() {
			i := s.find(true)
			require.NoError(s.t, s.nodes[i].process.signal(syscall.SIGSTOP))
			return func() { require.NoError(s.t, s.nodes[i].process.signal(syscall.SIGCONT)) }
		},
	}, {
		name: "most voters are killed", alerts: []string{"ParleyNoLeader"}, also: []string{"ParleyNodeGone", "ParleyNodeNotReady"},
		cause: func() func() {
			// Earlier incidents may have driven all users off the surviving node, which admits nobody without a leader.
			sender, room := s.connectAlone(0)
			down(true, 1, 2)
			require.NoError(s.t, sender.Post(wire.Send{Conv: room, Kind: event.KindMessage, Text: "anyone there?"}, nil))
			return func() {
				down(false, 1, 2)
				s.unsent()
			}
		},
	}, {
		name: "a disk is slow", alerts: []string{"ParleyDiskSlow"}, also: []string{"ParleyCommitSlow"},
		prepare: again(1, "strace", "-D", "-f", "--seccomp-bpf", "-qq", "-o", "/dev/null", "-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=200000", program),
		cause:   func() func() { return again(1, program) },
	}, {
		name: "a link is cut without a detour", alerts: []string{"ParleyLinkDown"},
		cause: func() func() {
			detours(false)
			cut(true)
			return func() { cut(false); detours(true) }
		},
	}, {
		name: "a link is cut and takes a detour", alerts: []string{"ParleyLinkDetour"},
		cause: func() func() {
			cut(true)
			return func() { cut(false) }
		},
	}, {
		name: "none: a certificate of a week is due for renewal",
		cause: func() func() {
			s.reissue(2, 7*day, 4*day)
			return func() { s.renew(2) }
		},
	}, {
		name: "a certificate of a year is not renewed", alerts: []string{"ParleyCertificateEnds ticket"},
		cause: func() func() {
			s.reissue(2, 365*day, 28*day)
			return func() { s.renew(2) }
		},
	}, {
		name: "a certificate expires", alerts: []string{"ParleyCertificateEnds page"}, also: []string{"ParleyCertificateEnds", "ParleyNodeNotReady"},
		cause: func() func() {
			s.reissue(2, time.Hour, 5*time.Second)
			return func() { s.renew(2) }
		},
	}, {
		name: "a disk fills up", alerts: []string{"ParleyDiskFilling"},
		cause: func() func() { return s.fillSlowly(2) },
	}, {
		name: "the disk of a follower is full", alerts: []string{"ParleyDiskLow"}, also: []string{"ParleyNodeNotReady", "ParleyVoterBehind", "ParleyDiskFilling"},
		cause: func() func() {
			filler := filepath.Join(s.dir, "data-"+s.nodes[s.find(false)].name, "filler")
			f, err := os.Create(filler)
			require.NoError(s.t, err)
			for block := make([]byte, 1<<20); err == nil; {
				_, err = f.Write(block)
			}
			require.ErrorIs(s.t, err, syscall.ENOSPC)
			require.NoError(s.t, f.Close())
			return func() { require.NoError(s.t, os.Remove(filler)) }
		},
	}, {
		name: "a clock is two seconds ahead", alerts: []string{"ParleyClockOff"}, also: []string{"ParleyNodeNotReady"},
		prepare: again(2, program), // so that it leads no shard
		cause: func() func() {
			step := func(by string) {
				_, err := fmt.Fprintln(s.nodes[2].clockSteps, by)
				require.NoError(s.t, err)
			}
			step("2s")
			return func() { step("-2s") }
		},
	}, {
		name: "log.shards differs", alerts: []string{"ParleyLinkDown"},
		cause: func() func() {
			link := func(is bool) {
				s.joined = is
				s.configure()
				if is { // first, or the new region would count as gone while it starts
					down(false, 6)
					p.scrape(s.targets(6)...)
					isScraped := func() bool { return p.query(`parley_ready{region="sa-east"}`) > 0 }
					require.Eventually(s.t, isScraped, time.Minute, 100*time.Millisecond)
				}
				for i := range 5 {
					require.NoError(s.t, s.nodes[i].process.signal(syscall.SIGHUP))
				}
			}
			link(true)
			return func() {
				link(false)
				p.scrape(s.targets()...)
				down(true, 6)
			}
		},
	}, {
		name: "a voter runs the last release", alerts: releaseAlerts, also: []string{"ParleyNodeNotReady"},
		cause: func() func() {
			s.restart(2, binaryOf(s.t, release))
			return again(2, program)
		},
	}, {
		name: "the database is away", alerts: []string{"ParleyStoreBehind"},
		cause: func() func() {
			require.NoError(s.t, database.Stop())
			return func() { require.NoError(s.t, database.Start(s.owner.Context())) }
		},
	}, {
		name: "the log is full without it", alerts: []string{"ParleyStoreNearLimit"}, also: []string{"ParleyStoreBehind"},
		logs: [2]string{"rejecting messages", "accepting messages again"},
		cause: func() func() {
			require.NoError(s.t, database.Stop())
			said.Store(2000)
			return func() {
				said.Store(10)
				require.NoError(s.t, database.Start(s.owner.Context()))
			}
		},
	}, {
		name: "a region is gone", alerts: []string{"ParleyRegionGone"}, also: []string{"ParleyNodeGone", "ParleyLinkDown"},
		cause: func() func() {
			down(true, 3)
			return func() { down(false, 3) }
		},
	}, {
		name: "all targets vanish", alerts: []string{"ParleyAllRegionsGone", "ParleyRegionGone"},
		cause: func() func() {
			p.scrape()
			return func() { p.scrape(s.targets()...) }
		},
	}}
}
