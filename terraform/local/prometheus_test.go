package local

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// prometheus is a real Prometheus that runs until its test ends.
type prometheus struct {
	t   *testing.T
	url string
}

// startPrometheus starts a server with some rules, which finds its targets at the URL of an HTTP service discovery.
func startPrometheus(t *testing.T, rules, discovery string) *prometheus {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "rules.yml"), []byte(rules), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "prometheus.yml"), fmt.Appendf(nil, `
global: { scrape_interval: 2s, scrape_timeout: 2s }
rule_files: [rules.yml]
scrape_configs: [{ job_name: parley, http_sd_configs: [{ url: %q, refresh_interval: 2s }] }]
`, discovery), 0o600))

	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())

	var log strings.Builder
	server := exec.CommandContext(t.Context(), "prometheus", "--config.file", filepath.Join(dir, "prometheus.yml"),
		"--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", l.Addr().String(),
		"--log.level", "warn")
	server.Stderr = &log
	require.NoError(t, server.Start())
	t.Cleanup(func() {
		_ = server.Wait() // killed
		if t.Failed() {
			t.Log(&log)
		}
	})
	return &prometheus{t: t, url: "http://" + l.Addr().String()}
}

// get decodes the data that a path of the API returns.
func (p *prometheus) get(t require.TestingT, path string, data any) {
	request, err := http.NewRequestWithContext(p.t.Context(), http.MethodGet, p.url+"/api/v1/"+path, nil)
	require.NoError(t, err)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()

	require.Equal(t, http.StatusOK, response.StatusCode, path)
	require.NoError(t, json.NewDecoder(response.Body).Decode(&struct{ Data any }{data}))
}

// expectTargets waits until the server scrapes exactly some targets, of which a number are up.
func (p *prometheus) expectTargets(want []target, up int) {
	p.t.Helper()
	require.EventuallyWithT(p.t, func(t *assert.CollectT) {
		var data struct {
			ActiveTargets []struct {
				DiscoveredLabels map[string]string
				Health           string
			}
		}
		p.get(t, "targets", &data)

		var got []target
		healthy := 0
		for _, active := range data.ActiveTargets {
			got = append(got, newTarget(active.DiscoveredLabels["__address__"], active.DiscoveredLabels))
			if active.Health == "up" {
				healthy++
			}
		}
		require.ElementsMatch(t, want, got)
		require.Equal(t, up, healthy, "targets that are up")
	}, time.Minute, 500*time.Millisecond)
}

// firingPages selects the alerts that page.
const firingPages = `ALERTS{severity="page", alertstate="firing"}`

// alerts returns the name and the region of each alert that a query selects.
func (p *prometheus) alerts(t require.TestingT, query string) (names []string) {
	var data struct {
		Result []struct{ Metric map[string]string }
	}
	p.get(t, "query?query="+url.QueryEscape(query), &data)
	for _, series := range data.Result {
		names = append(names, series.Metric["alertname"]+" "+series.Metric["region"])
	}
	return names
}

// pagesSince returns the alerts that have paged since a time.
func (p *prometheus) pagesSince(start time.Time) []string {
	return p.alerts(p.t, fmt.Sprintf("count_over_time(%s[%dms])", firingPages, time.Since(start).Milliseconds()))
}

// awaitResolved waits until a query selects no alerts.
func (p *prometheus) awaitResolved(query string) {
	p.t.Helper()
	require.EventuallyWithT(p.t, func(t *assert.CollectT) {
		require.Empty(t, p.alerts(t, query))
	}, 2*time.Minute, time.Second)
}
