package main

import (
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
)

// table has the figures of all systems, and their ratios to Parley's figures for the same number of nodes.
type table struct{ w *tabwriter.Writer }

func newTable(out io.Writer) table {
	t := table{tabwriter.NewWriter(out, 0, 0, 3, ' ', tabwriter.AlignRight)}
	fmt.Fprintln(t.w, "LOAD\tSYSTEM\tP50, MS\tP99, MS\tCPU PER OP, µS\tPROPORTIONAL MEMORY\tP50 VS PARLEY\tP99\tCPU\t")
	return t
}

// add adds the rows of a load. runs has the figures of each round by system, and nil for a round that has failed.
func (t table) add(l load, systems []system, runs map[string][]*figures) {
	for _, s := range systems {
		if len(runs[s.name]) == 0 {
			continue
		}

		own := summarize(runs[s.name])
		if own == nil {
			fmt.Fprintf(t.w, "%v\t%s\tfailed\t\t\t\t\t\t\t\n", l, s.name)
			continue
		}
		fmt.Fprintf(t.w, "%v\t%s\t%v\t%v\t%v\t%.0f MB\t", l, s.name, own.p50, own.p99, own.cpu, own.memory.median/1e6)

		base := summarize(runs["parley"])
		if s.nodes == 3 {
			base = summarize(runs["parley-3"])
		}
		if base == nil {
			fmt.Fprintln(t.w, "\t\t\t")
			continue
		}
		fmt.Fprintf(t.w, "%.2f\t%.2f\t%.2f\t\n",
			own.p50.median/base.p50.median, own.p99.median/base.p99.median, own.cpu.median/base.cpu.median)
	}
}

func (t table) flush() error { return t.w.Flush() }

// spread has the median and the range of a figure over several rounds.
type spread struct{ median, least, most float64 }

func (s spread) String() string { return fmt.Sprintf("%.2f (%.2f-%.2f)", s.median, s.least, s.most) }

// summary has the figures of several rounds: milliseconds, microseconds of processor time, and bytes.
type summary struct{ p50, p99, cpu, memory spread }

// summarize returns nil if there are no rounds, or if one has failed.
func summarize(rounds []*figures) *summary {
	if len(rounds) == 0 || slices.Contains(rounds, nil) {
		return nil
	}

	spreadOf := func(of func(*figures) float64) spread {
		values := make([]float64, len(rounds))
		for i, f := range rounds {
			values[i] = of(f)
		}
		slices.Sort(values)
		median := (values[(len(values)-1)/2] + values[len(values)/2]) / 2
		return spread{median: median, least: values[0], most: values[len(values)-1]}
	}

	return &summary{
		p50:    spreadOf(func(f *figures) float64 { return f.Latency.P50 }),
		p99:    spreadOf(func(f *figures) float64 { return f.Latency.P99 }),
		cpu:    spreadOf((*figures).cpuMicros),
		memory: spreadOf(func(f *figures) float64 { return float64(f.Server.ProportionalBytes) }),
	}
}
