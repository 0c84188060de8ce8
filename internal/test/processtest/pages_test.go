package processtest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo/slorules/alertmanagertest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// A lost region or quorum sends one page within 90 s, and none for the symptoms, which outlast the repair. The rules
// run in real time, with the manual's scrape interval, both in one Prometheus for all regions and in one for each.
func TestAnOutageSendsOnePageWithin90Seconds(t *testing.T) {
	slowtest.Mark(t, "check-pages")
	for _, c := range []struct {
		name     string
		killed   []int
		page     string
		symptoms []string
	}{
		{"region", []int{0, 1, 2}, "ParleyRegionGone us-east", []string{"ParleyLinkDown", "ParleyNodeGone"}},
		{"quorum", []int{1, 2}, "ParleyNoLeader us-east", []string{"ParleyNodeNotReady", "ParleyNodeGone"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := startStage(t, "")
			global, pagers := s.startMonitoring(t)
			s.chat()
			hasRates := func() bool { return global.query("parley:slo_burn:1h") > 3 } // more than availability
			require.Eventually(t, hasRates, 2*time.Minute, time.Second)

			began := time.Now()
			for _, i := range c.killed {
				s.end(i, os.Kill)
			}
			isFiring := func(alert string) bool {
				return slices.ContainsFunc(global.firing(t.Context()), func(g sign) bool { return g.isAlert(alert) })
			}
			for _, alert := range append(c.symptoms, "ParleyBudgetBurnsFast") {
				require.Eventually(t, func() bool { return isFiring(alert) }, 4*time.Minute, time.Second, "no %s", alert)
			}
			<-time.After(time.Minute) // longer than Alertmanager holds the symptoms on nodes and links
			for _, g := range global.firing(t.Context()) {
				if g.isAlert(alertName(g) + " page") {
					t.Log("firing:", g.text)
				}
			}

			for _, i := range c.killed {
				s.launch(i)
			}
			for _, i := range c.killed {
				s.wait(i)
			}
			<-time.After(3*time.Minute + 30*time.Second) // longer than it holds any alert
			assert.True(t, isFiring("ParleyBudgetBurnsFast"), "a symptom outlasts the repair")
			assert.False(t, isFiring(alertName(sign{text: c.page})), "the cause has ended")

			for setup, pager := range pagers {
				pages := pager.Pages()
				for _, page := range pages {
					t.Logf("%s: %s after %.0f s", setup, page.Group, page.At.Sub(began).Seconds())
				}
				if assert.Len(t, pages, 1, setup) {
					assert.Equal(t, c.page, pages[0].Group, setup)
					assert.WithinRange(t, pages[0].At, began, began.Add(90*time.Second), setup)
				}
			}
		})
	}
}

// The alerts for outages are slow enough for a restart, even of a region that has only one node.
func TestARollingRestartSendsNoPage(t *testing.T) {
	slowtest.Mark(t, "check-pages")
	s := startStage(t, "")
	global, pagers := s.startMonitoring(t)
	require.Eventually(t, func() bool { return global.query("parley_ready == 1") == 5 }, time.Minute, time.Second)
	for i := range 5 {
		s.end(i, syscall.SIGTERM)
		<-time.After(25 * time.Second) // a slow start, which the scrapes of all nodes show at the same time
		s.launch(i)
		s.wait(i)
		isReady := func() bool { return parley(t, "status", "--gate", "--admin", s.admin(i)).Code == 0 }
		require.Eventually(t, isReady, time.Minute, time.Second)
	}
	<-time.After(90 * time.Second) // time for a page, which would be wrong
	require.NotZero(t, global.query(`max_over_time(ALERTS{alertname="ParleyRegionGone"}[1h])`), "nothing was noticed")
	for setup, pager := range pagers {
		for _, page := range pager.Pages() {
			// Seconds of downtime are a large share of the few minutes that this Prometheus has seen.
			assert.Equal(t, "ParleyBudgetBurnsFast", page.Group, setup)
		}
	}
}

// startMonitoring starts a Prometheus for all regions, which it returns, and one for each region. Each of the two
// setups has its own Alertmanager.
func (s *stage) startMonitoring(t *testing.T) (*monitor, map[string]*alertmanagertest.Server) {
	const settings = "global: { scrape_interval: 15s, external_labels: { deployment: test, prometheus: p%d } }\n"
	rules, routes := generateRules(t, "--objectives", s.objectives())
	one, each := alertmanagertest.Start(t, routes), alertmanagertest.Start(t, routes)
	all := s.targets()
	for i, targets := range [][]string{all[:3], all[3:4], all[4:]} {
		runPrometheus(t, rules, fmt.Sprintf(settings, i)+alertingTo(each), targets...)
	}
	return runPrometheus(t, rules, fmt.Sprintf(settings, 0)+alertingTo(one), all...),
		map[string]*alertmanagertest.Server{"one Prometheus": one, "one Prometheus per region": each}
}

// generateRules returns what parley slo rules writes for Prometheus and for Alertmanager.
func generateRules(t *testing.T, flags ...string) (rules, routes string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "parley.alertmanager.yml")
	args := []string{"slo", "rules", "--alertmanager", file, "--receiver", alertmanagertest.Pager}
	got := parley(t, append(args, flags...)...)
	require.Zero(t, got.Code, got.Errors)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return got.Out, string(text)
}

// alertingTo returns the part of prometheus.yml that sends alerts to an Alertmanager, as the manual has it.
func alertingTo(s *alertmanagertest.Server) string {
	return fmt.Sprintf(`alerting:
  alertmanagers: [{ static_configs: [{ targets: [%q] }] }]
  alert_relabel_configs: [{ action: labeldrop, regex: prometheus }]
`, s.Address)
}
