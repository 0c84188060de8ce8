package workload

import (
	"cmp"
	_ "embed" // report.html
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/parley-chat/parley/internal/tools/bench"
)

// Report is the result of a benchmark, as it is written to JSON.
type Report struct {
	Workload        string  `json:"workload"`
	Rate            float64 `json:"rate"`
	DurationSeconds float64 `json:"duration_seconds,omitempty"`
	Connections     int     `json:"connections"`
	Members         int     `json:"members,omitempty"`
	Payload         int     `json:"payload,omitempty"`
	Conversations   int     `json:"conversations,omitempty"`
	Nodes           int     `json:"nodes,omitempty"` // number of nodes that the benchmark has started
	*bench.Result
	Server     *ServerUsage     `json:"server,omitempty"`
	Deployment *DeploymentUsage `json:"deployment,omitempty"`
	Units      *UnitCosts       `json:"unit_costs,omitempty"`
}

// Figures lists the costs that the run has measured, if any.
func (r *Report) Figures() []Figure {
	switch {
	case r.Deployment != nil:
		return r.Deployment.Figures()
	case r.Units != nil:
		return r.Units.Figures()
	}
	return nil
}

// ServerUsage is the resource usage of the service on this machine.
type ServerUsage struct {
	CPUSeconds           float64 `json:"cpu_seconds"`
	Cores                float64 `json:"cores"` // on average
	CPUMicrosPerDelivery float64 `json:"cpu_us_per_delivery,omitempty"`
	ResidentBytes        int     `json:"resident_bytes"`
	PeakResidentBytes    int     `json:"peak_resident_bytes"` // of the largest process
	ProportionalBytes    int     `json:"proportional_bytes"`  // counts a page that nodes share only once
	BytesPerConnection   int     `json:"bytes_per_connection,omitempty"`
	// The most CPU time that any one node has used during the load, and the most disk space that one uses at its end.
	// Both are missing if the nodes share a process.
	BusiestCPUSeconds float64 `json:"busiest_cpu_seconds,omitempty"`
	BusiestDiskBytes  int64   `json:"busiest_disk_bytes,omitempty"`
	// The cost of a region without clients, and what a message adds to the cost of all regions. Both need Config.Idle.
	IdleCoresPerRegion  float64 `json:"idle_cores_per_region,omitempty"`
	CPUMicrosPerMessage float64 `json:"cpu_us_per_message,omitempty"`
	// Nodes is missing if the nodes share a process.
	Nodes []NodeUsage `json:"nodes,omitempty"`
}

// NodeUsage is the resource usage of one node during the load.
type NodeUsage struct {
	Name              string  `json:"name"`
	Role              string  `json:"role"` // voter or edge
	CPUSeconds        float64 `json:"cpu_seconds"`
	Cores             float64 `json:"cores"`               // on average
	ResidentBytes     int     `json:"resident_bytes"`      // at the end
	PeakResidentBytes int     `json:"peak_resident_bytes"` // since the node's start
	// LiveBytes is what the latest garbage collection couldn't free. It needs Config.Init.
	LiveBytes int `json:"live_bytes,omitempty"`
}

// maxPairRows is how many pairs of regions the table has. With more, it shows the slowest.
const maxPairRows = 16

