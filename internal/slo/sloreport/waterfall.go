package sloreport

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"
	"text/tabwriter"
	"time"
)

// waterfallWidth is the number of characters that stand for the whole of a trace.
const waterfallWidth = 30

// Table writes one line for each trace, for a terminal.
func (l TraceList) Table(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprint(w, "ID\tTIME (UTC)\tFROM\tTO\tTOTAL\tSLOWEST STAGE\n")
	for _, t := range l.Traces {
		slowest := "unknown"
		if s := t.slowestStage(0); s.What != "" {
			slowest = s.Name()
			if s.Where() != "" {
				slowest += " (" + s.Where() + ")"
			}
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n",
			t.ID, t.Start.Format(time.DateTime), t.From, t.To, terminalMS(t.TotalMS, !t.Delivered), slowest)
	}
	return w.Flush()
}

// Waterfall writes the trace with a bar for each stage, for a terminal.
func (t Trace) Waterfall(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "Trace %s: %s to %s in %s", t.ID, t.From, t.To, terminalMS(t.TotalMS, !t.Delivered))
	if t.ClocksMS > 0 {
		fmt.Fprintf(w, " (clock uncertainty: %s)", terminalMS(t.ClocksMS, false))
	}
	fmt.Fprintf(w, "\nAccepted at %s UTC", t.Start.Format("2006-01-02 15:04:05.000"))
	if t.AcceptedBy != "" {
		fmt.Fprintf(w, " by %s", t.AcceptedBy)
	}

	fmt.Fprint(w, "\n\nSTAGE\tNODE\tSTART\tDURATION\tTIMELINE\n")
	end := max(t.TotalMS, 0.1)
	for _, s := range t.Stages {
		end = max(end, s.StartMS+s.DurationMS)
	}
	for _, s := range t.Stages {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", s.Name(), cmp.Or(s.Where(), "unknown"),
			terminalMS(s.StartMS, false), terminalMS(s.DurationMS, s.Unfinished), s.terminalBar(end))
	}

	return w.Flush()
}

// terminalBar draws the stage on a scale that ends at endMS. Even the shortest stage is visible.
func (s Stage) terminalBar(endMS float64) string {
	column := func(ms float64) int { return int(math.Round(ms / endMS * waterfallWidth)) }
	first := min(column(s.StartMS), waterfallWidth-1)
	after := max(column(s.StartMS+s.DurationMS), first+1)
	return strings.Repeat("·", first) + strings.Repeat("█", after-first) + strings.Repeat("·", waterfallWidth-after)
}

// terminalMS is formatMS with ordinary spaces, which scripts can split at.
func terminalMS(ms float64, isLowerBound bool) string {
	text := strings.ReplaceAll(formatMS(ms), "\u00a0", " ")
	if isLowerBound {
		return "over " + text
	}
	return text
}
