package adminserver

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// pageReading returns the report page of two regions, whose measurements come from read.
func pageReading(t *testing.T, read func(ctx context.Context, region string, send func() error) error) *reportPage {
	t.Helper()
	objectives, err := config.ParseObjectives("slo.yaml",
		[]byte(strings.ReplaceAll(string(config.SLO()), "Send success rate", "Our own objective")))
	require.NoError(t, err)
	p := newReportPage(&Backend{Objectives: objectives})
	p.regions = func() []string { return []string{"us-east", "eu-west"} }
	p.read = func(ctx context.Context, region string, _ time.Time, handle func(*logpb.Measurements) error) error {
		return read(ctx, region, func() error { return handle(&logpb.Measurements{}) })
	}
	return p
}

func getReport(ctx context.Context, p *reportPage, query string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	p.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodGet, admin.ReportPath+query, nil))
	return w
}

func TestReportPageShowsTheNodesObjectivesForAPeriod(t *testing.T) {
	p := pageReading(t, func(context.Context, string, func() error) error { return nil })
	w := getReport(t.Context(), p, "?since=7d")
	require.Equal(t, http.StatusOK, w.Code)
	require.Contains(t, w.Header().Get("Content-Security-Policy"), "default-src 'none'")
	require.Contains(t, w.Body.String(), "Our own objective")
	require.Contains(t, w.Body.String(), "(7\u00a0days)")
	require.Contains(t, getReport(t.Context(), p, "").Body.String(), "(24\u00a0hours)")

	w = getReport(t.Context(), p, "?since=2h")
	require.Equal(t, http.StatusBadRequest, w.Code)
	require.Equal(t, "since: want one of 15m, 1h, 6h, 24h, 7d, 30d\n", w.Body.String())
}

func TestViewersShareOneReportUntilItExpires(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var reads atomic.Int32
		respond := make(chan struct{})
		p := pageReading(t, func(context.Context, string, func() error) error {
			reads.Add(1)
			<-respond
			return nil
		})
		var viewers sync.WaitGroup
		for range maxReportWaiters {
			viewers.Go(func() { assert.Equal(t, http.StatusOK, getReport(t.Context(), p, "").Code) })
		}
		synctest.Wait()
		require.Equal(t, http.StatusServiceUnavailable, getReport(t.Context(), p, "?since=1h").Code, "one too many")
		close(respond)
		viewers.Wait()
		getReport(t.Context(), p, "")
		require.EqualValues(t, 2, reads.Load(), "once for each region")

		time.Sleep(time.Minute) // virtual time
		getReport(t.Context(), p, "")
		require.EqualValues(t, 4, reads.Load())
	})
}

func TestReportPageGoesOnWithoutASilentRegion(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := pageReading(t, func(ctx context.Context, region string, _ func() error) error {
			if region == "eu-west" {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		left, leave := context.WithCancel(t.Context())
		leave()
		getReport(left, p, "") // must not spoil the report for the next viewer
		w := getReport(t.Context(), p, "")
		require.Equal(t, http.StatusOK, w.Code)
		require.Regexp(t, "eu-west did not respond.*no response within 8s", w.Body.String())
		require.NotContains(t, w.Body.String(), "us-east did not respond")
	})
}

func TestReportPageHasADeadline(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := pageReading(t, func(_ context.Context, _ string, send func() error) error {
			for {
				time.Sleep(time.Second) // virtual time
				if err := send(); err != nil {
					return err
				}
			}
		})
		w := getReport(t.Context(), p, "?since=30d")
		require.Equal(t, http.StatusServiceUnavailable, w.Code)
		require.Contains(t, w.Body.String(), "run parley slo report --since 30d")
	})
}

func TestBrowserPasswordOpensOnlyTheReport(t *testing.T) {
	all, _ := operatorFiles(t)
	operators, err := readCredentials(all, false)
	require.NoError(t, err)
	served := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	a := NewAuthorizer(served, OwnCredential{}, &Rules{credentials: operators}, slog.New(slog.DiscardHandler))
	for _, c := range []struct {
		path, password string
		status         int
		challenge      string
	}{
		{admin.ReportPath, adminSecret, http.StatusOK, ""},
		{admin.ReportPath, "wrong", http.StatusUnauthorized, "Basic"},
		{"/revoke", adminSecret, http.StatusUnauthorized, "Bearer"},
		{"/debug/pprof/heap", adminSecret, http.StatusUnauthorized, "Bearer"},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, c.path, nil)
		r.SetBasicAuth("ann", c.password)
		w := httptest.NewRecorder()
		a.ServeHTTP(w, r)
		scheme, _, _ := strings.Cut(w.Header().Get("WWW-Authenticate"), " ")
		require.Equal(t, []any{c.status, c.challenge}, []any{w.Code, scheme}, c.path)
	}
}