// WriteTable writes the report as text.
func (r *Report) WriteTable(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "\tCOUNT\tP50\tP90\tP99\tP99.9\tMAX\t")
	row := func(name string, q bench.Quantiles) {
		fmt.Fprintf(w, "%s\t%d\t%.2f ms\t%.2f ms\t%.2f ms\t%.2f ms\t%.2f ms\t\n",
			name, q.Count, q.P50, q.P90, q.P99, q.P999, q.Max)
	}

	row(r.Workload, r.Latency)
	pairs := r.Pairs
	if len(pairs) > maxPairRows {
		slowerFirst := func(a, b bench.Pair) int { return cmp.Compare(b.Latency.P99, a.Latency.P99) }
		pairs = slices.SortedStableFunc(slices.Values(pairs), slowerFirst)[:maxPairRows]
	}
	for _, p := range pairs {
		row(p.From+" to "+p.To, p.Latency)
	}

	if r.Event != nil {
		row("quiet room", r.Event.Quiet)
		row("joins", r.Event.Joins)
	}
	if h := r.Homes; h != nil {
		row("relayed to the first home", h.Relayed)
		row("after a move", h.After)
		row("always at home", h.Stayed)
	}
	if r.Lateness.Count > 0 {
		row("of which send delay", r.Lateness)
	}
	if r.Reconnects.Count > 0 {
		row("reconnects", r.Reconnects)
	}
	if err := w.Flush(); err != nil {
		return err
	}

	if len(pairs) < len(r.Pairs) {
		fmt.Fprintf(out, "\nThese are the slowest %d of %d pairs of regions. --json has all.\n",
			len(pairs), len(r.Pairs))
	}
	if r.Event != nil {
		fmt.Fprintf(out, "\nJoin events: %d\n", r.Event.JoinEvents)
	}
	if h := r.Homes; h != nil {
		fmt.Fprintf(out, "\nThe times are those of acknowledgments. At home: %d of %d users, of whom %d have moved\n",
			h.AtHome, r.Connections, h.Moved)
	}
	if r.Refused > 0 {
		fmt.Fprintf(out, "\nRejected: %d of %d messages (%.0f%%)\n",
			r.Refused, r.Sent, 100*float64(r.Refused)/float64(r.Sent))
	}

	if s := r.Server; s != nil {
		fmt.Fprintf(out, "\nServer: %.1f s of CPU time, %.2f cores, %d MB of memory",
			s.CPUSeconds, s.Cores, s.ResidentBytes>>20)
		fmt.Fprintf(out, " (single-node peak: %d MB)", s.PeakResidentBytes>>20)
		if s.CPUMicrosPerDelivery > 0 {
			fmt.Fprintf(out, "; %.1f µs of CPU time per delivery", s.CPUMicrosPerDelivery)
		}
		if s.BytesPerConnection > 0 {
			fmt.Fprintf(out, "; %.1f KiB per connection", float64(s.BytesPerConnection)/1024)
		}
		fmt.Fprintln(out)
		if s.IdleCoresPerRegion > 0 {
			fmt.Fprintf(out, "An idle region: %.2f%% of a core. A message adds %.0f µs of CPU time, in all regions\n",
				100*s.IdleCoresPerRegion, s.CPUMicrosPerMessage)
		}
		if r.Nodes > 1 {
			fmt.Fprintf(out, "Busiest node: %.1f s of CPU time, %d MB of disk\n",
				s.BusiestCPUSeconds, s.BusiestDiskBytes>>20)
		}
	}

	if figures := r.Figures(); len(figures) > 0 {
		fmt.Fprintln(out)
		for _, f := range figures {
			fmt.Fprintf(out, "%10.2f  %s\n", f.Value, f.Name)
		}
	}

	if r.Server != nil && r.Conversations > 0 {
		return writeNodes(out, r.Server.Nodes)
	}
	return nil
}

func writeNodes(out io.Writer, nodes []NodeUsage) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "\nNODE\tROLE\tCPU TIME\tCORES\tLIVE MEMORY\tRESIDENT\tPEAK RESIDENT")
	for _, n := range nodes {
		fmt.Fprintf(w, "%s\t%s\t%.1f s\t%.3f\t%.1f MB\t%d MB\t%d MB\n",
			n.Name, n.Role, n.CPUSeconds, n.Cores,
			float64(n.LiveBytes)/(1<<20), n.ResidentBytes>>20, n.PeakResidentBytes>>20)
	}
	return w.Flush()
}

//go:embed report.html
var pageTemplate string

// WriteHTML writes an HTML page with the latency over time.
func (r *Report) WriteHTML(out io.Writer) error {
	t, err := template.New("bench").Parse(pageTemplate)
	if err != nil {
		return err
	}

	var table strings.Builder
	if err := r.WriteTable(&table); err != nil {
		return err
	}

	return t.Execute(out, map[string]any{
		"Report": r,
		"Table":  table.String(),
		"Top":    r.top(),
		"P50":    r.line(func(q bench.Quantiles) float64 { return q.P50 }),
		"P99":    r.line(func(q bench.Quantiles) float64 { return q.P99 }),
	})
}

// The size of the chart in SVG units.
const chartWidth, chartHeight = 900.0, 260.0

// top returns the latency at the upper edge of the chart, in milliseconds.
func (r *Report) top() float64 {
	top := 1.0
	for _, s := range r.Seconds {
		top = max(top, s.P99)
	}
	return top
}

// line returns the points of a line over all seconds.
func (r *Report) line(value func(bench.Quantiles) float64) string {
	var points strings.Builder
	for i, s := range r.Seconds {
		if s.Count > 0 {
			x, y := (float64(i)+.5)*chartWidth/float64(len(r.Seconds)), chartHeight*(1-value(s)/r.top())
			fmt.Fprintf(&points, "%.1f,%.1f ", x, y)
		}
	}
	return points.String()
}
