package sloreport

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html/template"
	"io"
	"sync"
	"time"
)

var (
	//go:embed page/page.html
	pageText string
	//go:embed page/page.css
	pageStyle string
	//go:embed page/live.js
	liveScript string
)

// ContentSecurityPolicy allows the page's own style and script, and the requests that refresh it.
var ContentSecurityPolicy = "default-src 'none'; style-src " + hashSource(pageStyle) + "; script-src " +
	hashSource(liveScript) + "; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

func hashSource(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// templateFuncs are the functions of both templates.
var templateFuncs = map[string]any{
	"incidents":    listIncidents,
	"ms":           formatMS,
	"percentile":   formatPercentile,
	"percent":      formatPercent,
	"availability": formatAvailability,
	"plural":       plural,
	"number":       formatNumber,
	"bytes":        formatBytes,
	"money":        formatMoney,
	"lasted":       formatDuration,
	"step":         func(what string) string { return stepNames[what] },
	"text":         escapeMarkdown,
	"style":        func() template.CSS { return template.CSS(pageStyle) }, //nolint:gosec // an embedded file
	"script":       func() template.JS { return template.JS(liveScript) },  //nolint:gosec // an embedded file
}

var pageTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("page").Funcs(templateFuncs).Parse(pageText))
})

// Live describes a page that a server keeps current.
type Live struct {
	Periods []string      // the values of the parameter "since" that the server accepts
	Period  string        // the one that the report covers
	Refresh time.Duration // how often the page asks for a new report
}

// page is what the templates see. Its methods, in the page_*.go files, arrange the report's data for display.
type page struct {
	*Report
	Live *Live // nil for a file
}

// HTML writes the report as a single HTML file, without scripts.
func (r *Report) HTML(out io.Writer) error { return pageTemplate().Execute(out, page{Report: r}) }

// LiveHTML writes the report as a page that offers other periods, and refreshes itself from its own URL.
func (r *Report) LiveHTML(out io.Writer, live Live) error {
	return pageTemplate().Execute(out, page{Report: r, Live: &live})
}

// Period describes the period of the report.
func (p page) Period() string { return p.period() }

// At formats a time in the period.
func (p page) At(t time.Time) string { return p.at(t) }

// excerpt is the beginning of a list that is too long for a page. The JSON format has all of it.
type excerpt[T any] struct {
	Shown  []T
	Hidden int
}

func excerptOf[T any](all []T, limit int) excerpt[T] {
	n := min(len(all), limit)
	return excerpt[T]{Shown: all[:n], Hidden: len(all) - n}
}
