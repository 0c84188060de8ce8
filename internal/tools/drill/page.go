package drill

import (
	_ "embed" // page.html
	"fmt"
	"html/template"
	"io"
	"math"
	"strings"
)

//go:embed page.html
var pageTemplate string

// chart has the points of the report's chart, in SVG units. The vertical axis is logarithmic, from 1 ms to 1,000 s.
type chart struct {
	*Report

	Width                         float64
	Answered, Arrived, Throughput string
	MaxThroughput                 int // messages per second
}

// WriteHTML writes a page with the latency over time and the faults.
func (r *Report) WriteHTML(out io.Writer) error {
	t, err := template.New("drill").Parse(pageTemplate)
	if err != nil {
		return err
	}

	line := func(value func(Second) float64) string {
		var points strings.Builder
		for i, s := range r.Seconds {
			if s.Messages > 0 {
				fmt.Fprintf(&points, "%d,%.1f ", i, chartHeight(value(s)))
			}
		}
		return points.String()
	}

	maximum := 1
	for _, s := range r.Seconds {
		maximum = max(maximum, s.Acknowledged)
	}
	var throughput strings.Builder
	for i, s := range r.Seconds {
		fmt.Fprintf(&throughput, "%d,%.1f ", i, 20*(1-float64(s.Acknowledged)/float64(maximum)))
	}

	return t.Execute(out, chart{
		Report:        r,
		Width:         float64(max(1, len(r.Seconds))),
		Throughput:    throughput.String(),
		MaxThroughput: maximum,
		Answered:      line(func(s Second) float64 { return s.Answered }),
		Arrived:       line(func(s Second) float64 { return s.Arrived }),
	})
}

// chartHeight returns the vertical position of a time in seconds: 10 units for each power of ten.
func chartHeight(seconds float64) float64 {
	return 10 * (3 - math.Log10(min(max(seconds, 0.001), 1000)))
}
