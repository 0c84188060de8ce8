package main

import (
	"fmt"
	"io"
	"slices"
	"text/tabwriter"

	"github.com/parley-chat/parley/internal/tools/bench/workload"
)

// runs has the figures of each run of a binary. All runs of a workload list the same figures.
type runs [][]workload.Figure

func figuresOf(r *workload.Report) []workload.Figure {
	all := []workload.Figure{
		{Name: "Delivery latency, p50 (ms)", Value: r.Latency.P50},
		{Name: "Delivery latency, p90 (ms)", Value: r.Latency.P90},
		{Name: "Delivery latency, p99 (ms)", Value: r.Latency.P99},
		{Name: "Rejected messages", Value: float64(r.Refused)},
	}
	if r.Reconnects.Count > 0 {
		all = append(all,
			workload.Figure{Name: "Reconnect latency, p50 (ms)", Value: r.Reconnects.P50},
			workload.Figure{Name: "Reconnect latency, p99 (ms)", Value: r.Reconnects.P99})
	}
	return append(all, r.Figures()...)
}

// summarize returns the median of a figure, and its lowest and highest value.
func (r runs) summarize(figure int) (median, low, high float64) {
	values := make([]float64, len(r))
	for i, run := range r {
		values[i] = run[figure].Value
	}
	slices.Sort(values)

	n := len(values)
	return (values[(n-1)/2] + values[n/2]) / 2, values[0], values[n-1]
}

// writeTable writes the medians of two binaries, with their ratios and ranges.
func writeTable(out io.Writer, older, newer runs) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "\tOLD\tNEW\tRATIO\tOLD RANGE\tNEW RANGE")
	for i, figure := range older[0] {
		before, beforeLow, beforeHigh := older.summarize(i)
		after, afterLow, afterHigh := newer.summarize(i)
		ratio := "-"
		if before > 0 {
			ratio = fmt.Sprintf("%.2f", after/before)
		}
		fmt.Fprintf(w, "%s\t%.2f\t%.2f\t%s\t%.2f to %.2f\t%.2f to %.2f\n",
			figure.Name, before, after, ratio, beforeLow, beforeHigh, afterLow, afterHigh)
	}
	return w.Flush()
}
