package adminserver

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo/sloreport"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// reportPeriod is a period that the page offers.
type reportPeriod struct {
	name    string // the value of the parameter "since"
	length  time.Duration
	refresh time.Duration // how long a report is reused, at least
}

// reportPeriods are a fixed list, so that all viewers share a few cached pages.
var reportPeriods = [...]reportPeriod{
	{"15m", 15 * time.Minute, 5 * time.Second},
	{"1h", time.Hour, 15 * time.Second},
	{"6h", 6 * time.Hour, time.Minute},
	{"24h", 24 * time.Hour, time.Minute},
	{"7d", 7 * 24 * time.Hour, 5 * time.Minute},
	{"30d", 30 * 24 * time.Hour, 15 * time.Minute},
}

const (
	defaultReportPeriod = "24h"
	// reportTimeout bounds the wait for other reports, the computation of one, and writing it, each.
	reportTimeout = time.Minute
	// regionSilence is how long a region may send nothing before the report goes on without it.
	regionSilence = 8 * time.Second
	// maxReportWaiters bounds the requests that wait for a report. Any more are rejected.
	maxReportWaiters = 16
	// reportReuse is how many times as long as its computation took a report is reused, at least.
	reportReuse = 20
)

var (
	errRegionSilent = fmt.Errorf("no response within %v", regionSilence)
	errReportBusy   = errors.New("the node is busy with other reports: try again in a minute")
)

// reportPage serves the SLO report as a page that refreshes itself. It computes one report at a time, and only on
// request.
type reportPage struct {
	objectives *config.Objectives
	regions    func() []string
	read       func(ctx context.Context, region string, since time.Time, handle func(*logpb.Measurements) error) error

	waiters chan struct{} // has an element for each request that waits or computes
	turn    chan struct{} // has an element while a request computes
	cache   [len(reportPeriods)]atomic.Pointer[renderedReport]
}

// renderedReport is a page, or the reason why there is none. It is immutable.
type renderedReport struct {
	html    []byte
	err     error
	expires time.Time
}

func newReportPage(b *Backend) *reportPage {
	return &reportPage{
		objectives: b.Objectives,
		regions:    b.AllRegions,
		read:       b.readMeasurements,
		waiters:    make(chan struct{}, maxReportWaiters),
		turn:       make(chan struct{}, 1),
	}
}

// ServeHTTP implements http.Handler.
func (p *reportPage) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", sloreport.ContentSecurityPolicy)
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	since := cmp.Or(r.URL.Query().Get("since"), defaultReportPeriod)
	period := slices.Index(reportPeriodNames(), since)
	if period < 0 {
		err := errors.New("since: want one of " + strings.Join(reportPeriodNames(), ", "))
		failWithStatus(w, r, err, http.StatusBadRequest)
		return
	}
	html, err := p.get(r.Context(), period)
	if err != nil {
		h.Set("Retry-After", "60")
		failWithStatus(w, r, coded.Errorf(coded.Unavailable, "%v", err), http.StatusServiceUnavailable)
		return
	}
	h.Set("Content-Type", "text/html; charset=utf-8")
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(reportTimeout)) // not all writers have one

	_, _ = w.Write(html)
}

func reportPeriodNames() (names []string) {
	for _, p := range reportPeriods {
		names = append(names, p.name)
	}
	return names
}

// get returns the page for the period with an index, from the cache if possible.
func (p *reportPage) get(ctx context.Context, period int) ([]byte, error) {
	if r := p.cached(period); r != nil {
		return r.html, r.err
	}

	select {
	case p.waiters <- struct{}{}:
		defer func() { <-p.waiters }()
	default:
		return nil, errReportBusy
	}
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-time.After(reportTimeout):
		return nil, errReportBusy
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	if r := p.cached(period); r != nil { // the previous request has computed it
		return r.html, r.err
	}

	html, work, err := p.render(ctx, reportPeriods[period])
	if ctx.Err() == nil {
		reuse := max(reportPeriods[period].refresh, reportReuse*work)
		p.cache[period].Store(&renderedReport{html: html, err: err, expires: time.Now().Add(reuse)})
	}
	return html, err
}

// cached returns the report of a period, or nil if it is missing or has expired.
func (p *reportPage) cached(period int) *renderedReport {
	if r := p.cache[period].Load(); r != nil && time.Now().Before(r.expires) {
		return r
	}
	return nil
}

// render reads all regions in parallel, and returns the page. work is the time that it spent computing: waiting for a
// region costs nothing, and must not slow the page down during an outage.
func (p *reportPage) render(ctx context.Context, period reportPeriod) (html []byte, work time.Duration, err error) {
	now := time.Now().UTC()
	from := now.Add(-period.length)
	builder := sloreport.New(sloreport.Config{Objectives: p.objectives, From: from, To: now})

	var mu sync.Mutex // guards builder and work
	add := func(part *latencypb.RecordPart) error {
		mu.Lock()
		defer mu.Unlock()
		start := time.Now()
		err := builder.AddPart(part)
		work += time.Since(start)
		return err
	}

	read := func(ctx context.Context, region string) error {
		last := &latencypb.RecordPart{Region: region}
		if err := p.readRegion(ctx, region, from, add); err != nil {
			last.Missing = err.Error()
		}
		_ = add(last) // it has no measurements that could be invalid
		return ctx.Err()
	}
	if fanout.Do(ctx, reportTimeout, p.regions(), read) != nil {
		return nil, work, fmt.Errorf("the report took longer than %v: choose a shorter period, "+
			"or run parley slo report --since %s", reportTimeout, period.name)
	}

	var page bytes.Buffer
	start := time.Now()
	live := sloreport.Live{Periods: reportPeriodNames(), Period: period.name, Refresh: period.refresh}
	err = builder.Report().LiveHTML(&page, live)
	return page.Bytes(), work + time.Since(start), err
}

// readRegion passes a region's measurements to add. It gives up if the region falls silent.
func (p *reportPage) readRegion(
	ctx context.Context, region string, since time.Time, add func(*latencypb.RecordPart) error,
) error {
	ctx, silence := progress.WithTimer(ctx, regionSilence)
	defer silence.Cancel()

	err := p.read(ctx, region, since, func(m *logpb.Measurements) error {
		silence.Pause()
		defer silence.Restart()
		return cmp.Or(ctx.Err(), add(&latencypb.RecordPart{Region: region, Measured: m}))
	})
	if err != nil && silence.HasExpired() {
		return errRegionSilent
	}
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}
