package probe

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// memoryRecord is a Record in memory.
type memoryRecord struct {
	earlier map[string]string

	mu    sync.Mutex
	added map[string][]string // by region: "ok" or the kind
}

func (r *memoryRecord) AddProbe(_ time.Time, to, what string, elapsed time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if elapsed > 0 {
		what = "ok"
	}
	r.added[to] = append(r.added[to], what)
}

func (r *memoryRecord) LatestProbes(context.Context, time.Duration) (map[string]string, error) {
	return r.earlier, nil
}

func TestMonitorCountsOnlyFailuresOfItsTarget(t *testing.T) {
	const ok, failed = "ok", slo.Probe
	down, rejected := errors.New("connection refused"), &wire.Error{Code: wire.CodeUnauthenticated}
	up := Target{URL: "http://b"}
	for name, c := range map[string]struct {
		isOff   bool
		earlier string // the kind that the previous prober has stored for b
		target  Target
		b, c    [2]error // in the first and second round
		recover bool     // b fails for a second only
		want    []string // for b
	}{
		"it dies":             {target: up, b: [2]error{nil, down}, want: []string{ok, failed}},
		"it elects a leader":  {target: up, b: [2]error{nil, down}, recover: true, want: []string{ok, ok}},
		"it died before":      {earlier: failed, target: Target{IsSilent: true}, want: []string{failed, failed}},
		"it has yet to start": {target: Target{IsSilent: true}},
		"probes are off":      {isOff: true, target: up},
		"DNS has failed over": {target: up, b: [2]error{nil, errMisrouted}, want: []string{ok, failed}},
		"the prober is cut off": {
			target: Target{URL: up.URL, IsSilent: true}, b: [2]error{nil, down}, c: [2]error{nil, down},
			want: []string{ok, slo.ProbeCutOff},
		},
		"a shared certificate expires": {
			target: up, b: [2]error{nil, down}, c: [2]error{nil, down}, want: []string{ok, failed},
		},
		"a firewall blocks probes": {
			target: up, b: [2]error{down, down}, want: []string{slo.ProbeUnanswered, slo.ProbeUnanswered},
		},
		"regions share a URL": {
			target: up, b: [2]error{errMisrouted, nil}, want: []string{slo.ProbeMisrouted, ok},
		},
		"a region that rejects probes dies": {
			target: up, b: [2]error{rejected, down}, want: []string{slo.ProbeRejected, slo.ProbeRejected},
		},
		"it is removed and stopped": {
			earlier: failed, target: up, b: [2]error{errVacated, down},
			want: []string{slo.ProbeVacated, slo.ProbeVacated},
		},
		"its standby serves its users": {
			target: Target{URL: up.URL, ServedBy: "c"}, b: [2]error{nil, down}, want: []string{ok, slo.ProbeStandby},
		},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				const every = 10 * time.Second
				record := &memoryRecord{earlier: map[string]string{"b": c.earlier}, added: make(map[string][]string)}
				targets := map[string]Target{"b": c.target, "c": {URL: "http://c"}}
				m := NewMonitor(MonitorConfig{
					Region:  "a",
					Targets: func() map[string]Target { return targets },
					Record:  record,
					Now:     time.Now,
					Logger:  slog.New(slog.DiscardHandler),
				})
				first := time.Now().Truncate(every).Add(every)
				m.exchange = func(_ context.Context, _ *Settings, region, _ string, _ event.Conv) error {
					round, within := time.Since(first)/every, time.Since(first)%every
					if c.recover && within >= time.Second {
						return nil
					}
					return map[string][2]error{"b": c.b, "c": c.c}[region][round]
				}
				if m.SetSettings(Settings{Every: every}); c.isOff {
					m.SetSettings(Settings{})
				}
				ctx, cancel := context.WithCancel(t.Context())
				var running sync.WaitGroup
				running.Go(func() { m.Run(ctx) })
				retry.Sleep(ctx, time.Until(first.Add(2*every-time.Second)))
				cancel()
				running.Wait()
				require.Equal(t, c.want, record.added["b"])
				failures := 0.0
				for _, kind := range c.want {
					if kind == failed {
						failures++
					}
				}
				require.InDelta(t, failures, testutil.ToFloat64(m.metrics.results.WithLabelValues("b", "failed")), 0)
			})
		})
	}
}

func TestExchangeTrustsItsRootsAndFollowsNoRedirect(t *testing.T) {
	server := httptest.NewUnstartedServer(http.RedirectHandler("/elsewhere", http.StatusFound))
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	server.StartTLS()
	defer server.Close()
	s := &Settings{Roots: x509.NewCertPool()}
	require.Equal(t, slo.ProbeUntrusted, skipKind(exchange(t.Context(), s, "b", server.URL, event.Conv{})))
	s.Roots.AddCert(server.Certificate())
	err := exchange(t.Context(), s, "b", server.URL, event.Conv{})
	require.ErrorContains(t, err, fmt.Sprint("HTTP status ", http.StatusFound))
	require.Empty(t, skipKind(err))
}

func TestExchangeWithAHungRegionEndsWhenCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	}))
	defer server.Close()
	require.Error(t, exchange(ctx, &Settings{}, "b", server.URL, event.Conv{}))
}

func TestExchangeBypassesProxies(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("used the proxy") }))
	defer proxy.Close()
	t.Setenv("HTTP_PROXY", proxy.URL)
	t.Setenv("NO_PROXY", "example.net")
	region := httptest.NewServer(http.NotFoundHandler())
	defer region.Close()
	url := strings.Replace(region.URL, "127.0.0.1", "0.0.0.0", 1) // net/http exempts loopback from proxies
	require.EqualError(t, exchange(t.Context(), &Settings{}, "eu-west", url, event.Conv{}),
		url+": websocket: bad handshake: HTTP status 404")
}
